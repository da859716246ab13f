// Simulated agents that run, kill and reregister tasks. Each has its own connection to the master, and all share one listening
// port. They run in the caller's process, and do not retry status updates.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { parseResources } from "../../packages/resources/dist/index.js";
import { encodeMessage, internal, MessageParser, parseUpid } from "../../packages/wire/dist/index.js";
import { agentInfo } from "../pipeline-messages.mjs";

const resources = parseResources("cpus:16;mem:16384;ports:[31000-32000]").value;
/** Limits the registrations in progress, as the random backoff of real agents does. */
const maxPending = 200;
const retryMs = 10_000;

export async function startAgents(count) {
  const incoming = new Set();
  const server = createServer((socket) => {
    incoming.add(socket);
    const parser = new MessageParser();
    socket.on("close", () => incoming.delete(socket)).on("error", () => {});
    socket.on("data", (chunk) => parser.push(chunk).messages.forEach(receive));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  const agents = new Map();
  for (let i = 0; i < count; i++) {
    // A loopback address as the host name, so that no daemon resolves a name or connects to another machine.
    const info = { hostname: `127.1.${Math.floor(i / 250)}.${1 + (i % 250)}`, port, resources };
    agents.set(`slave(${i})`, { name: `slave(${i})`, info, tasks: new Map() });
  }
  const frameworks = new Map();
  /** The agents whose registration is in progress, with the time of their last attempt. */
  const pending = new Map();
  let master;
  let isStopped = false;

  function send(agent, name, body, to = master) {
    const from = { id: agent.name, host: "127.0.0.1", port };
    agent.socket.write(encodeMessage({ from, to, name: `mesos.internal.${name}`, body: internal[name].encode(body) }));
  }

  function report(agent, { framework_id, task_id, agent_id }, state) {
    const common = { agent_id, timestamp: Date.now() / 1000, uuid: randomBytes(16) };
    const status = { ...common, task_id, state, source: "SOURCE_EXECUTOR" };
    send(agent, "StatusUpdateMessage", { update: { ...common, framework_id, status }, pid: `${agent.name}@127.0.0.1:${port}` });
  }

  function receive({ name, from, to, body }) {
    const agent = agents.get(to);
    const type = name.slice("mesos.internal.".length);
    switch (type) {
      case "SlaveRegisteredMessage":
      case "SlaveReregisteredMessage":
        agent.info.id = internal[type].decode(body).agent_id;
        return void pending.delete(agent);
      case "PingSlaveMessage":
        return send(agent, "PongSlaveMessage", {}, from);
      case "RunTaskMessage": {
        const { framework, task } = internal.RunTaskMessage.decode(body);
        frameworks.set(framework.id.value, framework);
        // Encoded tasks stay outside the heap of the benchmark.
        agent.tasks.set(task.task_id.value, Buffer.from(body));
        return report(agent, { ...task, framework_id: framework.id }, "TASK_RUNNING");
      }
      case "KillTaskMessage": {
        const kill = internal.KillTaskMessage.decode(body);
        if (agent.tasks.delete(kill.task_id.value)) report(agent, { ...kill, agent_id: agent.info.id }, "TASK_KILLED");
      }
    }
  }

  function register(agent) {
    pending.set(agent, performance.now());
    const common = { ...agentInfo(0), agent: agent.info };
    if (agent.info.id === undefined) return send(agent, "RegisterSlaveMessage", common);
    const tasks = [...agent.tasks.values()].map((bytes) => {
      const { framework, task } = internal.RunTaskMessage.decode(bytes);
      const statuses = [{ task_id: task.task_id, state: "TASK_RUNNING", timestamp: Date.now() / 1000 }];
      return { ...task, framework_id: framework.id, state: "TASK_RUNNING", statuses };
    });
    send(agent, "ReregisterSlaveMessage", { ...common, tasks, frameworks: [...frameworks.values()] });
  }

  async function untilPending(limit) {
    while (pending.size > limit) {
      if (isStopped) throw new Error("the agents were stopped during their registration");
      for (const [agent, sentMs] of pending) if (performance.now() - sentMs > retryMs) register(agent);
      await sleep(5);
    }
  }

  return {
    taskCount: () => [...agents.values()].reduce((sum, { tasks }) => sum + tasks.size, 0),
    /** Registers all agents with the master on this port, or reregisters them with their tasks. */
    async registerWith(masterPort) {
      master = parseUpid(`master@127.0.0.1:${masterPort}`);
      for (const agent of agents.values()) {
        await untilPending(maxPending);
        if (isStopped) return;
        agent.socket?.destroy();
        agent.socket = connect({ host: "127.0.0.1", port: masterPort, noDelay: true });
        agent.socket.on("error", () => {}).resume();
        register(agent);
      }
      await untilPending(0);
    },
    stop() {
      isStopped = true;
      server.close();
      for (const socket of incoming) socket.destroy();
      for (const { socket } of agents.values()) socket?.destroy();
    },
  };
}
