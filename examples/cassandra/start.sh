#!/bin/sh
# Runs one Cassandra node as a Marathon task. `start.sh seed` starts the seed, and `start.sh node` joins it.
set -eu
export CLASSPATH=".:/tmp/mesolite-examples/cassandra/*"

seed=$HOST:$PORT_STORAGE
if [ "$1" = node ]; then
  # Each line of Marathon's task list has the app, the service port and the HOST:PORT of each task.
  seed=$(curl -sf -H "Accept: text/plain" "$MARATHON/v2/apps//cassandra/seed/tasks" | awk '$2 == 7000 { print $3 }')
fi

cat > cassandra.yaml << END
cluster_name: mesolite
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
num_tokens: 16
commitlog_sync: periodic
commitlog_sync_period: 10s
listen_address: $HOST
rpc_address: $HOST
storage_port: $PORT_STORAGE
native_transport_port: $PORT_CQL
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "$seed"
END

cat > logback.xml << END
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %-5level %logger{0}: %msg%n</pattern></encoder></appender>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>
END

# Cassandra uses the internals of these packages, which Java 17 encapsulates by default.
for package in java.io java.lang java.lang.reflect java.nio java.util java.util.concurrent java.util.concurrent.atomic \
  jdk.internal.loader jdk.internal.misc jdk.internal.module jdk.internal.ref jdk.internal.reflect sun.nio.ch; do
  set -- "$@" --add-opens "java.base/$package=ALL-UNNAMED"
done
shift # Drop the `seed` or `node` argument.

# Two nodes need less time for gossip to settle than a large ring. Cassandra needs a security manager, which Java 21 allows only
# on request.
exec java -Xmx384m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError "$@" \
  -Dcassandra.config="file://$PWD/cassandra.yaml" \
  -Dcassandra.skip_wait_for_gossip_to_settle=0 \
  -Dcassandra.ring_delay_ms=10000 \
  -Dcassandra.storagedir="$MESOS_SANDBOX/data" \
  -Djava.security.manager=allow \
  -Djava.io.tmpdir="$MESOS_SANDBOX" \
  org.apache.cassandra.service.CassandraDaemon
