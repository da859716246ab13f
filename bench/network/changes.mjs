// Times the replacement of one instance, from the events of a stand-in master and Marathon until the kernel reports the new address
// in both the packet filter and the virtual IP. All instances share one network with a local container. It needs its own network
// namespace, and prints the times in ms.
//
//   node bench/network/changes.mjs DIR COUNT PER_SERVICE
import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually, freePorts, getJson, startProgram } from "../real-cluster.mjs";
import { range } from "../reregistration.mjs";
import { startStandInMaster } from "../stand-in-master.mjs";

const [dir, count] = [process.argv[2], Number(process.argv[3])];
const perService = Math.min(count, Number(process.argv[4]));
const [agentCount, warmUps, changes, networkId] = [100, 3, 21, "/default"];

const machines = range(agentCount + 1).map((i) => ({ name: `m${i}`, ip: `127.0.1.${i + 1}`, subnet: `10.89.${i}.0/24` }));
const addressOf = (i) => `10.89.${i % agentCount}.${3 + Math.floor(i / agentCount)}`;

function taskOf(i, state = "TASK_RUNNING") {
  const ids = { task_id: { value: `task${i}` }, agent_id: { value: `cluster-S${i % agentCount}` } };
  const labels = { labels: [{ key: "mesolite.network", value: networkId }] };
  const container_status = { network_infos: [{ ip_addresses: [{ ip_address: addressOf(i) }], labels }] };
  return { name: "app", ...ids, framework_id: { value: "marathon" }, state, statuses: [{ ...ids, state, container_status }] };
}

function endpointOf(i) {
  const place = { agentId: `cluster-S${i % agentCount}`, host: machines[i % agentCount].ip, ipAddress: addressOf(i) };
  return {
    id: `task${i}`,
    instanceId: `${i}`,
    state: "serving",
    weight: 1,
    ...place,
    networks: [networkId],
    ports: [{ containerPort: 80 }],
  };
}

async function startMarathon() {
  let [stream, revision, appliedRevision] = [undefined, 0, 0];
  const send = (event) => stream.write(`${JSON.stringify(event)}\n`);
  const update = (change) => send({ type: "update", revision: ++revision, services: [change], removedServices: [] });
  const respond = async (incoming, response) => {
    if (incoming.method !== "GET") {
      appliedRevision = JSON.parse(await text(incoming)).revision;
      return void response.writeHead(204).end();
    }
    const timer = setInterval(() => send({ type: "heartbeat" }), 1_000);
    stream = response.on("close", () => clearInterval(timer)).writeHead(200, { "Content-Type": "application/x-ndjson" });
    send({ type: "subscribed", watchId: "watch", frameworkId: "marathon" });
    for (const i of range(count)) {
      const name = `app${Math.floor(i / perService)}`;
      const [ports, networks] = [[{ protocols: ["tcp"], vips: [{ port: 80 }] }], [{ id: networkId, aliases: [name] }]];
      const definition = { id: `/${name}`, dnsName: `${name}.mesolite.internal`, ports, routes: [], listeners: [], networks };
      update({ id: definition.id, definition, endpoints: [endpointOf(i)], removedEndpoints: [] });
    }
    send({ type: "synced" });
  };
  const server = createServer((incoming, response) => void respond(incoming, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { server, update, isApplied: () => appliedRevision >= count };
}

async function lease(socketPath) {
  const body = { owner: dir, endpointId: "local", networks: [networkId], isInternal: false, mappedPorts: [] };
  const [response] = await once(
    request({ socketPath, method: "PUT", path: "/leases/local" }).end(JSON.stringify(body)),
    "response",
  );
  const reply = await text(response);
  if (response.statusCode !== 200) throw new Error(`the lease failed: ${reply}`);
}

/** Resolves when `nft monitor` has shown the address in the network's set and among the backends. */
async function inKernel(lines, address) {
  const missing = new Set([" network_", " all_backends "]);
  for await (const [line] of on(lines, "line", { signal: AbortSignal.timeout(30_000) })) {
    for (const name of missing)
      if (line.startsWith("add") && line.includes(name) && line.includes(` ${address} `)) missing.delete(name);
    if (missing.size === 0) return;
  }
}

const [leaseSocket, { subnet }] = [`${dir}/leases.sock`, machines.at(-1)];
const network = {
  range: "10.89.0.0/16",
  subnet,
  mtu: 1420,
  bridge: "bench0",
  link: "link0",
  leaseSocket,
  isolation: true,
  isReady: true,
  machines,
};
writeFileSync(`${dir}/network.json`, JSON.stringify(network));
// The DNS server probes the agents' ports.
const agents = machines.map(({ ip }) => createServer().listen(5051, ip));
const master = await startStandInMaster(
  range(count).map((i) => taskOf(i)),
  machines.map(({ ip }) => ip),
);
const marathon = await startMarathon();
const [port, httpPort] = await freePorts(2);
const dns = startProgram("mesolite-dns", [
  `--master=127.0.0.1:${master.port}`,
  `--marathon=http://127.0.0.1:${marathon.server.address().port}`,
  `--port=${port}`,
  `--http_port=${httpPort}`,
  `--work_dir=${dir}/dns`,
  `--cluster_network=${dir}/network.json`,
  "--no-forward",
  "--vip_mode=nftables",
  "--resolver_dir=",
]);
let monitor;
try {
  await eventually(async () => (await getJson(`http://127.0.0.1:${httpPort}/health`)) && marathon.isApplied(), [dns]);
  await lease(leaseSocket);
  await sleep(2_000);
  monitor = spawn("nft", ["monitor"], { stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface({ input: monitor.stdout });
  await sleep(3_000); // nft reads the whole ruleset first, and does not say when it listens.
  const times = [];
  for (const round of range(warmUps + changes)) {
    const [old, next] = [round === 0 ? 0 : count + round - 1, count + round];
    const startMs = performance.now();
    master.send({ type: "TASK_ADDED", task_added: { task: { ...taskOf(next, "TASK_STAGING"), statuses: [] } } });
    for (const { framework_id, state, statuses } of [taskOf(next), taskOf(old, "TASK_KILLED")])
      master.send({ type: "TASK_UPDATED", task_updated: { framework_id, state, status: statuses[0] } });
    marathon.update({ id: "/app0", endpoints: [endpointOf(next)], removedEndpoints: [`task${old}`] });
    await inKernel(lines, addressOf(next));
    times.push(performance.now() - startMs);
    await sleep(100);
  }
  console.log(JSON.stringify(times.slice(warmUps)));
} finally {
  monitor?.kill();
  await dns.stop();
  master.close();
  for (const server of [marathon.server, ...agents]) server.close().closeAllConnections();
}
