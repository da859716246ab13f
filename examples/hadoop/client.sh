#!/bin/sh
# Runs a Hadoop client for the script "hadoop":
#   client.sh fs -COMMAND ...             access files in HDFS
#   client.sh put TARGET [OPTION...]      store the files of the archive on standard input
#   client.sh run JOB.xml                 run a MapReduce job to completion
set -eu
group=$(dirname "$MARATHON_APP_ID")
[ "$1" != run ] || group=$(dirname "$group") # The ID of a run is /GROUP/JOB/RUN.
domain=$(echo "$group" | tr / '\n' | tac | tr '\n' .)
domain=${domain%.}mesolite.internal

# Hadoop's clients would retry for many minutes.
require() {
  curl -s -o /dev/null --noproxy '*' --max-time 30 "http://$1.$domain:$2/jmx?qry=none:*" && return
  echo "$group/$1 has no healthy instance. Run \"mesolite explain $group/$1\" to see why." >&2
  exit 1
}
require namenode 9870

conf=$(mktemp -d "$PWD/client.XXXXXX")
trap 'rm -r "$conf"' EXIT
property() { echo "<property><name>$1</name><value>$2</value></property>"; }
{
  echo "<configuration>"
  property fs.defaultFS "hdfs://namenode.$domain:8020"
  property dfs.replication 2
  property dfs.client.use.datanode.hostname true
  property mapreduce.framework.name yarn
  property yarn.resourcemanager.hostname "resourcemanager.$domain"
  # The node manager sets this variable.
  property mapreduce.application.classpath '$HADOOP_COMMON_HOME/*'
  property yarn.application.classpath '$HADOOP_COMMON_HOME/*'
  property yarn.app.mapreduce.am.resource.mb 256
  property mapreduce.map.memory.mb 256
  property mapreduce.reduce.memory.mb 256
  property mapreduce.task.io.sort.mb 16
  echo "</configuration>"
} > "$conf/core-site.xml"
# Each Hadoop component has its own file that overrides its defaults.
for part in hdfs yarn mapred; do cp "$conf/core-site.xml" "$conf/$part-site.xml"; done
echo "log4j.rootLogger=OFF" > "$conf/log4j.properties"
# Without these options, Java 25 prints warnings about Hadoop before every result.
quiet="--enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow"
java() { command java $quiet -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$conf:$MESOS_SANDBOX/hadoop/*" "$@"; }

case $1 in
  fs)
    shift
    java org.apache.hadoop.fs.FsShell "$@"
    ;;
  put)
    target=$2
    shift 2
    mkdir "$conf/files"
    cd "$conf/files"
    tar -xf -
    for file in * .[!.]*; do [ ! -e "$file" ] || set -- "$@" "./$file"; done
    java org.apache.hadoop.fs.FsShell -put "$@" "$target"
    ;;
  run)
    require resourcemanager 8088
    id=$(java org.apache.hadoop.mapred.JobClient -submit "$2" | sed -n 's/^Created job job_//p')
    [ -n "$id" ] || exit 1 # The client has already printed the error.
    trap 'java org.apache.hadoop.mapred.JobClient -kill "job_$id"; exit 143' TERM
    status=UNDEFINED
    while [ "$status" = UNDEFINED ]; do
      sleep 1
      status=$(curl -sf --noproxy '*' "http://resourcemanager.$domain:8088/ws/v1/cluster/apps/application_$id" | sed 's/.*"finalStatus":"\([A-Z]*\)".*/\1/')
    done
    echo "application_$id: ${status:-its resource manager is gone}"
    [ "$status" = SUCCEEDED ]
    ;;
esac
