# .ci/run needs root on Debian 12. The hosted runners have Ubuntu, so it runs in a privileged container on their kernel.
name: CI
on:
  push: { branches: [main] }
  pull_request:
  schedule: [{ cron: "17 2 * * 6" }]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    # A change runs the parts of .ci/run in parallel jobs. The schedule runs `npm run verify`, in steps that each fit the time limit of a job.
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
            && '["check sim test unit-long", "system-shared", "system-alone small-clusters soak", "three-masters", "upgraded-cluster"]'
            || '["verify ci soak examples", "verify slow", "verify debian-12", "verify debian-13"]') }}
    timeout-minutes: ${{ startsWith(matrix.part, 'verify') && 360 || 60 }}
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
      - name: Run the tests
        env:
          PART: ${{ matrix.part }}
        run: |
          docker run --rm --init --privileged --cgroupns=host --ulimit nofile=1048576 --env CI --env PART \
            --volume /dev:/dev --volume /srv --volume /tmp --volume /var/tmp --volume /var/lib/docker \
            --volume "$PWD:/checkout:ro" --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" \
            node:26-bookworm sh -ec '
              cp -R /checkout/. /srv; mount --make-rshared /; cd /srv
              [ "${PART%% *}" = verify ] || exec bash .ci/run $PART
              sh scripts/setup-debian.sh; apt-get install --yes debootstrap python3-torch qemu-system-x86
              exec npm run verify -- ${PART#verify }'
