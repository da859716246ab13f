// Simulated agents that immediately report every task as running. They run in the caller's process.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { encodeMessage, internal, MessageParser, parseUpid } from "../../packages/wire/dist/index.js";
import { agentInfo, runningUpdate } from "../pipeline-messages.mjs";
import { usageResponse } from "./agent-usage.mjs";

/**
 * Resolves when all agents are registered.
 * @param tracksTasks gives each agent its own port, on which it also serves /monitor/usage, and enables `failTasks`. Otherwise the
 * agents share one port
 */
export async function startTaskAgents({ master, agents, tracksTasks = false }) {
  const [host, masterPort] = master.split(":");
  const to = parseUpid(`master@${master}`);
  const sockets = new Set();
  let acknowledgements = 0;
  let registered = 0;
  let checkCondition = () => {};
  /** The RunTaskMessages of each agent's running tasks. */
  const launches = Array.from({ length: agents }, () => []);
  const serve = (index, socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    socket.on("error", () => {});
    const parser = new MessageParser();
    let isUsageClient;
    socket.on("data", (chunk) => {
      isUsageClient ??= tracksTasks && chunk.toString("latin1", 0, 18) === "GET /monitor/usage";
      if (isUsageClient) return void socket.write(usageResponse(index, launches[index], !chunk.includes("?tasks=false")));
      outgoing.cork();
      for (const message of parser.push(chunk).messages) receive(message);
      outgoing.uncork();
      checkCondition();
    });
  };
  const servers = Array.from({ length: tracksTasks ? agents : 1 }, (_, i) => createServer((socket) => serve(i, socket)));
  await Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
  const ports = servers.map((server) => server.address().port);
  const portOf = (id) => ports[tracksTasks ? indexOf(id) : 0];
  const outgoing = connect({ host, port: Number(masterPort), noDelay: true });
  sockets.add(outgoing);
  outgoing.on("error", () => {});
  outgoing.on("data", () => {});
  await once(outgoing, "connect");
  const send = (id, receiver, name, body) => {
    const full = `mesos.internal.${name}`;
    const from = { id, host: "127.0.0.1", port: portOf(id) };
    outgoing.write(encodeMessage({ from, to: receiver, name: full, body: internal[name].encode(body) }));
  };
  const receive = ({ name, from, to: id, body }) => {
    switch (name.slice("mesos.internal.".length)) {
      case "SlaveRegisteredMessage":
        return void registered++;
      case "PingSlaveMessage":
        return send(id, from, "PongSlaveMessage", {});
      case "RunTaskMessage": {
        const launch = internal.RunTaskMessage.decode(body);
        if (tracksTasks) launches[indexOf(id)].push(launch);
        return send(id, to, "StatusUpdateMessage", runningUpdate(`${id}@127.0.0.1:${portOf(id)}`, launch));
      }
      case "StatusUpdateAcknowledgementMessage":
        return void acknowledgements++;
    }
  };
  const until = (condition) =>
    new Promise((resolve) => {
      checkCondition = () => condition() && resolve();
      checkCondition();
    });
  for (let i = 0; i < agents; i++) send(`slave(${i})`, to, "RegisterSlaveMessage", agentInfo(i, portOf(`slave(${i})`)));
  await until(() => registered === agents);
  return {
    acknowledged: (count) => until(() => acknowledgements >= count),
    /** Reports every running task as failed. */
    failTasks() {
      for (const [i, own] of launches.entries()) {
        const id = `slave(${i})`;
        for (const launch of own.splice(0))
          send(id, to, "StatusUpdateMessage", failedUpdate(`${id}@127.0.0.1:${portOf(id)}`, launch));
      }
    },
    stop() {
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function indexOf(id) {
  return Number(id.slice("slave(".length, -1));
}

function failedUpdate(pid, { framework_id, task: { task_id, agent_id } }) {
  const common = { agent_id, timestamp: Date.now() / 1000, uuid: randomBytes(16) };
  const status = { ...common, task_id, state: "TASK_FAILED", source: "SOURCE_EXECUTOR", message: "Command exited with status 1" };
  return { update: { ...common, framework_id, status }, pid };
}
