import type { Offer_Operation, Resource, scheduler, TaskInfo } from "@mesolite/wire";

/** Replaces the role `*` in a call, for a scheduler that subscribed with it and was given the role of its team. */
export function withTeamRole(call: scheduler.Call, team: string | undefined): scheduler.Call {
  if (team === undefined) return call;
  const roles = (given: readonly string[] | undefined): readonly string[] | undefined =>
    given?.map((role) => (role === "*" ? team : role));
  const one = (resource: Resource): Resource =>
    resource.allocation_info?.role === "*" ? { ...resource, allocation_info: { role: team } } : resource;
  const holder = <T extends Pick<TaskInfo, "resources">>(given: T): T => ({ ...given, resources: given.resources?.map(one) });
  const task = (given: TaskInfo): TaskInfo => ({ ...holder(given), executor: given.executor && holder(given.executor) });
  // Nothing can be reserved for `*`, so only launches name it.
  const operation = ({ launch, launch_group: group, ...rest }: Offer_Operation): Offer_Operation => ({
    ...rest,
    launch: launch && { task_infos: launch.task_infos?.map(task) },
    launch_group: group && { executor: holder(group.executor), task_group: { tasks: group.task_group.tasks?.map(task) } },
  });
  const { accept, request, revive, suppress } = call;
  return {
    ...call,
    accept: accept && { ...accept, operations: accept.operations?.map(operation) },
    request: request && { ...request, requests: request.requests?.map(holder) },
    revive: revive && { roles: roles(revive.roles) },
    suppress: suppress && { roles: roles(suppress.roles) },
  };
}
