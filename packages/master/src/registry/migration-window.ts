/**
 * The migration window. A master that starts with an empty registry may have replaced other masters, and it does not know their
 * agents until those agents reregister. As after a failover, the master therefore waits for --agent_reregister_timeout before it
 * reports tasks and operations as unknown. This waiting period is the migration window.
 *  The wait applies only to frameworks and agents that may be older than the registry, so a new cluster never waits. The master
 * recognizes newer frameworks and agents by their IDs, which begin with the ID of the master that issued them. The window is
 * stored in the registry, and it restarts at each election until one master has led for the full duration.
 */
import { idProblem } from "@mesolite/base";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { sendEvent } from "../outbox/scheduler-events.ts";
import type { MasterState } from "../state/master-state.ts";
import { persist, setTimer, type Turn } from "../turn.ts";
import { erase, keys } from "./registry.ts";

/**
 * The maximum number of master IDs remembered during the migration window. If a master's ID is dropped, the frameworks and agents
 * that got their IDs from that master are treated as older than the registry. The only effect is that responses about their
 * unknown tasks and operations are delayed.
 */
const maxMasterIds = 100;

/**
 * The maximum number of reconciliation requests to remember during the migration window. These are requests that got no response
 * because they name an unknown agent. The limit equals the number of agents in the largest clusters. If a request is not
 * remembered, its framework is not notified when the window closes, and has to reconcile again by itself.
 */
const maxAwaited = 10_000;

export function openMigrationWindow(turn: Turn, recovered: ReadonlyMap<string, Uint8Array>): void {
  const { state } = turn;
  const stored = recovered.get(keys.migration);
  if (recovered.has(keys.master) && !stored) return;
  const masterIds = [...(stored ? decodeUtf8(stored).split("\n") : []), state.masterInfo.id].slice(-maxMasterIds);
  state.migration = { masterIds, awaited: new Map() };
  persist(turn, { key: keys.migration, value: encodeUtf8(masterIds.join("\n")) });
  setTimer(turn, state.flags.agentReregisterTimeoutMs, { kind: "migrationWindowEnded" });
}

/**
 * Whether an unknown task or operation may be on an agent that belonged to the previous masters and has not reregistered yet.
 * @param agentId the agent on which the framework expects the task or operation, if specified
 */
export function mayBeMigrating(state: MasterState, frameworkId: string, agentId: string | undefined): boolean {
  const { migration } = state;
  if (!migration) return false;
  const isNew = (id: string): boolean => migration.masterIds.some((masterId) => id.startsWith(`${masterId}-`));
  return !isNew(frameworkId) && (agentId === undefined || !(isNew(agentId) || isKnown(state, agentId)));
}

/** Records that the framework's request about this agent got no response. */
export function awaitMigratingAgent({ migration }: MasterState, frameworkId: string, agentId: string): void {
  if (migration && migration.awaited.size < maxAwaited && idProblem(agentId) === undefined)
    migration.awaited.set(`${frameworkId}/${agentId}`, { frameworkId, agentId });
}

/**
 * Ends the migration window. If a framework asked about an agent that never reregistered, the framework is notified that the
 * agent is lost, as after a failover. That prompts the framework to reconcile its tasks again.
 */
export function closeMigrationWindow(turn: Turn): void {
  const { state } = turn;
  for (const { frameworkId, agentId } of state.migration?.awaited.values() ?? []) {
    const framework = state.frameworks.get(frameworkId);
    if (framework && !isKnown(state, agentId))
      sendEvent(turn, framework, { type: "FAILURE", failure: { agent_id: { value: agentId } } });
  }
  state.migration = undefined;
  persist(turn, erase(keys.migration));
}

function isKnown({ agents, recoveredAgents, unreachableAgents, goneAgents }: MasterState, id: string): boolean {
  return agents.has(id) || recoveredAgents.has(id) || unreachableAgents.has(id) || goneAgents.has(id);
}
