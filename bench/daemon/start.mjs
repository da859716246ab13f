// Starts the programs in this directory as child processes.
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

/**
 * Starts a master in a child process. `flags` are the core flags that differ from the defaults; `pages` is the optional directory
 * of the web UI.
 */
export function startMasterProcess(flags = {}, ...pages) {
  return startWatched("master.mjs", [JSON.stringify(flags), ...pages]);
}

/** Starts the floor for large responses in a child process. Each response has `bodyBytes` bytes. */
export function startChunkServer(bodyBytes) {
  return startWatched("../floor/chunk-server.mjs", [String(bodyBytes)]);
}

async function startWatched(name, args) {
  const { child, stop } = startChild(name, args);
  const [{ address }] = await once(child, "message");
  return {
    address,
    url: `http://${address}`,
    /** Starts measuring the pauses of the child's event loop. */
    watch: () => child.send("watch"),
    /** Returns `{longestMs}`, the longest pause since `watch`. A master also reports `{cpuMs, rssMB}`. */
    async report() {
      child.send("report");
      return (await once(child, "message"))[0];
    },
    async stop() {
      if (child.exitCode === null) child.send("stop");
      await stop();
    },
  };
}

/** Starts the floor for a master in a child process. `api` is the address of its scheduler API. */
export async function startBareMaster() {
  const { child, stop } = startChild("../floor/bare-master.mjs", []);
  const [{ address, api }] = await once(child, "message");
  return {
    address,
    api,
    async stop() {
      child.send("stop");
      await stop();
    },
  };
}

/** Forks a program. `stop` waits for it to exit, and kills it after 5 s. */
export function startChild(name, args) {
  const execArgv = process.env["BENCH_CHILD_ARGV"]?.split(" ") ?? [];
  const child = fork(join(import.meta.dirname, name), args, { stdio: ["ignore", "inherit", "inherit", "ipc"], execArgv });
  const ended = once(child, "exit");
  return {
    child,
    async stop() {
      const timer = setTimeout(() => child.kill("SIGKILL"), 5000);
      await ended;
      clearTimeout(timer);
    },
  };
}
