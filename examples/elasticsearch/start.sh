#!/bin/sh
# Runs one OpenSearch node as a Marathon task. Instance N of /elasticsearch has the DNS name N.elasticsearch.mesolite.internal.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

command -v java > /dev/null || fail "Java is not installed on $HOST. Install Java 25 on every agent."

domain=$(echo "$MARATHON_APP_ID" | tr / '\n' | tac | tr '\n' .)
domain=${domain%.}mesolite.internal
name=$MARATHON_APP_INSTANCE_NUMBER.$domain
for _ in $(seq 15); do getent ahosts "$name" > /dev/null && break || sleep 1; done
getent ahosts "$name" > /dev/null || fail "Cannot resolve $name on $HOST. Run the agent and \"mesolite dns\" as root, or forward the domain to the DNS server."

# OpenSearch enforces this limit unless it listens on a loopback address.
[ "${MESOS_CONTAINER_IP%%.*}" = 127 ] || [ "$(ulimit -Hn)" -ge 65535 ] ||
  fail "OpenSearch needs 65535 open files, but tasks on $HOST can open $(ulimit -Hn). Start the agent with LimitNOFILE=65536 or ulimit -n 65536."

echo "$domain" > domain # For check.sh.

home=$(echo "$PWD"/opensearch-*/)
# Each further module, such as lang-painless or reindex, needs more memory.
find "$home/modules" -mindepth 1 -maxdepth 1 ! -name transport-netty4 -exec rm -r {} +
cat > "$home/config/opensearch.yml" << END
cluster.name: $domain
node.name: node-$MARATHON_APP_INSTANCE_NUMBER
node.attr.network: team
network.host: $MESOS_CONTAINER_IP
http.port: 9200
transport.port: 9300
discovery.seed_hosts: [0.$domain, 1.$domain, 2.$domain]
# Memory mapping would need a higher vm.max_map_count on the agent.
node.store.allow_mmap: false
# The default limits are percentages of the agent's whole disk.
cluster.routing.allocation.disk.watermark: { low: 1gb, high: 512mb, flood_stage: 256mb }
END

# Two of the first three nodes can form a new cluster. A node must not take part in that if a cluster already exists.
cluster_exists() {
  for number in 0 1 2; do
    curl -s --noproxy '*' --max-time 5 "http://$number.$domain:9200/" | grep -q '"cluster_uuid" : "[^"]\{22\}"' && return
  done
}
if ! cluster_exists; then
  echo "cluster.initial_cluster_manager_nodes: [node-0, node-1, node-2]" >> "$home/config/opensearch.yml"
fi

# Warnings and errors go to stderr, whose last lines "mesolite explain" shows.
cat > "$home/config/log4j2.properties" << END
appender.out.type = Console
appender.out.name = out
appender.out.layout.type = PatternLayout
appender.out.layout.pattern = %d %-5p %c{1}: %m%n
appender.err.type = Console
appender.err.name = err
appender.err.target = SYSTEM_ERR
appender.err.layout.type = PatternLayout
appender.err.layout.pattern = %d %-5p %c{1}: %m %throwable{short.message}%n
rootLogger.level = info
rootLogger.appenderRef.out.ref = out
rootLogger.appenderRef.err.ref = err
rootLogger.appenderRef.err.level = warn
END

mkdir -p "$home/tmp"
data=$(cd data && pwd -P)
if [ "$(id -u)" = 0 ]; then
  # OpenSearch refuses to run as root. The user nobody may have no access to the agent's work directory, so the installation and
  # the volume are mounted below /mnt, for this task only.
  chown -R nobody "$home" "$data"
  set -- unshare --mount sh -ec '
    mount -t tmpfs none /mnt
    mkdir /mnt/home /mnt/data
    mount --bind "$1" /mnt/home
    mount --bind "$2" /mnt/data
    shift 2
    cd /mnt/home
    exec setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups "$@"' sh "$home" "$data"
  home=/mnt/home data=/mnt/data
fi

# bin/opensearch would start several more JVMs to compute these options.
exec "$@" java $JAVA_OPTS -XX:+ExitOnOutOfMemoryError -cp "$home/lib/*" \
  -Djava.io.tmpdir="$home/tmp" \
  -javaagent:"$home/agent/opensearch-agent.jar" \
  --enable-native-access=ALL-UNNAMED \
  -Dlog4j.shutdownHookEnabled=false \
  -Dlog4j2.contextSelector=org.apache.logging.log4j.core.selector.BasicContextSelector \
  -Dlog4j2.disable.jmx=true \
  -Dopensearch.networkaddress.cache.ttl=2 \
  -Dopensearch.networkaddress.cache.negative.ttl=1 \
  -Dopensearch.path.home="$home" \
  -Dopensearch.path.conf="$home/config" \
  -Dopensearch.distribution.type=zip \
  org.opensearch.bootstrap.OpenSearch -Epath.data="$data"
