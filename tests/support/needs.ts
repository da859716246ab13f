import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, type TestContext } from "vitest";
import { cgroupPath } from "./cgroups.ts";

/** The socket of the host's Docker Engine. Tests that need to stop an engine or saturate its network start a private one. */
export const engineSocket = "/var/run/docker.sock";

const needRoot = (): string | undefined => (process.getuid?.() === 0 ? undefined : "needs root");
const needDocker = (): string | undefined =>
  existsSync("/usr/bin/dockerd") || existsSync("/usr/sbin/dockerd") ? needRoot() : "needs Docker Engine (package docker.io)";

/** The checks for test prerequisites. Each returns the reason why the prerequisite is missing, or undefined if it is met. */
const missing = {
  root: needRoot,
  docker: needDocker,
  /** A socket file does not prove that an engine is listening. */
  engine: () =>
    needDocker() ??
    (spawnSync("/usr/bin/docker", ["-H", `unix://${engineSocket}`, "version"]).status === 0
      ? undefined
      : `needs a Docker Engine that listens on ${engineSocket} (scripts/setup-debian.sh starts one)`),
  podman: () => needDocker() ?? (existsSync("/usr/bin/podman") ? undefined : "needs Podman (package podman)"),
  chromium: () => (existsSync("/usr/bin/chromium") ? undefined : "needs /usr/bin/chromium (package chromium)"),
  cgroups: () =>
    ["cpu", "memory"].every((name) => writable(cgroupPath(name, "cgroup.procs"))) ? undefined : "needs writable cgroups",
  cgroupV1: () =>
    writable("/sys/fs/cgroup/memory") && writable("/sys/fs/cgroup/cpu")
      ? undefined
      : "needs writable cgroup v1 controllers cpu and memory",
  netns: () =>
    needRoot() ?? (spawnSync("ip", ["netns", "list"]).status === 0 ? undefined : "needs iproute2 with network namespaces"),
  zookeeper: () =>
    existsSync("/usr/share/java/zookeeper.jar") && spawnSync("java", ["-version"]).status === 0
      ? undefined
      : "needs ZooKeeper and a Java runtime (package zookeeper)",
  jdk: () => (spawnSync("javac", ["-version"]).status === 0 ? undefined : "needs a JDK (package default-jdk-headless)"),
  pip: () => (spawnSync("python3", ["-m", "pip", "--version"]).status === 0 ? undefined : "needs pip (package python3-pip)"),
  iperf3: () => (spawnSync("iperf3", ["--version"]).status === 0 ? undefined : "needs iperf3"),
  restic: () => (spawnSync("restic", ["version"]).status === 0 ? undefined : "needs restic"),
  rclone: () => (spawnSync("rclone", ["version"]).status === 0 ? undefined : "needs rclone"),
  micromamba: () =>
    spawnSync("micromamba", ["--version"]).status === 0 ? undefined : "needs micromamba, to install programs from conda-forge",
  maven: () => (spawnSync("mvn", ["-version"]).status === 0 ? undefined : "needs Maven and a Java runtime (package maven)"),
  mpi: () =>
    spawnSync("mpirun", ["--version"]).status === 0 && spawnSync("/usr/bin/python3", ["-c", "import mpi4py"]).status === 0
      ? undefined
      : "needs Open MPI and mpi4py (package python3-mpi4py)",
  slurm: () => (existsSync("/usr/sbin/slurmctld") ? undefined : "needs Slurm (packages slurmctld, slurmd and munge)"),
  torch: () => (existsSync("/usr/bin/torchrun") ? undefined : "needs PyTorch (package python3-torch)"),
  openFiles: () =>
    Number(spawnSync("sh", ["-c", "ulimit -Hn"], { encoding: "utf8" }).stdout) >= 65_535
      ? undefined
      : "needs a hard limit of 65,535 open files (ulimit -Hn)",
  procps: () =>
    ["pidof", "pgrep", "ps"].every((name) => spawnSync(name, ["1"]).error === undefined)
      ? undefined
      : "needs pidof, pgrep and ps (package procps)",
  systemdAnalyze: () => (spawnSync("systemd-analyze", ["--version"]).status === 0 ? undefined : "needs systemd-analyze"),
  curlAndJq: () =>
    ["curl", "jq"].every((name) => spawnSync(name, ["--version"]).status === 0) ? undefined : "needs curl and jq",
  script: () => (spawnSync("script", ["--version"]).status === 0 ? undefined : "needs script (package bsdutils)"),
  zsh: () => (spawnSync("zsh", ["--version"]).status === 0 ? undefined : "needs zsh (package zsh)"),
  fish: () => (spawnSync("fish", ["--version"]).status === 0 ? undefined : "needs fish (package fish)"),
  dig: () => (spawnSync("dig", ["-v"]).status === 0 ? undefined : "needs dig (package bind9-dnsutils)"),
  lego: () => (spawnSync("lego", ["--version"]).status === 0 ? undefined : "needs the ACME client lego (package lego)"),
  pebble: () => (existsSync("/usr/bin/pebble") ? undefined : "needs the ACME test server Pebble (package pebble)"),
  prometheus: () =>
    ["prometheus", "promtool"].every((name) => spawnSync(name, ["--version"]).status === 0)
      ? undefined
      : "needs Prometheus and promtool (package prometheus)",
  rsyslog: () => (existsSync("/usr/sbin/rsyslogd") ? undefined : "needs rsyslog (package rsyslog)"),
  postgresql: () => (existsSync("/usr/lib/postgresql") ? undefined : "needs PostgreSQL (package postgresql)"),
  patroni: () =>
    ["/usr/bin/patroni", "/usr/lib/python3/dist-packages/etcd", "/usr/bin/etcd", "/usr/bin/etcdctl", "/usr/sbin/haproxy"].every(
      (path) => existsSync(path),
    )
      ? undefined
      : "needs Patroni, etcd and HAProxy (packages patroni, python3-etcd, etcd-server, etcd-client and haproxy)",
  redis: () => (existsSync("/usr/bin/redis-server") ? undefined : "needs Redis (package redis-server)"),
  rabbitmq: () =>
    existsSync("/usr/lib/rabbitmq") && spawnSync("/usr/bin/python3", ["-c", "import pika"]).status === 0
      ? undefined
      : "needs RabbitMQ and its Python client (packages rabbitmq-server and python3-pika)",
  nginx: () => (existsSync("/usr/sbin/nginx") ? undefined : "needs nginx (package nginx-light)"),
  ufw: () => (existsSync("/usr/sbin/ufw") ? undefined : "needs ufw (package ufw)"),
  wireguard: () =>
    ["/usr/bin/wg", "/usr/bin/wireguard-go"].every(existsSync)
      ? undefined
      : "needs the packages wireguard-go and wireguard-tools",
  busybox: () => (existsSync("/bin/busybox") ? undefined : "needs BusyBox (package busybox)"),
  dnsmasq: () => (existsSync("/usr/sbin/dnsmasq") ? undefined : "needs dnsmasq (package dnsmasq-base)"),
  registry: () => (existsSync("/usr/bin/docker-registry") ? undefined : "needs a registry (package docker-registry)"),
  dpkg: () => (existsSync("/usr/bin/dpkg-deb") ? undefined : "needs dpkg"),
  rpm: () => (existsSync("/usr/bin/rpmbuild") ? undefined : "needs rpmbuild (package rpm)"),
  tcpdump: () => (existsSync("/usr/bin/tcpdump") ? undefined : "needs tcpdump"),
  python3: () => (spawnSync("python3", ["--version"]).status === 0 ? undefined : "needs python3"),
} satisfies Record<string, () => string | undefined>;

