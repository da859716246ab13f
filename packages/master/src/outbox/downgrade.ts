import { toPreRefinement } from "@mesolite/resources";
import type { Offer, Resource, TaskInfo } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";

/**
 * Converts a task to the format that the agent supports. Old agents support neither allocation roles nor refined reservations.
 */
export function taskForAgent(agent: Pick<AgentRecord, "capabilities">, task: TaskInfo): TaskInfo {
  if (agent.capabilities.has("MULTI_ROLE") && agent.capabilities.has("RESERVATION_REFINEMENT")) return task;
  const resources = resourcesFor(agent.capabilities, task.resources ?? []);
  const { executor } = task;
  if (!executor) return { ...task, resources };
  return { ...task, resources, executor: { ...executor, resources: resourcesFor(agent.capabilities, executor.resources ?? []) } };
}

/**
 * Converts resources for a peer that lacks the MULTI_ROLE or RESERVATION_REFINEMENT capability. A peer without
 * RESERVATION_REFINEMENT is never sent refined reservations.
 */
function resourcesFor(capabilities: ReadonlySet<string>, resources: readonly Resource[]): readonly Resource[] {
  const withRoles = capabilities.has("MULTI_ROLE") ? resources : withoutAllocation(resources);
  if (capabilities.has("RESERVATION_REFINEMENT")) return withRoles;
  return toPreRefinement(withRoles) ?? withRoles;
}

/** Converts an offer to the format that its framework supports. */
export function offerFor(capabilities: ReadonlySet<string>, offer: Offer): Offer {
  const shown = { ...offer, resources: resourcesFor(capabilities, offer.resources ?? []) };
  if (capabilities.has("MULTI_ROLE")) return shown;
  const { allocation_info: _, ...withoutRole } = shown;
  return withoutRole;
}

function withoutAllocation(resources: readonly Resource[]): readonly Resource[] {
  return resources.map((resource) => {
    const { allocation_info: _, ...rest } = resource;
    return rest;
  });
}
