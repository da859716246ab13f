#!/bin/sh
# Starts a daemon in the background: mesos-daemon.sh mesos-master --work_dir=DIR
bin=$(dirname "$(readlink -f "$0")")
program=$1
case $program in
--version) exec "$bin/mesos-master" --version ;;
mesos-master | mesos-agent | mesos-slave) shift ;;
*)
  echo "Usage: mesos-daemon.sh mesos-master|mesos-agent|mesos-slave [DAEMON FLAGS]" >&2
  echo "The daemon runs in the background and prints nothing. Use --log_dir=DIR to get its log." >&2
  exit 1
  ;;
esac

# An agent keeps several files open for each task.
[ "$(ulimit -Sn)" = unlimited ] || [ "$(ulimit -Sn)" -ge 8192 ] || ulimit -Sn 8192 2>/dev/null

# Load the daemon's environment file from the directories that an Apache Mesos installation uses.
dir=${MESOS_DEPLOY_DIR:-/etc/mesos}
for place in /usr/local/etc/mesos /usr/local/var/mesos/deploy; do
  [ -n "$MESOS_DEPLOY_DIR" ] || [ -e "$dir/$program-env.sh" ] || [ ! -e "$place/$program-env.sh" ] || dir=$place
done
[ ! -e "$dir/$program-env.sh" ] || . "$dir/$program-env.sh"

nohup "$bin/$program" "$@" </dev/null >/dev/null 2>&1 &
