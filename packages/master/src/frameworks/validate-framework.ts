import { idProblem } from "@mesolite/base";
import { validateRole } from "@mesolite/resources";
import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import { constraintProblem } from "../offers/constraints.ts";
import { type MasterFlags, mayHaveRole } from "../state/flags.ts";
import { capabilitiesOf, maxFailoverTimeoutSeconds, rolesOf } from "../state/framework-info.ts";

/** The fields of SUBSCRIBE and UPDATE_FRAMEWORK that are validated the same way. */
export type FrameworkSettings = Pick<scheduler.Call_Subscribe, "framework_info" | "suppressed_roles" | "offer_constraints">;

/** Returns an error if the framework's settings are invalid. Authorization is checked separately. */
export function frameworkProblem(flags: MasterFlags, settings: FrameworkSettings): string | undefined {
  const info = settings.framework_info;
  return (
    frameworkIdProblem(info) ??
    rolesProblem(info) ??
    offerFiltersProblem(info) ??
    failoverTimeoutProblem(info) ??
    referencedRolesProblem(settings) ??
    constraintProblem(settings.offer_constraints, flags.offerConstraintsMaxProgramSize) ??
    flagsProblem(flags, info)
  );
}

function frameworkIdProblem(info: FrameworkInfo): string | undefined {
  const id = info.id?.value ?? "";
  const problem = id === "" ? undefined : idProblem(id);
  return problem && `'FrameworkInfo.id' is invalid: ${problem}`;
}

/**
 * The maximum number of roles per framework (specific to Mesolite). Each role costs about 4 µs when the framework is added,
 * updated or removed. Real frameworks have a few hundred roles.
 */
const maxRoles = 5_000;

function rolesProblem(info: FrameworkInfo): string | undefined {
  const multiRole = capabilitiesOf(info).has("MULTI_ROLE");
  if (multiRole && info.role !== undefined)
    return "'FrameworkInfo.role' must not be set when the framework is MULTI_ROLE capable";
  if (!multiRole && (info.roles ?? []).length > 0) {
    return "'FrameworkInfo.roles' must not be set when the framework is not MULTI_ROLE capable";
  }
  const roles = rolesOf(info);
  if (roles.length > maxRoles) return `'FrameworkInfo.roles' has ${roles.length} roles, more than the limit of ${maxRoles}`;
  const duplicate = firstDuplicate(roles);
  if (duplicate !== undefined) return `'FrameworkInfo.roles' contains duplicate items: ${duplicate}`;
  const field = multiRole ? "roles" : "role";
  const problem = roles.map(validateRole).find((error) => error !== undefined);
  return problem && `'FrameworkInfo.${field}' contains an invalid role: ${problem}`;
}

/** Returns only the first duplicate, because there can be many. */
function firstDuplicate(items: readonly string[]): string | undefined {
  const seen = new Set<string>();
  return items.find((item) => seen.size === seen.add(item).size);
}

/**
 * The maximum number of quantities in a framework's offer filters, summed over all roles (specific to Mesolite). A useful filter
 * needs only a few.
 */
const maxFilterQuantities = 1000;

function offerFiltersProblem(info: FrameworkInfo): string | undefined {
  let amounts = 0;
  for (const [role, { min_allocatable_resources: minimum }] of Object.entries(info.offer_filters ?? {})) {
    for (const { quantities = {} } of minimum?.quantities ?? []) {
      const entries = Object.entries(quantities);
      if (entries.length === 0)
        return `'FrameworkInfo.offer_filters' of role '${role}' contains an empty set of resource quantities`;
      amounts += entries.length;
      const wrong = entries.find(([, { value }]) => !(value >= 0 && Number.isFinite(value)));
      if (wrong === undefined) continue;
      const [name, { value }] = wrong;
      return `'FrameworkInfo.offer_filters' of role '${role}' is invalid: '${name}' is ${value}, expected a non-negative number`;
    }
  }
  if (amounts <= maxFilterQuantities) return undefined;
  return `'FrameworkInfo.offer_filters' has ${amounts} quantities, more than the limit of ${maxFilterQuantities}`;
}

function failoverTimeoutProblem(info: FrameworkInfo): string | undefined {
  const seconds = info.failover_timeout ?? 0;
  if (seconds >= 0 && seconds <= maxFailoverTimeoutSeconds) return undefined;
  return `'FrameworkInfo.failover_timeout' is ${seconds}: expected seconds from 0 to ${maxFailoverTimeoutSeconds.toExponential(1)}`;
}

function referencedRolesProblem(settings: FrameworkSettings): string | undefined {
  const roles = new Set(rolesOf(settings.framework_info));
  const suppressed = settings.suppressed_roles?.find((role) => !roles.has(role));
  if (suppressed !== undefined) return `Suppressed role '${suppressed}' is not one of the framework's roles`;
  const constrained = Object.keys(settings.offer_constraints?.role_constraints ?? {}).find((role) => !roles.has(role));
  return constrained === undefined
    ? undefined
    : `Offer constraints are given for role '${constrained}', which is not one of the framework's roles`;
}

function flagsProblem(flags: MasterFlags, info: FrameworkInfo): string | undefined {
  if (!flags.rootSubmissions && info.user === "root") {
    return "User 'root' is not allowed to run frameworks without --root_submissions set";
  }
  const unknownRole = rolesOf(info).find((role) => !mayHaveRole(flags.roles, role));
  return unknownRole === undefined ? undefined : `Role '${unknownRole}' is not in the list of --roles that this master accepts`;
}
