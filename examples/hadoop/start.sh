#!/bin/sh
# Runs one Hadoop server as a Marathon task: start.sh namenode|datanode|resourcemanager|nodemanager
# Each server listens on its usual ports at the task's address. It reaches the name node and the resource manager by name.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

command -v java > /dev/null || fail "Java is not installed on $HOST. Install Java 17, 21 or 25 on every agent."

# The group /hadoop has the domain hadoop.mesolite.internal.
domain=$(dirname "$MARATHON_APP_ID" | tr / '\n' | tac | tr '\n' .)
domain=${domain%.}mesolite.internal
address=$MESOS_CONTAINER_IP
name=$MARATHON_APP_INSTANCE_NUMBER.$(basename "$MARATHON_APP_ID").$domain
for _ in $(seq 15); do getent ahosts "$name" > /dev/null && break || sleep 1; done
getent ahosts "$name" > /dev/null || fail "Cannot resolve $name on $HOST. Run the agent and \"mesolite dns\" as root, or forward the domain to the DNS server."
echo "domain=$domain" > instance.env # For check.sh.

export CLASSPATH=".:$PWD/hadoop/*"
# Keep temporary files in the sandbox, so that they are removed with the task.
export JDK_JAVA_OPTIONS="-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \"-Djava.io.tmpdir=$MESOS_SANDBOX\""
# Stack traces are omitted, because "mesolite explain" shows only the last lines of stderr.
cat > log4j.properties << END
log4j.rootLogger=WARN, stderr
log4j.appender.stderr=org.apache.log4j.ConsoleAppender
log4j.appender.stderr.target=System.err
log4j.appender.stderr.layout=org.apache.log4j.EnhancedPatternLayout
log4j.appender.stderr.layout.ConversionPattern=%d{ISO8601} %p %c{1}: %m %throwable{1}%n
END
# Some settings are read only from files. Clients use the address that a data node reports, because on loopback
# all its connections come from 127.0.0.1.
property() { echo "<configuration><property><name>$1</name><value>$2</value></property></configuration>"; }
property dfs.client.use.datanode.hostname true > hdfs-site.xml
property yarn.scheduler.minimum-allocation-mb 128 > yarn-site.xml

# The jars lack the web apps, but the servers do not start without these directories.
mkdir -p webapps/hdfs webapps/datanode

case $1 in
  namenode)
    # The last two settings make the name node replace a lost data node's blocks after one minute instead of ten.
    set -- org.apache.hadoop.hdfs.server.namenode.NameNode \
      -D fs.defaultFS="hdfs://$address:$PORT_RPC" \
      -D dfs.namenode.http-address="$address:$PORT_HTTP" \
      -D dfs.namenode.name.dir="file://$MESOS_SANDBOX/data" \
      -D dfs.namenode.datanode.registration.ip-hostname-check=false \
      -D dfs.namenode.heartbeat.recheck-interval=15000 \
      -D dfs.namenode.reconstruction.pending.timeout-sec=60
    if [ ! -d data/current ]; then
      # In a new group, the data nodes start after the name node.
      if getent ahosts "0.datanode.$domain" > /dev/null; then
        fail "The name node's volume is empty, but data nodes exist. Restore the volume from a backup, or remove the group and its data."
      fi
      java "$@" -format -nonInteractive
    fi
    ;;
  datanode)
    # The name node tells data nodes apart by source address and data port. On loopback, only the port can differ.
    case $address in 127.*) PORT_DATA=$((PORT_DATA + 10 * MARATHON_APP_INSTANCE_NUMBER)) ;; esac
    set -- org.apache.hadoop.hdfs.server.datanode.DataNode \
      -D fs.defaultFS="hdfs://namenode.$domain:8020" \
      -D dfs.datanode.hostname="$address" \
      -D dfs.datanode.use.datanode.hostname=true \
      -D dfs.datanode.address="$address:$PORT_DATA" \
      -D dfs.datanode.ipc.address="$address:$PORT_IPC" \
      -D dfs.datanode.http.address="$address:$PORT_HTTP" \
      -D dfs.datanode.data.dir="file://$MESOS_SANDBOX/data"
    ;;
  resourcemanager)
    set -- org.apache.hadoop.yarn.server.resourcemanager.ResourceManager \
      -D yarn.resourcemanager.hostname="$address" \
      -D yarn.resourcemanager.address="$address:$PORT_CLIENTS" \
      -D yarn.resourcemanager.scheduler.address="$address:$PORT_SCHEDULER" \
      -D yarn.resourcemanager.resource-tracker.address="$address:$PORT_TRACKER" \
      -D yarn.resourcemanager.admin.address="$address:$PORT_ADMIN" \
      -D yarn.resourcemanager.webapp.address="$address:$PORT_HTTP" \
      -D yarn.resourcemanager.scheduler.class=org.apache.hadoop.yarn.server.resourcemanager.scheduler.fifo.FifoScheduler \
      -D yarn.node-attribute.fs-store.root-dir="file://$MESOS_SANDBOX/attributes" \
      -D yarn.nm.liveness-monitor.expiry-interval-ms=30000
    ;;
  nodemanager)
    # Jobs use this variable in their class path.
    export HADOOP_COMMON_HOME="$PWD/hadoop"
    set -- org.apache.hadoop.yarn.server.nodemanager.NodeManager \
      -D yarn.resourcemanager.resource-tracker.address="resourcemanager.$domain:8031" \
      -D yarn.resourcemanager.connect.retry-interval.ms=3000 \
      -D yarn.nodemanager.hostname="$address" \
      -D yarn.nodemanager.address="$address:$PORT_CONTAINERS" \
      -D yarn.nodemanager.localizer.address="$address:$PORT_LOCALIZER" \
      -D yarn.nodemanager.webapp.address="$address:$PORT_HTTP" \
      -D yarn.nodemanager.aux-services=mapreduce_shuffle \
      -D mapreduce.shuffle.port="$PORT_SHUFFLE" \
      -D yarn.nodemanager.resource.memory-mb=1024 \
      -D yarn.nodemanager.vmem-check-enabled=false \
      -D yarn.nodemanager.disk-health-checker.enable=false \
      -D yarn.nodemanager.local-dirs="$MESOS_SANDBOX/local" \
      -D yarn.nodemanager.log-dirs="$MESOS_SANDBOX/logs"
    ;;
esac
exec java "$@"
