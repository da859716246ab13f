import { sandboxOf } from "../state/sandbox-path.ts";
import { taskIdOf } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { reportStillRunning, save } from "../updates/task-report.ts";

/**
 * Reports a container that hit a limit but was not killed. The message is written to the container's sandbox and to the agent's
 * log. If the container runs a task, the framework also gets another TASK_RUNNING update, with a limitation as its reason. That is
 * safe: frameworks tolerate repeated states, and no other TASK_RUNNING update has such a reason.
 */
export function onContainerThrottled(turn: Turn, containerId: string, message: string): void {
  const owner = turn.state.containers.get(containerId);
  if (owner?.phase !== "running" || owner.kill) return;
  const name = "task" in owner ? `Task ${taskIdOf(owner)}` : `Executor ${owner.executorId}`;
  log(turn, "warn", `${name} of framework ${owner.frameworkId}: ${message}`);
  if ("task" in owner) save(turn, reportStillRunning(turn, owner, { reason: "REASON_CONTAINER_LIMITATION", message }));
  const sandboxDir = sandboxOf(owner, turn.state.config.workDir);
  const line = `${new Date(turn.nowMs).toISOString()} mesolite: ${message}`;
  turn.effects.push({ kind: "noteInSandbox", containerId, sandboxDir, line });
}
