# The files are already built, and may be for another architecture, so rpmbuild must not process them.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none

Name: mesolite
Version: @VERSION@
Release: 1
Summary: Cluster manager that is compatible with Apache Mesos and Marathon
License: Apache-2.0
AutoReqProv: no
Requires: glibc >= 2.28, libatomic, libgcc, libstdc++, ca-certificates, conntrack-tools, gzip, iproute, nftables, openssh-clients
Requires: procps-ng, rsync, tar, util-linux, wireguard-tools, /usr/bin/script
Requires: (java-21-openjdk-headless or java-17-openjdk-headless or java-25-openjdk-headless or java-latest-openjdk-headless)
Requires(post,preun): coreutils, grep, sed
# RHEL has restic only in EPEL, and Docker only in Docker's repository. No distribution has ZooKeeper, so the package includes it.
Recommends: (moby-engine or docker-ce or podman-docker), bzip2, iproute-tc, kmod, restic, unzip, xfsprogs, xz, zstd

%description
Mesolite runs containers, commands and Mesos frameworks on a cluster. This
package includes its own Node.js, and starts no service until you run
"mesolite init" or "mesolite join".

%install
cp -al "%{staged}/usr" "%{buildroot}/"

%post
@SCRIPTS@
after_install

%preun
@SCRIPTS@
[ "$1" != 0 ] || before_remove

%files
/usr/bin/*
/usr/lib/mesolite
/usr/share/bash-completion/completions/mesolite
/usr/share/doc/mesolite
/usr/share/fish/vendor_completions.d/mesolite.fish
/usr/share/zsh/site-functions/_mesolite
