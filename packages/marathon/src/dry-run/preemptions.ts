/** Asks the master whom it would preempt for the instances that do not fit, and summarizes the victims for the plan. */
import type { PlannedPreemption, PredictedLaunch, PreemptionQuery, WithoutText } from "@mesolite/api";
import { addQuantities, quantitiesFromNumbers, quantitiesToNumbers } from "@mesolite/resources";
import { preemptionText } from "../explain/sharing-messages.ts";
import { maxAgentIds } from "../launch-queue/eligible-agents.ts";
import { canUseUnreserved } from "../launch-queue/waiting-requests.ts";
import { instanceAmounts, maxPerAgent } from "../matching/agent-capacity.ts";
import { instanceIdOfTask } from "../model/task-id.ts";
import type { CanView } from "../permissions/permissions.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { PlacementResult } from "./placement-result.ts";
import type { Simulation } from "./simulate-deployment.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

/** The limits of one query. The master accepts 20 requests. */
const maxRequests = 20;
const maxStoppedTasks = 2_000;
const maxExaminedAgents = 5_000;
const maxHosts = 3;

export interface PreemptionLookup {
  readonly query: PreemptionQuery;
  /** The app of each request in the query. */
  readonly appIds: readonly string[];
}

/** Returns undefined if no waiting instance could benefit from preemption. */
export function* preemptionLookupOf({ stage, outcomes }: Simulation): Sliced<PreemptionLookup | undefined> {
  const requests: PreemptionQuery["requests"][number][] = [];
  const appIds: string[] = [];
  const waiting = [...outcomes.values()].filter(
    ({ app, waiting, atHome, lack }) => waiting > atHome.length && lack?.kind !== "waitsForSecrets" && canUseUnreserved(app),
  );
  for (const outcome of waiting.slice(0, maxRequests)) {
    const { app, placed, atHome } = outcome;
    const amounts = instanceAmounts(app);
    const agentIds = yield* eligibleAgents(stage, outcome);
    if (agentIds.length === 0 || !Object.values(amounts).some((amount) => amount >= 0.001)) continue;
    // A rolling update launches further instances once the waiting ones have started.
    const count = Math.max(outcome.waiting, app.onEveryAgent ? 0 : app.instances - placed.length) - atHome.length;
    const limit = maxPerAgent(app);
    requests.push({ role: app.role, amounts, count, maxPerAgent: limit >= 1 && limit < 2 ** 32 ? limit : undefined, agentIds });
    appIds.push(app.id);
  }
  if (requests.length === 0) return undefined;
  const { usedByAgent, usedByRole, stoppedTaskIds } = stage.ledger;
  const eligible = new Set(requests.flatMap(({ agentIds }) => agentIds));
  const query = {
    requests,
    usedByAgent: Object.fromEntries([...usedByAgent].filter(([agentId]) => eligible.has(agentId))),
    usedByRole: Object.fromEntries(usedByRole),
    stoppedTaskIds: stoppedTaskIds.slice(0, maxStoppedTasks),
  };
  return { query, appIds };
}

function* eligibleAgents(cluster: SimulatedCluster, outcome: PlacementResult): Sliced<string[]> {
  const ids: string[] = [];
  for (const site of cluster.sites.slice(0, maxExaminedAgents)) {
    if (cluster.lacksOnlyResources(outcome, site) && ids.push(site.offer.agent_id.value) === maxAgentIds) break;
    yield 0.1;
  }
  return ids;
}

/** Groups the victims by app, or else by framework and role. */
export function plannedPreemptions(
  state: MarathonState,
  cluster: SimulatedCluster,
  launches: readonly PredictedLaunch[],
  canView: CanView,
): PlannedPreemption[] {
  const groups = new Map<string, WithoutText<PlannedPreemption>>();
  for (const { agentId, entitlement, victims } of launches)
    for (const { taskId, amounts, ...names } of victims) {
      const instance = names.frameworkId === state.frameworkId ? state.instances.get(instanceIdOfTask(taskId) ?? "") : undefined;
      const specId = instance && canView(instance.appId) ? instance.appId : undefined;
      const appId = specId && (state.jobs.runs.get(specId)?.run.job.id ?? specId);
      const key = JSON.stringify([names.frameworkId, names.role, appId, entitlement]);
      const before = groups.get(key);
      const sum = addQuantities(quantitiesFromNumbers(before?.amounts ?? {}), quantitiesFromNumbers(amounts));
      const hosts = [...new Set([...(before?.hosts ?? []), cluster.hostOf(agentId)])].slice(0, maxHosts);
      groups.set(key, {
        ...names,
        appId,
        tasks: (before?.tasks ?? 0) + 1,
        amounts: quantitiesToNumbers(sum),
        hosts,
        entitlement,
      });
    }
  return [...groups.values()].map((group) => ({ ...group, text: preemptionText(group) }));
}
