import { posix } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as api from "@mesolite/api";
import { jobIdOfApp } from "@mesolite/api/job-id";
import { spanText } from "@mesolite/base";
import { hasMachineNames, machineName, withMachineNames } from "@mesolite/client";
import { bestEffort, ifAvailable, marathonAt, optional } from "../cluster/request.ts";
import { print, writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { stderrLines } from "../explain/app-report.ts";
import { CommandError } from "../report.ts";
import { progressText } from "../deployments/deployment-text.ts";
import { CrashWatch } from "./crash-watch.ts";
import type { Route } from "./route-of.ts";
import { affectedBy, listDeployments, unfinishedIn } from "./deployments.ts";

/**
 * The fields of an app or pod that this module uses. With `onEveryAgent`, `instances` counts the matching agents, including those
 * without free capacity.
 */
interface App extends Pick<
  api.App,
  "id" | "instances" | "onEveryAgent" | "autoscale" | "schedule" | "maxRetries" | "dependencies" | "healthChecks"
> {
  readonly upgradeStrategy?: { readonly deadlineSeconds?: number | undefined } | undefined;
  readonly compose?: api.App["compose"];
  readonly isPod?: true;
  readonly networks?: readonly { readonly mode?: string | undefined }[] | undefined;
  readonly version?: string | undefined;
  readonly tasks?:
    | readonly (Pick<api.Task, "version" | "state" | "host" | "ports"> & Partial<Pick<api.Task, "stagedAt" | "startedAt">>)[]
    | undefined;
}

/** Polling slows down as the wait gets longer. */
const [minPollMs, maxPollMs] = [100, 500];
/** A program that is missing, or rejects its configuration, exits within this time. */
const [minUptimeMs, maxUptimeMs] = [1_000, 5_000];
/** Interval between progress messages that explain what a deployment is waiting for. */
const progressIntervalMs = 10_000;
/** For this long, the waits that every deployment has are only named, and not explained. */
const briefForMs = 60_000;
const briefTexts: Readonly<Partial<Record<api.Cause["kind"], string>>> = {
  starting: "starting",
  healthUnknown: "waiting for its health check",
  notReady: "waiting for its readiness check",
  draining: "stopping old instances",
  ending: "stopping old instances",
  complete: "complete",
};

/**
 * Waits until a deployment finishes, and prints where its apps run.
 * @returns the apps that are not fully running as defined
 * @throws CommandError if the deployment takes longer than `limitMs`, waits for a crash loop, or fails because of a migration
 */
export async function waitForApps(
  marathon: string,
  deploymentId: string | undefined,
  { isOurs, isSettled }: Pick<Route, "isOurs"> & { readonly isSettled?: boolean },
  limitMs = Infinity,
): Promise<readonly string[]> {
  const wait: Wait = { marathon, deploymentId, isOurs, limitMs, startMs: performance.now(), crashes: new CrashWatch() };
  const apps = await withProgress("Deploying", async (show) => {
    if (!isSettled && (await waitForDeployment(wait, show)) === "paused") return [];
    const [found] = await Promise.all([listApps(wait), sample(wait), requireNoFailedTask(wait)]);
    return (await waitUntilStable(wait, found, show)) ? listApps(wait) : found;
  });
  return printApps(wait, apps);
}

interface Wait extends Pick<Route, "isOurs"> {
  readonly marathon: string;
  readonly deploymentId: string | undefined;
  readonly limitMs: number;
  readonly startMs: number;
  readonly crashes: CrashWatch;
  /** The last sample, by app ID. Apache Marathon has no summaries. */
  summaries?: ReadonlyMap<string, api.AppSummary> | undefined;
  /** The version of the deployment, if it was seen in progress. */
  version?: string | undefined;
}

async function sample(wait: Wait): Promise<void> {
  const groups = new Set([...(wait.summaries?.keys() ?? [])].map((id) => id.split("/")[1]));
  const scope = groups.size === 1 ? { app: `/${[...groups][0]}` } : {};
  const ours = (await ifAvailable(marathonAt(wait.marathon).apps.summaries(scope)))?.filter(({ id }) => wait.isOurs(id));
  wait.summaries = ours && new Map(ours.map((one) => [one.id, one]));
  wait.crashes.record(ours ?? [], performance.now());
}

/** @throws CommandError if the deployment was rolled back because a migration failed */
async function requireNoFailedTask({ marathon, deploymentId }: Wait): Promise<void> {
  if (deploymentId === undefined) return;
  const client = marathonAt(marathon);
  for (const event of (await ifAvailable(client.recentEvents({ types: ["deployment_failed"] }))) ?? []) {
    if (event.eventType !== "deployment_failed" || event.id !== deploymentId || event.reasonCode !== "taskFailed") continue;
    const ids = new Set(event.plan.steps.flatMap(({ actions }) => actions.map(({ app }) => app)));
    const failed = (await bestEffort(client.apps.summaries()))?.find(({ id, state }) => state === "failed" && ids.has(id));
    const cause = failed && (await bestEffort(client.apps.explain(failed.id)))?.causes.find(({ kind }) => kind === "tasksFail");
    const output = failed && cause ? stderrLines(cause, failed.id) : [];
    const outcome =
      "The deployment has stopped, and any previous version keeps running. Fix the cause, and run the command again.";
    throw new CommandError([event.reason, ...output, outcome].join("\n"));
  }
}

/** @throws CommandError if the deployment waits for a crash loop that Marathon will not end with a deadline or a retry limit */
async function requireNoCrashLoop({ marathon, crashes, summaries, isOurs }: Wait, deployment: api.Deployment): Promise<void> {
  const unfinished = unfinishedIn(deployment);
  const isLooping = (id: string): boolean => summaries?.get(id)?.state === "crashing" && crashes.isOverdue(id, false);
  const looping = crashes.unstable(performance.now()).filter((id) => unfinished.includes(id) && isLooping(id));
  if (looping.length === 0) return;
  const apps = (await listApps({ marathon, isOurs })).filter(({ id }) => affectedBy(deployment).includes(id));
  if (!deployment.isRollback && apps.some(({ upgradeStrategy }) => upgradeStrategy?.deadlineSeconds !== undefined)) return;
  for (const { id, compose, maxRetries, dependencies = [] } of apps) {
    if (!looping.includes(id) || maxRetries !== undefined || !crashes.isOverdue(id, dependencies.length > 0)) continue;
    if (dependencies.some((other) => unfinished.includes(other))) continue;
    throw new CommandError(
      `${(await reasonOf(marathon, id)).text}\n${id} keeps crashing. The deployment continues. Apply a fix${projectOf({ id, compose }) ? "" : " with --force"}, or run "mesolite rollback ${projectOf({ id, compose }) ?? id}".`,
    );
  }
}

/**
 * A deployment finishes as soon as a task without health checks has started. Waits until such tasks have survived their first
 * moments, and until the apps that have crashed either recover or run out of time.
 * @returns whether any time has passed
 */
async function waitUntilStable(wait: Wait, apps: readonly App[], showProgress: (text: string) => void): Promise<boolean> {
  const { crashes, startMs, limitMs, version } = wait;
  if (!wait.summaries) return false;
  // The clock of this computer may differ from Marathon's, so prefer the time since the start of the deployment.
  const nowMs = version === undefined ? Date.now() : Date.parse(version) + performance.now() - startMs;
  const tasks = apps.flatMap((app) => (app.healthChecks?.length ? [] : runningOf(app)));
  const leftMs = tasks.reduce((longest, { stagedAt, startedAt }) => {
    const startedAtMs = Date.parse(startedAt ?? "") || 0;
    // A machine that was slow to start the task is also slow to run it and to report its exit.
    const uptimeMs = Math.min(maxUptimeMs, Math.max(minUptimeMs, startedAtMs - Date.parse(stagedAt ?? "") || 0));
    return Math.max(longest, Math.min(uptimeMs, startedAtMs + uptimeMs - nowMs));
  }, 0);
  const dependants = new Set(apps.flatMap(({ id, dependencies }) => (dependencies?.length ? id : [])));
  let reportAtMs = performance.now() + progressIntervalMs;
  for (let polls = 0; ; polls++) {
    const crashed = crashes.unstable(performance.now());
    if (crashed.some((id) => crashes.isOverdue(id, dependants.has(id)))) return polls > 0;
    const [unstable] = crashed;
    const isTooYoung = polls === 0 && leftMs > 0;
    if (!isTooYoung && (unstable === undefined || performance.now() > startMs + limitMs)) return polls > 0;
    if (unstable !== undefined) showProgress(`${unstable} has crashed, and is starting again`);
    if (unstable !== undefined && performance.now() > reportAtMs) {
      writeErr(`${unstable} has crashed. Waiting to see whether it recovers\n`);
      reportAtMs = Infinity;
    }
    await sleep(isTooYoung ? leftMs : maxPollMs);
    await sample(wait);
  }
}

async function waitForDeployment(wait: Wait, showProgress: (text: string) => void): Promise<"finished" | "paused"> {
  const { marathon, deploymentId, isOurs, limitMs, startMs } = wait;
  const untilMs = startMs + limitMs;
  let sampledAtMs = -Infinity;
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
    if (own.id === deploymentId) wait.version = own.version;
    if (performance.now() - sampledAtMs >= maxPollMs) {
      await sample(wait);
      await requireNoCrashLoop(wait, own);
      sampledAtMs = performance.now();
    }
    const isTimedOut = performance.now() > untilMs;
    if (isTimedOut || performance.now() - reportedAtMs > progressIntervalMs) {
      const isBrief = !isTimedOut && performance.now() - startMs < briefForMs;
      for (const app of unfinishedIn(own)) {
        const { about, text } = await reasonOf(marathon, app, Date.parse(own.version), isBrief);
        if (reported.get(app) !== about) writeErr(`${text}\n`);
        reported.set(app, about);
      }
      reportedAtMs = performance.now();
    }
    if (isTimedOut) throw new CommandError(timeoutText(own, limitMs, await listApps(wait)));
    await sleep(Math.min(maxPollMs, Math.max(minPollMs, (performance.now() - startMs) / 20)));
  }
}

