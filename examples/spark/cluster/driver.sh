#!/bin/sh
# Runs spark-submit as the task of "mesolite run --framework", which provides the masters and a credential.
set -eu
command -v java > /dev/null || { echo "Java is not installed on $HOST. Install Java 8 to 17 on every agent." >&2; exit 1; }

export SPARK_HOME="$MESOS_SANDBOX/pyspark" SPARK_LOCAL_IP="$MESOS_CONTAINER_IP"
# Executors may have another role, so they need the full name of this task's network. Its ID is /GROUP/JOB/RUN.
group=$(echo "${MARATHON_APP_ID%/*/*}" | cut -d/ -f1,2)
exec "$SPARK_HOME/bin/spark-submit" \
  --master mesos://mesolite \
  --driver-class-path "$SPARK_HOME/mesolite-driver.jar" \
  --driver-memory "$((${MARATHON_APP_RESOURCE_MEM%.*} / 2))m" \
  --conf spark.driver.host="$MESOS_CONTAINER_IP" \
  --conf spark.mesos.network.name="$group/default" \
  --conf spark.executor.uri=artifact:///spark/3.5.10/pyspark.tar \
  --conf spark.mesos.fetcherCache.enable=true \
  --conf spark.executor.memory=512m \
  --conf spark.hadoop.dfs.client.use.datanode.hostname=true \
  --conf spark.hadoop.dfs.replication=2 \
  --conf spark.log.level=WARN \
  "$@"
