// Measures containers on two machines. It runs in a sandbox, and prints its measurements as JSON.
import { setTimeout as sleep } from "node:timers/promises";
import { enlargeReceiveBuffer } from "../../packages/member-server/dist/network/receive-buffer.js";
import { containerApp, importImage } from "../docker-engine.mjs";
import { startDaemon, until } from "../peers/daemon.mjs";
import { addSecondNamespace, ips, sh, startCluster, startEngine } from "../two-machines.mjs";

const [directory, rounds, count] = process.argv.slice(2);
const image = "bench:1";
const startEngineWithImage = async (index) =>
  importImage(await startEngine(index), image, `${directory}/image${index}`, ["/usr/bin/iperf3"]);

/** The baseline has its own two namespaces, so that none of the cluster's rules apply to it. */
async function addBareLink() {
  await sh(`umask 077; for n in 1 2; do ip netns add bare$n; wg genkey > key$n; done
    ip link add eth0 netns bare1 type veth peer name eth0 netns bare2`);
  for (const [own, peer] of ["12", "21"])
    await sh(`nsenter --net=/run/netns/bare${own} sh -ec '
      ip address add 10.78.0.${own}/24 dev eth0; ip link set eth0 up
      ip link add bare${own} type wireguard || wireguard-go bare${own}
      wg set bare${own} listen-port 51820 private-key key${own} \\
        peer $(wg pubkey < key${peer}) endpoint 10.78.0.${peer}:51820 allowed-ips 10.79.0.${peer}
      ip address add 10.79.0.${own}/24 dev bare${own}; ip link set bare${own} up' > /dev/null 2>&1`);
  startDaemon("iperf3.log", "nsenter", ["--net=/run/netns/bare2", "iperf3", "--server"]);
}

async function throughputMbits(prefix, host) {
  return JSON.parse(await sh(`${prefix} iperf3 --json --time 5 --client ${host}`)).end.sum_received.bits_per_second / 1e6;
}

async function deploy(id, machine, instances, { portMappings = [], hasImage = true, ...fields }) {
  const { portDefinitions: _, container, ...app } = containerApp(image, instances);
  const constraints = [["hostname", "IS", ips[machine]]];
  const startMs = performance.now();
  await api("/v2/apps", {
    ...app,
    id,
    constraints,
    container: { ...(hasImage ? container : { type: "MESOS" }), portMappings },
    ...fields,
  });
  await until(async () => (await api(`/v2/apps${id}`)).app.tasksRunning === instances);
  return performance.now() - startMs;
}

async function startMs(network, portMappings, fields) {
  await sleep(2_000);
  const durationMs = await deploy("/many", 0, Number(count), { networks: [network], portMappings, ...fields });
  await api("/v2/apps/many?force=true", undefined, "DELETE");
  await until(async () => (await sh("docker ps --quiet")).trim() === client && (await api("/v2/deployments")).length === 0);
  return durationMs;
}

process.chdir(directory);
await addSecondNamespace();
await Promise.all([startEngineWithImage(0), startEngineWithImage(1), addBareLink()]);
const { api, addSecondMachine } = await startCluster([]);
await addSecondMachine();
const network = { mode: "container", name: "/bench" };
await deploy("/server", 1, 1, { networks: [network], args: ["/usr/bin/iperf3", "--server"], cpus: 1 });
await deploy("/client", 0, 1, { networks: [network], cpus: 1 });
const client = (await sh("docker ps --quiet")).trim();
await until(() => throughputMbits(`docker exec ${client}`, "server"));
const results = [];
for (let round = 0; round < Number(rounds); round++)
  results.push({
    mbits: await throughputMbits(`docker exec ${client}`, "server"),
    bareMbits: await throughputMbits("nsenter --net=/run/netns/bare1", "10.79.0.2"),
  });
await enlargeReceiveBuffer({ run: (...words) => sh(`nsenter --net=/run/netns/bare2 '${words.join("' '")}'`) }, "51820");
for (const result of results) result.tunedMbits = await throughputMbits("nsenter --net=/run/netns/bare1", "10.79.0.2");
for (const result of results) {
  result.startMs = await startMs(network);
  result.commandStartMs = await startMs(network, [], { hasImage: false });
  result.bridgeStartMs = await startMs({ mode: "container/bridge" });
  result.mappedStartMs = await startMs({ mode: "container/bridge" }, [{ containerPort: 80, hostPort: 0 }]);
}
console.log(JSON.stringify(results));
process.exit(0);
