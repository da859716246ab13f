import { type ContainerVolume, err, ok, restrictedPortsLabel, type Result } from "@mesolite/base";
import type { ExecutorInfo, TaskInfo } from "@mesolite/wire";
import { containerizerOf } from "../../containers/container-spec.ts";
import { taskVolumes } from "../../containers/task-volumes.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { sandboxOf } from "../../state/sandbox-path.ts";
import type { TaskRun } from "../../state/task-run.ts";
import { put, type Turn } from "../../state/turn.ts";
import { taskInfoKey, taskRunKey } from "../../store/store-keys.ts";
import { encodeTaskInfo, encodeTaskRun } from "../../store/task-checkpoint.ts";
import { replaceRun } from "../../updates/task-updates.ts";
import { type LaunchContext, specOf } from "../launch-context.ts";
import { startExecutor } from "../start-executor.ts";
import { deliverTasks } from "./deliver.ts";
import { isConfined } from "../../containers/is-confined.ts";

/** The master offers a task's GPUs again when the task terminates, but the executor's container would keep them. */
const dockerGpusError =
  "A task cannot have GPUs if its custom executor runs in Docker, because the devices of a Docker container cannot change. Request the GPUs in the executor's resources instead";

/**
 * Launches tasks on a custom executor. The executor is started with its first task and receives its tasks after it subscribes.
 */
export function launchHosted(
  turn: Turn,
  context: LaunchContext,
  info: ExecutorInfo,
  tasks: readonly TaskInfo[],
  isGroup: boolean,
): Result<undefined> {
  const executorId = info.executor_id.value;
  const existing = turn.state.frameworks.get(context.frameworkId)?.executors.get(executorId);
  const group = isGroup ? tasks[0]?.task_id.value : undefined;
  const isDocker = containerizerOf(existing?.info ?? info) === "docker";
  if (isDocker && [...context.taskGpus.values()].some((gpus) => gpus !== undefined)) return err(dockerGpusError);
  if (existing) {
    const problem = lateVolumeProblem(turn, existing, tasks);
    if (problem !== undefined) return err(problem);
    for (const task of tasks) addTask(turn, context, existing, task, group);
    deliverTasks(turn, existing);
    return ok(undefined);
  }
  const resources = [...(info.resources ?? []), ...tasks.flatMap((task) => task.resources ?? [])];
  // Marathon puts the labels of a policy on the task.
  const labels = tasks.some(isConfined) && !isConfined(info) ? tasks.find(isConfined)?.labels : info.labels;
  const restrictions = tasks.flatMap((task) => task.labels?.labels?.filter(({ key }) => key === restrictedPortsLabel) ?? []);
  const allLabels = restrictions.length > 0 ? { labels: [...(labels?.labels ?? []), ...restrictions] } : labels;
  const launchable = { command: info.command, container: info.container, resources, labels: allLabels };
  const spec = specOf(turn, context, launchable, { kind: "executor", taskId: executorId, executorId, executor: info });
  if (!spec.ok) return spec;
  const mayChange = !isDocker && turn.state.gpus.length > 0 && ({ gpusMayChange: true } as const);
  const executor = startExecutor(turn, context.framework(), "custom", info, { ...spec.value, ...mayChange });
  for (const task of tasks) addTask(turn, context, executor, task, group);
  return ok(undefined);
}

/**
 * Returns an error message if a task needs a persistent volume that its running executor does not have. Volumes are linked into
 * the sandbox only when the executor's container starts, so they cannot be added later.
 */
function lateVolumeProblem(turn: Turn, { spec }: ExecutorRecord, tasks: readonly TaskInfo[]): string | undefined {
  const { config, kept } = turn.state;
  const wanted = taskVolumes(
    tasks.flatMap((task) => task.resources ?? []),
    kept.resources,
    config.workDir,
  );
  if (!wanted.ok) return wanted.error;
  const isLinked = ({ hostPath, containerPath }: ContainerVolume): boolean =>
    spec?.volumes.some((one) => one.hostPath === hostPath && one.containerPath === containerPath) === true;
  const late = wanted.value.find((volume) => !isLinked(volume));
  return (
    late &&
    `The persistent volume at ${late.containerPath} cannot be added to an executor that is already running: add the volume to the executor or to its first task`
  );
}

function addTask(turn: Turn, context: LaunchContext, executor: ExecutorRecord, task: TaskInfo, group: string | undefined): void {
  const { frameworkId, executorId, containerId } = executor;
  const gpus = context.taskGpus.get(task.task_id.value);
  const run: TaskRun = {
    kind: "hosted",
    frameworkId,
    executorId,
    containerId,
    group,
    ...(gpus && { gpus }),
    attempt: 1,
    phase: "launching",
    task: { info: task, frameworkId, executorId, state: "TASK_STAGING", statuses: [] },
    launchedAtMs: turn.nowMs,
  };
  replaceRun(turn.state, run);
  const sandboxDir = sandboxOf(executor, turn.state.config.workDir);
  put(turn, taskInfoKey(frameworkId, task.task_id.value), encodeTaskInfo({ executorId, containerId, sandboxDir }, run));
  put(turn, taskRunKey(frameworkId, task.task_id.value), encodeTaskRun(run));
}
