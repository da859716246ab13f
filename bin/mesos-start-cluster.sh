#!/bin/sh
# Starts or stops daemons over ssh on the machines listed in the files `masters` and `slaves`. The script name selects the
# action: mesos-start-cluster.sh or mesos-stop-cluster.sh, or the same with -masters.sh, -agents.sh or -slaves.sh instead of
# -cluster.sh.
name=$(basename "$0" .sh)
[ "$1" != --version ] || exec "$(dirname "$(readlink -f "$0")")/mesos-master" --version

usage() {
  echo "Usage: $name.sh [-h] [-s]"
  echo " -h          display this message"
  echo " -s          use sudo on the machines"
  exit 1
}

while getopts hs option; do
  case $option in
  s) DEPLOY_WITH_SUDO=1 ;;
  *) usage ;;
  esac
done

# Look for the lists in the directories that an Apache Mesos installation uses.
dir=${MESOS_DEPLOY_DIR:-/etc/mesos}
for place in /usr/local/etc/mesos /usr/local/var/mesos/deploy; do
  [ -n "$MESOS_DEPLOY_DIR" ] || [ -e "$dir/masters" ] || [ ! -e "$place/masters" ] || dir=$place
done
[ ! -e "$dir/mesos-deploy-env.sh" ] || . "$dir/mesos-deploy-env.sh"
sudo=
[ "$DEPLOY_WITH_SUDO" != 1 ] || sudo="sudo "

# on_machines LIST PROGRAM: the list has one machine per line. Lines that start with # are skipped.
on_machines() {
  if [ ! -e "$dir/$1" ]; then
    echo "Machine list $dir/$1 not found. Create it with one host name or address per line." >&2
    exit 1
  fi
  for machine in $(tr '\r' '\n' <"$dir/$1" | grep -v '^#'); do
    case $name in
    mesos-start-*)
      echo "Starting $2 on $machine"
      command="${sudo}mesos-daemon.sh $2 </dev/null >/dev/null"
      ;;
    *)
      echo "Stopping $2 on $machine"
      command="${sudo}pkill -x $2"
      ;;
    esac
    # SSH_OPTS is unquoted because it holds several arguments.
    ssh $SSH_OPTS "$machine" "$command" </dev/null &
  done
  wait
}

case $name in
*-masters) on_machines masters mesos-master ;;
*-agents) on_machines slaves mesos-agent ;;
*-slaves) on_machines slaves mesos-slave ;;
mesos-stop-cluster)
  on_machines slaves mesos-slave
  on_machines masters mesos-master
  echo "Everything's stopped!"
  ;;
*)
  on_machines masters mesos-master
  on_machines slaves mesos-slave
  echo "Everything's started!"
  ;;
esac
