import { isReserved, isRevocable, toPostRefinement, validateResources } from "@mesolite/resources";
import type { master, quota, Resource } from "@mesolite/wire";
import type { Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";
import { applyQuota, configsProblem, overcommitProblem } from "./update-quota.ts";

// Handles SET_QUOTA, a legacy call that predates quota limits. The requested guarantee is also used as the role's limit.
// UPDATE_QUOTA supersedes the legacy quota calls.

/** SET_QUOTA and POST /quota. The role must not have a quota yet. */
export function setQuota(turn: Turn, { quota_request: request }: master.Call_SetQuota): OperatorResponse {
  const { role = "", guarantee = [], force = false } = request;
  const { quotas, flags } = turn.state;
  const amounts = Object.fromEntries(guarantee.map(({ name, scalar }) => [name, { value: scalar?.value ?? 0 }]));
  const config: quota.QuotaConfig = { role, guarantees: amounts, limits: amounts };
  const problem =
    (request.role === undefined ? "QuotaInfo must specify a role" : undefined) ??
    guaranteeProblem(guarantee) ??
    configsProblem([config], flags.roles) ??
    (quotas.has(role) ? `Cannot set quota for role '${role}' which already has quota` : undefined);
  if (problem !== undefined) return { status: 400, message: `Failed to validate set quota request: ${problem}` };
  const conflict = force ? undefined : overcommitProblem(turn.allocator.capacity, new Map(quotas).set(role, config));
  if (conflict !== undefined) return { status: 409, message: conflict };
  applyQuota(turn, [config]);
  return { status: 200 };
}

/** REMOVE_QUOTA and DELETE /quota/ROLE. */
export function removeQuota(turn: Turn, { role }: master.Call_RemoveQuota): OperatorResponse {
  if (!turn.state.quotas.has(role)) return { status: 400, message: `Failed to remove quota: Role '${role}' has no quota set` };
  applyQuota(turn, [{ role }]);
  return { status: 200 };
}

function guaranteeProblem(guarantee: readonly Resource[]): string | undefined {
  if (guarantee.length === 0) return "QuotaInfo with empty 'guarantee'";
  const invalid = validateResources(guarantee);
  if (invalid !== undefined) return invalid;
  const names = new Set<string>();
  for (const resource of toPostRefinement(guarantee)) {
    const { name, type, disk } = resource;
    if (type !== "SCALAR") return `QuotaInfo must not include non-scalar resources such as '${name}'`;
    if (isReserved(resource)) return "QuotaInfo must not contain any ReservationInfo";
    if (disk !== undefined) return "QuotaInfo must not contain DiskInfo";
    if (isRevocable(resource)) return "QuotaInfo must not contain RevocableInfo";
    if (names.has(name)) return `QuotaInfo contains duplicate resource name '${name}'`;
    names.add(name);
  }
  return undefined;
}