export type Need = keyof typeof missing;

const reasons = new Map<Need, string | undefined>();

/** Returns the cached reason why a prerequisite is missing. */
function whyMissing(name: Need): string | undefined {
  if (!reasons.has(name)) reasons.set(name, missing[name]());
  return reasons.get(name);
}

/** Skips the running test, with the reason, if a prerequisite is missing. Call it first in any test that needs a real server. */
export function need(context: TestContext, ...needs: readonly Need[]): void {
  for (const name of needs) {
    const reason = whyMissing(name);
    if (reason) context.skip(reason);
  }
}

/** Whether the prerequisites are met. Use it for setup that only some tests of a file need, so that the others still run. */
export function has(...needs: readonly Need[]): boolean {
  return needs.every((name) => whyMissing(name) === undefined);
}

type Hook = (run: () => unknown, timeoutMs?: number) => void;

/**
 * Declares prerequisites for a whole file. If one is missing, the tests are skipped with the reason and the returned hooks do
 * nothing. Vitest's own hooks run before any test is skipped, and would fail.
 */
export function onMachineWith(...needs: readonly Need[]): { readonly beforeAll: Hook; readonly afterAll: Hook } {
  beforeEach((context) => need(context, ...needs));
  return {
    beforeAll: (run, timeoutMs) => beforeAll(async () => void (has(...needs) && (await run())), timeoutMs),
    afterAll: (run, timeoutMs) => afterAll(async () => void (has(...needs) && (await run())), timeoutMs),
  };
}

function writable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
