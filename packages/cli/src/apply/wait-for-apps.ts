import { setTimeout as sleep } from "node:timers/promises";
import type * as api from "@mesolite/api";
import { spanText } from "@mesolite/base";
import { bestEffort, marathonAt, optional } from "../cluster/request.ts";
import { print, writeErr } from "../terminal/print.ts";
import { stderrLines } from "../explain/app-report.ts";
import { CommandError } from "../report.ts";
import type { Route } from "./route-of.ts";
import { affectedBy, listDeployments, unfinishedIn } from "./deployments.ts";

/** What apps and pods have in common here. With `onEveryAgent`, `instances` counts the matching agents, including full ones. */
interface App extends Pick<api.App, "id" | "instances" | "onEveryAgent"> {
  readonly isPod?: true;
  readonly version?: string | undefined;
  readonly tasks?: readonly Pick<api.Task, "version" | "state" | "host" | "ports">[] | undefined;
}

const pollMs = 500;
/** Who has waited for so long wants to know what for, and again after as long. */
const patienceMs = 10_000;

/**
 * Waits until a deployment is over, and prints where its apps run.
 * @returns those that don't, or not whole
 * @throws CommandError when it has taken longer than `limitMs`
 */
export async function waitForApps(
  marathon: string,
  deploymentId: string | undefined,
  { isOurs }: Pick<Route, "isOurs">,
  limitMs = Infinity,
): Promise<readonly string[]> {
  const untilMs = performance.now() + limitMs;
  const told = new Map<string, string>();
  let askedMs = performance.now();
  for (;;) {
    // Where nothing was to be changed, another deployment may still be at work on the same apps.
    const deployments = (await listDeployments(marathon)).filter(
      (one) => one.id === deploymentId || affectedBy(one).some(isOurs),
    );
    const own = deployments.find((one) => !isManuallyPaused(one));
    if (!own && deployments.length > 0) {
      for (const app of deployments.flatMap(unfinishedIn)) await print(`${app}: ${canariesRun(app)}\n`);
      return [];
    }
    if (!own) break;
    const isLate = performance.now() > untilMs;
    if (isLate || performance.now() - askedMs > patienceMs) {
      for (const app of unfinishedIn(own)) {
        const { about, text } = await reasonOf(marathon, app);
        if (told.get(app) !== about) writeErr(`${text}\n`);
        told.set(app, about);
      }
      askedMs = performance.now();
    }
    if (isLate) throw new CommandError(lateText(own, limitMs));
    await sleep(pollMs);
  }
  const client = marathonAt(marathon);
  const found = await optional(client.apps.list({ embed: ["apps.tasks"] }));
  const pods = await optional(client.pods.statuses());
  const apps = [...(found ?? []), ...(pods ?? []).map(asApp)].filter(({ id }) => isOurs(id));
  const failed: string[] = [];
  for (const app of apps) {
    await print(`${placesOf(app)}\n`);
    const outdated = isWhole(app) ? await outdatedText(marathon, app) : undefined;
    if (outdated !== undefined) await print(`${app.id}: ${outdated}\n`);
    if (!isWhole(app)) await print(`${(await reasonOf(marathon, app.id)).text}\n`);
    if (outdated !== undefined || (!isWhole(app) && !(app.onEveryAgent && runningOf(app).length > 0))) failed.push(app.id);
  }
  return failed;
}

/** Returns Marathon's description of instances that do not run the current definition, if there are any. */
async function outdatedText(marathon: string, app: App): Promise<string | undefined> {
  // Scaling also changes the version, so only Marathon can tell whether an older one has another definition.
  if (!app.isPod && runningOf(app).every(({ version }) => version === app.version)) return undefined;
  const explanation = await bestEffort(marathonAt(marathon).apps.explain(app.id));
  return explanation?.causes?.find(({ kind }) => kind === "outdated")?.text;
}

function isManuallyPaused({ isPaused, promotesItself }: api.Deployment): boolean {
  return isPaused === true && !promotesItself;
}

function lateText(deployment: api.Deployment, limitMs: number): string {
  const [app = ""] = [
    ...unfinishedIn(deployment).filter((id) => !deployment.pausedApps?.includes(id)),
    ...affectedBy(deployment),
  ];
  return `Timed out after ${spanText(limitMs)}. The deployment continues. Run "mesolite explain ${app}" to see what it is waiting for, or "mesolite rollback ${app}" to roll back that app.`;
}

function isWhole(app: App): boolean {
  return runningOf(app).length >= app.instances;
}

function canariesRun(app: string): string {
  return `the canaries are running. Run "mesolite promote ${app}" to replace the remaining instances, or "mesolite rollback ${app}" to roll back`;
}

/** Why an app is not as it is wanted, in the words of `explain`; `about` stays the same while they only count seconds. */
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

/** An instance of a pod is where one task of an app would be, with the ports of all its containers. */
function asApp({ id, spec, instances }: api.PodStatus): App {
  const tasks = instances.map(({ status, agentHostname = "", containers }) => ({
    state: status === "STABLE" ? "TASK_RUNNING" : status,
    host: agentHostname,
    ports: containers.flatMap(({ endpoints }) => endpoints.flatMap(({ allocatedHostPort }) => allocatedHostPort ?? [])),
  }));
  return { id, isPod: true, instances: spec.scaling?.instances ?? 1, tasks };
}

function runningOf({ tasks = [] }: App): NonNullable<App["tasks"]> {
  return tasks.filter(({ state }) => state === "TASK_RUNNING");
}

function placesOf(app: App): string {
  const running = runningOf(app);
  if (running.length === 0 && app.instances === 0)
    return `${app.id}: ${app.onEveryAgent ? "no agent matches; the app will start on any agent that does" : "scaled to 0 instances"}`;
  if (running.length === 0) return `${app.id}: no instances are running`;
  // oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit the field.
  return `${app.id} runs at ${running.map(({ host, ports = [] }) => [host, ports.join()].filter((part) => part !== "").join(":")).join(" ")}`;
}
