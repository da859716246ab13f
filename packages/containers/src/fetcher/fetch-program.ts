/**
 * The fetcher: a process of its own for each task that has URIs, and for each download into the cache. What servers and archives do to
 * it does not reach the agent. It reads its code with the agent's rights and gives them up before it opens any address, path or archive.
 *
 * Arguments: the agent's socket, and the id by which the agent knows this process.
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
} from "../download/fetch-talk.ts";
import { describeFetchError } from "../download/sentence-of.ts";

const [socketPath = "", id = ""] = process.argv.slice(2);
const agent = connect(socketPath);
let granted: (bytes: number) => void = () => undefined;

// Node gives each address of a name 250 ms, too little for a server on the other side of the world.
setDefaultAutoSelectFamilyAttemptTimeout(3000);
agent.on("error", (error) => {
  process.stderr.write(`cannot get the list of URIs to fetch from the agent: ${error.message}\n`);
  process.exit(1);
});
agent.on("connect", () => agent.on("close", endAll)); // The agent has gone, or gave up.
agent.write(`${id}\n`);
let started = false;
onLines(agent, Number.POSITIVE_INFINITY, (line) => {
  if (started) return granted((JSON.parse(line) as FetchGrant).bytes);
  started = true;
  setInterval(() => say({ kind: "alive" }), heartbeatIntervalMs);
  void perform(JSON.parse(line) as FetchWork).then((last) => agent.end(`${JSON.stringify(last)}\n`, endAll));
});

function say(word: FetchMessage): void {
  agent.write(`${JSON.stringify(word)}\n`);
}

/** With the tools that it started: they share its process group. The shell that waits for this process catches the signal. */
function endAll(): void {
  process.kill(0, "SIGTERM");
}

/** Does the work as its user. Never rejects. */
async function perform(work: FetchWork): Promise<FetchMessage> {
  let log = (_text: string): void => undefined;
  let current = "the URIs";
  try {
    process.chdir(work.directory); // The user may be kept from the directories above.
    if (work.user) giveUpRights(work.user);
    process.umask(0o022);
    if (work.into === "sandbox") {
      const write = openLog();
      log = (text) => write(redactUrlIn(text, current));
    }
    let bytes = 0;
    for (const [index, item] of work.items.entries()) {
      say({ kind: "fetching", item: index });
      current = item.uri;
      bytes += await fetchItem(item, { ...work, log, ...(work.into === "cache" && { room: askForRoom }) });
      log(`Fetched ${item.uri} to ${work.directory}/${item.destination}\n`);
    }
    return { kind: "done", bytes };
  } catch (error) {
    if (error instanceof CacheFullError) return { kind: "noRoom" };
    const sentence = redactUrlIn(describeFetchError(error), current).slice(0, maxErrorLength);
    log(`Could not fetch ${current}: ${sentence}\n`);
    return { kind: "failed", error: sentence };
  }
}

function giveUpRights({ uid, gid, groups }: NonNullable<FetchWork["user"]>): void {
  process.setgroups?.([...groups]);
  process.setgid?.(gid);
  process.setuid?.(uid);
}

function askForRoom(bytes: number, wanted: number): Promise<number> {
  return new Promise((resolve) => {
    granted = resolve;
    say({ kind: "room", bytes, wanted });
  });
}

/** What the task's user reads in the sandbox. A log that can't be written, on a full disk, is no reason of its own. */
function openLog(): (text: string) => void {
  const { O_WRONLY, O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK } = constants;
  const file = openSync("stderr", O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0o644);
  return (text) => {
    try {
      writeSync(file, text);
    } catch {
      // The agent hears the reason too.
    }
  };
}
