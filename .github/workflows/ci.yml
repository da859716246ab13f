# .ci/run needs root on Debian 12 with cgroup v1. The hosted runners have Ubuntu with cgroup v2, so it runs in a virtual machine.
name: CI
on:
  push: { branches: [main] }
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90 # .ci/run has 60 minutes. The rest is for the virtual machine and its packages.
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The acceptance suite builds the last release.
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20.19.0
      - uses: mamba-org/setup-micromamba@v2
      - name: Start Debian with cgroup v1
        run: |
          wait_for_boot() { timeout 300 sh -c 'until sudo incus exec ci -- ip route | grep -q default; do sleep 2; done'; }
          sudo apt-get update
          sudo apt-get install -y incus qemu-system-x86 qemu-utils ovmf
          sudo incus admin init --auto
          sudo iptables -I DOCKER-USER -j ACCEPT # The runner's Docker Engine would drop the machine's traffic.
          sudo incus launch images:debian/12/cloud ci --vm -c limits.cpu="$(nproc)" -c limits.memory=85% -d root,size=40GiB
          wait_for_boot
          sudo incus exec ci -- sh -ec '
            apt-get update
            apt-get install -y git
            echo "GRUB_CMDLINE_LINUX=systemd.unified_cgroup_hierarchy=0" > /etc/default/grub.d/99-cgroup-v1.cfg
            update-grub'
          sudo incus restart ci
          wait_for_boot
      - name: Copy Node.js, micromamba and the checkout
        run: |
          tar -C "$(dirname "$(command -v node)")/.." -c bin lib | sudo incus exec ci -- tar -xo -C /usr/local
          sudo incus file push "$(command -v micromamba)" ci/usr/local/bin/
          tar -c . | sudo incus exec ci -- tar -xo -C /srv
      - run: sudo incus exec ci -- /srv/.ci/run
