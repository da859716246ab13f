// The cluster of the rollout benchmark: ZooKeeper, a master, three agents, two Marathons, a proxy and a DNS server, all on
// loopback and with default timeouts.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MarathonClient } from "../../packages/client/dist/index.js";
import { startZooKeeper } from "../daemon/zookeeper-server.mjs";
import { eventually, freePorts, getJson, released, startProgram } from "../real-cluster.mjs";

const agentNames = ["a", "b", "c"];
/** The benchmark must not change the firewall rules or the files of the machine. */
const withoutVips = ["--vip_mode=off", "--resolver_dir="];

export async function withCluster(measure) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-rollout-"));
  const [masterPort, proxyPort, adminPort, dnsPort, dnsHttpPort, ...ports] = await freePorts(10);
  const marathonPorts = ports.slice(agentNames.length);
  const urls = marathonPorts.map((port) => `http://127.0.0.1:${port}`);
  const [master, local] = [`127.0.0.1:${masterPort}`, ["--ip=127.0.0.1", "--no-hostname_lookup"]];
  const zookeeper = await startZooKeeper();
  const startMarathon = (port) =>
    startProgram("marathon", [
      `--master=${master}`,
      `--zk=zk://127.0.0.1:${zookeeper.port}/marathon`,
      "--http_address=127.0.0.1",
      `--http_port=${port}`,
      "--hostname=127.0.0.1",
    ]);
  const startMaster = () => startProgram("mesos-master", [...local, `--port=${masterPort}`, `--work_dir=${directory}/master`]);
  const startAgent = (name, i) =>
    startProgram("mesos-agent", [
      ...local,
      `--port=${ports[i]}`,
      `--master=${master}`,
      `--work_dir=${directory}/${name}/work`,
      `--runtime_dir=${directory}/${name}/run`,
      "--resolver_dir=",
      `--fetcher_cache_dir=${directory}/${name}/fetch`,
      // The agents share one machine, so each needs its own ports. They are below the range of ephemeral ports.
      `--resources=cpus:4;mem:4096;ports:[${29_000 + 300 * i}-${29_299 + 300 * i}]`,
    ]);
  const startWatcher = (name, flags) =>
    startProgram(`mesolite-${name}`, [`--marathon=${urls}`, `--work_dir=${directory}/${name}`, "--ip=127.0.0.1", ...flags]);
  const marathons = marathonPorts.map(startMarathon);
  const programs = [
    startWatcher("proxy", [`--port=${proxyPort}`, `--admin_port=${adminPort}`, "--no-https", "--no-access_log"]),
    startWatcher("dns", [
      `--master=${master}`,
      `--port=${dnsPort}`,
      `--http_port=${dnsHttpPort}`,
      "--no-forward",
      ...withoutVips,
    ]),
    ...agentNames.map(startAgent),
    startMaster(),
  ];
  const marathon = new MarathonClient({ url: urls });
  const leaderIndex = async () => {
    const { leader } = await eventually(() => marathon.connection.get("/v2/leader"), programs);
    return marathonPorts.findIndex((port) => leader.endsWith(`:${port}`));
  };
  try {
    await eventually(async () => (await getJson(`http://${master}/state`)).activated_slaves === agentNames.length, programs);
    await eventually(async () => (await marathon.info()).frameworkId, [...programs, ...marathons]);
    return await measure({
      marathon,
      programs,
      proxyPort,
      dnsPort,
      /** Runs `mesolite`, and fails unless it succeeds. */
      async command(...words) {
        const program = startProgram("mesolite", [...words, `--master=${master}`, `--marathon=${urls[await leaderIndex()]}`]);
        const [status] = await program.ended;
        if (status !== 0) program.check();
      },
      async restartMaster() {
        await programs.pop().stop("SIGKILL");
        programs.push(startMaster());
      },
      /** Kills the leading Marathon, waits until the other one leads, and then restarts the first as a standby. */
      async failOver() {
        const old = await leaderIndex();
        await marathons[old].stop("SIGKILL");
        await eventually(async () => (await leaderIndex()) === 1 - old && (await marathon.info()).frameworkId, programs);
        marathons[old] = startMarathon(marathonPorts[old]);
        await eventually(() => getJson(`${urls[old]}/v2/info`), marathons);
      },
    });
  } finally {
    // Tasks outlive their agent, so they must be stopped first.
    await eventually(() => marathon.write("DELETE", "/v2/groups", { force: true }), [], 30_000).catch(console.error);
    for (const name of agentNames) await released(`${directory}/${name}`).catch(console.error);
    for (const program of [...marathons, ...programs]) await program.stop();
    await zookeeper.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
