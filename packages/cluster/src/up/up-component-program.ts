// A worker thread of `mesolite up`. It starts its services on the supervisor's request and reports why it exits.
import { parentPort, workerData } from "node:worker_threads";
import { must } from "@mesolite/base";
import { StartError, type StartErrorCode } from "@mesolite/service";
import { type ServiceName, serviceNamed } from "../services.ts";
import { type RunningComponent, startComponent, type ThreadStart } from "./component.ts";
import type { FromComponent, ToComponent } from "./supervisor.ts";
import { translateStartError } from "./translate-start-error.ts";
import type { ComponentData, ComponentReady, OptionalContext, OptionalData, OptionalReady } from "./up-options.ts";

type Ready = ComponentReady | OptionalReady;
type Running = RunningComponent<Ready>;

const port = must(parentPort ?? undefined, "a thread's port");
const data = workerData as ComponentData | OptionalData;
const loaded = load();
let running: Promise<Running> | undefined;

port.on("message", (message: ToComponent) => {
  if (message.kind === "start") running = start(message.lastExit, message.context as OptionalContext | undefined);
  else if (message.kind === "masterStarted") void running?.then((component) => component.onMasterStarted?.());
  else void running?.then(stop);
});

/** Each thread loads only the code of its own servers, because loaded code accounts for most of an idle cluster's memory. */
async function load(): Promise<(start: ThreadStart, context: OptionalContext | undefined) => Promise<Running>> {
  const preload = (service: ServiceName) => serviceNamed(service).up.afterMaster?.preload();
  if (data.service === "optional") {
    for (const { service } of data.members) await preload(service);
    const { startOptionalServices } = await import("./optional-component.ts");
    return (start, context) => startOptionalServices({ ...data, ...start, ...context });
  }
  await preload(data.service);
  const startLoaded = data.service === "agent" ? (await import("./agents-component.ts")).startAgents : startComponent;
  return (start) => startLoaded({ ...data, ...start });
}

async function start(lastExit: string | undefined, context: OptionalContext | undefined): Promise<Running> {
  const startLoaded = await loaded;
  try {
    const component = await startLoaded({ lastExit, exit }, context);
    report({ kind: "ready", ready: component.ready });
    void component.failed.then(async ({ reason, exitStatus }) => {
      await component.stop();
      exit(reason, exitStatus);
    });
    return component;
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    const { message, exitStatus, code } =
      data.service === "optional" ? error : translateStartError(data.service, data.options.dir, error);
    return exit(message, exitStatus, code);
  }
}

async function stop(component: Running): Promise<void> {
  const runningTasks = component.runningTasks?.() ?? 0;
  await component.stop();
  report({ kind: "stopped", runningTasks });
  process.exit(0);
}

function report(message: FromComponent<Ready>): void {
  port.postMessage(message);
}

/** Reports the reason to the supervisor and exits this thread. In a worker thread, `process.exit` does not stop the process. */
function exit(why: string, exitStatus = 1, code?: StartErrorCode): never {
  report({ kind: "ended", why, exitStatus, code });
  return process.exit(exitStatus);
}
