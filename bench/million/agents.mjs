// Simulated agents that run, kill and reregister tasks. Each has its own connection to the master, and all share one listening
// port. They run in the caller's process.
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { parseUpid } from "../../packages/wire/dist/index.js";
import { handleMessage, newAgent, readMessages, register } from "./agent-tasks.mjs";

/** Limits the registrations in progress, as the random backoff of real agents does. */
const maxPending = 200;
const retryMs = 10_000;

export async function startAgents(count) {
  const incoming = new Set();
  const server = createServer((socket) => {
    incoming.add(socket);
    socket.on("close", () => incoming.delete(socket));
    readMessages(socket, (type, message) => {
      const agent = agents.get(message.to);
      if (handleMessage(agent, type, message)) pending.delete(agent);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  const agents = new Map();
  for (let i = 0; i < count; i++) {
    const agent = newAgent(i, "127.0.0.1", port);
    agents.set(agent.name, agent);
  }
  /** The agents whose registration is in progress, with the time of their last attempt. */
  const pending = new Map();
  let isStopped = false;

  function attempt(agent) {
    pending.set(agent, performance.now());
    register(agent);
  }

  async function untilPending(limit) {
    while (pending.size > limit) {
      if (isStopped) throw new Error("the agents were stopped during their registration");
      for (const [agent, sentMs] of pending) if (performance.now() - sentMs > retryMs) attempt(agent);
      await sleep(5);
    }
  }

  return {
    taskCount: () => [...agents.values()].reduce((sum, { tasks }) => sum + tasks.size, 0),
    /** Registers all agents with the master on this port, or reregisters them with their tasks. */
    async registerWith(masterPort) {
      const master = parseUpid(`master@127.0.0.1:${masterPort}`);
      for (const agent of agents.values()) {
        await untilPending(maxPending);
        if (isStopped) return;
        agent.socket?.destroy();
        agent.socket = connect({ host: "127.0.0.1", port: masterPort, noDelay: true });
        agent.socket.on("error", () => {}).resume();
        agent.master = master;
        attempt(agent);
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
