#!/bin/sh
# Runs a part of Spark's standalone mode as a Marathon task: start.sh master|worker|driver [ARGUMENTS...]
# Each listens on its address in the team's network, and reaches the master at its virtual IP.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

command -v java > /dev/null || fail "Java is not installed on $HOST. Install Java 17, 21 or 25 on every agent."

export SPARK_HOME="$PWD/pyspark" SPARK_LOCAL_IP="$MESOS_CONTAINER_IP" SPARK_DAEMON_MEMORY=192m
# Keep shuffle data in the sandbox, so that it is removed with the task.
export SPARK_LOCAL_DIRS="$MESOS_SANDBOX/local"

case $1 in
  driver)
    shift
    exec "$SPARK_HOME/bin/spark-submit" --master "spark://$SPARK_MASTER_NAME:7077" --conf spark.driver.host="$MESOS_CONTAINER_IP" \
      --driver-memory "$((${MARATHON_APP_RESOURCE_MEM%.*} / 2))m" --conf spark.executor.memory=512m --conf spark.log.level=WARN \
      --conf spark.hadoop.dfs.client.use.datanode.hostname=true "$@"
    ;;
  master)
    export SPARK_MASTER_OPTS=-Dspark.master.rest.enabled=false
    set -- org.apache.spark.deploy.master.Master
    ;;
  worker)
    getent hosts "$SPARK_MASTER_NAME" > /dev/null ||
      fail "Cannot resolve $SPARK_MASTER_NAME on $HOST. Run the agent and \"mesolite dns\" as root, or forward the domain to the DNS server."
    # Keep using the virtual IP, which also leads to a replacement of the master.
    export SPARK_WORKER_OPTS="-Dspark.worker.preferConfiguredMasterAddress=true -Dspark.worker.cleanup.enabled=true"
    # The worker needs 512 MiB itself. A third of the rest is left for Python and for the executors' memory outside the heap.
    cores=${MARATHON_APP_RESOURCE_CPUS%.*}
    heapMiB=$(((${MARATHON_APP_RESOURCE_MEM%.*} - 512) * 2 / 3))
    [ "$cores" -ge 1 ] && [ "$heapMiB" -ge 512 ] || fail "A worker needs cpus of at least 1 and mem of at least 1280."
    set -- org.apache.spark.deploy.worker.Worker --cores "$cores" --memory "${heapMiB}m" \
      --work-dir "$MESOS_SANDBOX/work" "spark://$SPARK_MASTER_NAME:7077"
    ;;
esac
class=$1
shift
exec "$SPARK_HOME/bin/spark-class" "$class" --host "$MESOS_CONTAINER_IP" "$@"
