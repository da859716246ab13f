#!/bin/sh
# make-base.sh DIR NODE NPM: builds a Debian 12 image (disk, vmlinuz, initrd) in DIR, with the Node binary NODE and the npm
# directory NPM. Needs root and debootstrap.
# On boot, the machine runs start.sh from its second disk, writes the output to its second serial port and powers off.
set -eu
cd "$1"
trap 'rm -rf --one-file-system root' EXIT

debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,udev,iproute2,nftables,linux-image-cloud-amd64 bookworm root > debootstrap.log
in_root() { env -i PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin chroot root "$@" > /dev/null; }

# The installation of Java needs /proc, which debootstrap has unmounted by now.
unshare --mount sh -c 'mount -t proc proc root/proc && exec env -i PATH=/usr/bin:/bin:/usr/sbin:/sbin DEBIAN_FRONTEND=noninteractive \
  chroot root apt-get install --yes --no-install-recommends zookeeper wireguard-tools conntrack docker.io apparmor' >> debootstrap.log 2>&1

install "$2" root/usr/local/bin/node
mkdir -p root/usr/local/lib/node_modules
cp -r "$3" root/usr/local/lib/node_modules/npm
ln -s ../lib/node_modules/npm/bin/npm-cli.js root/usr/local/bin/npm
in_root npm --version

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
# Only the check of the cluster network starts Docker.
in_root systemctl --quiet disable docker.service docker.socket containerd.service
in_root systemctl --quiet set-default multi-user.target
# The unused login service would wait for its device, which a slow machine detects late.
in_root systemctl --quiet mask serial-getty@ttyS0.service

cp root/boot/vmlinuz-* vmlinuz
cp root/boot/initrd.img-* initrd
rm -rf root/boot/* root/var/cache/apt root/var/lib/apt/lists
mke2fs -q -t ext4 -d root disk 3G > /dev/null
