/** Marathon's part of `mesolite drain`. */
import type { Evacuation, EvacuationRequest } from "@mesolite/api";
import { type AgentSummary as Agent, ClientError, otherAgentsOf } from "@mesolite/client";
import { displayUrl } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { attempt, bestEffort, marathonAt, optional, required } from "../cluster/request.ts";
import { contextOfUrl } from "../cluster/server-group.ts";
import { checkedInfo } from "../cluster/version-check.ts";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";
import { agentsOf, getAgent, isUnreachable } from "./agents.ts";
import { remainingText } from "./evacuation-text.ts";
import { acrossFailover } from "./failover.ts";
import type { LostAgent } from "./lost-agent.ts";
import { watchEvacuation } from "./watch-evacuation.ts";

export interface Plan {
  readonly request: EvacuationRequest;
  /** The result of a dry run. It has no `step` if Marathon may not call the master. */
  readonly evacuation: Evacuation;
}

/** @returns the plan, or why this Marathon cannot evacuate the agent */
export async function planDrain(agent: Agent, addresses: Addresses, request: EvacuationRequest): Promise<Plan | string> {
  const url = displayUrl(addresses.marathon);
  const dryRun = async (body: EvacuationRequest): Promise<Plan> => ({
    request: body,
    evacuation: (await marathonAt(addresses.marathon).evacuations.put(agent.id, body, { dryRun: true })).body,
  });
  const plan = async (): Promise<Plan | string> => {
    try {
      const first = await dryRun(request);
      await checkedInfo(addresses.marathon);
      const { step, agentState } = first.evacuation;
      if (agentState === "absent" && (await isUnreachable(addresses.master, agent.id)) === false)
        return `The master of Marathon at ${url} does not know ${agent.hostname}`;
      if (step) return first;
      const otherAgents = otherAgentsOf(await agentsOf(addresses.master), agent.id);
      return await dryRun({ ...request, whileDeactivated: true, keepResident: request.lastStep === "markGone", otherAgents });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const { code, status, message } = error;
      // The cluster of a context has a Marathon, so its outage is no reason to stop tasks without replacing them.
      const isUnknown = code === "unreachable" || code === "invalidResponse" || status === 401;
      if (isUnknown && !request.force && contextOfUrl(error.url) !== undefined)
        throw new CommandError(
          `Cannot plan the evacuation of ${agent.hostname}: ${message}. Try again, or use --force to stop its tasks before their replacements start`,
        );
      if (code === "unreachable" || code === "invalidResponse") return `No Marathon responds at ${url} (--marathon)`;
      if (status === 404 || status === 405) return `Marathon at ${url} does not support evacuations`;
      if (status === 401 || status === 403)
        return `Marathon at ${url} denied the evacuation, which needs update_marathon for evacuations and the master's permission for each step: ${message}`;
      throw error;
    }
  };
  // A Marathon that responds but has no leader is in a failover. Falling back then would drop requests.
  return required(acrossFailover("Marathon", plan), ({ message }) => `Cannot evacuate ${agent.hostname}: ${message}`);
}

/**
 * Starts the drain, and waits until only the master's part is left.
 * @param lost set with --gone if Marathon does not call the master. The wait ends when it has marked the agent as gone
 */
export async function evacuate(
  agent: Agent,
  addresses: Addresses,
  { request, evacuation: plan }: Plan,
  lost?: LostAgent,
): Promise<void> {
  const { id, hostname: host } = agent;
  const marathon = marathonAt(addresses.marathon);
  const put = (body: EvacuationRequest): Promise<unknown> =>
    required(
      acrossFailover("Marathon", () => marathon.evacuations.put(id, body)),
      ({ message }) => `Cannot evacuate ${host}: ${message}`,
    );
  const listed = (): ReturnType<typeof getAgent> => acrossFailover("the master", () => getAgent(addresses.master, id));
  let movesVolumes = plan.options?.moveVolumes === true;
  const read = async (): Promise<Evacuation | undefined> => {
    const evacuation = await readEvacuation(agent, addresses);
    if (!evacuation) {
      const now = await listed();
      // If this command is to send the last call, a cancelled evacuation must not be taken for one that has moved the volumes.
      if (plan.step ? !now || now.isRecovered || now.drain_info : now?.drain_info && !(lost && movesVolumes)) return undefined;
      throw new CommandError(`${host} is no longer draining: another client reactivated it or cancelled the evacuation`);
    }
    const { step, agentState, problem, remaining, volumes = [] } = evacuation;
    if (step) return step === "draining" && agentState === "draining" && problem === undefined ? undefined : evacuation;
    if (plan.step) throw new CommandError(`Marathon no longer finishes the drain of ${host} by itself. Run the command again`);
    movesVolumes = evacuation.options?.moveVolumes === true || volumes.some(({ operation }) => operation);
    return remaining === 0 || (!movesVolumes && (await lost?.markGoneIfLost(await listed()))) ? undefined : evacuation;
  };
  await put(request);
  await watchEvacuation({
    host,
    read,
    explain: (appId) => bestEffort(marathon.apps.explain(appId)),
    timeoutMs: request.timeoutSeconds === undefined ? undefined : request.timeoutSeconds * 1000,
    onTimeout: async (evacuation) => {
      if (!request.forceAfterTimeout) throw new CommandError(timeoutText(host, evacuation));
      await print("  the timeout has passed; stopping the remaining instances because of --force\n");
    },
  });
}

function timeoutText(host: string, evacuation: Evacuation): string {
  const next = evacuation.step ? "finishes the drain when it can" : "keeps trying";
  return `Timed out with ${remainingText(evacuation)} left on ${host}. The agent stays deactivated, and Marathon ${next}. Run the command again to wait, add --force to stop the instances, or cancel with "mesolite undrain"`;
}

export function readEvacuation({ id }: Agent, addresses: Addresses): Promise<Evacuation | undefined> {
  return optional(acrossFailover("Marathon", () => marathonAt(addresses.marathon).evacuations.get(id)));
}

/** Returns whether Marathon has an evacuation of the agent, or undefined if that cannot be read. The cluster may have no Marathon. */
export async function hasEvacuation({ id }: Agent, addresses: Addresses): Promise<boolean | undefined> {
  const outcome = await attempt(marathonAt(addresses.marathon).evacuations.get(id));
  return outcome.kind === "failed" ? undefined : outcome.kind === "found" && outcome.value.agentId === id;
}

/**
 * Deletes the agent's evacuation, so that Marathon accepts the agent's offers again.
 * @returns whether Marathon reactivates the agent first
 */
export async function endEvacuation({ id, hostname }: Agent, addresses: Addresses, reactivate?: true): Promise<boolean> {
  const remove = async (): Promise<boolean> => {
    try {
      return (await marathonAt(addresses.marathon).evacuations.remove(id, reactivate && { reactivate })).status === 202;
    } catch (error) {
      if (error instanceof ClientError && error.status === 404 && error.isDeclined) return false;
      throw error;
    }
  };
  return required(acrossFailover("Marathon", remove), ({ message }) => `Cannot end the evacuation of ${hostname}: ${message}`);
}
