import { text } from "node:stream/consumers";
import { listenHttp } from "@mesolite/net";
import { encodeRecord, master } from "@mesolite/wire";
import { onTestFinished } from "vitest";

export const labels = (map) => ({ labels: Object.entries(map).map(([key, value]) => ({ key, value })) });

/** Returns agent `c-S1` at 10.0.0.1, and so on. Its host name is not an address. */
export function agent(number, address = `10.0.0.${number}`, port = 5051) {
  const agent_info = { id: { value: `c-S${number}` }, hostname: `node${number}.invalid` };
  return { agent_info, active: true, version: "1.12.0", pid: `slave(1)@${address}:${port}` };
}

export function framework(name, { id = `${name}-id`, hostname, pid } = {}) {
  return {
    framework_info: { id: { value: id }, name, user: "", hostname },
    active: true,
    connected: true,
    recovered: false,
    pid,
  };
}

export function status(id, state, { on = 1, ips = [], ...fields } = {}) {
  const container_status = { network_infos: [{ ip_addresses: ips.map((ip_address) => ({ ip_address })) }] };
  return { task_id: { value: id }, agent_id: { value: `c-S${on}` }, state, container_status, ...fields };
}

/** Returns a running task of the framework `marathon` on agent 1. */
export function task(id, name, { on = 1, of = "marathon", ports = [], ips = [], state = "TASK_RUNNING", ...fields } = {}) {
  const range = ports.map((port) => ({ begin: [port].flat()[0], end: [port].flat().at(-1) }));
  return {
    name,
    task_id: { value: id },
    framework_id: { value: `${of}-id` },
    agent_id: { value: `c-S${on}` },
    state,
    resources: range.length > 0 ? [{ name: "ports", type: "RANGES", ranges: { range } }] : [],
    statuses: [status(id, state, { on, ips })],
    ...fields,
  };
}

export function taskUpdated(id, state, { of = "marathon", ...fields } = {}) {
  return {
    type: "TASK_UPDATED",
    task_updated: { framework_id: { value: `${of}-id` }, state, status: status(id, state, fields) },
  };
}

export function subscribed({
  agents = [agent(1), agent(2)],
  recovered = [],
  frameworks = [framework("marathon")],
  tasks = [],
  completed = [],
}) {
  const get_state = {
    get_tasks: { tasks, completed_tasks: completed },
    get_frameworks: { frameworks },
    get_agents: { agents, recovered_agents: recovered.map(({ agent_info }) => agent_info) },
  };
  return { type: "SUBSCRIBED", subscribed: { get_state, heartbeat_interval_seconds: 15 } };
}

export const recordOf = (event) => encodeRecord(master.Event.encode(event));

/** The calls SUBSCRIBE and GET_MASTER. Each subscription receives `state`, or a 503 response while it is undefined. */
export async function fakeMaster(state, { authorization } = {}) {
  const streams = new Set();
  const fake = {
    state,
    leader: "10.0.1.1",
    requests: [],
    send: (event) => streams.forEach((response) => response.write(recordOf(event))),
    disconnect: () => streams.forEach((response) => response.destroy()),
  };
  const respond = async (request, response) => {
    const { type } = JSON.parse(await text(request));
    fake.requests.push(type);
    if (request.headers.authorization !== authorization) return response.writeHead(401).end();
    if (!fake.state) return response.writeHead(503).end("No leader elected");
    if (type === "GET_MASTER")
      return response.end(JSON.stringify({ get_master: { master_info: { address: { ip: fake.leader, port: 5050 } } } }));
    streams.add(response.on("close", () => streams.delete(response)));
    return response.write(recordOf(subscribed(fake.state)));
  };
  const server = await listenHttp({ host: "127.0.0.1", port: 0, listener: (...args) => void respond(...args) });
  onTestFinished(() => server.close(0));
  return Object.assign(fake, { address: `127.0.0.1:${server.port}` });
}
