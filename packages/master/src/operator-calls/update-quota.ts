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

/** UPDATE_QUOTA: all or nothing. A config without guarantees and limits removes the role's quota. */
export function updateQuota(turn: Turn, call: master.Call_UpdateQuota): OperatorResponse {
  const { quota_configs: configs = [], force = false } = call;
  const problem = configsProblem(configs, turn.state.flags.roles);
  if (problem !== undefined) return { status: 400, sentence: problem };
  const next = new Map(turn.state.quotas);
  for (const config of configs) {
    if (isDefault(config)) next.delete(config.role);
    else next.set(config.role, config);
  }
  const conflict = force ? undefined : (lowLimitsProblem(turn, configs) ?? overcommitProblem(turn.allocator.capacity, next));
  if (conflict !== undefined) return { status: 400, sentence: conflict };
  applyQuota(turn, configs);
  return { status: 200 };
}

/** Stores configs that are known to be right, and lets them count. */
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

/** A config in the allocator's form. */
export function allocatorQuota(config: quota.QuotaConfig): Quota {
  return { guarantees: guaranteesOf(config), limits: limitsOf(config) };
}

/** A guarantee of 0 is none; a limit of 0 is one. */
function isDefault(config: quota.QuotaConfig): boolean {
  return guaranteesOf(config).size === 0 && limitsOf(config).size === 0;
}

/** What is wrong with the configs of one UPDATE_QUOTA whatever the cluster has, or undefined. */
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
  // The headroom would count its guarantee beside its parent's. Mesos refuses it too.
  if (role.includes("/")) return `Invalid quota: role '${role}' is nested, and only top-level roles can have a quota`;
  if (mayHaveRole(accepted, role)) return undefined;
  return `Invalid quota: role '${role}' is not in the list of --roles that this master accepts`;
}

/** Mesos's bounds: an exabyte, counted in MiB, and of everything else a trillion. */
const mostMiB = 1024 ** 4;
const mostOfOthers = 1e12;

function amountsProblem(config: quota.QuotaConfig): string | undefined {
  const { role, guarantees = {}, limits = {} } = config;
  for (const [name, { value }] of [...Object.entries(guarantees), ...Object.entries(limits)]) {
    const most = name === "mem" || name === "disk" ? mostMiB : mostOfOthers;
    if (!(value >= 0 && value <= most)) {
      return `Invalid quota for role '${role}': ${name} is ${value}, expected a number from 0 to ${most}`;
    }
  }
  if (withinLimits(guaranteesOf(config), limitsOf(config))) return undefined;
  return `Invalid quota for role '${role}': its guarantees exceed its limits`;
}

/** A limit below what the role consumes cannot be kept. Clients of Mesos look for the two amounts in this sentence. */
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

/** Guarantees beyond what all agents together have cannot be kept. What may be revoked guarantees nothing. */
export function overcommitProblem(capacity: Quantities, quotas: ReadonlyMap<string, quota.QuotaConfig>): string | undefined {
  let promised: Quantities = new Map();
  for (const config of quotas.values()) promised = addQuantities(promised, guaranteesOf(config));
  if (quantitiesContain(capacity, promised)) return undefined;
  return (
    `Invalid quota: the total guarantees of all roles, '${textOf(promised)}', exceed the cluster's capacity, ` +
    `'${textOf(capacity)}' (use 'force' to override this check)`
  );
}

/** `cpus:3; mem:128` */
function textOf(quantities: ReadonlyMap<string, number>): string {
  const amounts = Object.entries(quantitiesToNumbers(quantities)).sort(([a], [b]) => (a < b ? -1 : 1));
  return amounts.map(([name, amount]) => `${name}:${amount}`).join("; ");
}
