import { setTimeout as sleep } from "node:timers/promises";
import type { AgentSummary as Agent, Json } from "@mesolite/client";
import type { master } from "@mesolite/wire";
import type { Addresses } from "../cluster/addresses.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { print } from "../terminal/print.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { CommandError } from "../report.ts";
import { findAgent, getAgent, operate } from "./agents.ts";
import { waitingText } from "./waiting-text.ts";

export interface DrainOptions extends Addresses {
  readonly grace?: string;
  readonly gone?: true;
}

/** Interval for polling the agent's state from the master. */
const pollIntervalMs = 1_000;

/**
 * The minimum interval between polls of the task list. Fetching a long list is slow, so the actual interval can be longer: at most
 * a tenth of the time is spent on fetching.
 */
const minTaskPollIntervalMs = 2_000;

/** Drains an agent and waits until it is empty. Interrupting the wait does not cancel the drain. */
export async function drain(name: string, { grace, gone, ...addresses }: DrainOptions): Promise<void> {
  const { master: url } = addresses;
  const max_grace_period = grace === undefined ? undefined : graceOf(grace);
  const agent = await findAgent(url, name);
  const call: Json<master.Call> = {
    type: "DRAIN_AGENT",
    drain_agent: { agent_id: { value: agent.id }, max_grace_period, mark_gone: gone === true },
  };
  const problem = await operate(url, call);
  if (problem !== undefined) throw new CommandError(`Cannot drain ${agent.hostname}: ${problem}`);
  const within = grace === undefined ? "" : ` within ${grace}`;
  await print(`Draining ${agent.hostname}: stopping its tasks${within}; no new tasks will start there\n`);
  const isStillKnown = async (): Promise<boolean> => (await operate(url, call)) === undefined;
  await untilDrained(agent, addresses, isStillKnown);
  await print(
    gone
      ? `${agent.hostname} is drained and marked as gone\n`
      : `${agent.hostname} is drained. Run "mesolite undrain ${name}" to reactivate it\n`,
  );
}

/** Reactivates an agent. A drain in progress cannot be cancelled, so this first waits for it to finish. */
export async function undrain(name: string, addresses: Addresses): Promise<void> {
  const { master: url } = addresses;
  const agent = await findAgent(url, name);
  if (agent.deactivated === false) {
    const isAway = agent.active === false;
    return print(`${agent.hostname} is ${isAway ? "disconnected; it will accept tasks when it reconnects" : "already active"}\n`);
  }
  if (agent.drain_info?.state === "DRAINING") {
    await print(`${agent.hostname} is still draining, and a drain cannot be cancelled. Waiting for it to finish\n`);
    await untilDrained(agent, addresses, () => Promise.resolve(true));
  }
  const problem = await operate(url, { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id: { value: agent.id } } });
  if (problem !== undefined) throw new CommandError(`Cannot reactivate ${agent.hostname}: ${problem}`);
  await print(`${agent.hostname} is active again\n`);
}

/**
 * Converts a duration to the protocol's format.
 * @throws CommandError
 */
function graceOf(text: string): { readonly seconds: number; readonly nanos: number } {
  const parsed = typedDurationMs(text);
  if (!parsed.ok) throw new CommandError(`--grace: ${parsed.error}`);
  if (parsed.value < 0) throw new CommandError(`--grace: ${text} must not be negative`);
  const seconds = Math.floor(parsed.value / 1000);
  return { seconds, nanos: Math.round((parsed.value - seconds * 1000) * 1e6) };
}

/** @param isStillKnown called if the master does not list the agent, to distinguish an unreachable agent from a removed one */
async function untilDrained(agent: Agent, addresses: Addresses, isStillKnown: () => Promise<boolean>): Promise<void> {
  let [lastText, tasksAtMs] = ["", 0];
  const printIfChanged = async (text: string): Promise<void> => {
    if (text !== lastText) await print(`  ${text}\n`);
    lastText = text;
  };
  for (;;) {
    const now = await getAgent(addresses.master, agent.id);
    if (now?.drain_info?.state === "DRAINED") return;
    if (!now) {
      if (!(await isStillKnown())) return;
      await printIfChanged("the agent is unreachable; its tasks will be stopped when it reconnects");
    } else if (!now.drain_info && now.deactivated !== undefined) {
      throw new CommandError(`${agent.hostname} is no longer draining: another client reactivated it`);
    } else if (Date.now() >= tasksAtMs) {
      const startedAtMs = Date.now();
      const { tasks } = await clusterTasks(addresses);
      tasksAtMs = startedAtMs + Math.max(minTaskPollIntervalMs, 10 * (Date.now() - startedAtMs));
      await printIfChanged(waitingText(tasks.filter(({ agentId }) => agentId === agent.id)));
    }
    await sleep(pollIntervalMs);
  }
}
