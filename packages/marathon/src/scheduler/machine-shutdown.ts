/**
 * Stops the instances of a machine that is shutting down. Each one leaves the load balancers first, and outlives the instances on
 * that machine that need it. The agent kills whatever is left when its notice expires.
 */
import type { TaskStatus } from "@mesolite/wire";
import { requestKill } from "../instances/kill-service.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { prerequisitesOf } from "../runspec/dependency-graph.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { Turn } from "../turn.ts";

/** Called after a status update has been applied to the current task of an instance. */
export function followMachineShutdown(turn: Turn, { id, agent }: Instance, { state, reason }: TaskStatus): void {
  const { kills, instances } = turn.state;
  const instance = instances.get(id);
  const isLive = instance !== undefined && hasLiveTask(instance);
  const isNotice = isLive && state === "TASK_RUNNING" && reason === "REASON_AGENT_DRAINING";
  if (isNotice) kills.shuttingDown.add(id);
  if (agent && kills.shuttingDown.size > 0 && (isNotice || !isLive)) stopUnneeded(turn, agent.agentId);
}

function stopUnneeded(turn: Turn, agentId: string): void {
  const { kills, instances, root } = turn.state;
  const live = instances.onAgent(agentId).filter(hasLiveTask);
  const waiting = live.filter((one) => kills.shuttingDown.has(one.id) && !isBeingKilled(kills, one));
  if (waiting.length === 0) return;
  // A sidecar depends on its owner, but may serve the owner's ports. It therefore stops after the owner.
  const appIds = live.filter(({ ownerTaskId }) => ownerTaskId === undefined).map(({ appId }) => appId);
  const taskIds = new Set(live.flatMap(({ task }) => task?.id ?? []));
  const needed = prerequisitesOf(root, appIds);
  // Apps on every agent, such as log shippers, serve the others without a declared dependency.
  const hasOrdinaryApps = appIds.some((appId) => !needed.has(appId) && !root.apps.get(appId)?.onEveryAgent);
  for (const { id, appId, ownerTaskId } of waiting) {
    const app = root.apps.get(appId);
    const isNeeded = needed.has(appId) || taskIds.has(ownerTaskId ?? "") || (app?.onEveryAgent && hasOrdinaryApps);
    // A migration gets all of the time to finish, because an interrupted one fails its deployment.
    if (!isNeeded && app?.lifecycle !== "once") requestKill(turn, id);
  }
}
