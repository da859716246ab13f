import { parseRunPrincipal } from "@mesolite/base";
import { isTerminal } from "@mesolite/wire";
import type { MasterState } from "./master-state.ts";

export const runEndedText = "The task to which this credential belongs has ended";

/** Whether a principal belongs to a task that the master does not know to be running. */
export function hasRunEnded({ frameworks, tasks }: MasterState, principal: string | undefined): boolean {
  const run = parseRunPrincipal(principal);
  if (!run) return false;
  for (const { id, info } of frameworks.values()) {
    const task = (info.principal ?? "") === run.parent ? tasks.get(id)?.active.get(run.taskId) : undefined;
    if (task?.role === run.role && !isTerminal(task.state)) return false;
  }
  return true;
}
