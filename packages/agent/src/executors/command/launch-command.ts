import type { ContainerSpec } from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";
import { checkEnvironment } from "../../containers/check-probe.ts";
import type { FrameworkRecord } from "../../state/framework-record.ts";
import { withSandbox } from "../../state/sandbox-path.ts";
import type { TaskRun } from "../../state/task-run.ts";
import { put, type Turn } from "../../state/turn.ts";
import { taskInfoKey, taskRunKey } from "../../store/store-keys.ts";
import { encodeTaskInfo, encodeTaskRun } from "../../store/task-checkpoint.ts";
import { replaceRun } from "../../updates/task-updates.ts";

/**
 * Records the launch of a task that the agent runs in its own container: a command task or, if `member` is set, a task of a
 * group.
 */
export function launchCommand(
  turn: Turn,
  framework: FrameworkRecord,
  task: TaskInfo,
  spec: ContainerSpec,
  member?: Pick<TaskRun, "parentId" | "group">,
): TaskRun {
  const launched: TaskRun = {
    kind: member ? "grouped" : "command",
    frameworkId: framework.id,
    executorId: spec.executorId,
    containerId: spec.containerId,
    ...member,
    spec,
    checkEnvironment: checkEnvironment(task, spec),
    ...(spec.gpus && { gpus: spec.gpus }),
    attempt: 1,
    phase: "launching",
    task: {
      info: task,
      frameworkId: framework.id,
      executorId: member && spec.executorId,
      state: "TASK_STAGING",
      statuses: [],
    },
    launchedAtMs: turn.nowMs,
  };
  const run = withSandbox(launched, spec.sandboxDir, turn.state.config.workDir);
  replaceRun(turn.state, run);
  put(turn, taskInfoKey(framework.id, spec.taskId), encodeTaskInfo(spec, run));
  put(turn, taskRunKey(framework.id, spec.taskId), encodeTaskRun(run));
  return run;
}
