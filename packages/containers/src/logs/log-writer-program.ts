/**
 * The log writer: one process per agent that copies the output of all the agent's containers into their sandboxes. It keeps
 * running while the agent is down. It exits with status 0 when no agent is connected and no container is running. See
 * docs/internals/adr/0015-one-log-writer-per-agent.md.
 *
 * Argument: the job directory. The shell that starts this program holds a lock on that directory (writer-connection.ts).
 */
import { openSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { onLines } from "../download/fetch-protocol.ts";
import { LogWriter } from "./log-writer.ts";
import { heartbeatIntervalMs, maxMessageLength, socketName, type WriterMessage, type WriterRequest } from "./writer-protocol.ts";

/**
 * How many scans an idle log writer waits before it exits, if work may still arrive. Work may still arrive if no agent has
 * connected yet, or if an agent died in the middle of a launch.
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
let isStopping = false;

// At a shutdown, every process gets these signals. Without a reader, commands would lose their last output, and their supervisors
// would wait until they are killed.
for (const signal of ["SIGTERM", "SIGHUP"])
  process.on(signal, () => {
    isStopping = true;
    scan();
  });

// A socket address is limited to 107 bytes, and the directory's path may be longer. Use the directory's short path in
// /proc/self/fd instead.
const socketPath = `/proc/self/fd/${openSync(directory, "r")}/${socketName}`;
const server = createServer({ allowHalfOpen: true }, serve);
// A socket error is not fatal. The writer keeps copying output without its socket, so that tasks do not block.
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
 * Replaces the old socket file and starts listening. The writer deliberately leaves its socket file behind when it exits, to keep
 * an inode reserved. Removing the file here frees that inode, so the new socket can be created even if the disk has no other free
 * inodes.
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
    // An agent that is shutting down waits for this socket to close. Scan first, because the scan makes the writer exit if it is
    // idle. That way, an idle writer is gone by the time the agent stops waiting.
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
  if (isStopping && !writer.hasOpenPipes) process.exit(1);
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
