// A worker thread of `mesolite up`. It starts one service on the supervisor's request and reports why it exits.
import { parentPort, workerData } from "node:worker_threads";
import { must } from "@mesolite/base";
import { StartError, type StartErrorCode } from "@mesolite/service";
import { serviceNamed } from "../services.ts";
import { type RunningComponent, startComponent } from "./component.ts";
import type { FromComponent, ToComponent } from "./supervisor.ts";
import { translateStartError } from "./translate-start-error.ts";
import type { ComponentData, ComponentReady, StartContext } from "./up-options.ts";

const port = must(parentPort ?? undefined, "a thread's port");
const data = workerData as ComponentData;
const loaded = load();
let running: Promise<RunningComponent> | undefined;

port.on("message", (message: ToComponent) => {
  if (message.kind === "start") running = start(message.lastExit, message.context as StartContext | undefined);
  else if (message.kind === "masterStarted") void running?.then((component) => component.onMasterStarted?.());
  else void running?.then(stop);
});

/** Each thread loads only the code of its own server, because loaded code accounts for most of an idle cluster's memory. */
async function load(): Promise<typeof startComponent> {
  if (data.service === "agent") return (await import("./agents-component.ts")).startAgents;
  const { afterMaster, optional } = serviceNamed(data.service).up;
  await afterMaster?.preload();
  return optional ? (await import("./optional-component.ts")).startOptionalComponent : startComponent;
}

async function start(lastExit: string | undefined, context: StartContext | undefined): Promise<RunningComponent> {
  const startLoaded = await loaded;
  try {
    const component = await startLoaded({ ...data, ...context, lastExit, exit });
    report({ kind: "ready", ready: component.ready });
    void component.failed.then(async ({ reason, exitStatus }) => {
      await component.stop();
      exit(reason, exitStatus);
    });
    return component;
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    const { message, exitStatus, code } = translateStartError(data.service, data.options.dir, error);
    return exit(message, exitStatus, code);
  }
}

async function stop(component: RunningComponent): Promise<void> {
  const runningTasks = component.runningTasks?.() ?? 0;
  await component.stop();
  report({ kind: "stopped", runningTasks });
  process.exit(0);
}

function report(message: FromComponent<ComponentReady>): void {
  port.postMessage(message);
}

/** Reports the reason to the supervisor and exits this thread. In a worker thread, `process.exit` does not stop the process. */
function exit(why: string, exitStatus = 1, code?: StartErrorCode): never {
  report({ kind: "ended", why, exitStatus, code });
  return process.exit(exitStatus);
}
