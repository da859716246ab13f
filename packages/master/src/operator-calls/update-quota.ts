import type { Quota } from "@mesolite/allocator";
import {
  addQuantities,
  type Quantities,
  quantitiesContain,
  quantitiesToNumbers,
  validateRole,
  withinLimits,
} from "@mesolite/resources";
import type { master, quota } from "@mesolite/wire";
import { erase, keys, putQuota } from "../registry/registry.ts";
import { mayHaveRole } from "../state/flags.ts";
import { log, persist, type Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";
import { consumedBy, guaranteesOf, limitsOf, rescindForQuota } from "./rescind-for-quota.ts";

/** UPDATE_QUOTA: applies all configs atomically. A config without guarantees and limits removes the role's quota. */
export function updateQuota(turn: Turn, call: master.Call_UpdateQuota): OperatorResponse {
  const { quota_configs: configs = [], force = false } = call;
  const problem = configsProblem(configs, turn.state.flags.roles);
  if (problem !== undefined) return { status: 400, message: problem };
  const next = new Map(turn.state.quotas);
  for (const config of configs) {
    if (isDefault(config)) next.delete(config.role);
    else next.set(config.role, config);
  }
  const conflict = force ? undefined : (lowLimitsProblem(turn, configs) ?? overcommitProblem(turn.allocator.capacity, next));
  if (conflict !== undefined) return { status: 400, message: conflict };
  applyQuota(turn, configs);
  return { status: 200 };
}

/** Stores and applies configs that have already been validated. */
export function applyQuota(turn: Turn, configs: readonly quota.QuotaConfig[]): void {
  persist(turn, ...configs.map((config) => (isDefault(config) ? erase(keys.quota(config.role)) : putQuota(config))));
  for (const config of configs) apply(turn, config);
  rescindForQuota(turn, configs);
}

function apply(turn: Turn, config: quota.QuotaConfig): void {
  const kept = isDefault(config) ? undefined : config;
  if (kept) turn.state.quotas.set(config.role, kept);
  else turn.state.quotas.delete(config.role);
  turn.allocator.updateQuota(config.role, allocatorQuota(config));
  log(turn, "info", `Quota of role '${config.role}' ${kept ? "updated" : "removed"} by an operator`);
}

/** Converts a config to the allocator's format. */
export function allocatorQuota(config: quota.QuotaConfig): Quota {
  return { guarantees: guaranteesOf(config), limits: limitsOf(config) };
}

/** Whether the config sets no quota. A guarantee of 0 is the same as no guarantee, but a limit of 0 is a real limit. */
function isDefault(config: quota.QuotaConfig): boolean {
  return guaranteesOf(config).size === 0 && limitsOf(config).size === 0;
}

/** Returns an error if the configs of an UPDATE_QUOTA are invalid regardless of the cluster's resources. */
export function configsProblem(
  configs: readonly quota.QuotaConfig[],
  accepted: readonly string[] | undefined,
): string | undefined {
  const seen = new Set<string>();
  for (const config of configs) {
    if (seen.has(config.role)) return `The request contains more than one quota for role '${config.role}'`;
    seen.add(config.role);
    const problem = quotaRoleProblem(config.role, accepted) ?? amountsProblem(config);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function quotaRoleProblem(role: string, accepted: readonly string[] | undefined): string | undefined {
  const problem = validateRole(role);
  if (problem !== undefined) return `Invalid quota: ${problem}`;
  // Reject quota on a nested role, as Mesos does. Its guarantee would be set aside twice: once for the role and once as part of
  // its parent's guarantee.
  if (role.includes("/")) return `Invalid quota: role '${role}' is nested, and only top-level roles can have a quota`;
  if (mayHaveRole(accepted, role)) return undefined;
  return `Invalid quota: role '${role}' is not in the list of --roles that this master accepts`;
}

/** The limits in Mesos: one exabyte (in MiB) for memory and disk, and one trillion for other resources. */
const maxMiB = 1024 ** 4;
const maxOtherAmount = 1e12;

function amountsProblem(config: quota.QuotaConfig): string | undefined {
  const { role, guarantees = {}, limits = {} } = config;
  for (const [name, { value }] of [...Object.entries(guarantees), ...Object.entries(limits)]) {
    const max = name === "mem" || name === "disk" ? maxMiB : maxOtherAmount;
    if (!(value >= 0 && value <= max)) {
      return `Invalid quota for role '${role}': ${name} is ${value}, expected a number from 0 to ${max}`;
    }
  }
  if (withinLimits(guaranteesOf(config), limitsOf(config))) return undefined;
  return `Invalid quota for role '${role}': its guarantees exceed its limits`;
}

/** Rejects a limit below the role's current consumption. Mesos clients match on the two amounts in this message. */
function lowLimitsProblem(turn: Turn, configs: readonly quota.QuotaConfig[]): string | undefined {
  for (const config of configs) {
    const limits = limitsOf(config);
    if (withinLimits(turn.allocator.chargedTo(config.role), limits)) continue;
    const consumed = consumedBy(turn, config.role);
    if (withinLimits(consumed, limits)) continue;
    return (
      `Invalid quota: Role '${config.role}' is already consuming '${textOf(consumed)}'; ` +
      `this is more than the requested limits '${textOf(limits)}' (use 'force' to override this check)`
    );
  }
  return undefined;
}

/** Rejects guarantees that exceed the cluster's total non-revocable resources. */
export function overcommitProblem(capacity: Quantities, quotas: ReadonlyMap<string, quota.QuotaConfig>): string | undefined {
  let guaranteed: Quantities = new Map();
  for (const config of quotas.values()) guaranteed = addQuantities(guaranteed, guaranteesOf(config));
  if (quantitiesContain(capacity, guaranteed)) return undefined;
  return (
    `Invalid quota: the total guarantees of all roles, '${textOf(guaranteed)}', exceed the cluster's capacity, ` +
    `'${textOf(capacity)}' (use 'force' to override this check)`
  );
}

/** Formats quantities as in `cpus:3; mem:128`. */
function textOf(quantities: ReadonlyMap<string, number>): string {
  const amounts = Object.entries(quantitiesToNumbers(quantities)).sort(([a], [b]) => (a < b ? -1 : 1));
  return amounts.map(([name, amount]) => `${name}:${amount}`).join("; ");
}
