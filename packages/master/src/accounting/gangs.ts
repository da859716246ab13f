import { gangLabel } from "@mesolite/base";
import type { MasterState } from "../state/master-state.ts";
import type { TaskRecord } from "../state/task.ts";

/** Identifies the task's gang in `SharingState.gangs`. Undefined if the task is not a member of one. */
export function gangKeyOf({ frameworkId, role, definition }: TaskRecord): string | undefined {
  const name = definition.labels?.labels?.find(({ key }) => key === gangLabel)?.value;
  return name ? `${frameworkId} ${role} ${name}` : undefined;
}

export function joinGang({ sharing: { gangs } }: MasterState, task: TaskRecord): void {
  const key = gangKeyOf(task);
  if (key !== undefined) gangs.set(key, (gangs.get(key) ?? new Set<string>()).add(task.id));
}

export function leaveGang({ sharing: { gangs } }: MasterState, task: TaskRecord): void {
  const key = gangKeyOf(task);
  if (key === undefined) return;
  gangs.get(key)?.delete(task.id);
  if (gangs.get(key)?.size === 0) gangs.delete(key);
}
