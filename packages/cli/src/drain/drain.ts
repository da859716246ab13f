import { setTimeout as sleep } from "node:timers/promises";
import type { AgentSummary as Agent, Json } from "@mesolite/client";
import { displayUrl } from "@mesolite/net";
import type { master } from "@mesolite/wire";
import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import type { Task } from "../cluster/task.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { CommandError } from "../report.ts";
import { findAgent, getAgent, operate } from "./agents.ts";
import { endEvacuation, evacuate, hasEvacuation } from "./evacuate.ts";
import { acrossFailover } from "./failover.ts";
import { LostAgent } from "./lost-agent.ts";
import { waitingText } from "./waiting-text.ts";

export interface DrainOptions extends Addresses {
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

/**
 * Drains an agent and waits until it is empty. Marathon moves its instances first, and the master then kills the remaining tasks.
 * Interrupting the wait cancels neither step.
 */
export async function drain(name: string, options: DrainOptions): Promise<void> {
  const { grace, gone, dryRun, force, timeout, jobTimeout, ...addresses } = options;
  const { master: url } = addresses;
  const graceMs = durationMs("--grace", grace);
  const [timeoutMs, jobTimeoutMs] = [durationMs("--timeout", timeout), durationMs("--job-timeout", jobTimeout)];
  const agent = await findAgent(url, name);
  const how = { graceMs, timeoutMs, jobTimeoutMs, gone: gone === true, force: force === true, dryRun: dryRun === true };
  const lost = gone ? new LostAgent(agent, url) : undefined;
  const lostText = `${agent.hostname} did not respond and is marked as gone\n`;
  const isEvacuated = await evacuate(agent, name, addresses, { ...how, lost });
  if (dryRun) return;
  if (lost?.isGone) {
    await endEvacuation(agent, addresses);
    return print(lostText);
  }
  const max_grace_period = graceMs === undefined ? undefined : graceOf(graceMs);
  const call: Json<master.Call> = {
    type: "DRAIN_AGENT",
    drain_agent: { agent_id: { value: agent.id }, max_grace_period, mark_gone: gone === true },
  };
  const problem = await acrossFailover("the master", () => operate(url, call));
  if (problem !== undefined) {
    const remedy = `Marathon's instances have left the agent, and it stays deactivated. To use it again, run "mesolite undrain ${name}"`;
    throw new CommandError(`Cannot drain ${agent.hostname}: ${problem}${isEvacuated ? `\n${remedy}` : ""}`);
  }
  // The master keeps tasks off the agent from here on, so REACTIVATE_AGENT alone must be enough to use the agent again.
  if (isEvacuated || (await hasEvacuation(agent, addresses))) await endEvacuation(agent, addresses);
  const within = grace === undefined ? "" : ` within ${grace}`;
  await print(`Draining ${agent.hostname}: stopping its tasks${within}; no new tasks will start there\n`);
  const isStillKnown = async (): Promise<boolean> => (await acrossFailover("the master", () => operate(url, call))) === undefined;
  await withProgress(`Draining ${agent.hostname}`, () => untilDrained(agent, addresses, isStillKnown, lost));
  if (lost?.isGone) return print(lostText);
  await print(
    gone
      ? `${agent.hostname} is drained and marked as gone\n`
      : `${agent.hostname} is drained. Run "mesolite undrain ${name}" to reactivate it\n`,
  );
}

/** Cancels an evacuation and reactivates the agent. The master cannot cancel its part of a drain, so this waits for that part. */
export async function undrain(name: string, addresses: Addresses): Promise<void> {
  const { master: url } = addresses;
  const agent = await findAgent(url, name);
  const isEvacuating = await hasEvacuation(agent, addresses);
  if (isEvacuating) {
    await endEvacuation(agent, addresses);
    await print(`Marathon stops moving instances off ${agent.hostname}; those that have moved stay where they are\n`);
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
    await print(`${agent.hostname} is still draining, and a drain cannot be cancelled. Waiting for it to finish\n`);
    await withProgress(`Draining ${agent.hostname}`, () => untilDrained(agent, addresses, () => Promise.resolve(true)));
  }
  const problem = await operate(url, { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id: { value: agent.id } } });
  if (problem !== undefined) throw new CommandError(`Cannot reactivate ${agent.hostname}: ${problem}`);
  await print(`${agent.hostname} is active again\n`);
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
