import { setTimeout as sleep } from "node:timers/promises";
import type { EvacuationRequest } from "@mesolite/api";
import type { AgentSummary as Agent, Json } from "@mesolite/client";
import { displayUrl } from "@mesolite/net";
import type { master } from "@mesolite/wire";
import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import type { Task } from "../cluster/task.ts";
import { requireConfirmation, type ConfirmOptions } from "../terminal/confirm.ts";
import { cleanText, print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { CommandError } from "../report.ts";
import { agentsOf, findAgent, getAgent, isUnreachable, operate } from "./agents.ts";
import { type DataOptions, offerDataOptions, requireMovable } from "./data-options.ts";
import { endEvacuation, evacuate, hasEvacuation, type Plan, planDrain, readEvacuation } from "./evacuate.ts";
import { abandonsData, planLines } from "./evacuation-text.ts";
import { acrossFailover } from "./failover.ts";
import { isMissing, LostAgent, missingNotice } from "./lost-agent.ts";
import { waitingText } from "./waiting-text.ts";

export interface DrainOptions extends Addresses, DataOptions, ConfirmOptions {
  readonly grace?: string;
  readonly gone?: true;
  readonly dryRun?: true;
  readonly force?: true;
  readonly timeout?: string;
  readonly jobTimeout?: string;
}

/** Interval for polling the agent's state from the master. */
const pollIntervalMs = 1_000;

/**
 * The minimum interval between polls of the task list. Fetching a long list is slow, so the actual interval can be longer: at most
 * a tenth of the time is spent on fetching.
 */
const minTaskPollIntervalMs = 2_000;

/** Starts a drain, and waits until the agent is empty. Interrupting the wait does not cancel the drain. */
export async function drain(name: string, options: DrainOptions): Promise<void> {
  const request = requestOf(options);
  const agent = await findAgent(options.master, name);
  const plan = await showPlan(agent, request, options);
  if (options.dryRun) {
    if (plan) await print("The master would then kill the tasks of other frameworks. Nothing was changed (--dry-run)\n");
    return;
  }
  const { hostname } = agent;
  if (options.gone && plan && abandonsData(plan.evacuation))
    await requireConfirmation(`Remove ${hostname} permanently, with this data?`, "Nothing was changed.", options);
  if (plan && plan.evacuation.remaining > 0)
    await print(`Evacuating ${hostname}. Ctrl-C stops waiting, and "mesolite undrain ${name}" cancels\n`);
  const wasLost = plan?.evacuation.step
    ? await followDrain(agent, plan, options)
    : await drainOnMaster(agent, name, plan, options);
  if (!options.gone) return print(`${hostname} is drained. Run "mesolite undrain ${name}" to reactivate it\n`);
  await print(`${hostname} ${wasLost ? "did not respond and is" : "is drained and"} marked as gone\n`);
}

function requestOf({ grace, gone, force, timeout, jobTimeout, moveVolumes, leaveData }: DrainOptions): EvacuationRequest {
  const seconds = (flag: string, text: string | undefined): number | undefined => {
    const ms = durationMs(flag, text);
    return ms === undefined ? undefined : ms / 1000;
  };
  return {
    lastStep: gone ? "markGone" : "drain",
    maxGracePeriodSeconds: seconds("--grace", grace),
    timeoutSeconds: seconds("--timeout", timeout),
    jobTimeoutSeconds: seconds("--job-timeout", jobTimeout),
    force: force === true && timeout === undefined,
    forceAfterTimeout: force === true && timeout !== undefined,
    moveVolumes,
    leaveData,
  };
}

/** @returns undefined if Marathon does not evacuate the agent, so that the master must kill the instances */
async function showPlan(
  agent: Agent,
  request: EvacuationRequest,
  options: DrainOptions,
  offers = true,
): Promise<Plan | undefined> {
  const { hostname, drain_info } = agent;
  const plan = await planDrain(agent, options, request);
  if (drain_info && options.dryRun) await print(`${hostname} is already ${drain_info.state.toLowerCase()}\n`);
  if (typeof plan === "string") return withoutEvacuation(agent, plan, { ...options, moveVolumes: request.moveVolumes });
  const { evacuation } = plan;
  for (const line of planLines(hostname, evacuation, { gone: options.gone === true, force: request.force === true }))
    await print(`${line}\n`);
  const agents = evacuation.remaining > 0 ? await acrossFailover("the master", () => agentsOf(options.master)) : [];
  if (agents.length > 1 && agents.every(({ id, deactivated }) => id === agent.id || deactivated))
    await print('All other machines are drained, so nothing can move until you run "mesolite undrain" for one of them\n');
  const chosen = offers && (await offerDataOptions(evacuation, options, !options.yes && !options.dryRun));
  if (chosen) return showPlan(agent, { ...request, ...chosen }, options, false);
  requireMovable(evacuation);
  if (evacuation.step) return plan;
  const why = cleanText(evacuation.problem ?? "Marathon cannot call the master");
  await print(`${why}. The drain finishes only while this command runs\n`);
  return plan;
}

async function withoutEvacuation(
  { hostname }: Agent,
  why: string,
  { moveVolumes, dryRun, gone }: DrainOptions,
): Promise<undefined> {
  if (moveVolumes) throw new CommandError(`${why}. Volumes cannot move without an evacuation, so nothing was changed`);
  const data = gone ? ", and the cluster loses any persistent volumes there" : "";
  await print(`${why}. Tasks on ${hostname} ${dryRun ? "would be" : "are"} stopped before their replacements start${data}\n`);
  return undefined;
}

/** Lets Marathon run the drain. @returns whether the agent is gone without having responded */
async function followDrain(agent: Agent, plan: Plan, options: DrainOptions): Promise<boolean> {
  const { master: url, gone } = options;
  const listed = (): ReturnType<typeof getAgent> => acrossFailover("the master", () => getAgent(url, agent.id));
  const wasMissing = gone === true && isMissing(await listed());
  if (wasMissing && !plan.evacuation.options?.moveVolumes) await print(missingNotice);
  await evacuate(agent, options, plan);
  const isStillKnown = async (): Promise<boolean> =>
    (await readEvacuation(agent, options)) !== undefined ||
    ((await acrossFailover("the master", () => isUnreachable(url, agent.id))) ?? !gone);
  if (wasMissing && !(await listed()) && !(await isStillKnown())) return true;
  await watchMaster(agent, options, isStillKnown);
  if (gone && (await listed()))
    throw new CommandError(`${agent.hostname} is not marked as gone: another client changed the drain`);
  return false;
}

async function watchMaster(
  agent: Agent,
  options: DrainOptions,
  isStillKnown: () => Promise<boolean>,
  lost?: LostAgent,
): Promise<void> {
  const within = options.grace === undefined ? "" : ` within ${options.grace}`;
  await print(`Draining ${agent.hostname}: stopping its tasks${within}; no new tasks will start there\n`);
  await withProgress(`Draining ${agent.hostname}`, () => untilDrained(agent, options, isStillKnown, lost));
}

/**
 * Sends DRAIN_AGENT, because no Marathon does. A Marathon that can only evacuate, as during an upgrade, does that first.
 * @returns whether the agent is gone without having responded
 */
async function drainOnMaster(agent: Agent, name: string, plan: Plan | undefined, options: DrainOptions): Promise<boolean> {
  const { master: url, gone } = options;
  const lost = gone ? new LostAgent(agent, url) : undefined;
  const deactivate = { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: { value: agent.id } } } as const;
  const refusal = plan && (await acrossFailover("the master", () => operate(url, deactivate)));
  const moveVolumes = plan?.evacuation.options?.moveVolumes;
  if (refusal !== undefined)
    await withoutEvacuation(agent, `Cannot deactivate ${agent.hostname}: ${refusal}`, { ...options, moveVolumes });
  const isEvacuated = plan !== undefined && refusal === undefined;
  if (isEvacuated) await evacuate(agent, options, plan, lost);
  if (lost?.isGone) {
    await endEvacuation(agent, options);
    return true;
  }
  const graceMs = durationMs("--grace", options.grace);
  const max_grace_period = graceMs === undefined ? undefined : graceOf(graceMs);
  const call: Json<master.Call> = {
    type: "DRAIN_AGENT",
    drain_agent: { agent_id: { value: agent.id }, max_grace_period, mark_gone: gone === true },
  };
  const problem = await acrossFailover("the master", () => operate(url, call));
  if (problem !== undefined) {
    const remedy = `Marathon's instances have left the agent, and it stays deactivated. To use it again, run "mesolite undrain ${name}"`;
    throw new CommandError(`Cannot drain ${agent.hostname}: ${problem}\n${isEvacuated ? remedy : "No task was stopped"}`);
  }
  // The master keeps tasks off the agent from here on, so REACTIVATE_AGENT alone must be enough to use the agent again.
  if (isEvacuated) await endEvacuation(agent, options);
  const isStillKnown = async (): Promise<boolean> => (await acrossFailover("the master", () => operate(url, call))) === undefined;
  await watchMaster(agent, options, isStillKnown, lost);
  return lost?.isGone ?? false;
}

