import { allocate } from "@mesolite/resources";
import type { CommandInfo, ExecutorInfo, Resource, TaskInfo } from "@mesolite/wire";

export const executorOverheadCpus = 0.1;
export const executorOverheadMemMiB = 32;

/**
 * The resources that Apache Mesos adds to a command task's container for the executor process. They are not charged to the
 * framework.
 */
const executorOverhead: readonly Resource[] = [
  { name: "cpus", type: "SCALAR", scalar: { value: executorOverheadCpus } },
  { name: "mem", type: "SCALAR", scalar: { value: executorOverheadMemMiB } },
];

/** The maximum length of a command in the executor's name. Longer commands are truncated to 12 characters. */
const maxCommandLength = 15;
const truncatedLength = 12;

/**
 * Builds the ExecutorInfo that Apache Mesos would generate for a command task. It is only displayed, never run. It is built on
 * demand, because storing it would take a fifth of the agent's memory per task.
 */
export function commandExecutorInfo(task: TaskInfo, frameworkId: string, launcherDir: string): ExecutorInfo {
  return {
    executor_id: { value: task.task_id.value },
    framework_id: { value: frameworkId },
    command: executorCommand(task.command, launcherDir),
    container: task.container,
    resources: executorResources(task),
    name: executorName(task),
    source: task.task_id.value,
    labels: task.labels,
    discovery: task.discovery,
  };
}

/** Returns the executor overhead, allocated to the same role as the task's resources. */
export function executorResources(task: TaskInfo): readonly Resource[] {
  const role = task.resources?.find((resource) => resource.allocation_info)?.allocation_info?.role;
  return role === undefined ? executorOverhead : allocate(executorOverhead, role);
}

export function executorName(task: TaskInfo): string {
  return `Command Executor (Task: ${task.task_id.value}) (Command: ${describeCommand(task.command)})`;
}

function executorCommand(command: CommandInfo | undefined, launcherDir: string): CommandInfo {
  return {
    uris: command?.uris,
    environment: command?.environment,
    user: command?.user,
    shell: false,
    value: `${launcherDir}/mesos-executor`,
    arguments: ["mesos-executor", `--launcher_dir=${launcherDir}`],
  };
}

function describeCommand(command: CommandInfo | undefined): string {
  if (command?.shell !== false) {
    return command?.value === undefined ? "NO COMMAND" : `sh -c '${shorten(command.value)}'`;
  }
  if (command.value === undefined) return "NO EXECUTABLE";
  return `[${shorten([command.value, ...(command.arguments ?? [])].join(", "))}]`;
}

function shorten(text: string): string {
  return text.length > maxCommandLength ? `${text.slice(0, truncatedLength)}...` : text;
}
