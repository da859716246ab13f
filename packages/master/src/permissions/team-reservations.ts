/** A team's frameworks share their role with the team's apps, whose reservations and volumes only Marathon may touch. */
import { type Acls, isWithinPath, teamOf } from "@mesolite/http-api";
import { isReservedForApp, resourcesOfOperation } from "@mesolite/resources";
import type { Offer_Operation } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { operationPermissions } from "./operations.ts";
import { type Permission, permissionProblem } from "./permission.ts";

/**
 * Returns an error if a framework may not perform an operation other than a launch. A team's framework needs no rules for its own
 * reservations and volumes. Such rules would also open the operator API, which ignores quota.
 */
export function operationDenial(
  acls: Acls | undefined,
  { id, info }: FrameworkRecord,
  operation: Offer_Operation,
  agent: AgentRecord,
): string | undefined {
  const team = teamOf(info);
  const permissions = operationPermissions(operation, agent);
  if (team === undefined) return permissionProblem(acls, info.principal, permissions);
  if (resourcesOfOperation(operation).some((resource) => isReservedForApp(resource, id)))
    return "A team's framework cannot create or change the reservations and volumes of Marathon's apps";
  const isOwn = ({ action, object }: Permission): boolean =>
    action === "unreserve_resources" || action === "destroy_volumes"
      ? object === undefined || object === info.principal
      : isWithinPath(object, team);
  return permissionProblem(
    acls,
    info.principal,
    permissions.filter((permission) => !isOwn(permission)),
  );
}
