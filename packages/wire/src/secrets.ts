/**
 * Helpers that apply a function to every secret in a task launch. Code that stores, displays or sends a launch uses them to
 * transform the secrets.
 */
import type {
  CheckInfo,
  CommandInfo,
  ContainerInfo,
  ExecutorInfo,
  HealthCheck,
  Offer_Operation,
  Secret,
  TaskInfo,
  Volume,
} from "./gen/index.ts";

export type SecretChange = (secret: Secret) => Secret;

/** Removes the value, for consumers that only need to know what is running. */
export const withoutValue: SecretChange = (secret) => ({ ...secret, value: undefined });

/** The fields of a TaskInfo that can contain secrets. A Task has a subset of them. */
type TaskParts = Partial<Pick<TaskInfo, "command" | "container" | "executor" | "health_check" | "check">>;

/** Transforms the secrets of a task. Like the other functions here, it returns the same object if there are none. */
export function withTaskSecrets<Task extends TaskParts>(task: Task, change: SecretChange): Task {
  const { command, container, executor, health_check, check } = task;
  return replaced<TaskParts>(task, {
    command: command && withCommandSecrets(command, change),
    container: container && withContainerSecrets(container, change),
    executor: executor && withExecutorSecrets(executor, change),
    health_check: health_check && withHealthCheckSecrets(health_check, change),
    check: check && withCheckSecrets(check, change),
  }) as Task;
}

export function withExecutorSecrets(executor: ExecutorInfo, change: SecretChange): ExecutorInfo {
  const { command, container } = executor;
  return replaced(executor, {
    command: command && withCommandSecrets(command, change),
    container: container && withContainerSecrets(container, change),
  });
}

export function withContainerSecrets(container: ContainerInfo, change: SecretChange): ContainerInfo {
  const { volumes, mesos } = container;
  const config = mesos?.image?.docker?.config;
  return replaced(container, {
    volumes: volumes && eachOf(volumes, (volume) => withVolumeSecret(volume, change)),
    mesos:
      mesos?.image?.docker && config
        ? { ...mesos, image: { ...mesos.image, docker: { ...mesos.image.docker, config: change(config) } } }
        : mesos,
  });
}

/** Transforms the secrets of all launch operations. */
export function withOperationSecrets(operations: readonly Offer_Operation[], change: SecretChange): readonly Offer_Operation[] {
  return eachOf(operations, (operation) => {
    const { launch, launch_group } = operation;
    return replaced(operation, {
      launch: launch && replaced(launch, { task_infos: withTasksSecrets(launch.task_infos, change) }),
      launch_group:
        launch_group &&
        replaced(launch_group, {
          executor: withExecutorSecrets(launch_group.executor, change),
          task_group: replaced(launch_group.task_group, { tasks: withTasksSecrets(launch_group.task_group.tasks, change) }),
        }),
    });
  });
}

export function withTasksSecrets<Tasks extends readonly TaskInfo[] | undefined>(tasks: Tasks, change: SecretChange): Tasks {
  return (tasks && eachOf(tasks, (task) => withTaskSecrets(task, change))) as Tasks;
}

function withCommandSecrets(command: CommandInfo, change: SecretChange): CommandInfo {
  const { environment } = command;
  if (!environment?.variables?.some(({ secret }) => secret)) return command;
  const variables = environment.variables.map((one) => (one.secret ? { ...one, secret: change(one.secret) } : one));
  return { ...command, environment: { ...environment, variables } };
}

function withHealthCheckSecrets(check: HealthCheck, change: SecretChange): HealthCheck {
  return replaced(check, { command: check.command && withCommandSecrets(check.command, change) });
}

function withCheckSecrets(check: CheckInfo, change: SecretChange): CheckInfo {
  const { command } = check;
  return replaced(check, { command: command && replaced(command, { command: withCommandSecrets(command.command, change) }) });
}

function withVolumeSecret(volume: Volume, change: SecretChange): Volume {
  const { source } = volume;
  return source?.secret ? { ...volume, source: { ...source, secret: change(source.secret) } } : volume;
}

function eachOf<T>(items: readonly T[], change: (item: T) => T): readonly T[] {
  const changed = items.map(change);
  return changed.some((item, i) => item !== items[i]) ? changed : items;
}

function replaced<T extends object>(whole: T, parts: Partial<T>): T {
  const names = Object.keys(parts) as (keyof T)[];
  return names.some((name) => parts[name] !== whole[name]) ? { ...whole, ...parts } : whole;
}