/** Cancels an evacuation and reactivates the agent. The master cannot cancel its part of a drain, so this waits for that part. */
export async function undrain(name: string, addresses: Addresses): Promise<void> {
  const { master: url } = addresses;
  const agent = await findAgent(url, name);
  const isEvacuating = await hasEvacuation(agent, addresses);
  if (isEvacuating) {
    const reactivates = await endEvacuation(agent, addresses, true);
    await print(`Marathon stops moving instances off ${agent.hostname}; those that have moved stay where they are\n`);
    if (reactivates) return untilReactivated(agent, addresses);
  } else if (isEvacuating === undefined && !agent.drain_info) {
    await print(
      `Cannot read the evacuations of Marathon at ${displayUrl(addresses.marathon)} (--marathon). If a drain of ${agent.hostname} was interrupted, Marathon cancels it when it sees that the agent is active\n`,
    );
  }
  if (agent.deactivated === false) {
    const isAway = agent.active === false;
    return print(`${agent.hostname} is ${isAway ? "disconnected; it will accept tasks when it reconnects" : "already active"}\n`);
  }
  if (agent.drain_info?.state === "DRAINING") {
    await print(stillDraining(agent));
    await withProgress(`Draining ${agent.hostname}`, () => untilDrained(agent, addresses, () => Promise.resolve(true)));
  }
  const problem = await operate(url, { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id: { value: agent.id } } });
  if (problem !== undefined) throw new CommandError(`Cannot reactivate ${agent.hostname}: ${problem}`);
  await print(`${agent.hostname} is active again\n`);
}

