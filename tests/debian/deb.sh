#!/bin/bash
# Runs inside the VM, at each of its three boots: the life of a server that has only the .deb. install.sh, remove.sh and
# troubleshoot.sh are blocks of the manual. Each step needs the previous one, so the first failure stops the scenario.
cd /mnt || exit
ip=192.0.2.10
state=/var/tmp/scenario
export SYSTEMD_PAGER= SYSTEMD_COLORS=0

installs_on_a_bare_system() {
  for program in node nodejs java nft wg docker restic; do fails command -v $program; done
  # The test answers apt's question, and its disk need not survive a power cut.
  echo 'APT::Get::Assume-Yes "true"; DPkg::Options { "--force-unsafe-io"; };' > /etc/apt/apt.conf.d/99test
  # Runs after dpkg and before `init`.
  echo "DPkg::Post-Invoke { \"systemctl list-units --all --no-legend 'meso*' 'marathon*' 'zookeeper*' > $state/units\"; };" \
    >> /etc/apt/apt.conf.d/99test
  sh -e install.sh 2>&1 | tee $state/install.log
  test -e $state/units -a ! -s $state/units
  grep "The master debian ($ip) is ready" $state/install.log
  fails grep -E 'apt install|--install-' $state/install.log
  for program in node nodejs start; do fails command -v $program; done
  mesos-execute --version
}

serves_an_app() {
  cat > $state/web.yaml << YAML
id: /web
cmd: command -v node || echo \$\$ > index.html; exec busybox httpd -f -p \$PORT0
cpus: 0.1
mem: 32
expose: { host: $ip }
YAML
  eventually mesolite apply $state/web.yaml
  eventually served_pid
  cat /proc/sys/kernel/random/boot_id > $state/boot_id
}

