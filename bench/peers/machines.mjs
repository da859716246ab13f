// Machines for a cluster: nested sandboxes on one bridge, each with its own Docker Engine. They reach only each other and the
// benchmark.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { docker } from "../docker-engine.mjs";
import { childrenOf, readOrEmpty } from "../process-memory.mjs";
import { sh } from "../two-machines.mjs";
import { startDaemon, until } from "./daemon.mjs";
import { planSandbox } from "./sandbox.mjs";

/** Boots machines in the current directory. */
export async function bootMachines(count) {
  const hosts = Array.from({ length: count }, (_, index) => ({ name: `m${index + 1}`, ip: `10.77.0.${index + 1}` }));
  writeFileSync("hosts", `127.0.0.1 localhost\n${hosts.map(({ name, ip }) => `${ip} ${name}\n`).join("")}`);
  writeFileSync("resolv.conf", "nameserver 127.0.0.9\n");
  writeFileSync("daemon.json", "{}");
  await sh(`mount --bind hosts /etc/hosts; mount --bind resolv.conf /etc/resolv.conf
    ip link add br0 address 02:00:00:00:00:fe type bridge; ip addr add 10.77.0.254/24 dev br0; ip link set br0 up`);
  return Promise.all(hosts.map(boot));
}

async function boot({ name, ip }) {
  const directory = resolve(name);
  const socket = `${directory}/docker.sock`;
  mkdirSync(directory);
  const sandbox = planSandbox(name);
  sandbox.createCgroups();
  const init = `hostname ${name}; touch ${name}/booted; exec sleep infinity`;
  const daemons = [startDaemon(`${name}/boot.log`, "sh", [...sandbox.createArgs, "sh", "-ec", init])];
  await until(async () => existsSync(`${name}/booted`));
  const [initPid] = childrenOf(daemons[0].pid);
  await sh(`ip link add ${name} type veth peer name eth0 netns ${initPid}; ip link set ${name} master br0 up
    nsenter --target=${initPid} --net sh -ec 'ip addr add ${ip}/24 dev eth0; ip link set eth0 up'`);
  /** Starts a daemon, and returns a function that reads its log. */
  const start = (log, command) => {
    daemons.push(startDaemon(`${name}/${log}.log`, "sh", [...sandbox.enterArgs(initPid), ...command]));
    return () => readFileSync(`${name}/${log}.log`, "utf8");
  };
  const listeners = [socket, "/run/docker.sock"].map((path) => `--host=unix://${path}`);
  start("dockerd", ["dockerd", "--config-file=daemon.json", ...listeners, `--data-root=${directory}/docker`]);
  await until(() => docker(socket, "version"));
  const accounting = sandbox.cgroups.find((path) => existsSync(`${path}/cpuacct.usage`));
  return {
    name,
    ip,
    directory,
    socket,
    start,
    cpuMs: () => Number(readFileSync(`${accounting}/cpuacct.usage`, "utf8")) / 1e6,
    /** Omits the pages of program files, which these machines share and real ones do not. */
    async privateMB() {
      const pids = (await sh(`find ${accounting} -name cgroup.procs -exec cat {} +`)).trim().split("\n");
      const kiB = (pid) => Number(/^Pss_Anon:\s+(\d+)/m.exec(readOrEmpty(`/proc/${pid}/smaps_rollup`))?.[1] ?? 0);
      return pids.reduce((sum, pid) => sum + (kiB(pid) * 1024) / 1e6, 0);
    },
    /** The link goes down first, because a dead machine does not close its connections. */
    async powerOff() {
      for (const daemon of daemons) daemon.expectExit();
      await sh(`ip link set ${name} down`);
      process.kill(initPid, "SIGKILL");
    },
  };
}
