#!/bin/sh
# Prepares a Debian machine to run every test. It installs missing packages and starts a Docker Engine if none is running. Run it
# as root. It is idempotent.
#
#   scripts/setup-debian.sh              packages and engine
#   scripts/setup-debian.sh --packages   packages only
#
# The engine logs to /var/log/mesolite-dockerd.log, writes /var/run/docker.pid and stores its data in /var/lib/docker.
set -eu

packages="acl attr bind9-dnsutils busybox ca-certificates chromium chromium-headless-shell conntrack curl default-jdk-headless dnsmasq-base docker-registry docker.io e2fsprogs etcd-client etcd-server fish gcc haproxy iperf3 iproute2 iptables jq lego libc6-dev maven munge nftables nginx-light openssh-client openssh-server patroni pebble podman postgresql procps prometheus python3 python3-etcd python3-mpi4py python3-pika python3-pip rabbitmq-server rclone redis-server restic rpm rsync rsyslog slurm-client slurmctld slurmd systemd tcpdump ufw unzip wireguard-go wireguard-tools bzip2 xfsprogs xz-utils zookeeper zsh"
log=/var/log/mesolite-dockerd.log
socket=/var/run/docker.sock

say() { echo "setup-debian: $*"; }
fail() { say "$*" >&2; exit 1; }

[ "$(id -u)" = 0 ] || fail "must run as root"
[ -r /etc/debian_version ] || fail "this is not Debian; install these yourself: $packages"

installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null)" = installed ]; }

install_packages() {
  missing=
  for package in $packages; do installed "$package" || missing="$missing $package"; done
  if [ -z "$missing" ]; then say "all packages are installed"; return; fi
  say "installing$missing"
  # Keep the services from starting automatically. Tests start their own, on their own ports.
  policy=/usr/sbin/policy-rc.d
  if [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' > "$policy"
    chmod +x "$policy"
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq > /dev/null || say "apt-get update failed; continuing with the existing package lists"
  # shellcheck disable=SC2086
  apt-get install -qq -y --no-install-recommends $missing > /dev/null || fail "apt-get could not install$missing"
  rm -f "$policy"
  trap - EXIT
}

# Uses the client, because a socket file does not prove that an engine is listening.
engine_is_up() {
  [ -S "$socket" ] && /usr/bin/docker -H "unix://$socket" version > /dev/null 2>&1
}

# A cgroup v1 hierarchy with groups outlives its mount, and Docker then reports neither usage nor OOM kills.
remount_net_cls() {
  if grep -q :net_cls: /proc/self/cgroup && ! grep -q ' cgroup .*net_cls' /proc/mounts; then
    say "mounting the net_cls cgroup hierarchy, which is still in use"
    mkdir -p /sys/fs/cgroup/net_cls
    mount -t cgroup -o net_cls net_cls /sys/fs/cgroup/net_cls
  fi
}

start_engine() {
  remount_net_cls
  if engine_is_up; then say "a Docker Engine is listening on $socket"; return; fi
  dockerd=$(command -v dockerd || echo /usr/sbin/dockerd)
  [ -x "$dockerd" ] || fail "dockerd is not installed"
  # dockerd refuses to start if a stale PID file from a crash names a PID that another process now has.
  if [ -f /var/run/docker.pid ] && ! grep -qs dockerd "/proc/$(cat /var/run/docker.pid)/cmdline"; then rm -f /var/run/docker.pid; fi
  say "starting $dockerd (log: $log)"
  setsid -f "$dockerd" --host "unix://$socket" --storage-driver overlay2 < /dev/null >> "$log" 2>&1
  tries=0
  until engine_is_up; do
    tries=$((tries + 1))
    [ "$tries" -le 60 ] || { tail -n 20 "$log" >&2; fail "dockerd did not respond within 30 s"; }
    sleep 0.5
  done
  say "a Docker Engine is listening on $socket"
}

install_packages
[ "${1:-}" = --packages ] || start_engine