async function listApps({ marathon, isOurs }: Pick<Wait, "marathon" | "isOurs">): Promise<readonly App[]> {
  const client = marathonAt(marathon);
  const [apps, pods] = await Promise.all([
    optional(client.apps.list({ embed: ["apps.tasks"] })),
    optional(client.pods.statuses()),
  ]);
  return [...(apps ?? []), ...(pods ?? []).map(asApp)].filter(({ id }) => isOurs(id));
}

/** Prints where the apps run. @returns those that are not fully running as defined */
async function printApps(wait: Wait, apps: readonly App[]): Promise<readonly string[]> {
  const { marathon, crashes } = wait;
  // An instance may have completed between the last sample and the list.
  if (wait.summaries && !apps.every(isFullyRunning)) await sample(wait);
  const unstable = new Set(crashes.unstable(performance.now()));
  const failed: string[] = [];
  for (const listed of apps) {
    const { state, reason, complete = 0 } = wait.summaries?.get(listed.id) ?? {};
    const app = { ...listed, instances: listed.instances - complete };
    if (state === "complete") {
      await print(`${app.id}: ${reason}\n`);
      continue;
    }
    const isFailing = state === "failed" || unstable.has(app.id);
    await print(`${placesOf(app)}\n`);
    const outdated = isFullyRunning(app) ? await outdatedText(marathon, app) : undefined;
    if (outdated !== undefined) await print(`${app.id}: ${outdated}\n`);
    if (isFailing || !isFullyRunning(app)) await print(`${(await reasonOf(marathon, app.id)).text}\n`);
    if (isFailing || outdated !== undefined || (!isFullyRunning(app) && !runsEnough(app))) failed.push(app.id);
  }
  return failed;
}

