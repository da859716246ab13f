import { err } from "@mesolite/base";
import { hasRefinedReservations, operationConversion } from "@mesolite/resources";
import { checked, type Convert, principalProblem, roleProblem } from "./conversions.ts";

/** RESERVE: reserves resources for a role until they are unreserved. */
export const reserve: Convert = checked((agent, operation, requester) => {
  for (const resource of operation.reserve?.resources ?? []) {
    const problem =
      roleProblem(requester, resource) ??
      principalProblem(requester, resource.reservations?.at(-1)?.principal, "the reservation") ??
      (hasRefinedReservations(resource) && !agent.capabilities.has("RESERVATION_REFINEMENT")
        ? `agent ${agent.id} does not support reservation refinement`
        : undefined);
    if (problem !== undefined) return err(problem);
  }
  return operationConversion(operation);
});

/** UNRESERVE: returns the resources to the unreserved pool or to the parent reservation. */
export const unreserve: Convert = checked((_agent, operation) => operationConversion(operation));
