// Simulated agents for a cluster from `init`. All use the certificate and the credential of one machine. Each has its own port and
// TLS connections, and authenticates and registers with the delays of a real agent, however busy the master is.
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect, createSecureContext, createServer } from "node:tls";
import { authentication, parseUpid } from "../../packages/wire/dist/index.js";
import { handleMessage, newAgent, pidOf, readMessages, register, send } from "./agent-tasks.mjs";

/** The agents run until the process exits. */
export async function startTlsAgents(count, { ip, directory }) {
  const read = (path) => readFileSync(join(directory, path), "utf8");
  const tls = { ca: read("ca.pem"), cert: read("config/machine.pem"), key: read("private/machine.key") };
  const secureContext = createSecureContext(tls);
  const credential = read("config/credential").trim().split(" ");
  const agents = [];
  for (let i = 0; i < count; i++) {
    const server = createServer(tls, (socket) =>
      readMessages(socket, (...message) => receive(agents[i], credential, ...message)),
    );
    await once(server.listen(0, ip), "listening");
    agents.push(newAgent(i, ip, server.address().port));
  }
  return {
    count: (valueOf) => agents.reduce((sum, agent) => sum + Number(valueOf(agent)), 0),
    /** Notifies all agents of a new leader. */
    follow(host) {
      for (const agent of agents) reconnect(agent, { host, port: 5050, localAddress: ip, secureContext });
    },
  };
}

function reconnect(agent, options) {
  Object.assign(agent, { master: parseUpid(`master@${options.host}:${options.port}`), isRegistered: false, login: undefined });
  agent.socket?.off("close", agent.onClose).destroy();
  schedule(agent, 0, 1_000, () => {
    agent.onClose = () => schedule(agent, 2_000, 10_000, () => reconnect(agent, options));
    agent.socket = connect(options).on("close", agent.onClose);
    agent.socket
      .setNoDelay()
      .on("error", () => {})
      .resume();
    authenticate(agent, 1);
  });
}

function schedule(agent, minMs, maxMs, action) {
  clearTimeout(agent.timer);
  agent.timer = setTimeout(() => action(), minMs + Math.random() * (maxMs - minMs));
}

function authenticate(agent, attempt) {
  Object.assign(agent, { attempt, isRejected: false, login: `crammd5-authenticatee(${attempt})` });
  send(agent, "AuthenticateMessage", { pid: pidOf(agent) }, agent.master, agent.login);
  schedule(agent, 2_000, Math.min(2_000 + 1_000 * 2 ** attempt, 10_000), () => authenticate(agent, attempt + 1));
}

function keepRegistering(agent, backoffMs) {
  if (agent.isRejected) return authenticate(agent, agent.attempt + 1);
  register(agent);
  schedule(agent, backoffMs / 2, backoffMs, () => keepRegistering(agent, Math.min(2 * backoffMs, 60_000)));
}

function receive(agent, [principal, secret], type, message) {
  if (handleMessage(agent, type, message)) {
    agent.isRegistered = true;
    clearTimeout(agent.timer);
  }
  // The master's side of an exchange can time out just as it completes.
  if (type === "AuthenticationErrorMessage" && message.to === agent.name) agent.isRejected = true;
  if (message.to !== agent.login) return;
  const reply = (name, body) => send(agent, name, body, message.from, agent.login);
  switch (type) {
    case "AuthenticationMechanismsMessage":
      return reply("AuthenticationStartMessage", { mechanism: "CRAM-MD5" });
    case "AuthenticationStepMessage": {
      const digest = createHmac("md5", secret).update(authentication[type].decode(message.body).data).digest("hex");
      return reply(type, { data: Buffer.from(`${principal} ${digest}`) });
    }
    case "AuthenticationCompletedMessage":
      return keepRegistering(agent, 2_000);
  }
}
