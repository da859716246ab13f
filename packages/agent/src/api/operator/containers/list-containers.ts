/** Handles GET_CONTAINERS. */
import type { ContainerResources, ContainerUsage } from "@mesolite/base";
import type { agent, ContainerID } from "@mesolite/wire";
import { containerResources } from "../../../containers/container-spec.ts";
import type { ApiContext } from "../../context.ts";
import { scopeOfContainer, userOfContainer } from "../../permissions/users.ts";
import { containerMessage, measurable, measuredStatistics } from "../../usage.ts";

type Container = agent.Response_GetContainers_Container;

export interface ContainerListing {
  readonly containerIds: readonly string[];
  readonly list: (usages: ReadonlyMap<string, ContainerUsage>) => readonly Container[];
}

/** Lists the containers of executors and command tasks. Nested and standalone containers are included only on request. */
export function listContainers(
  { show_nested: showsNested = false, show_standalone: showsStandalone = false }: agent.Call_GetContainers,
  context: ApiContext,
): ContainerListing {
  const { nowMs, viewer } = context;
  const executors = measurable(context);
  const all = innerContainers(context);
  const isVisible = ({ containerId, parent }: Inner): boolean =>
    viewer.seesAll ||
    (parent === undefined
      ? viewer.may("view_standalone_containers")
      : viewer.may("view_containers", userOfContainer(context, containerId), scopeOfContainer(context, containerId)));
  const inner = all.filter((one) => {
    return (showsNested || one.parent === undefined) && (showsStandalone || !one.isStandalone) && isVisible(one);
  });
  return {
    containerIds: [...executors, ...inner].map(({ containerId }) => containerId),
    list: (usages) => [
      ...executors.map((executor) => containerMessage(executor, usages.get(executor.containerId), nowMs)),
      ...inner.map((one) => innerMessage(one, all, usages.get(one.containerId), nowMs)),
    ],
  };
}

interface Inner {
  readonly containerId: string;
  readonly parent: string | undefined;
  readonly pid: number | undefined;
  /** Whether the container is standalone or nested in a standalone container. */
  readonly isStandalone: boolean;
  /** Undefined for a session, which shares the resources of its parent. */
  readonly resources: ContainerResources | undefined;
}

/** Returns the containers of grouped tasks and those launched through the API. */
function innerContainers({ state, called }: ApiContext): readonly Inner[] {
  const members = [...state.containers.values()].flatMap((owner): readonly Inner[] => {
    if (owner.kind !== "grouped" || owner.phase !== "running") return [];
    const { containerId, parentId, pid, task } = owner;
    return [{ containerId, parent: parentId, pid, isStandalone: false, resources: containerResources(task.info, 0) }];
  });
  const all = new Map((called?.running() ?? []).map((one) => [one.containerId, one]));
  const isStandalone = (id: string): boolean => {
    const one = all.get(id);
    return one !== undefined && (one.parent === undefined || isStandalone(one.parent));
  };
  return [
    ...members,
    ...[...all.values()].map(({ containerId, parent, pid, spec }) => ({
      containerId,
      parent,
      pid,
      isStandalone: isStandalone(containerId),
      resources: spec,
    })),
  ];
}

/**
 * As in Apache Mesos, the entry of a nested container has no framework or executor ID. Only the entry of the outermost container
 * has those IDs.
 */
function innerMessage(
  { containerId, parent, pid, resources }: Inner,
  all: readonly Inner[],
  usage: ContainerUsage | undefined,
  nowMs: number,
): Container {
  const container_id = idOf(containerId, parent, all);
  return {
    container_id,
    container_status: { container_id, executor_pid: pid },
    resource_statistics: measuredStatistics(resources, usage, nowMs),
  };
}

function idOf(value: string, parent: string | undefined, all: readonly Inner[]): ContainerID {
  if (parent === undefined) return { value };
  return { value, parent: idOf(parent, all.find(({ containerId }) => containerId === parent)?.parent, all) };
}
