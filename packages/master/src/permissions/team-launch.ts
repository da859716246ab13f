/** Applies a team's policy to the tasks and executors of its frameworks. Marathon applies the same policy to its own tasks. */
import { err, ok, type Result } from "@mesolite/base";
import {
  accessDenialText,
  confineTask,
  deniedAccess,
  type FoundPolicy,
  grantText,
  hasImage,
  type HostAccess,
  launchAccess,
  policyOfRole,
  teamNetworkAccess,
  teamOf,
  withTeamNetworks,
} from "@mesolite/http-api";
import { type ExecutorInfo, type TaskInfo, withExecutorSecrets } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import { launchProblem } from "./calls.ts";
import { teamUser } from "./team-framework.ts";

/** One task, or a task group with its executor. */
export interface Launch {
  readonly tasks: readonly TaskInfo[];
  readonly executor?: ExecutorInfo | undefined;
}

/** Returns the launch as the agent must run it, or the reason why the framework may not make it. */
export function authorizeLaunch(
  state: MasterState,
  { framework, role }: { readonly framework: FrameworkRecord; readonly role: string },
  agent: AgentRecord,
  launch: Launch,
): Result<Launch> {
  const { acls } = state.flags;
  const team = teamOf(framework.info);
  if (team === undefined) {
    const problem = acls && launch.tasks.map((task) => launchProblem(acls, framework, task, launch.executor)).find(Boolean);
    return problem === undefined ? ok(launch) : err(problem);
  }
  const found = policyOfRole(acls, team);
  if (!found) return err(`The team ${team} no longer exists`);
  const { policy } = found;
  if (policy.unrestricted) return ok(launch);
  const user = teamUser(policy, framework.info.user);
  // An image without a user is left to the policy, which may allow the image's own user.
  const withUser = <T extends TaskInfo | ExecutorInfo>(part: T): T =>
    !part.command || part.command.user || (hasImage(part) && user === policy.default_user)
      ? part
      : { ...part, command: { ...part.command, user } };
  const { tasks, executor = tasks[0]?.executor } = launch;
  if (executor?.command && !agent.confinesExecutors)
    return err(`${agent.info.hostname} cannot apply the policy of the team ${team} to a custom executor. Upgrade the agent`);
  // An executor's container also has the persistent volumes of its tasks.
  const outer = executor && { ...executor, resources: [executor, ...tasks].flatMap(({ resources = [] }) => resources) };
  const parts = outer ? [outer, ...tasks] : tasks;
  const accesses: readonly HostAccess[] = [
    ...parts.flatMap((part) => launchAccess(withUser(part))),
    ...teamNetworkAccess(
      team,
      parts.map((part) => withTeamNetworks(policy, role, part)),
    ),
  ];
  const denied = deniedAccess(policy, accesses);
  const problem = denied
    ? accessDenialText(found, denied)
    : [...parts.map(secretProblem), ...tasks.map((task) => virtualIpProblem(state, framework, found, task))].find(Boolean);
  if (problem !== undefined)
    return err(`${launch.executor ? "The task group" : `Task '${tasks[0]?.task_id.value}'`} is not allowed: ${problem}`);
  const confine = <T extends TaskInfo | ExecutorInfo>(part: T): T =>
    confineTask(acls, policy, withTeamNetworks(policy, role, withUser(part)), accesses);
  return ok({
    tasks: tasks.map((task) => confine(task.executor ? { ...task, executor: confine(task.executor) } : task)),
    executor: launch.executor && confine(launch.executor),
  });
}

/** An Apache Mesos agent would resolve a reference with its own permissions. */
function secretProblem({ command, container }: TaskInfo | ExecutorInfo): string | undefined {
  let name: string | undefined;
  withExecutorSecrets({ executor_id: { value: "" }, command, container }, (secret) => {
    name ??= secret.reference?.name;
    return secret;
  });
  return name === undefined ? undefined : `it refers to the secret '${name}', but a team's framework must pass secrets by value`;
}

/** Tasks with the same label share a virtual IP, so a label could divert the traffic of another team. */
function virtualIpProblem(
  { frameworks }: MasterState,
  { info }: FrameworkRecord,
  found: FoundPolicy,
  { labels, discovery }: TaskInfo,
): string | undefined {
  const values = [
    ...(labels?.labels ?? []).filter(({ key }) => /^vip_port/i.test(key)).map(({ value = "" }) => value.split("://")[1] ?? ""),
    ...(discovery?.ports?.ports ?? [])
      .flatMap((port) => port.labels?.labels ?? [])
      .flatMap(({ key, value = "" }) => (/^vip/i.test(key) ? value : [])),
  ];
  if (values.length === 0) return undefined;
  // The DNS name of a virtual IP ends with the name of its framework.
  const lastLabel = (name: string): string | undefined =>
    name
      .toLowerCase()
      .replace(/[^a-z0-9.]/g, "")
      .split(".")
      .findLast(Boolean);
  const hasNamesake = [...frameworks.values()].some(
    (other) => teamOf(other.info) !== teamOf(info) && lastLabel(other.info.name) === lastLabel(info.name),
  );
  const { virtual_ips } = found.policy;
  for (const [target = ""] of values.map((value) => value.split(":"))) {
    if (virtual_ips?.some((entry) => (entry.endsWith("%") ? target.startsWith(entry.slice(0, -1)) : entry === target))) continue;
    if (virtual_ips || /^[\d.]+$/.test(target))
      return `its team may not use the virtual IP ${target}. ${grantText(found, "virtual_ips", target)}`;
    if (hasNamesake)
      return `its virtual IP ${target} would be shared with a framework of the same name outside its team. Rename the framework`;
  }
  return undefined;
}
