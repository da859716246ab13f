set -eu
name=$(uname -n) # PROJECT-etcd-N, which the other members can resolve
peer=http://$name:2380
all=${name%-*}
state=new

# A member that has lost its volume must join the running cluster under a new ID.
ctl="etcdctl --command-timeout 2s --endpoints $all-1:2379,$all-2:2379,$all-3:2379"
if [ ! -d /data/etcd/member/wal ] && members=$($ctl member list 2> /dev/null); then
  state=existing
  old=$(echo "$members" | grep "//$name:2379" | cut -d, -f1)
  [ -z "$old" ] || $ctl member remove "$old"
  $ctl member list | grep -q "$peer" || $ctl member add "$name" --peer-urls "$peer"
fi

exec etcd --name "$name" --data-dir /data/etcd --auto-compaction-retention 1h --logger zap --log-level error \
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "$peer" \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$name:2379" \
  --initial-cluster "$all-1=http://$all-1:2380,$all-2=http://$all-2:2380,$all-3=http://$all-3:2380" \
  --initial-cluster-state $state
