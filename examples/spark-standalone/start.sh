#!/bin/sh
# Runs a server of Spark's standalone mode as a Marathon task: start.sh master|worker
# Each server listens on its agent's address and the task's ports. Workers reach the master at its virtual IP.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

command -v java > /dev/null || fail "Java is not installed on $HOST. Install Java 17 or 21 on every agent."

export SPARK_HOME="$PWD/pyspark" SPARK_LOCAL_IP="$LIBPROCESS_IP" SPARK_DAEMON_MEMORY=192m
# Keep shuffle data in the sandbox, so that it is removed with the task.
export SPARK_LOCAL_DIRS="$MESOS_SANDBOX/local"

case $1 in
  master)
    # The REST server would listen on a port that the task was not allocated.
    export SPARK_MASTER_OPTS=-Dspark.master.rest.enabled=false
    set -- org.apache.spark.deploy.master.Master --port "$PORT_RPC"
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
    set -- org.apache.spark.deploy.worker.Worker --port "$PORT_RPC" --cores "$cores" --memory "${heapMiB}m" \
      --work-dir "$MESOS_SANDBOX/work" "spark://$SPARK_MASTER_NAME:7077"
    ;;
esac
class=$1
shift
exec "$SPARK_HOME/bin/spark-class" "$class" --host "$LIBPROCESS_IP" --webui-port "$PORT_HTTP" "$@"
