#!/bin/sh
# Builds an image (disk, vmlinuz, initrd) of the Debian release SUITE in DIR. Needs root and debootstrap. RELATIONS are as in Depends.
#
#   make-base.sh DIR SUITE npm RELATIONS NODE NPM  with RELATIONS installed, the Node binary NODE and the npm directory NPM
#   make-base.sh DIR SUITE bare RELATIONS          with PostgreSQL, and a local apt repository that satisfies RELATIONS
#
# On boot, the machine runs start.sh from its second disk, writes the output to its second serial port and powers off.
set -eu
cd "$1"
trap 'rm -rf --one-file-system root' EXIT

debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,udev,iproute2,linux-image-cloud-amd64 "$2" root > debootstrap.log
in_root() { env -i PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin chroot root "$@" > /dev/null; }

# The installation of Java needs /proc, which debootstrap has unmounted by now.
apt_get() {
  unshare --mount sh -c 'mount -t proc proc root/proc && exec env -i PATH=/usr/bin:/bin:/usr/sbin:/sbin DEBIAN_FRONTEND=noninteractive \
    chroot root apt-get --yes --no-install-recommends -o DPkg::Options::=--force-unsafe-io "$@"' sh "$@" >> debootstrap.log 2>&1 ||
    { tail debootstrap.log >&2; exit 1; }
}

prepare_npm() {
  apt_get satisfy "$1"
  # A check that needs Docker starts it.
  in_root systemctl --quiet disable docker.service docker.socket containerd.service
  install "$2" root/usr/local/bin/node
  mkdir -p root/usr/local/lib/node_modules
  cp -r "$3" root/usr/local/lib/node_modules/npm
  ln -s ../lib/node_modules/npm/bin/npm-cli.js root/usr/local/bin/npm
  in_root npm --version
}

prepare_bare() {
  apt_get install apparmor busybox postgresql-common sudo
  echo 'create_main_cluster = false' >> root/etc/postgresql-common/createcluster.conf
  apt_get install postgresql
  in_root systemctl --quiet disable postgresql.service
  apt_get clean
  apt_get satisfy --download-only "$1"
  mkdir root/srv/apt
  for file in root/var/cache/apt/archives/*.deb; do
    name=$(dpkg-deb --field "$file" Package).deb
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$name" "$(stat -c %s "$file")" "$(sha256sum < "$file")"
    mv "$file" "root/srv/apt/$name"
  done > root/srv/apt/Packages
  echo 'deb [trusted=yes] file:/srv/apt ./' > root/etc/apt/sources.list
  # The machine has no network card, so a virtual one provides its address at every boot.
  printf '[NetDev]\nName=lan0\nKind=veth\n[Peer]\nName=lan1\n' > root/etc/systemd/network/lan.netdev
  printf '[Match]\nName=lan0\n[Network]\nAddress=192.0.2.10/24\nLinkLocalAddressing=no\n' > root/etc/systemd/network/lan0.network
  printf '[Match]\nName=lan1\n[Link]\nRequiredForOnline=no\n' > root/etc/systemd/network/lan1.network
  echo 'nameserver 127.0.0.99' > root/etc/resolv.conf
  in_root systemctl --quiet enable systemd-networkd.service
}

variant=$3
shift 3
"prepare_$variant" "$@"

echo debian > root/etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 debian\n' > root/etc/hosts
cat > root/etc/systemd/system/start.service << 'UNIT'
[Unit]
After=multi-user.target
SuccessAction=poweroff-force
FailureAction=poweroff-force
[Service]
Type=oneshot
Environment=HOME=/root LANG=C.UTF-8 NO_COLOR=1
ExecStartPre=mount -o ro /dev/vdb /mnt
ExecStart=/mnt/start.sh
StandardOutput=tty
StandardError=tty
TTYPath=/dev/ttyS1
[Install]
WantedBy=multi-user.target
UNIT
in_root systemctl --quiet enable start.service
in_root systemctl --quiet set-default multi-user.target
# The unused login service would wait for its device, which a slow machine detects late.
in_root systemctl --quiet mask serial-getty@ttyS0.service

cp root/boot/vmlinuz-* vmlinuz
cp root/boot/initrd.img-* initrd
rm -rf root/boot/* root/var/cache/apt root/var/lib/apt/lists
mke2fs -q -t ext4 -d root disk 8G > /dev/null
