/**
 * The fetcher process. Fetching runs outside the agent, so that malicious servers and archives cannot affect the agent. There is
 * one process for each task that has URIs, and one for each download into the cache. The process starts with the agent's
 * privileges in order to load its code, and drops them before it opens any URL, path or archive of the task.
 *
 * Arguments: the path of the agent's socket, and the id that the agent assigned to this process.
 */
import { constants, openSync, writeSync } from "node:fs";
import { connect, setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";
import { redactUrlIn } from "@mesolite/base";
import { CacheFullError } from "../download/download.ts";
import { fetchItem } from "../download/fetch-item.ts";
import {
  heartbeatIntervalMs,
  type FetchGrant,
  type FetchMessage,
  type FetchWork,
  maxErrorLength,
  onLines,
} from "../download/fetch-protocol.ts";
import { volumeLinks } from "../download/sandbox-bounds.ts";
import { describeFetchError } from "../download/fetch-error.ts";

const [socketPath = "", id = ""] = process.argv.slice(2);
const agent = connect(socketPath);
let heartbeat: FetchMessage = { kind: "alive" };
let granted: (bytes: number) => void = () => undefined;

// By default, Node tries each resolved address for 250 ms, which is too short for a distant server.
setDefaultAutoSelectFamilyAttemptTimeout(3000);
agent.on("error", (error) => {
  process.stderr.write(`cannot get the list of URIs to fetch from the agent: ${error.message}\n`);
  process.exit(1);
});
agent.on("connect", () => agent.on("close", terminateGroup)); // The agent has exited or cancelled the fetch.
agent.write(`${id}\n`);
let started = false;
onLines(agent, Number.POSITIVE_INFINITY, (line) => {
  if (started) return granted((JSON.parse(line) as FetchGrant).bytes);
  started = true;
  setInterval(() => {
    send(heartbeat);
    heartbeat = { kind: "alive" };
  }, heartbeatIntervalMs);
  void perform(JSON.parse(line) as FetchWork).then((last) => agent.end(`${JSON.stringify(last)}\n`, terminateGroup));
});

function send(message: FetchMessage): void {
  agent.write(`${JSON.stringify(message)}\n`);
}

/**
 * Terminates this process and the tools that it started, which share its process group. The parent `/bin/sh` survives, because it
 * traps the signal.
 */
function terminateGroup(): void {
  process.kill(0, "SIGTERM");
}

/** Performs the fetch as the task's user. Never rejects. */
async function perform(work: FetchWork): Promise<FetchMessage> {
  let log = (_text: string): void => undefined;
  let current = "the URIs";
  try {
    process.chdir(work.directory); // Change directory before dropping privileges, because the user may not have access to the parent directories.
    const cachedFds = work.items.map(({ source }) => (source.kind === "cached" ? openSync(source.path, "r") : undefined));
    if (work.user) dropPrivileges(work.user);
    process.umask(0o022);
    if (work.into === "sandbox") {
      const write = openLog();
      log = (text) => write(redactUrlIn(text, current));
    }
    const volumes = work.into === "sandbox" ? await volumeLinks() : undefined;
    let bytes = 0;
    for (const [index, item] of work.items.entries()) {
      send({ kind: "fetching", item: index });
      current = item.uri;
      bytes += await fetchItem(item, {
        ...work,
        log,
        onBytes: (received, totalBytes) => (heartbeat = { kind: "received", bytes: received, totalBytes }),
        volumes,
        cachedFd: cachedFds[index],
        ...(work.into === "cache" && { room: reserveCacheSpace }),
      });
      log(`Fetched ${item.uri} to ${work.directory}/${item.destination}\n`);
    }
    return { kind: "done", bytes };
  } catch (error) {
    if (error instanceof CacheFullError) return { kind: "noRoom" };
    const reason = redactUrlIn(describeFetchError(error), current).slice(0, maxErrorLength);
    log(`Could not fetch ${current}: ${reason}\n`);
    return { kind: "failed", error: reason };
  }
}

function dropPrivileges({ uid, gid, groups }: NonNullable<FetchWork["user"]>): void {
  process.setgroups?.([...groups]);
  process.setgid?.(gid);
  process.setuid?.(uid);
}

function reserveCacheSpace(bytes: number, wanted: number): Promise<number> {
  return new Promise((resolve) => {
    granted = resolve;
    send({ kind: "room", bytes, wanted });
  });
}

/**
 * Opens the sandbox's stderr, which the task's user reads. Failing to write to it, for example on a full disk, does not fail the
 * fetch.
 */
function openLog(): (text: string) => void {
  const { O_WRONLY, O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK } = constants;
  const file = openSync("stderr", O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0o644);
  return (text) => {
    try {
      writeSync(file, text);
    } catch {
      // The log line is lost, but the agent still receives any fetch error.
    }
  };
}
