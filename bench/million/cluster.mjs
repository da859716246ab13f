// The daemons of the million benchmark: ZooKeeper, two masters, two Marathons, a DNS server and a proxy, all on loopback and with
// default timeouts and heap limits.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { heapLimitMiB } from "../../packages/service/dist/index.js";
import { startZooKeeper } from "../daemon/zookeeper-server.mjs";
import { freePorts, startProgram } from "../real-cluster.mjs";

const probe = `--import=${new URL("pause-probe.mjs", import.meta.url)}`;
/** The limit that the launchers in bin/ set when a shell runs them. */
const heapLimit = heapLimitMiB() === undefined ? [] : [`--max-old-space-size=${heapLimitMiB()}`];
/** The defaults allow only 100 launches in progress. These are the limits of marathon.mjs. */
const launchLimits = ["--max_instances_per_offer=100", "--launch_tokens=100000", "--max_running_deployments=20000"];

/** @param build the checkout or installed package whose daemons run */
export async function startCluster(build) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-million-"));
  const [proxyPort, adminPort, dnsPort, dnsHttpPort, ...ports] = await freePorts(8);
  const [masterPorts, marathonPorts] = [ports.slice(0, 2), ports.slice(2)];
  const zookeeper = await startZooKeeper({ heapGiB: 4 });
  const zk = `zk://127.0.0.1:${zookeeper.port}`;
  const daemons = new Map();
  const start = (name, program, flags) => {
    const pauseFile = join(directory, `${name}.pause`);
    const started = startProgram(program, flags, [probe, ...heapLimit], { ...process.env, BENCH_PAUSE_FILE: pauseFile }, build);
    const daemon = { ...started, pauseFile, peakMB: 0, isRunning: true, isKilled: false };
    void started.ended.then(([status, signal]) => Object.assign(daemon, { isRunning: false, exit: signal ?? status }));
    daemons.set(name, daemon);
  };
  const sampleMemory = () => {
    for (const daemon of daemons.values()) if (daemon.isRunning) daemon.peakMB = Math.max(daemon.peakMB, peakRssMB(daemon.pid));
  };
  const sampler = setInterval(sampleMemory, 500);
  const cleanUp = () => {
    for (const daemon of daemons.values()) void daemon.stop("SIGKILL");
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  };
  process.on("exit", cleanUp);
  // Killing the daemons fails the current phase, so an interrupted run still reports memory and pauses.
  let isInterrupted = false;
  const interrupt = () => {
    isInterrupted = true;
    sampleMemory();
    for (const daemon of daemons.values()) void daemon.stop("SIGKILL");
  };
  process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
  const local = (name) => ["--ip=127.0.0.1", `--work_dir=${directory}/${name}`];
  const marathons = `--marathon=${marathonPorts.map((port) => `http://127.0.0.1:${port}`)}`;
  return {
    masterPorts,
    marathonPorts,
    adminPort,
    dnsPort,
    startMaster: (i) =>
      start(`master ${i + 1}`, "mesos-master", [
        ...local(`master-${i}`),
        "--no-hostname_lookup",
        `--port=${masterPorts[i]}`,
        `--zk=${zk}/mesos`,
        "--quorum=1",
      ]),
    startMarathon: (i) =>
      start(`Marathon ${i + 1}`, "marathon", [
        `--master=${zk}/mesos`,
        `--zk=${zk}/marathon`,
        "--http_address=127.0.0.1",
        `--http_port=${marathonPorts[i]}`,
        "--hostname=127.0.0.1",
        ...launchLimits,
      ]),
    startWatchers() {
      const proxyFlags = [`--port=${proxyPort}`, `--admin_port=${adminPort}`, "--no-https"];
      start("proxy", "mesolite-proxy", [marathons, ...local("proxy"), ...proxyFlags]);
      // The benchmark must not change the firewall rules or the files of the machine.
      const dnsFlags = [`--port=${dnsPort}`, `--http_port=${dnsHttpPort}`, "--no-forward", "--vip_mode=off", "--resolver_dir="];
      start("DNS", "mesolite-dns", [marathons, `--master=${zk}/mesos`, ...local("dns"), ...dnsFlags]);
    },
    kill(name) {
      sampleMemory();
      return Object.assign(daemons.get(name), { isKilled: true }).stop("SIGKILL");
    },
    /** Throws if a daemon has exited on its own. */
    check() {
      if (isInterrupted) throw new Error("interrupted");
      for (const [name, daemon] of daemons) {
        if (daemon.isRunning || daemon.isKilled) continue;
        daemon.check();
        throw new Error(`${name} exited with ${daemon.exit}:\n${daemon.output()}`);
      }
    },
    /** Returns the peak RSS and the longest event-loop pause of each daemon so far. */
    usage() {
      sampleMemory();
      return [...daemons].map(([name, { peakMB, pauseFile }]) => ({
        name,
        peakMB,
        pauseMs: existsSync(pauseFile) ? Number(readFileSync(pauseFile, "utf8")) : 0,
      }));
    },
    /** Returns the size of ZooKeeper's reachable objects, or undefined without the JDK's `jcmd`. This pauses ZooKeeper. */
    zooKeeperHeapMB() {
      const { stdout } = spawnSync("jcmd", [String(zookeeper.pid), "GC.class_histogram"], { encoding: "utf8", timeout: 60_000 });
      const bytes = /^Total\s+\d+\s+(\d+)/m.exec(stdout ?? "")?.[1];
      return bytes && Number(bytes) / 2 ** 20;
    },
    async stop() {
      clearInterval(sampler);
      for (const daemon of daemons.values()) await daemon.stop("SIGKILL");
      await zookeeper.stop();
      process.off("exit", cleanUp).off("SIGINT", interrupt).off("SIGTERM", interrupt);
      cleanUp();
    },
  };
}

/** Returns 0 for a process that is exiting. */
function peakRssMB(pid) {
  return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) / 1024;
}
