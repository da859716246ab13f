/** Adds up what the agents have measured of the roles with a disk limit. Each agent enforces the limit, given the others' sum. */
import type { internal } from "@mesolite/wire";
import type { AgentObserver } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";

/** More than a cluster can have teams. */
const maxRoles = 1_000;

export function recordStored(
  { storedMiB }: MasterState,
  observer: AgentObserver,
  reported: readonly internal.StoredData[] = [],
): void {
  const valid = reported.slice(0, maxRoles).filter(({ mib }) => Number.isSafeInteger(mib) && mib >= 0);
  const add = (role: string, mib: number): void => {
    const total = (storedMiB.get(role) ?? 0) + mib;
    if (total === 0) storedMiB.delete(role);
    else storedMiB.set(role, total);
  };
  for (const { role, mib } of observer.stored ?? []) add(role, -mib);
  for (const { role, mib } of valid) add(role, mib);
  observer.stored = valid.length > 0 ? valid : undefined;
}

export function storedElsewhere({ storedMiB }: MasterState, { stored }: AgentObserver): internal.StoredData[] | undefined {
  return stored?.map(({ role, mib }) => ({ role, mib: (storedMiB.get(role) ?? 0) - mib }));
}

export function forgetObserver(state: MasterState, agentId: string): void {
  const observer = state.observers.get(agentId);
  if (observer) recordStored(state, observer);
  state.observers.delete(agentId);
}
