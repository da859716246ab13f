import { type ContainerSpec, err, must, ok, type Result } from "@mesolite/base";
import { isPersistentVolume } from "@mesolite/resources";
import type { ExecutorInfo, TaskInfo } from "@mesolite/wire";
import { containerizerOf } from "../../containers/container-spec.ts";
import { engineContainer } from "../../containers/engine-container.ts";
import { burstMemMiB, groupDiskLimitMiB } from "../../containers/implied-limits.ts";
import { isConfined } from "../../containers/is-confined.ts";
import { withOtherUsers } from "../../containers/volume-users.ts";
import type { Turn } from "../../state/turn.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { launchCommand } from "../command/launch-command.ts";
import { type LaunchContext, specOf } from "../launch-context.ts";
import { startExecutor } from "../start-executor.ts";
import { launchMembers } from "./container.ts";

/**
 * Launches the tasks of a group in containers nested in their executor's container. Apache Mesos runs a `mesos-default-executor`
 * process for each executor. In Mesolite the agent does that work itself, so a group uses no more resources than its tasks'
 * commands.
 */
export function launchGroup(
  turn: Turn,
  context: LaunchContext,
  info: ExecutorInfo,
  tasks: readonly TaskInfo[],
): Result<undefined> {
  const executorId = info.executor_id.value;
  const existing = turn.state.frameworks.get(context.frameworkId)?.executors.get(executorId);
  const parent = existing
    ? ok(must(existing.spec, "the spec of an executor that takes tasks"))
    : parentSpec(turn, context, info, tasks);
  if (!parent.ok) return parent;
  const mismatched = tasks.find((task) => containerizerOf(task) !== parent.value.containerizer);
  if (mismatched) return err(mixedContainerizersError(mismatched));
  const specs: ContainerSpec[] = [];
  for (const task of tasks) {
    const which = { kind: "grouped", taskId: task.task_id.value, executorId, executor: info } as const;
    const spec = specOf(turn, context, task, which, parent.value);
    if (!spec.ok) return spec;
    specs.push(spec.value);
  }
  const framework = context.framework();
  const executor = existing ?? startExecutor(turn, framework, "default", info, parent.value);
  const group = tasks[0]?.task_id.value;
  for (const [i, task] of tasks.entries()) {
    const spec = specs[i] && withOtherUsers(specs[i], specs, existing !== undefined);
    if (spec) launchCommand(turn, framework, task, spec, { parentId: executor.containerId, group });
  }
  if (!existing) return ok(undefined);
  resizeExecutor(turn, executor);
  launchMembers(turn, executor);
  return ok(undefined);
}

function mixedContainerizersError(mismatched: TaskInfo): string {
  const what = containerizerOf(mismatched) === "docker" ? "has an image" : "has no image";
  return `Task ${mismatched.task_id.value} ${what}, unlike other tasks of its group. A group cannot mix Docker and non-Docker tasks`;
}

/** Builds the spec of the parent container. It runs no command, and only holds the limits and sandboxes of the group's tasks. */
function parentSpec(turn: Turn, context: LaunchContext, info: ExecutorInfo, tasks: readonly TaskInfo[]): Result<ContainerSpec> {
  const executorId = info.executor_id.value;
  // Persistent volumes are excluded because each is linked into its task's own sandbox, and two tasks may use the same path.
  const taskResources = tasks.flatMap((task) => task.resources ?? []).filter((resource) => !isPersistentVolume(resource));
  const resources = [...(info.resources ?? []), ...taskResources];
  const hasImages = tasks.some((task) => containerizerOf(task) === "docker");
  const container = hasImages ? engineContainer(info.container ?? { type: "MESOS" }) : info.container;
  const what = { command: { value: "true" }, container, resources };
  const spec = specOf(turn, context, what, { kind: "executor", taskId: executorId, executorId, executor: info });
  if (!spec.ok) return spec;
  if (spec.value.linux)
    return err("Linux settings are not supported on the executor of a task group: set them on the container of each task");
  // The parent's sandbox holds the files of all tasks. It is therefore owned by the agent's user, unless all tasks run as the
  // framework's user and are not confined.
  const hasOtherUsers =
    hasImages || tasks.some(isConfined) || tasks.some(({ command }) => command?.user && command.user !== spec.value.user);
  const burstMiB = tasks.reduce((sum, task) => sum + burstMemMiB(task), 0);
  const limits = {
    diskMiB: groupDiskLimitMiB(info, spec.value.diskMiB),
    memLimitMiB: burstMiB > 0 ? spec.value.memMiB + burstMiB : undefined,
  };
  // The parent has no CPU limit, because cgroup v1 rejects a task's limit that exceeds its parent's.
  return ok({
    ...spec.value,
    ...limits,
    command: { kind: "none" },
    cpuLimit: undefined,
    user: hasOtherUsers ? undefined : spec.value.user,
  });
}