async function untilReactivated(agent: Agent, addresses: Addresses): Promise<void> {
  const { id, hostname } = agent;
  if (agent.drain_info?.state === "DRAINING") await print(stillDraining(agent));
  await withProgress(`Reactivating ${hostname}`, async () => {
    while ((await readEvacuation(agent, addresses))?.step === "cancelling") await sleep(pollIntervalMs / 4);
  });
  const now = await acrossFailover("the master", () => getAgent(addresses.master, id));
  if (now?.deactivated) throw new CommandError(`${hostname} is still deactivated. Run the command again`);
  if (!now && (await isUnreachable(addresses.master, id)) === false)
    throw new CommandError(`Cannot reactivate ${hostname}: it is gone`);
  await print(`${hostname} is ${isMissing(now) ? "not responding, but Marathon no longer drains it" : "active again"}\n`);
}

function stillDraining({ hostname }: Agent): string {
  return `${hostname} is still draining, and a drain cannot be cancelled. Waiting for it to finish\n`;
}

/** @throws CommandError */
function durationMs(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const parsed = typedDurationMs(text);
  if (!parsed.ok) throw new CommandError(`${flag}: ${parsed.error}`);
  if (parsed.value < 0) throw new CommandError(`${flag}: ${text} must not be negative`);
  return parsed.value;
}

/** Converts a duration to the protocol's format. */
function graceOf(ms: number): { readonly seconds: number; readonly nanos: number } {
  const seconds = Math.floor(ms / 1000);
  return { seconds, nanos: Math.round((ms - seconds * 1000) * 1e6) };
}

/** The task list only adds detail, so a failure to read it, for example during a failover, does not end the wait. */
async function tasksOrNone(addresses: Addresses): Promise<readonly Task[] | undefined> {
  try {
    return (await clusterTasks(addresses)).tasks;
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}

/** @param isStillKnown called if the master does not list the agent, to distinguish an unreachable agent from a removed one */
async function untilDrained(
  agent: Agent,
  addresses: Addresses,
  isStillKnown: () => Promise<boolean>,
  lost?: LostAgent,
): Promise<void> {
  let [lastText, tasksAtMs] = ["", 0];
  const printIfChanged = async (text: string): Promise<void> => {
    if (text !== lastText) await print(`  ${text}\n`);
    lastText = text;
  };
  for (;;) {
    const now = await acrossFailover("the master", () => getAgent(addresses.master, agent.id));
    if (now?.drain_info?.state === "DRAINED") return;
    if (!now && !(await isStillKnown())) return;
    if (await lost?.markGoneIfLost(now)) return;
    if (!now) {
      if (!lost) await printIfChanged("the agent is unreachable; its tasks will be stopped when it reconnects");
    } else if (!now.drain_info && now.deactivated !== undefined) {
      throw new CommandError(`${agent.hostname} is no longer draining: another client reactivated it`);
    } else if (Date.now() >= tasksAtMs) {
      const startedAtMs = Date.now();
      const tasks = await tasksOrNone(addresses);
      tasksAtMs = startedAtMs + Math.max(minTaskPollIntervalMs, 10 * (Date.now() - startedAtMs));
      if (tasks) await printIfChanged(waitingText(tasks.filter(({ agentId }) => agentId === agent.id)));
    }
    await sleep(pollIntervalMs);
  }
}
