import { err } from "@mesolite/base";
import { hasRefinedReservations, operationConversion } from "@mesolite/resources";
import { checked, type Convert, principalProblem, roleProblem } from "./conversions.ts";

/** RESERVE: keeps resources for a role, until somebody unreserves them. */
export const reserve: Convert = checked((agent, operation, asker) => {
  for (const resource of operation.reserve?.resources ?? []) {
    const problem =
      roleProblem(asker, resource) ??
      principalProblem(asker, resource.reservations?.at(-1)?.principal, "the reservation") ??
      (hasRefinedReservations(resource) && !agent.capabilities.has("RESERVATION_REFINEMENT")
        ? `agent ${agent.id} does not support reservation refinement`
        : undefined);
    if (problem !== undefined) return err(problem);
  }
  return operationConversion(operation);
});

/** UNRESERVE: the resources are everybody's again, or the role's above. */
export const unreserve: Convert = checked((_agent, operation) => operationConversion(operation));
