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

/** The framework or operator that requests a conversion of an agent's resources. */
export interface Requester {
  readonly principal?: string | undefined;
  /** The role in which the resources were offered to the framework. Absent for an operator, who may reserve for any role. */
  readonly role?: string;
  readonly mayShare: boolean;
  /** An adopted framework may have reservations under its previous principal. */
  readonly isAdopted?: boolean;
}

/**
 * Returns an operation's effect on an agent, or an error if the operation is not possible on that agent. There is one function
 * per operation type, shared by frameworks and operators. The caller must check that the resources exist and are free.
 */
export type Convert = (agent: AgentRecord, operation: Offer_Operation, requester: Requester) => Result<Conversion>;

/** Wraps `convert` with checks that the resources are valid and allocated to the requester's role. */
export function checked(convert: Convert): Convert {
  return (agent, operation, requester) => {
    const resources = resourcesOfOperation(operation);
    if (resources.length === 0) return err("no resources are specified");
    const problem = validateResources(resources) ?? allocationProblem(resources, requester);
    return problem === undefined ? convert(agent, operation, requester) : err(problem);
  };
}

/**
 * Returns the operation with its resources in post-refinement format.
 * @param role the offer's role, which single-role frameworks omit from their resources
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

function allocationProblem(resources: readonly Resource[], { role }: Requester): string | undefined {
  const other = resources.find(({ allocation_info }) => allocation_info?.role !== role);
  return (
    other && `'${other.name}' is allocated to role '${other.allocation_info?.role}', but the offer is allocated to role '${role}'`
  );
}

/** A principal named in a reservation or volume must match the requester's. */
export function principalProblem(requester: Requester, named: string | undefined, field: string): string | undefined {
  if (requester.principal === undefined || named === undefined || named === requester.principal) return undefined;
  return `the request is from principal '${requester.principal}', but ${field} specifies principal '${named}'`;
}

/** A framework may reserve resources only for the role in which they were offered. */
export function roleProblem({ role }: Requester, resource: Resource): string | undefined {
  const wanted = reservationRole(resource);
  return role === undefined || wanted === role
    ? undefined
    : `resources offered to role '${role}' cannot be reserved for role '${wanted}'`;
}
