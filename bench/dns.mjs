// Measures `mesolite dns` with 100,000 running tasks on 1,000 agents. Each task has its own name and address, and a client with 64
// outstanding UDP queries requests their A records in a scattered order. A stand-in for the master sends the state.
// Floor: a Node.js process that returns each packet unchanged.
//
// `CPU per query` is the server's CPU time for the same workload, which is more reliable on a busy machine.
//
//   node bench/dns.mjs [--full]
import { createSocket } from "node:dgram";
import { once } from "node:events";
import packet from "dns-packet";
import { startChild } from "./daemon/start.mjs";
import { firstRound, line, runDirectly, sized } from "./measure.mjs";
import { cpuUs, residentMB } from "./process-memory.mjs";
import { eventually, freePorts, getJson, startProgram } from "./real-cluster.mjs";
import { range } from "./reregistration.mjs";
import { startStandInMaster } from "./stand-in-master.mjs";

const outstanding = 64;

export async function* run({ full = false } = {}) {
  const [tasks, rounds, count] = [sized(100_000), sized(full ? 9 : 5, 1), sized(200_000)];
  const queries = range(tasks).map((i) =>
    packet.encode({ id: i & 0xff_ff, questions: [{ type: "A", name: `app${(i * 7_919) % tasks}.marathon.mesos` }] }),
  );
  const standIn = await startMaster(tasks, sized(1_000));
  const [port, httpPort] = await freePorts(2);
  const addresses = [`--master=127.0.0.1:${standIn.port}`, `--port=${port}`, `--http_port=${httpPort}`];
  const dns = startProgram("mesolite-dns", [...addresses, "--no-forward", "--vip_mode=off", "--resolver_dir="]);
  const echo = startChild("../floor/udp-echo.mjs", []);
  try {
    const [{ port: echoPort }] = await once(echo.child, "message");
    await eventually(() => getJson(`http://127.0.0.1:${httpPort}/health`), [dns]);
    const [ours, floor] = [[], []];
    for (let round = firstRound; round < rounds; round++) {
      const measured = [await load(dns.pid, port, queries, count, 1), await load(echo.child.pid, echoPort, queries, count, 0)];
      if (round >= 0) for (const [i, results] of [ours, floor].entries()) results.push(measured[i]);
    }
    const figuresOf = (key) => ({ rounds, figures: ours.map((one) => one[key]), floors: floor.map((one) => one[key]) });
    yield line({ name: "100000 records", unit: "per_s", mark: 0.4, markOf: "ratio", ...figuresOf("perSecond") });
    yield line({ name: "CPU per query", unit: "us", ...figuresOf("cpuUs") });
    yield line({ name: "rss", unit: "MB", rounds: 1, figures: [residentMB(dns.pid)] });
  } finally {
    echo.child.disconnect();
    await Promise.all([dns.stop(), echo.stop()]);
    standIn.close();
  }
}

/** Sends `count` queries. Fails if a response is lost, or does not have the expected number of answers. */
async function load(pid, port, queries, count, answers) {
  const socket = createSocket("udp4");
  socket.connect(port, "127.0.0.1");
  await once(socket, "connect");
  const [startMs, startCpuUs] = [performance.now(), cpuUs(pid)];
  let [sent, received, watchdog] = [0, 0, undefined];
  const send = () => sent < count && socket.send(queries[sent++ % queries.length]);
  await new Promise((resolve, reject) => {
    watchdog = setTimeout(() => reject(new Error(`only ${received} of ${count} responses arrived`)), 120_000);
    socket.on("error", reject).on("message", (response) => {
      if (response.readUInt16BE(6) !== answers)
        reject(new Error(`unexpected response: ${JSON.stringify(packet.decode(response))}`));
      else if (++received === count) resolve();
      else send();
    });
    range(outstanding).forEach(send);
  }).finally(() => {
    clearTimeout(watchdog);
    socket.close();
  });
  return { perSecond: (1_000 * count) / (performance.now() - startMs), cpuUs: (cpuUs(pid) - startCpuUs) / count };
}

function startMaster(taskCount, agentCount) {
  const addressOf = (first, i) => `${first}.${i >> 16}.${(i >> 8) & 255}.${i & 255}`;
  const id = { value: "marathon" };
  const tasks = range(taskCount).map((i) => {
    const [task_id, state, number] = [{ value: `app${i}.instance-${i}` }, "TASK_RUNNING", 31_000 + (i % 1_000)];
    const container_status = { network_infos: [{ ip_addresses: [{ ip_address: addressOf(100, i) }] }] };
    return {
      name: `app${i}`,
      task_id,
      framework_id: id,
      agent_id: { value: `cluster-S${i % agentCount}` },
      state,
      resources: [{ name: "ports", type: "RANGES", ranges: { range: [{ begin: number, end: number }] } }],
      discovery: { visibility: "FRAMEWORK", name: `app${i}`, ports: { ports: [{ number, name: "http", protocol: "tcp" }] } },
      statuses: [{ task_id, state, container_status }],
    };
  });
  return startStandInMaster(
    tasks,
    range(agentCount).map((i) => addressOf(10, i)),
  );
}

await runDirectly("dns", import.meta.url, run);
