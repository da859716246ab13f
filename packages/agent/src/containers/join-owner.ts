import {
  type ContainerSpec,
  containerUserLabel,
  dockerContainerName,
  err,
  ok,
  type Result,
  sidecarParameter,
} from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";
import type { TaskRun } from "../state/task-run.ts";
import { isConfined } from "./is-confined.ts";

type Task = Pick<TaskInfo, "labels" | "resources" | "container">;
type Owner = Pick<TaskRun, "kind" | "phase" | "containerId"> & { readonly task: { readonly info: Task } };

/**
 * Puts the container of a sidecar into the namespaces of its owner.
 * @param runs the tasks of the sidecar's own framework, by ID
 */
export function joinOwner(spec: ContainerSpec, task: Task, runs: ReadonlyMap<string, Owner> | undefined): Result<ContainerSpec> {
  let { docker } = spec;
  if (!docker?.parameters.some(({ key }) => key === sidecarParameter)) return ok(spec);
  for (const parameter of docker.parameters.filter(({ key }) => key === sidecarParameter)) {
    const [, namespace = "", taskId = ""] = /^(network|pid|ipc):(.+)$/.exec(parameter.value) ?? [];
    const owner = runs?.get(taskId);
    const refused = (reason: string): Result<ContainerSpec> => err(`The sidecar cannot join ${parameter.value}: ${reason}`);
    if (owner?.kind !== "command" || owner.phase === "ended") return refused("the framework runs no such task on this agent");
    const problem = obstacle(task, owner.task.info, namespace);
    if (problem !== undefined) return refused(problem);
    const isNetwork = namespace === "network";
    // The owner's resolver settings apply.
    const kept: readonly (typeof parameter)[] = docker.parameters.filter(
      (one) => one !== parameter && !(isNetwork && one.key.startsWith("dns")),
    );
    docker = {
      ...docker,
      parameters: [...kept, { key: namespace, value: `container:${dockerContainerName(owner.containerId)}` }],
      ...(isNetwork && { networkOwner: owner.containerId }),
    };
  }
  return ok({ ...spec, docker });
}

function obstacle(task: Task, owner: Task, namespace: string): string | undefined {
  const docker = owner.container?.docker;
  if (!docker) return "that task has no Docker container";
  if ((isConfined(task) || isConfined(owner)) && roleOf(task) !== roleOf(owner)) return "that task has another role";
  const mode = docker.parameters?.findLast(({ key }) => (key === "net" ? "network" : key) === namespace)?.value;
  const isOfHost = mode === "host" || (namespace === "network" && (docker.network ?? "HOST") === "HOST");
  if (isOfHost || mode?.startsWith("container:")) return "that task has no such namespace of its own";
  // Through /proc, root in one container could reach the host paths for which the other one has to run without root.
  if (namespace === "pid" && choosesUser(task) !== choosesUser(owner))
    return "the policy fixes the user of only one of the two containers; give both the same user";
  return undefined;
}

function roleOf({ resources }: Task): string | undefined {
  return resources?.find((resource) => resource.allocation_info)?.allocation_info?.role;
}

function choosesUser({ labels }: Task): boolean {
  return labels?.labels?.some(({ key }) => key === containerUserLabel) === true;
}
