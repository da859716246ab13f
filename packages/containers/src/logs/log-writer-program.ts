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

/**
 * The number of scans for which an idle writer keeps running. It waits for the first agent to connect, or for a launch that was
 * in progress when an agent died.
 */
const graceScans = 3;
/** The maximum number of warnings that are kept while no agent is connected. They are sent to the next agent that connects. */
const maxUnsentWarnings = 100;

const [directory = ""] = process.argv.slice(2);
const agents = new Set<Socket>();
const unsentWarnings: string[] = [];
const writer = new LogWriter(directory, warn);
let hasHadAgent = false;
let hasReportedSocketError = false;
let idleScans = 0;

// The socket is addressed through a descriptor of the directory, because the directory's path may exceed the 107-byte limit of a
// socket address.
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

/**
 * Replaces the old socket file and starts listening. The file is deliberately left in place at exit. If the disk has run out of
 * inodes, removing it here frees the inode that the new socket needs.
 */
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
    // Scan before closing the socket, because the scan makes an idle writer exit. An agent that is shutting down waits for the
    // socket to close, and therefore also waits for that exit.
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
