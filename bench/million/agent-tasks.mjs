// Task handling of a simulated agent. It starts no process, passes every health check, and does not retry status updates.
// An agent is `{ name, host, info, tasks, socket, master }`.
import { randomBytes } from "node:crypto";
import { parseResources } from "../../packages/resources/dist/index.js";
import { authentication, encodeMessage, internal, MessageParser } from "../../packages/wire/dist/index.js";
import { agentInfo } from "../pipeline-messages.mjs";

const resources = parseResources("cpus:16;mem:16384;ports:[31000-32000]").value;

export function newAgent(index, host, port) {
  // A loopback address as the host name, so that no daemon resolves a name or connects to another machine.
  const info = { hostname: `127.1.${Math.floor(index / 250)}.${1 + (index % 250)}`, port, resources };
  return { name: `slave(${index})`, host, info, tasks: new Map(), launches: 0 };
}

export const pidOf = ({ name, host, info }) => `${name}@${host}:${info.port}`;

export function send(agent, type, body, to = agent.master, id = agent.name) {
  const from = { id, host: agent.host, port: agent.info.port };
  const codec = internal[type] ?? authentication[type];
  agent.socket.write(encodeMessage({ from, to, name: `mesos.internal.${type}`, body: codec.encode(body) }));
}

/** Calls `receive` with the type of each message that arrives on the socket, and the message. */
export function readMessages(socket, receive) {
  const parser = new MessageParser();
  socket.on("error", () => {});
  socket.on("data", (chunk) => {
    for (const message of parser.push(chunk).messages) receive(message.name.slice("mesos.internal.".length), message);
  });
}

/** @returns true if the message confirms a registration */
export function handleMessage(agent, type, { from, body }) {
  switch (type) {
    case "SlaveRegisteredMessage":
    case "SlaveReregisteredMessage":
      agent.info.id = internal[type].decode(body).agent_id;
      return true;
    case "PingSlaveMessage":
      return send(agent, "PongSlaveMessage", {}, from);
    case "RunTaskMessage": {
      const { framework, task } = internal.RunTaskMessage.decode(body);
      agent.launches++;
      // Encoded tasks stay outside the heap of the benchmark.
      agent.tasks.set(task.task_id.value, Buffer.from(body));
      const launched = { ...task, framework_id: framework.id };
      report(agent, launched, "TASK_RUNNING");
      return task.health_check && report(agent, launched, "TASK_RUNNING", true);
    }
    case "KillTaskMessage": {
      const kill = internal.KillTaskMessage.decode(body);
      if (agent.tasks.delete(kill.task_id.value)) report(agent, { ...kill, agent_id: agent.info.id }, "TASK_KILLED");
    }
  }
}

/** Registers the agent, or reregisters it with its tasks. */
export function register(agent) {
  const common = { ...agentInfo(0), agent: agent.info };
  if (agent.info.id === undefined) return send(agent, "RegisterSlaveMessage", common);
  const frameworks = new Map();
  const tasks = [...agent.tasks.values()].map((bytes) => {
    const { framework, task } = internal.RunTaskMessage.decode(bytes);
    frameworks.set(framework.id.value, framework);
    const statuses = [
      { task_id: task.task_id, state: "TASK_RUNNING", timestamp: Date.now() / 1000, healthy: task.health_check && true },
    ];
    return { ...task, framework_id: framework.id, state: "TASK_RUNNING", statuses };
  });
  send(agent, "ReregisterSlaveMessage", { ...common, tasks, frameworks: [...frameworks.values()] });
}

function report(agent, { framework_id, task_id, agent_id }, state, healthy) {
  const common = { agent_id, timestamp: Date.now() / 1000, uuid: randomBytes(16) };
  common.uuid[6] = 0x40; // Version 4, which the master checks if a later update has overtaken the acknowledgement.
  const status = { ...common, task_id, state, source: "SOURCE_EXECUTOR" };
  if (healthy) Object.assign(status, { healthy, reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED" });
  send(agent, "StatusUpdateMessage", { update: { ...common, framework_id, status }, pid: pidOf(agent) });
}