/** Returns Marathon's description of instances that do not run the current definition, if there are any. */
async function outdatedText(marathon: string, app: App): Promise<string | undefined> {
  // A task with an older version is not necessarily outdated, because scaling also changes the app's version. If any version
  // differs, ask Marathon whether the definition differs too.
  if (!app.isPod && runningOf(app).every(({ version }) => version === app.version)) return undefined;
  const explanation = await ifAvailable(marathonAt(marathon).apps.explain(app.id));
  return explanation?.causes?.find(({ kind }) => kind === "outdated")?.text;
}

function isManuallyPaused({ isPaused, promotesItself }: api.Deployment): boolean {
  return isPaused === true && !promotesItself;
}

/** Returns the group of a Compose service. A rollback of only the service would leave the rest of its release in place. */
function projectOf({ id, compose }: Pick<App, "id" | "compose">): string | undefined {
  return compose ? posix.dirname(id) : undefined;
}

function timeoutText(deployment: api.Deployment, limitMs: number, apps: readonly App[]): string {
  const [app = ""] = [
    ...unfinishedIn(deployment).filter((id) => !deployment.pausedApps?.includes(id)),
    ...affectedBy(deployment),
  ];
  const project = apps.map(projectOf).find((id) => id === posix.dirname(app));
  return `Timed out after ${spanText(limitMs)}. The deployment continues. Run "mesolite explain ${app}" to see what it is waiting for, or "mesolite rollback ${project ?? app}" to roll back ${project ? "the release" : "that app"}.`;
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
 * @param sinceMs earlier task failures are ignored
 */
async function reasonOf(
  marathon: string,
  app: string,
  sinceMs = 0,
  isBrief = false,
): Promise<{ readonly about: string; readonly text: string }> {
  const explained = await optional(marathonAt(marathon).apps.explain(app));
  const cause = explained?.causes.find(
    (one) => one.kind !== "nothingToLaunch" && !(one.kind === "tasksFail" && one.atMs < sinceMs),
  );
  if (!explained || !cause) return { about: "", text: `${app} is being ${explained ? "changed" : "removed"}` };
  const brief = cause.kind === "migrating" && cause.waitsFor === "exit" ? "the migration is running" : briefTexts[cause.kind];
  const isDelayed = cause.kind === "healthUnknown" && (cause.delaySeconds ?? 0) * 1_000 >= progressIntervalMs;
  if (isBrief && brief !== undefined && !isDelayed) return { about: brief, text: `${app}: ${withMachineNames(brief)}` };
  const { running, wanted } = explained;
  const text = [
    `${app}: ${running} of ${wanted} ${wanted === 1 ? "instance" : "instances"} running; ${withMachineNames(cause.text)}`,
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
  return {
    id,
    isPod: true,
    upgradeStrategy: spec.scheduling?.upgrade,
    instances: spec.scaling?.instances ?? 1,
    autoscale: spec.autoscale,
    networks: spec.networks,
    tasks,
  };
}

function runningOf({ tasks = [] }: App): NonNullable<App["tasks"]> {
  return tasks.filter(({ state }) => state === "TASK_RUNNING");
}

function placesOf(app: App): string {
  const running = runningOf(app);
  if (app.schedule !== undefined) {
    const cron =
      typeof app.schedule === "string"
        ? app.schedule
        : [app.schedule.cron, ...(app.schedule.additionalCrons ?? [])].join(" and ");
    return `${app.id} runs on the schedule ${cron}; see "mesolite job ${jobIdOfApp(app.id)}"`;
  }
  if (running.length === 0 && app.instances === 0)
    return `${app.id}: ${app.onEveryAgent ? "no agent meets the app's requirements yet; the app will start on any agent that does" : "scaled to 0 instances"}`;
  if (running.length === 0) return `${app.id}: no instances are running`;
  // Without a host port, a container with its own network is not reachable at the address of its machine.
  const hasOwnNetwork = app.networks?.[0]?.mode?.startsWith("container") === true;
  if ((hasOwnNetwork || hasMachineNames()) && !running.some(({ ports }) => ports?.length))
    return `${app.id} runs on ${running.map(({ host }) => machineName(host)).join(" ")}`;
  // oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit the field.
  return `${app.id} runs at ${running.map(({ host, ports = [] }) => [host, ports.join()].filter((part) => part !== "").join(":")).join(" ")}`;
}