# A worker that needs 15 s to stop and then writes to PostgreSQL, and a command that needs longer than the agent's unit allows and
# then writes to a cloud volume. Nothing keeps that mount busy.
runs_a_database() {
  bin=$(echo /usr/lib/postgresql/*/bin)
  install -d -o postgres /srv/pg
  runuser -u postgres -- $bin/initdb --no-sync --locale=C --auth=trust /srv/pg
  echo 'host all all all trust' >> /srv/pg/pg_hba.conf
  tar -C / -c bin lib lib64 etc/passwd etc/group | docker import - host:1
  mkdir /srv/volume /srv/disk $state/shop
  echo '/srv/disk /srv/volume none bind,nofail' >> /etc/fstab
  mkdir /etc/systemd/system/mesolite@agent.service.d
  printf '[Service]\nTimeoutStopSec=20\n' > /etc/systemd/system/mesolite@agent.service.d/short.conf
  systemctl daemon-reload
  systemctl start srv-volume.mount
  cat > $state/shop/compose.yaml << YAML
services:
  db:
    image: host:1
    user: postgres
    command: [$bin/postgres, -D, /data, -h, 0.0.0.0, -k, ""]
    expose: [5432]
    stop_signal: SIGINT
    stop_grace_period: 5m
    volumes: ["/usr:/usr:ro", "/srv/pg:/data"]
  worker:
    image: host:1
    command: [sh, -c, "trap 'sleep 15; exec $bin/psql -h db -U postgres -c \"insert into jobs values (1)\"' TERM; sleep 1d & wait"]
    depends_on: [db]
    stop_grace_period: 5m
    volumes: ["/usr:/usr:ro"]
YAML
  cat > $state/saver.yaml << YAML
id: /saver
cmd: trap 'sleep 40; date +%s >> /srv/volume/saved; exit 1' TERM; sleep 1d & wait
cpus: 0.1
mem: 32
taskKillGracePeriodSeconds: 300
YAML
  mesolite apply --yes $state/shop/compose.yaml
  mesolite apply $state/saver.yaml
  eventually sql 'create table if not exists jobs (id int)'
}

stopped_its_tasks_in_order() {
  journalctl --boot=-1 --output=short-unix > $state/shutdown.log
  grep 'All tasks have stopped' $state/shutdown.log
  fails grep -E 'systemd.*(meso|docker).*(timed out|Killing process)|ordering cycle|is destructive' $state/shutdown.log
  # The slowest task has exited, so nothing may wait for a timeout of 90 s or for a grace period.
  test $(($(tail -n 1 $state/shutdown.log | cut -d. -f1) - $(cat /srv/disk/saved))) -lt 60
  test "$(eventually sql 'select count(*) from jobs')" = 1
  mesolite logs /shop/db 2>&1 | grep 'database system was shut down at'
  for app in /shop/db /shop/worker /saver /web; do
    mesolite events $app | tee $state/events.log
    grep 'The machine is shutting down' $state/events.log
    fails grep -iE 'failed|crash|lost' $state/events.log
  done
}

restarts_docker_without_a_crash() {
  test "$(systemctl show --value --property=TimeoutStopUSec docker)" = 25min
  systemctl restart docker
  eventually sql 'select 1'
  mesolite logs /shop/db 2>&1 | grep 'database system was shut down at'
  fails grep -i crashing <<< "$(mesolite apps)"
  mesolite remove /shop --recursive --yes
}

stopped_the_command_without_an_agent() {
  test "$(wc -l < /srv/disk/saved)" = 2
}

serves_the_app_while_docker_hangs() {
  eventually served_pid
  test "$(systemctl show --value --property=ActiveState docker)" = activating
  systemctl is-active mesos_executors.service
}

serves_the_app_after_a_reboot() {
  fails cmp /proc/sys/kernel/random/boot_id $state/boot_id
  eventually served_pid > $state/pid
}

runs_the_troubleshooting_commands() {
  agent=$(pid_of mesolite@agent)
  sh -e troubleshoot.sh | tee $state/troubleshoot.log
  for name in agent proxy dns master marathon zookeeper; do grep "mesolite@$name.service.* running" $state/troubleshoot.log; done
  grep 'mesolite-agent\[' $state/troubleshoot.log
  test "$(pid_of mesolite@agent)" != "$agent"
  eventually is_ready "$(installed_version)"
  keeps_the_task
}

upgrades_and_keeps_the_task() {
  agent=$(pid_of mesolite@agent) zookeeper=$(pid_of mesolite@zookeeper)
  mesolite cluster upgrade mesolite_99.0.0_amd64.deb --yes --timeout 10mins
  test "$(installed_version)" = 99.0.0
  is_ready 99.0.0
  test "$(pid_of mesolite@agent)" != "$agent"
  test "$(pid_of mesolite@zookeeper)" = "$zookeeper"
  keeps_the_task
}

rolls_back_a_broken_package() {
  fails mesolite cluster upgrade mesolite_99.1.0_amd64.deb --yes --timeout 10mins
  grep 'status installed mesolite:amd64 99.1.0' /var/log/dpkg.log
  eventually is_ready 99.0.0
  test "$(installed_version)" = 99.0.0
  keeps_the_task
}

keeps_the_data_after_remove_and_purge() {
  sh -e remove.sh | tee $state/remove.log
  grep 'The data in /var/lib/mesolite is kept' $state/remove.log
  dpkg --purge mesolite
  test ! -e /usr/lib/mesolite -a ! -L /usr/bin/mesos-execute
  test -z "$(systemctl list-units --no-legend --state=active,activating 'mesolite*.service')"
  fails systemctl is-enabled mesolite
}

returns_after_a_reinstall() {
  apt-get install ./mesolite_99.0.0_amd64.deb
  systemctl is-enabled mesolite
  keeps_the_task
  eventually is_ready 99.0.0
  mesolite apps | grep /web
}

# `set -e` ignores the status of a command that starts with `!`.
fails() { ! "$@"; }
pid_of() { systemctl show --value --property=MainPID "$1"; }
installed_version() { dpkg-query --show --showformat='${Version}' mesolite; }
sql() { mesolite exec /shop/worker -- /usr/lib/postgresql/*/bin/psql -h db -U postgres -Atc "$1"; }
served_pid() { timeout 30 busybox wget -qO- "http://$ip" | grep -xE '[0-9]+'; }
keeps_the_task() { test "$(eventually served_pid)" = "$(cat $state/pid)"; }
is_ready() { [[ $(mesolite cluster status | grep "^debian ") = *" ready "*" $1"* ]]; }

eventually() {
  local deadline=$((SECONDS + 600))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || return 1
    sleep 5
  done
}

step() {
  local started=$SECONDS
  rm -f $state/step.log
  (set -ex -o pipefail; "$1") >> $state/step.log 2>&1 < /dev/null
  if [ $? != 0 ]; then
    [ ! -e $state/shutdown.log ] || tail -n 250 $state/shutdown.log
    journalctl --lines=150 --unit='mesolite*'
    tail -n 60 $state/step.log
    echo "not ok: ${1//_/ }"
    finish 1
  fi
  echo "ok: ${1//_/ } ($((SECONDS - started)) s)" | tee -a $state/passed
}

finish() {
  printf '# pass %s\n# fail %s\n' "$(wc -l < $state/passed)" "$1"
  exit
}

# The machine would power off when this unit stops.
reboot_machine() {
  mkdir /run/systemd/system/start.service.d
  printf '[Unit]\nSuccessAction=reboot\n' > /run/systemd/system/start.service.d/reboot.conf
  exec systemctl daemon-reload
}

if [ ! -d $state ]; then
  mkdir $state
  touch $state/passed
  step installs_on_a_bare_system
  step serves_an_app
  step runs_a_database
  reboot_machine
elif [ -e $state/shutdown.log ]; then
  step stopped_the_command_without_an_agent
  step serves_the_app_while_docker_hangs
  finish 0
fi
step serves_the_app_after_a_reboot
step stopped_its_tasks_in_order
step restarts_docker_without_a_crash
step runs_the_troubleshooting_commands
step upgrades_and_keeps_the_task
step rolls_back_a_broken_package
step keeps_the_data_after_remove_and_purge
step returns_after_a_reinstall
systemctl stop mesolite mesolite@agent
# Without default dependencies, multi-user.target and so this script do not wait for the unit.
mkdir -p /etc/systemd/system/docker.service.d
printf '[Unit]\nDefaultDependencies=no\n[Service]\nExecStartPre=sleep 1d\n' > /etc/systemd/system/docker.service.d/hang.conf
reboot_machine
