import { err, type Result } from "@mesolite/base";
import {
  type Conversion,
  reservationRole,
  type Resource,
  resourcesOfOperation,
  resourceToPostRefinement,
  validateResources,
} from "@mesolite/resources";
import type { Offer_Operation } from "@mesolite/wire";
import type { AgentRecord } from "../../state/agent.ts";
import { volumeSupportProblem } from "../../state/volume-support.ts";

/** Who wants resources of an agent converted. */
export interface Asker {
  readonly principal?: string | undefined;
  /** The role to which a framework was offered them; an operator may reserve for any. */
  readonly role?: string;
  readonly mayShare: boolean;
}

/**
 * What an operation would do on an agent, or why it is not to be had there. One function for each type, which frameworks and operators share.
 * Whether the resources are there, and free, is for whoever performs it to see.
 */
export type Convert = (agent: AgentRecord, operation: Offer_Operation, asker: Asker) => Result<Conversion>;

/** `convert` for operations whose resources are valid and marked with the asker's role. */
export function checked(convert: Convert): Convert {
  return (agent, operation, asker) => {
    const resources = resourcesOfOperation(operation);
    if (resources.length === 0) return err("no resources are specified");
    const problem = validateResources(resources) ?? allocationProblem(resources, asker) ?? volumeSupportProblem(agent, resources);
    return problem === undefined ? convert(agent, operation, asker) : err(problem);
  };
}

/**
 * The operation with its resources in today's form.
 * @param role of the offer: frameworks that have one role leave out that it is meant
 */
export function completeOperation(operation: Offer_Operation, role?: string): Offer_Operation {
  const mark = role === undefined ? {} : { allocation_info: { role } };
  const one = (given: Resource): Resource => {
    const resource = resourceToPostRefinement(given);
    return resource.allocation_info ? resource : { ...resource, ...mark };
  };
  const all = (resources: readonly Resource[] = []): readonly Resource[] => resources.map(one);
  const { type, id, reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = operation;
  return {
    type,
    id,
    reserve: reserve && { resources: all(reserve.resources), source: reserve.source && all(reserve.source) },
    unreserve: unreserve && { resources: all(unreserve.resources) },
    create: create && { volumes: all(create.volumes) },
    destroy: destroy && { volumes: all(destroy.volumes) },
    grow_volume: grow && { volume: one(grow.volume), addition: one(grow.addition) },
    shrink_volume: shrink && { ...shrink, volume: one(shrink.volume) },
  };
}

function allocationProblem(resources: readonly Resource[], { role }: Asker): string | undefined {
  const other = resources.find(({ allocation_info }) => allocation_info?.role !== role);
  return (
    other && `'${other.name}' is allocated to role '${other.allocation_info?.role}', but the offer is allocated to role '${role}'`
  );
}

/** Reservations and volumes bear the name of who made them. */
export function principalProblem(asker: Asker, named: string | undefined, field: string): string | undefined {
  if (asker.principal === undefined || named === undefined || named === asker.principal) return undefined;
  return `the request is from principal '${asker.principal}', but ${field} specifies principal '${named}'`;
}

/** Frameworks reserve for the role that they were offered the resources in. */
export function roleProblem({ role }: Asker, resource: Resource): string | undefined {
  const wanted = reservationRole(resource);
  return role === undefined || wanted === role
    ? undefined
    : `resources offered to role '${role}' cannot be reserved for role '${wanted}'`;
}
