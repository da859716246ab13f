#!/bin/sh
# Runs one Elasticsearch node as a Marathon task. It listens on the task's ports and discovers the nodes that are already
# running.
set -eu

# Nodes that start together would not see each other, and each would form its own cluster. After three seconds, Marathon lists
# them all.
sleep 3
tasks=$(curl -sf -H "Accept: text/plain" "$MARATHON/v2/apps/$MARATHON_APP_ID/tasks")
# The list has one tab-separated line per port: elasticsearch, 9300 and the HOST:PORT of every task.
nodes=$(echo "$tasks" | awk -v OFS=, '$2 == 9300 { $1 = $2 = ""; print substr($0, 3) }')

export ES_HEAP_SIZE=256m ES_GC_OPTS=-XX:+UseSerialGC
# Elasticsearch's security manager allows access only to the configured directories and the temporary directory. `data` is a
# symlink to the volume, so pass its real path. Java 21 allows a security manager only on request.
export JDK_JAVA_OPTIONS="-Djava.security.manager=allow \"-Djava.io.tmpdir=$MESOS_SANDBOX\""
exec elasticsearch-2.4.6/bin/elasticsearch \
  -Des.insecure.allow.root=true \
  -Des.network.host="$HOST" \
  -Des.http.port="$PORT_HTTP" \
  -Des.transport.tcp.port="$PORT_TRANSPORT" \
  -Des.discovery.zen.ping.unicast.hosts="$nodes" \
  -Des.path.data="$(cd data && pwd -P)" \
  -Des.index.number_of_shards=1
