#!/bin/sh
# Runs one Hadoop server as a Marathon task: start.sh namenode|datanode|resourcemanager|nodemanager
# Each server listens on the task's ports and looks up the other servers in Marathon.
set -eu
export CLASSPATH=".:/tmp/mesolite-examples/hadoop/*"
# Keep temporary files in the sandbox, so that they are removed with the task.
export JDK_JAVA_OPTIONS="-Xmx128m -XX:+UseSerialGC \"-Djava.io.tmpdir=$MESOS_SANDBOX\""
cat > log4j.properties << END
log4j.rootLogger=WARN, stderr
log4j.appender.stderr=org.apache.log4j.ConsoleAppender
log4j.appender.stderr.target=System.err
log4j.appender.stderr.layout=org.apache.log4j.PatternLayout
log4j.appender.stderr.layout.ConversionPattern=%d{ISO8601} %p %c{1}: %m%n
END
# Some settings are read only from files. On a single machine, datanodes differ by host name rather than by address.
property() { echo "<configuration><property><name>$1</name><value>$2</value></property></configuration>"; }
property dfs.client.use.datanode.hostname true > hdfs-site.xml
property yarn.scheduler.minimum-allocation-mb 128 > yarn-site.xml

# The jars lack the web apps, but the servers do not start without these directories.
mkdir -p webapps/hdfs webapps/datanode

# address APP SERVICE-PORT: each line of Marathon's task list has the app, the service port and the HOST:PORT of each task.
address() {
  curl -sf -H "Accept: text/plain" "$MARATHON/v2/apps//hadoop/$1/tasks" | awk -v port="$2" '$2 == port { print $3 }'
}

case $1 in
  namenode)
    set -- org.apache.hadoop.hdfs.server.namenode.NameNode \
      -D fs.defaultFS="hdfs://$HOST:$PORT_RPC" \
      -D dfs.namenode.http-address="$HOST:$PORT_HTTP" \
      -D dfs.namenode.name.dir="file://$MESOS_SANDBOX/data" \
      -D dfs.namenode.datanode.registration.ip-hostname-check=false
    [ -d data/current ] || java "$@" -format -nonInteractive
    ;;
  datanode)
    set -- org.apache.hadoop.hdfs.server.datanode.DataNode \
      -D fs.defaultFS="hdfs://$(address namenode 8020)" \
      -D dfs.datanode.hostname="$HOST" \
      -D dfs.datanode.use.datanode.hostname=true \
      -D dfs.datanode.address="$HOST:$PORT_DATA" \
      -D dfs.datanode.ipc.address="$HOST:$PORT_IPC" \
      -D dfs.datanode.http.address="$HOST:$PORT_HTTP" \
      -D dfs.datanode.data.dir="file://$MESOS_SANDBOX/data"
    ;;
  resourcemanager)
    set -- org.apache.hadoop.yarn.server.resourcemanager.ResourceManager \
      -D yarn.resourcemanager.hostname="$HOST" \
      -D yarn.resourcemanager.address="$HOST:$PORT_CLIENTS" \
      -D yarn.resourcemanager.scheduler.address="$HOST:$PORT_SCHEDULER" \
      -D yarn.resourcemanager.resource-tracker.address="$HOST:$PORT_TRACKER" \
      -D yarn.resourcemanager.admin.address="$HOST:$PORT_ADMIN" \
      -D yarn.resourcemanager.webapp.address="$HOST:$PORT_HTTP" \
      -D yarn.resourcemanager.scheduler.class=org.apache.hadoop.yarn.server.resourcemanager.scheduler.fifo.FifoScheduler \
      -D yarn.node-attribute.fs-store.root-dir="file://$MESOS_SANDBOX/attributes" \
      -D yarn.nm.liveness-monitor.expiry-interval-ms=30000
    ;;
  nodemanager)
    # Jobs use this variable in their class path. A restarted resource manager has a new port, so the node manager exits when it
    # cannot reconnect. Marathon restarts it, and it looks up the new address.
    export HADOOP_COMMON_HOME=/tmp/mesolite-examples/hadoop
    set -- org.apache.hadoop.yarn.server.nodemanager.NodeManager \
      -D yarn.resourcemanager.resource-tracker.address="$(address resourcemanager 8031)" \
      -D yarn.resourcemanager.connect.max-wait.ms=60000 \
      -D yarn.nodemanager.hostname="$HOST" \
      -D yarn.nodemanager.address="$HOST:$PORT_CONTAINERS" \
      -D yarn.nodemanager.localizer.address="$HOST:$PORT_LOCALIZER" \
      -D yarn.nodemanager.webapp.address="$HOST:$PORT_HTTP" \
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
