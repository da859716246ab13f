import type { Random } from "@mesolite/base";
import { encodeUtf8, type ExecutorInfo, type Offer_Operation, type Resource, type TaskInfo } from "@mesolite/wire";
import { executorCommand } from "../containers/executor-container.ts";

/** The ways to run a task: by the agent itself, by a custom executor (v1 API or driver), or by the default executor. */
export const launchKinds = ["commands", "stream", "driver", "streamGroup", "defaultGroup"] as const;
export type LaunchKind = (typeof launchKinds)[number];

/** The resources of an executor itself. */
export const executorSize = { cpus: 0.1, memMiB: 32, diskMiB: 10 } as const;

/** Returns one operation that launches all of these command tasks. A custom executor reads its task's command from `data`. */
export function launchOperation(kind: LaunchKind, tasks: readonly TaskInfo[], role: string, random: Random): Offer_Operation {
  switch (kind) {
    case "commands":
      return { type: "LAUNCH", launch: { task_infos: tasks } };
    case "stream":
    case "driver": {
      const executor = ownExecutor(kind, role);
      return { type: "LAUNCH", launch: { task_infos: tasks.map((task) => ({ ...withData(task), executor })) } };
    }
    case "streamGroup":
      return group(ownExecutor("stream", role), tasks.map(withData));
    case "defaultGroup":
      return group(defaultExecutor(`group-${random.int(3)}`, role), tasks);
  }
}

/** Makes all CPUs of a launch revocable. The executor gets another ID, because its resources differ. */
export function onRevocableCpus({ launch, launch_group }: Offer_Operation): Offer_Operation {
  const marked = <Holder extends Pick<TaskInfo, "resources">>(holder: Holder): Holder => ({
    ...holder,
    resources: holder.resources?.map((one) => (one.name === "cpus" ? { ...one, revocable: {} } : one)),
  });
  const executorOf = (info: ExecutorInfo): ExecutorInfo => ({
    ...marked(info),
    executor_id: { value: `${info.executor_id.value}-revocable` },
  });
  if (launch_group) return group(executorOf(launch_group.executor), (launch_group.task_group.tasks ?? []).map(marked));
  const task_infos = launch?.task_infos?.map((task) => ({
    ...marked(task),
    executor: task.executor && executorOf(task.executor),
  }));
  return { type: "LAUNCH", launch: { task_infos } };
}

function group(executor: ExecutorInfo, tasks: readonly TaskInfo[]): Offer_Operation {
  return { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks } } };
}

function withData({ command, ...task }: TaskInfo): TaskInfo {
  return { ...task, data: encodeUtf8(command?.value ?? "") };
}

/** Returns the same ExecutorInfo for the same ID, as the master requires while the executor is running. */
function ownExecutor(connection: "stream" | "driver", role: string): ExecutorInfo {
  const command = { value: `${executorCommand} ${connection}` };
  // The "stream" executor requests a shorter grace period than the agent's default.
  const grace = connection === "stream" ? { shutdown_grace_period: { nanoseconds: 2e9 } } : {};
  return { type: "CUSTOM", executor_id: { value: `by-${connection}` }, command, resources: resources(role), ...grace };
}

function defaultExecutor(id: string, role: string): ExecutorInfo {
  return { type: "DEFAULT", executor_id: { value: id }, resources: resources(role) };
}

function resources(role: string): readonly Resource[] {
  const { cpus, memMiB, diskMiB } = executorSize;
  return Object.entries({ cpus, mem: memMiB, disk: diskMiB }).map(([name, value]) => ({
    name,
    type: "SCALAR",
    scalar: { value },
    allocation_info: { role },
  }));
}
