# .ci/run needs root on Debian 12. The hosted runners have Ubuntu, so it runs in a privileged container on their kernel.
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
    timeout-minutes: 90 # .ci/run has 60 minutes. The rest is for Debian's packages.
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The acceptance suite builds the last release.
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - name: Prepare the kernel
        run: |
          sudo modprobe -a br_netfilter wireguard # The container has no modules.
          sudo swapoff -a # A task must be killed at its memory limit.
          sudo aa-teardown || true # The runner's profiles would confine the container's rsyslogd and tcpdump.
          sudo sysctl fs.inotify.max_user_instances=8192
      # The tests create loop devices, and overlays whose upper directories cannot be on the container's own overlay.
      - name: Run .ci/run
        run: |
          docker run --rm --init --privileged --cgroupns=host --ulimit nofile=1048576 --env CI \
            --volume /dev:/dev --volume /srv --volume /tmp --volume /var/tmp --volume /var/lib/docker \
            --volume "$PWD:/checkout:ro" --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" \
            node:20.19.0-bookworm sh -ec 'cp -R /checkout/. /srv; mount --make-rshared /; exec bash /srv/.ci/run'
