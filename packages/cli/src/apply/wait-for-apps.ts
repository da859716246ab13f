import { setTimeout as sleep } from "node:timers/promises";
import type * as api from "@mesolite/api";
import { spanText } from "@mesolite/base";
import { bestEffort, marathonAt, optional } from "../cluster/request.ts";
import { print, writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { stderrLines } from "../explain/app-report.ts";
import { CommandError } from "../report.ts";
import { progressText } from "../deployments/deployment-text.ts";
import type { Route } from "./route-of.ts";
import { affectedBy, listDeployments, unfinishedIn } from "./deployments.ts";

/**
 * The fields of an app or pod that this module uses. With `onEveryAgent`, `instances` counts the matching agents, including those
 * without free capacity.
 */
interface App extends Pick<api.App, "id" | "instances" | "onEveryAgent" | "autoscale"> {
  readonly isPod?: true;
  readonly networks?: readonly { readonly mode?: string | undefined }[] | undefined;
  readonly version?: string | undefined;
  readonly tasks?: readonly Pick<api.Task, "version" | "state" | "host" | "ports">[] | undefined;
}

const pollMs = 500;
/** Interval between progress messages that explain what a deployment is waiting for. */
const progressIntervalMs = 10_000;

/**
 * Waits until a deployment finishes, and prints where its apps run.
 * @returns the apps that are not fully running as defined
 * @throws CommandError if the deployment takes longer than `limitMs`
 */
export async function waitForApps(
  marathon: string,
  deploymentId: string | undefined,
  { isOurs }: Pick<Route, "isOurs">,
  limitMs = Infinity,
): Promise<readonly string[]> {
  const outcome = await withProgress("Deploying", (show) => waitForDeployment(marathon, deploymentId, isOurs, limitMs, show));
  return outcome === "paused" ? [] : printApps(marathon, isOurs);
}

async function waitForDeployment(
  marathon: string,
  deploymentId: string | undefined,
  isOurs: Route["isOurs"],
  limitMs: number,
  showProgress: (text: string) => void,
): Promise<"finished" | "paused"> {
  const untilMs = performance.now() + limitMs;
  const reported = new Map<string, string>();
  let reportedAtMs = performance.now();
  for (;;) {
    // Even if this request changed nothing, another deployment may still be in progress for the same apps.
    const deployments = (await listDeployments(marathon)).filter(
      (one) => one.id === deploymentId || affectedBy(one).some(isOurs),
    );
    const own = deployments.find((one) => !isManuallyPaused(one));
    if (!own && deployments.length > 0) {
      for (const app of deployments.flatMap(unfinishedIn)) await print(`${app}: ${canariesRun(app)}\n`);
      return "paused";
    }
    if (!own) return "finished";
    showProgress(progressText(own));
    const isTimedOut = performance.now() > untilMs;
    if (isTimedOut || performance.now() - reportedAtMs > progressIntervalMs) {
      for (const app of unfinishedIn(own)) {
        const { about, text } = await reasonOf(marathon, app);
        if (reported.get(app) !== about) writeErr(`${text}\n`);
        reported.set(app, about);
      }
      reportedAtMs = performance.now();
    }
    if (isTimedOut) throw new CommandError(timeoutText(own, limitMs));
    await sleep(pollMs);
  }
}

/** Prints where the apps run. @returns those that are not fully running as defined */
async function printApps(marathon: string, isOurs: Route["isOurs"]): Promise<readonly string[]> {
  const client = marathonAt(marathon);
  const found = await optional(client.apps.list({ embed: ["apps.tasks"] }));
  const pods = await optional(client.pods.statuses());
  const apps = [...(found ?? []), ...(pods ?? []).map(asApp)].filter(({ id }) => isOurs(id));
  const failed: string[] = [];
  for (const app of apps) {
    await print(`${placesOf(app)}\n`);
    const outdated = isFullyRunning(app) ? await outdatedText(marathon, app) : undefined;
    if (outdated !== undefined) await print(`${app.id}: ${outdated}\n`);
    if (!isFullyRunning(app)) await print(`${(await reasonOf(marathon, app.id)).text}\n`);
    if (outdated !== undefined || (!isFullyRunning(app) && !runsEnough(app))) failed.push(app.id);
  }
  return failed;
}

/** Returns Marathon's description of instances that do not run the current definition, if there are any. */
async function outdatedText(marathon: string, app: App): Promise<string | undefined> {
  // A task with an older version is not necessarily outdated, because scaling also changes the app's version. If any version
  // differs, ask Marathon whether the definition differs too.
  if (!app.isPod && runningOf(app).every(({ version }) => version === app.version)) return undefined;
  const explanation = await bestEffort(marathonAt(marathon).apps.explain(app.id));
  return explanation?.causes?.find(({ kind }) => kind === "outdated")?.text;
}

function isManuallyPaused({ isPaused, promotesItself }: api.Deployment): boolean {
  return isPaused === true && !promotesItself;
}

function timeoutText(deployment: api.Deployment, limitMs: number): string {
  const [app = ""] = [
    ...unfinishedIn(deployment).filter((id) => !deployment.pausedApps?.includes(id)),
    ...affectedBy(deployment),
  ];
  return `Timed out after ${spanText(limitMs)}. The deployment continues. Run "mesolite explain ${app}" to see what it is waiting for, or "mesolite rollback ${app}" to roll back that app.`;
}

function isFullyRunning(app: App): boolean {
  return runningOf(app).length >= app.instances;
}

/** Whether an app counts as deployed although it lacks instances that Marathon itself has added to its target. */
function runsEnough(app: App): boolean {
  return runningOf(app).length >= (app.onEveryAgent ? 1 : (app.autoscale?.minInstances ?? Infinity));
}

function canariesRun(app: string): string {
  return `the canaries are running. Run "mesolite promote ${app}" to replace the remaining instances, or "mesolite rollback ${app}" to roll back`;
}

/**
 * Returns the reason why an app is not running as defined, according to `explain`. In the result, `text` is for display and `about`
 * identifies the reason. `about` stays the same if only a duration in `text` changes.
 */
async function reasonOf(marathon: string, app: string): Promise<{ readonly about: string; readonly text: string }> {
  const explained = await optional(marathonAt(marathon).apps.explain(app));
  const cause = explained?.causes.find(({ kind }) => kind !== "nothingToLaunch");
  if (!explained || !cause) return { about: "", text: `${app} is being ${explained ? "changed" : "removed"}` };
  const { running, wanted } = explained;
  const text = [
    `${app}: ${running} of ${wanted} ${wanted === 1 ? "instance" : "instances"} running; ${cause.text}`,
    ...stderrLines(cause, app),
  ];
  return { about: `${running} ${cause.kind} ${"taskId" in cause ? cause.taskId : ""}`, text: text.join("\n") };
}

/** Treats each pod instance as one task that has the ports of all its containers. */
function asApp({ id, spec, instances }: api.PodStatus): App {
  const tasks = instances.map(({ status, agentHostname = "", containers }) => ({
    state: status === "STABLE" ? "TASK_RUNNING" : status,
    host: agentHostname,
    ports: containers.flatMap(({ endpoints }) => endpoints.flatMap(({ allocatedHostPort }) => allocatedHostPort ?? [])),
  }));
  return { id, isPod: true, instances: spec.scaling?.instances ?? 1, autoscale: spec.autoscale, networks: spec.networks, tasks };
}

function runningOf({ tasks = [] }: App): NonNullable<App["tasks"]> {
  return tasks.filter(({ state }) => state === "TASK_RUNNING");
}

function placesOf(app: App): string {
  const running = runningOf(app);
  if (running.length === 0 && app.instances === 0)
    return `${app.id}: ${app.onEveryAgent ? "no agent meets the app's requirements yet; the app will start on any agent that does" : "scaled to 0 instances"}`;
  if (running.length === 0) return `${app.id}: no instances are running`;
  // Without a host port, a container with its own network is not reachable at the address of its machine.
  if (app.networks?.[0]?.mode?.startsWith("container") && !running.some(({ ports }) => ports?.length))
    return `${app.id} runs on ${running.map(({ host }) => host).join(" ")}`;
  // oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit the field.
  return `${app.id} runs at ${running.map(({ host, ports = [] }) => [host, ports.join()].filter((part) => part !== "").join(":")).join(" ")}`;
}
