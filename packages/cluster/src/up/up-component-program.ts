// A thread of `mesolite up`: the master, Marathon, or all agents. Waits for its supervisor's word, runs, and tells why it ends.
import { parentPort, workerData } from "node:worker_threads";
import { must } from "@mesolite/base";
import { StartError, type StartErrorCode } from "@mesolite/service";
import { translateStartError } from "./translate-start-error.ts";
import type { PartStart, RunningPart } from "./components/running-component.ts";
import type { FromPart, ToPart } from "./supervisor.ts";
import type { PartData, PartName, PartReady } from "./up-options.ts";

/** Each thread loads its own part and no other: code is most of what an idle cluster keeps in memory. */
const parts: Readonly<Record<PartName, () => Promise<{ startPart(start: PartStart): Promise<RunningPart> }>>> = {
  agents: () => import("./components/agents-component.ts"),
  master: () => import("./components/master-component.ts"),
  marathon: () => import("./components/marathon-component.ts"),
};

const port = must(parentPort ?? undefined, "a thread's port");
const data = workerData as PartData;
const loaded = parts[data.part]();
let running: Promise<RunningPart> | undefined;

port.on("message", (message: ToPart) => {
  if (message.kind === "start") running = start(message.lastEnd);
  else if (message.kind === "masterStarted") void running?.then((part) => part.lookForMaster());
  else void running?.then(stop);
});

async function start(lastEnd: string | undefined): Promise<RunningPart> {
  const { startPart } = await loaded;
  try {
    const part = await startPart({ ...data, lastEnd, end });
    tell({ kind: "ready", ready: part.ready });
    void part.failed.then(async ({ reason, exitStatus }) => {
      await part.stop();
      end(reason, exitStatus);
    });
    return part;
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    const { message, exitStatus, code } = translateStartError(data.part, data.options.dir, error);
    return end(message, exitStatus, code);
  }
}

async function stop(part: RunningPart): Promise<void> {
  const runningTasks = part.runningTasks();
  await part.stop();
  tell({ kind: "stopped", runningTasks });
  process.exit(0);
}

function tell(message: FromPart<PartReady>): void {
  port.postMessage(message);
}

/** Ends this thread only. */
function end(why: string, exitStatus = 1, code?: StartErrorCode): never {
  tell({ kind: "ended", why, exitStatus, code });
  return process.exit(exitStatus);
}
