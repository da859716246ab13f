/** The first part of a drain: Marathon moves its instances off the agent while they keep serving. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Evacuation, EvacuationRequest } from "@mesolite/api";
import { type AgentSummary as Agent, ClientError, type MarathonClient, otherAgentsOf } from "@mesolite/client";
import { displayUrl } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { attempt, bestEffort, marathonAt, optional, required } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { agentsOf, getAgent, operate } from "./agents.ts";
import { planLines, progressLines, reportedApps } from "./evacuation-text.ts";
import { acrossFailover } from "./failover.ts";
import type { LostAgent } from "./lost-agent.ts";

export interface EvacuateOptions {
  readonly graceMs: number | undefined;
  readonly timeoutMs: number | undefined;
  readonly jobTimeoutMs: number | undefined;
  readonly gone: boolean;
  readonly force: boolean;
  readonly dryRun: boolean;
  /** Set with --gone. The wait ends when it has marked the agent as gone. */
  readonly lost: LostAgent | undefined;
}

const pollIntervalMs = 500;
/** The limit of `otherAgents` in Marathon's API. In a larger cluster, every instance is assumed to be able to move. */
const maxOtherAgents = 1_000;

/**
 * Prints the plan, and waits until Marathon has no instance left on the agent.
 * @param name the agent as the user typed it
 * @returns false if Marathon does not evacuate the agent, so that the master must kill the instances
 */
export async function evacuate(agent: Agent, name: string, addresses: Addresses, options: EvacuateOptions): Promise<boolean> {
  const { hostname } = agent;
  if (agent.drain_info) {
    if (options.dryRun) await print(`${hostname} is already ${agent.drain_info.state.toLowerCase()}\n`);
    return false;
  }
  const marathon = marathonAt(addresses.marathon);
  const request = await requestOf(agent, addresses, options);
  const withoutReplacements = async (why: string): Promise<false> => {
    await print(`${why}. Tasks on ${hostname} ${options.dryRun ? "would be" : "are"} stopped before their replacements start\n`);
    return false;
  };
  const plan = await planOf(marathon, displayUrl(addresses.marathon), agent, request);
  if (typeof plan === "string") return withoutReplacements(plan);
  const lines = planLines(plan, { gone: options.gone, force: request.force === true });
  await print(lines.length === 0 ? `Marathon has no instances on ${hostname}\n` : `Marathon's instances on ${hostname}:\n`);
  for (const line of lines) await print(`  ${line}\n`);
  if (options.dryRun) {
    await print("The master would then kill the tasks of other frameworks. Nothing was changed (--dry-run)\n");
    return false;
  }
  const deactivate = { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: { value: agent.id } } } as const;
  const problem = await acrossFailover("the master", () => operate(addresses.master, deactivate));
  if (problem !== undefined) return withoutReplacements(`Cannot deactivate ${hostname}: ${problem}`);
  if (lines.length > 0) await print(`Evacuating ${hostname}. Ctrl-C stops waiting, and "mesolite undrain ${name}" cancels\n`);
  await withProgress(`Evacuating ${hostname}`, (show) => untilEvacuated(marathon, agent, addresses, request, options, show));
  return true;
}

async function requestOf(agent: Agent, { master }: Addresses, options: EvacuateOptions): Promise<EvacuationRequest> {
  const { graceMs, timeoutMs, jobTimeoutMs, gone, force } = options;
  const otherAgents = otherAgentsOf(await agentsOf(master), agent.id);
  return {
    force: force && timeoutMs === undefined,
    jobTimeoutSeconds: jobTimeoutMs === undefined ? undefined : jobTimeoutMs / 1000,
    maxGracePeriodSeconds: graceMs === undefined ? undefined : graceMs / 1000,
    keepResident: gone,
    whileDeactivated: true,
    otherAgents: otherAgents.length <= maxOtherAgents ? otherAgents : undefined,
  };
}

