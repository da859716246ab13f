/**
 * The log writer: one process per agent that copies the output of all its containers into their sandboxes. It keeps running while the agent
 * is down, and exits with status 0 when it has neither an agent nor a running container. See docs/internals/adr/0015-one-log-writer-per-agent.md.
 *
 * Argument: the job directory. The shell that starts this program holds a lock on it (writer-connection.ts).
 */
import { openSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { onLines } from "../download/fetch-protocol.ts";
import { LogWriter } from "./log-writer.ts";
import { heartbeatIntervalMs, maxMessageLength, socketName, type WriterMessage, type WriterRequest } from "./writer-protocol.ts";

/** How many scans an idle writer waits for its first agent, or for a launch that a dead agent left in progress. */
const graceScans = 3;
/** How many warnings are kept for the next agent. */
const maxUnsentWarnings = 100;

const [directory = ""] = process.argv.slice(2);
const agents = new Set<Socket>();
const unsentWarnings: string[] = [];
const writer = new LogWriter(directory, warn);
let hasHadAgent = false;
let hasReportedSocketError = false;
let idleScans = 0;

// A socket address has at most 107 bytes, which the directory's path may exceed.
const socketPath = `/proc/self/fd/${openSync(directory, "r")}/${socketName}`;
const server = createServer({ allowHalfOpen: true }, serve);
// Without a socket the writer still copies output, so tasks do not block.
server.on("error", (error) => {
  if (!hasReportedSocketError) warn(`cannot accept connections from the agent: ${error.message}`);
  hasReportedSocketError = true;
});
listen();
scan();
setInterval(() => {
  if (!server.listening) listen();
  broadcast({ kind: "heartbeat" });
  scan();
}, heartbeatIntervalMs);

/** The old socket file is removed only here, not at exit: it holds the inode that the new one needs on a full disk. */
function listen(): void {
  rmSync(socketPath, { force: true });
  server.listen(socketPath);
}

function serve(agent: Socket): void {
  hasHadAgent = true;
  agents.add(agent);
  for (const message of unsentWarnings.splice(0)) warn(message);
  const onDisconnect = (): void => {
    if (!agents.delete(agent)) return;
    // An agent that shuts down waits for the socket to close, and so for the exit of an idle writer.
    scan();
    agent.destroy();
  };
  agent.on("end", onDisconnect).on("error", onDisconnect).on("close", onDisconnect);
  onLines(agent, maxMessageLength, (line) => {
    const request = JSON.parse(line) as WriterRequest;
    const response = { kind: "response", requestId: request.requestId } as const;
    writer.perform(request).then(
      () => send(agent, response),
      (error: Error) => send(agent, { ...response, error: error.message }),
    );
  });
}

function scan(): void {
  const waitingJobs = writer.scan();
  idleScans = agents.size > 0 || writer.openJobs > 0 ? 0 : idleScans + 1;
  const mayGetWork = waitingJobs > 0 || !hasHadAgent;
  if (idleScans > (mayGetWork ? graceScans : 0)) process.exit(0);
}

function warn(message: string): void {
  if (agents.size > 0) broadcast({ kind: "warning", message });
  else if (unsentWarnings.length < maxUnsentWarnings) unsentWarnings.push(message);
}

/** Skips an agent that is not reading, so that messages do not pile up. */
function broadcast(message: WriterMessage): void {
  for (const agent of agents) if (!agent.writableNeedDrain) send(agent, message);
}

function send(agent: Socket, message: WriterMessage): void {
  if (agent.writable) agent.write(`${JSON.stringify(message)}\n`);
}
