#!/bin/sh
# The health check. It passes while this node is in a cluster that has an elected manager and all primary shards.
# The first success also needs all replicas, so that a rolling update never stops the only current copy of a shard.
# A restart would not fix a failure, so the definition allows a million of them.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

get() { curl -sS --noproxy '*' --max-time 8 "http://$1:9200/$2"; }

[ -f domain ] || fail "The instance's DNS name does not resolve yet."
health=$(get "$MESOS_CONTAINER_IP" "_cluster/health?cluster_manager_timeout=2s")
# A node of an earlier version of this example is on the host network, and cannot reach this one. The update must go on to it.
[ -f was-green ] || for number in 0 1 2; do
  node=$(get "$number.$(cat domain)" _nodes/_local/none 2> /dev/null) || continue
  case $node in *'"network":"team"'*) ;; *'"attributes"'*) exit 0 ;; esac
done
case $health in
  *'"status":"green"'*) touch was-green ;;
  *'"status":"yellow"'*) [ -f was-green ] || fail "Waiting for the replicas of all shards (cluster status yellow)." ;;
  *'"status":"red"'*) fail "A primary shard is missing (cluster status red)." ;;
  *not_discovered_exception*) fail "The node has no elected cluster manager. Two of the three nodes must be running." ;;
  *) fail "Unexpected response from OpenSearch: $health" ;;
esac