/** @returns the result of a dry run, or why this Marathon cannot evacuate the agent */
async function planOf(
  marathon: MarathonClient,
  url: string,
  agent: Agent,
  request: EvacuationRequest,
): Promise<Evacuation | string> {
  const dryRun = async (): Promise<Evacuation | string> => {
    try {
      return (await marathon.evacuations.put(agent.id, request, { dryRun: true })).body;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const { code, status } = error;
      if (code === "unreachable" || code === "invalidResponse") return `No Marathon responds at ${url} (--marathon)`;
      if (status === 404 || status === 405) return `Marathon at ${url} does not support evacuations`;
      if (status === 401 || status === 403)
        return `Marathon at ${url} denied the evacuation: it needs update_marathon for evacuations`;
      throw error;
    }
  };
  // A Marathon that responds but has no leader is in a failover. Falling back then would drop requests.
  return required(acrossFailover("Marathon", dryRun), ({ message }) => `Cannot evacuate ${agent.hostname}: ${message}`);
}

async function untilEvacuated(
  marathon: MarathonClient,
  agent: Agent,
  addresses: Addresses,
  request: EvacuationRequest,
  { timeoutMs = Infinity, force, lost }: EvacuateOptions,
  showProgress: (text: string) => void,
): Promise<void> {
  const { id, hostname } = agent;
  const put = (body: EvacuationRequest): Promise<unknown> =>
    required(
      acrossFailover("Marathon", () => marathon.evacuations.put(id, body)),
      ({ message }) => `Cannot evacuate ${hostname}: ${message}`,
    );
  await put(request);
  let deadlineMs = Date.now() + timeoutMs;
  const printed = new Map<string, string>();
  for (;;) {
    const evacuation = await optional(acrossFailover("Marathon", () => marathon.evacuations.get(id)));
    if (evacuation?.remaining === 0) return;
    if (await lost?.markGoneIfLost(await acrossFailover("the master", () => getAgent(addresses.master, id)))) return;
    if (!evacuation) {
      // The evacuation also ends when another client has the master drain the agent.
      if ((await acrossFailover("the master", () => getAgent(addresses.master, id)))?.drain_info) return;
      throw new CommandError(`${hostname} is no longer draining: another client reactivated it or cancelled the evacuation`);
    }
    showProgress(`Evacuating ${hostname}: ${evacuation.remaining} left`);
    for (const app of reportedApps(evacuation)) {
      const state = `${app.status} ${app.instances}`;
      if (printed.get(app.appId) === state) continue;
      printed.set(app.appId, state);
      const explanation = app.status === "waitsForCapacity" ? await bestEffort(marathon.apps.explain(app.appId)) : undefined;
      for (const line of progressLines(app, explanation)) await print(`  ${line}\n`);
    }
    if (Date.now() >= deadlineMs) {
      if (!force) throw new CommandError(timeoutText(hostname, evacuation));
      await print("  the timeout has passed; stopping the remaining instances because of --force\n");
      await put({ ...request, force: true });
      deadlineMs = Infinity;
    }
    await sleep(pollIntervalMs);
  }
}

function timeoutText(hostname: string, { remaining }: Evacuation): string {
  return `Timed out with ${remaining} ${remaining === 1 ? "instance" : "instances"} left on ${hostname}. The agent stays deactivated, and Marathon keeps trying. Run the command again to wait, add --force to stop the instances, or cancel with "mesolite undrain"`;
}

/** Returns whether Marathon has an evacuation of the agent, or undefined if that cannot be read. The cluster may have no Marathon. */
export async function hasEvacuation({ id }: Agent, addresses: Addresses): Promise<boolean | undefined> {
  const outcome = await attempt(marathonAt(addresses.marathon).evacuations.get(id));
  return outcome.kind === "failed" ? undefined : outcome.kind === "found" && outcome.value.agentId === id;
}

/** Deletes the agent's evacuation, so that Marathon accepts the agent's offers again. */
export async function endEvacuation({ id, hostname }: Agent, addresses: Addresses): Promise<void> {
  const { evacuations } = marathonAt(addresses.marathon);
  const remove = (): Promise<unknown> =>
    evacuations.remove(id).catch((error: unknown) => {
      if (!(error instanceof ClientError && error.status === 404)) throw error;
    });
  await required(acrossFailover("Marathon", remove), ({ message }) => `Cannot end the evacuation of ${hostname}: ${message}`);
}
