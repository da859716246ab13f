import { sandboxOf } from "../state/sandbox-path.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { report, save } from "../updates/task-report.ts";

/**
 * A container met a limit that does not end it: its sandbox, the agent's log, and of a task its framework are told, by another
 * TASK_RUNNING. With the reason of a limitation that means nothing else, and frameworks take repeated states for what they are.
 */
export function onContainerHeldBack(turn: Turn, containerId: string, message: string): void {
  const owner = turn.state.containers.get(containerId);
  if (owner?.phase !== "running" || owner.kill) return;
  const name = "task" in owner ? `Task ${taskIdOf(owner)}` : `Executor ${owner.executorId}`;
  log(turn, "warn", `${name} of framework ${owner.frameworkId} is ${message}`);
  if ("task" in owner) save(turn, reportHeldBack(turn, owner, message));
  const sandboxDir = sandboxOf(owner, turn.state.config.workDir);
  const line = `${new Date(turn.nowMs).toISOString()} mesolite: ${message}`;
  turn.effects.push({ kind: "noteInSandbox", containerId, sandboxDir, line });
}

function reportHeldBack(turn: Turn, run: TaskRun, message: string): TaskRun {
  return report(turn, run, {
    state: "TASK_RUNNING",
    source: "SOURCE_AGENT",
    reason: "REASON_CONTAINER_LIMITATION",
    message,
    healthy: run.task.statuses.at(-1)?.healthy,
    checkStatus: run.check?.last,
  });
}
