#!/bin/sh
# The health check of a Hadoop server: check.sh namenode|datanode|resourcemanager|nodemanager
# An open port is not enough, because a data node or a node manager opens its ports before it has registered.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}
get() { curl -sSf --noproxy '*' --max-time 8 "http://$1"; }

[ -f instance.env ] || fail "The instance's DNS name does not resolve yet."
. ./instance.env
own=$MESOS_CONTAINER_IP:$PORT_HTTP

case $1 in
  namenode)
    # Safe mode counts as healthy: the name node leaves it only after the data nodes have reported, and they can reach only a
    # healthy instance.
    status=$(get "$own/jmx?get=Hadoop:service=NameNode,name=NameNodeStatus::State")
    echo "$status" | grep -q '"active"' || fail "The name node is not active."
    ;;
  datanode)
    status=$(get "$own/jmx?get=Hadoop:service=DataNode,name=DataNodeInfo::BPServiceActorInfo" | tr -d '\\')
    echo "$status" | grep -q '"ActorState":"RUNNING"' || fail "The data node has not registered with namenode.$domain."
    seconds=$(echo "$status" | sed -n 's/.*"LastHeartbeatResponseTime":"\([0-9]*\)".*/\1/p')
    [ "$seconds" -lt 30 ] || fail "namenode.$domain has not responded to the data node's heartbeats for 30 seconds."
    ;;
  resourcemanager)
    status=$(get "$own/ws/v1/cluster/info")
    echo "$status" | grep -q '"state":"STARTED"' || fail "The resource manager has not started."
    ;;
  nodemanager)
    nodes=$(get "resourcemanager.$domain:8088/ws/v1/cluster/nodes?states=RUNNING")
    id=$(get "$own/ws/v1/node/info" | grep -o '"id":"[^"]*"')
    echo "$nodes" | grep -qF "$id" || fail "The node manager has not registered with resourcemanager.$domain."
    ;;
esac
