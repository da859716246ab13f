#!/bin/sh
# Runs inside the VM. Installs the package on a single machine as docs/classic/install.md describes, and runs the checks.
cd /mnt || exit
npm install --global --offline --loglevel=error --no-progress ./mesolite-*.tgz
units=$(npm root --global)/mesolite/systemd
mkdir -p /etc/mesos /etc/mesos-slave
# The checks reserve more than the virtual machine's one CPU.
echo cpus:2 > /etc/mesos-slave/resources
echo localhost:5050 > /etc/mesos/zk
systemctl enable --now "$units/mesos-master.service" "$units/marathon.service" "$units/mesos-slave.service"
node --test --test-concurrency=1 --test-reporter=spec checks/*.mjs && exit
journalctl --no-pager --lines=200 --output=cat --unit=mesos-master --unit=marathon --unit=mesos-slave --unit=mesolite-dns --unit=mesolite-proxy
