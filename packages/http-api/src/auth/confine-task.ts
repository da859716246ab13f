/** Changes a task that its policy allows, so that the agent runs it within that policy. */
import { confinedLabel, containerUserLabel, noNewPrivilegesLabel, privateTmpLabel } from "@mesolite/base";
import type { Label, TaskInfo } from "@mesolite/wire";
import type { Acls, AppPolicy } from "./decide.ts";
import { allowsContainerRoot, type HostAccess, isListed, isUserParameter } from "./host-access.ts";

type Launch = Pick<TaskInfo, "command" | "container" | "labels" | "limits" | "resources">;

const ownLabels: ReadonlySet<string> = new Set([confinedLabel, containerUserLabel, noNewPrivilegesLabel, privateTmpLabel]);

/**
 * Sets the user, labels and limits of a task or executor. `command.user` is always one of the policy's users, because it owns
 * the sandbox and fetches the URIs. Another user inside the container is passed in a label.
 * @param accesses as for `deniedAccess`
 */
export function confineTask<T extends Launch>(
  acls: Acls | undefined,
  policy: AppPolicy,
  task: T,
  accesses: readonly HostAccess[],
): T {
  if (policy.unrestricted) return task;
  const { command, container } = task;
  const docker = container?.docker;
  const hasImage = container?.type === "DOCKER" || container?.mesos?.image !== undefined;
  const mayBeRoot = hasImage && allowsContainerRoot(policy, accesses);
  const parameter = docker?.parameters?.findLast(({ key }) => isUserParameter(key));
  const isGranted = (key: string, value: string): boolean =>
    policy.users?.includes("%") === true || isListed(policy, { rule: "docker_parameters", value: `${key}=${value}` });
  const keepsParameter = !parameter || isGranted(parameter.key, parameter.value);
  // The parameter becomes the task's user, because the image could map an allowed name to any ID.
  const wanted = (keepsParameter ? command?.user : parameter.value) ?? "";
  const isHostUser = (value = ""): boolean => value !== "" && isListed(policy, { rule: "users", value });
  const user = [wanted, command?.user].find(isHostUser) ?? policy.default_user ?? command?.user;
  const labels = [
    ...(task.labels?.labels ?? []).filter(
      ({ key }) => !ownLabels.has(key) || (policy.privileged && key === noNewPrivilegesLabel),
    ),
    ...securityLabels(acls, policy),
    ...(mayBeRoot && !isHostUser(wanted) ? [{ key: containerUserLabel, value: parameter?.value ?? wanted }] : []),
  ];
  const parameters = docker?.parameters?.filter(({ key, value }) =>
    key === "exec-user" ? mayBeRoot || isGranted(key, value) : keepsParameter || !isUserParameter(key),
  );
  return {
    ...task,
    ...(command && { command: { ...command, user } }),
    ...(parameters?.length !== docker?.parameters?.length && { container: { ...container, docker: { ...docker, parameters } } }),
    ...(task.limits && { limits: cappedLimits(policy, task) }),
    labels: labels.length > 0 ? { labels } : undefined,
  };
}

/** Root in a container can leave a setuid program in its sandbox, so the commands of all policies are then confined. */
function securityLabels(acls: Acls | undefined, policy: AppPolicy): readonly Label[] {
  const isConfined = policy.container_root || policy.role !== undefined || acls?.appPolicies?.some((one) => one.container_root);
  return [
    ...(policy.privileged ? [] : [{ key: noNewPrivilegesLabel, value: "true" }]),
    ...(isConfined ? [{ key: confinedLabel }] : []),
    ...(policy.private_tmp ? [{ key: privateTmpLabel }] : []),
  ];
}

/** A limit below the task's request would be invalid. */
function cappedLimits({ task_limits = {} }: AppPolicy, { limits = {}, resources = [] }: Launch): Launch["limits"] {
  return Object.fromEntries(
    Object.entries(limits).map(([name, { value }]) => {
      const request = resources.reduce((sum, one) => sum + (one.name === name ? (one.scalar?.value ?? 0) : 0), 0);
      return [name, { value: Math.min(value, Math.max(request, task_limits[name] ?? Infinity)) }];
    }),
  );
}
