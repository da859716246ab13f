import { fromMillis, quantitiesOf, type Resources, topLevelRole } from "@mesolite/resources";
import type { AgentTraits } from "./agent-table.ts";
import {
  consider,
  extraAmount,
  type Evaluation,
  type QuotaHolder,
  type QuotaState,
  type Verdict,
  type PoolView,
} from "./consider.ts";
import type { FrameworkSpec, FrameworkTraits } from "./framework.ts";
import { isUnsatisfied, missingOf } from "./guarantees.ts";
import type { Hold, Pool } from "./pool.ts";
import { ResourceIndex } from "./resource-index.ts";
import { quotaOwnerOf } from "./role-tree.ts";

/** Amounts of resources by name, in their own unit: CPUs, MiB, GPUs, ports. */
export type AmountsByName = Readonly<Record<string, number>>;

/** One change that is needed for an agent to be offered. Times are epoch milliseconds. */
export type OfferChange =
  | { readonly kind: "activateAgent" }
  | { readonly kind: "relaxOfferConstraints" }
  /** The agent needs this much more free capacity. The capacity can be gained by releasing, unreserving or adding resources. */
  | { readonly kind: "free"; readonly amounts: AmountsByName }
  /** Like `free`, but the agent's `total` is below the framework's minimum (`least`), so freeing resources is not enough. */
  | {
      readonly kind: "enlarge";
      readonly amounts: AmountsByName;
      readonly least: AmountsByName;
      readonly total: AmountsByName;
    }
  | { readonly kind: "frameworkCapabilities"; readonly capabilities: readonly FrameworkCapability[] }
  | { readonly kind: "agentCapability"; readonly capability: "MULTI_ROLE" | "HIERARCHICAL_ROLE" }
  | { readonly kind: "raiseLimit"; readonly role: string; readonly amounts: AmountsByName }
  /** The guarantees of other roles must be lowered by these amounts. Any role with an unsatisfied guarantee can contribute. */
  | { readonly kind: "lowerGuarantees"; readonly amounts: AmountsByName }
  /** Wait until the hold on the agent ends. */
  | { readonly kind: "awaitHold" }
  /** Wait for the filter to expire. Reviving the framework has the same effect. */
  | { readonly kind: "wait"; readonly untilMs: number };

export type FrameworkCapability =
  | "GPU_RESOURCES"
  | "REGION_AWARE"
  | "SHARED_RESOURCES"
  | "REVOCABLE_RESOURCES"
  | "RESERVATION_REFINEMENT";

/** Required amounts in thousandths, each with the resource's column number (`r`) and name. */
type Needs = readonly { readonly r: number; readonly name: string; readonly millis: number }[];

/** A hypothetical pool with one agent and one client, both at index 0, in which changes are tried out. */
interface Scenario {
  world: PoolView;
  quota: QuotaState;
  readonly columns: number[][];
  readonly headroom: number[];
  readonly evaluation: Evaluation;
  ignoresFilters: boolean;
}

/**
 * The maximum number of steps in the search for changes. Each step removes one reason for not offering the agent, and the number
 * of reasons is small. A step is repeated only as a last resort, for indivisible resources.
 */
const maxSteps = 10;

/**
 * Returns the smallest set of changes after which the agent would be offered to the client. The set is empty if the agent would
 * already be offered. The search applies one change at a time to a hypothetical pool and calls `consider` again after each
 * change.
 */
export function smallestChanges(
  pool: Pool,
  nowMs: number,
  quota: QuotaState,
  row: number,
  client: number,
): readonly OfferChange[] {
  const changes: OfferChange[] = [];
  if (pool.agents.active[row] !== true) changes.push({ kind: "activateAgent" });
  const scenario = makeScenario(pool, nowMs, quota, row, client);
  for (let step = 0; step < maxSteps; step++) {
    const verdict = decide(scenario);
    if (verdict === "offer") break;
    const isRepeated = changes.some(({ kind }) => kind === "raiseLimit" || kind === "lowerGuarantees");
    const made = change(pool, row, scenario, verdict, isRepeated);
    if (made.length === 0) break;
    for (const one of made) merge(changes, one);
  }
  return isWithheld(scenario, pool.holds?.get(row)) ? [{ kind: "awaitHold" }, ...changes] : changes;
}

/** Whether the hold would still prevent an offer after the changes in the scenario. */
function isWithheld(scenario: Scenario, hold: Hold | undefined): boolean {
  if (hold === undefined) return false;
  scenario.world = { ...scenario.world, holds: new Map([[0, hold]]) };
  return hold.isClosed || decide(scenario) !== "offer";
}

/** Evaluates as a round does, starting with the guarantees stage if the role's guarantee is unsatisfied. */
function decide(scenario: Scenario): Verdict {
  const { world, quota, evaluation } = scenario;
  const node = world.clients.node[0] as QuotaHolder;
  quota.stage = isUnsatisfied(node) ? "guarantees" : "everything";
  const verdict = consider(world, quota, 0, 0, evaluation);
  if (verdict !== "guarantee") return verdict;
  quota.stage = "everything";
  return consider(world, quota, 0, 0, evaluation);
}

function makeScenario(pool: Pool, nowMs: number, quota: QuotaState, row: number, client: number): Scenario {
  const { agents, clients, filters, names, options } = pool;
  const node = clients.node[client] as QuotaHolder;
  const { path, isPreemptible } = node;
  const { reserved, spent, guarantee, limit } = quotaOwnerOf(node);
  // The hypothetical pool also needs columns for resources that the client requires but that no agent has yet.
  const scenarioNames = new ResourceIndex(names.names);
  const minAllocatable = clients.minAllocatable[client]!.map((least) =>
    least.map(([, millis, name]) => [scenarioNames.numberOf(name), millis, name] as const),
  );
  const columns = scenarioNames.names.map((_, r) => [agents.free.columns[r]?.[row] ?? 0]);
  const headroom = [...pool.headroom];
  const scenario: Scenario = {
    columns,
    headroom,
    quota: { stage: "everything", required: [...quota.required] },
    evaluation: { want: new Float64Array(scenarioNames.names.length), extras: [], clippedBy: undefined, filter: undefined },
    ignoresFilters: false,
    world: {
      options,
      names: scenarioNames,
      headroom,
      agents: {
        ids: [agents.ids[row]],
        free: { columns },
        extras: [agents.extras[row] as Resources],
        hasGpus: [agents.hasGpus[row] === true],
        traits: [agents.traits[row] as AgentTraits],
        offeredShared: [agents.offeredShared[row]],
      },
      clients: {
        node: [{ path, reserved, spent, guarantee, isPreemptible, limit: [...limit] }],
        framework: [{ spec: clients.framework[client]!.spec }],
        minAllocatable: [minAllocatable],
      },
      filters: {
        blocking: (_client, _agent, want, extras) =>
          scenario.ignoresFilters ? undefined : filters.lastBlocking(client, row, want, extras, nowMs),
      },
    },
  };
  return scenario;
}

/** Applies and returns the change that removes one reason (`verdict`) for not offering the agent. */
function change(pool: Pool, row: number, scenario: Scenario, verdict: Verdict, isRepeated: boolean): OfferChange[] {
  const { spec } = scenario.world.clients.framework[0]!;
  switch (verdict) {
    case "constraint":
      setSpec(scenario, { ...spec, exclusion: undefined });
      return [{ kind: "relaxOfferConstraints" }];
    case "nothingFree":
    case "tooSmall":
      return free(pool, row, scenario, cheapest(pool, row, needsOf(scenario, scenario.evaluation)));
    case "gpus":
      return [allow(scenario, { gpuResources: true }, ["GPU_RESOURCES"])];
    case "region":
      return [allow(scenario, { regionAware: true }, ["REGION_AWARE"])];
    case "incapable":
      return enable(scenario);
    case "quotaLimit":
    case "headroom":
      return relaxQuota(pool, row, scenario, isRepeated);
    case "multiRole":
      setTraits(scenario, { multiRole: true });
      return [{ kind: "agentCapability", capability: "MULTI_ROLE" }];
    case "hierarchicalRole":
      setTraits(scenario, { hierarchicalRole: true });
      return [{ kind: "agentCapability", capability: "HIERARCHICAL_ROLE" }];
    case "filtered":
      return [wait(scenario)];
    default:
      return [];
  }
}

function setSpec(scenario: Scenario, spec: FrameworkSpec): void {
  const { world } = scenario;
  scenario.world = { ...world, clients: { ...world.clients, framework: [{ spec }] } };
}

function setTraits(scenario: Scenario, more: Partial<AgentTraits>): void {
  const { world } = scenario;
  const traits = [{ ...(world.agents.traits[0] as AgentTraits), ...more }];
  scenario.world = { ...world, agents: { ...world.agents, traits } };
}

function allow(scenario: Scenario, more: Partial<FrameworkTraits>, capabilities: readonly FrameworkCapability[]): OfferChange {
  const { spec } = scenario.world.clients.framework[0]!;
  setSpec(scenario, { ...spec, traits: { ...spec.traits, ...more } });
  return { kind: "frameworkCapabilities", capabilities };
}

const special = [
  ["SHARED_RESOURCES", { sharedResources: true }],
  ["REVOCABLE_RESOURCES", { revocableResources: true }],
  ["RESERVATION_REFINEMENT", { reservationRefinement: true }],
] as const satisfies readonly (readonly [FrameworkCapability, Partial<FrameworkTraits>])[];

/** Adds the smallest set of framework capabilities that allows some of the agent's resources to be offered. */
function enable(scenario: Scenario): OfferChange[] {
  const before = scenario.world;
  const subsets = [0b001, 0b010, 0b100, 0b011, 0b101, 0b110, 0b111];
  for (const subset of subsets) {
    const chosen = special.filter((_, i) => (subset & (1 << i)) !== 0);
    const made = allow(
      scenario,
      Object.assign({}, ...chosen.map(([, trait]) => trait)),
      chosen.map(([name]) => name),
    );
    if (consider(scenario.world, scenario.quota, 0, 0, scenario.evaluation) !== "incapable") return [made];
    scenario.world = before;
  }
  return [];
}

/**
 * The client's minimum allocatable resources are a list of alternatives. For each alternative, this function returns the amounts
 * that are missing from `evaluation`.
 */
function needsOf(scenario: Scenario, evaluation: Evaluation): Needs[] {
  const alternatives = scenario.world.clients.minAllocatable[0]!;
  // Without a minimum, the smallest possible amount of any resource is enough.
  if (alternatives.length === 0) return scenario.world.names.names.map((name, r) => [{ r, name, millis: 1 }]);
  const extras = new Map(quantitiesOf(evaluation.extras));
  for (const { name, ranges } of evaluation.extras) {
    for (const { begin, end } of ranges?.range ?? []) extras.set(name, (extras.get(name) ?? 0) + (end - begin + 1) * 1000);
  }
  return alternatives.map((alternative) =>
    alternative.flatMap(([r, millis, name]) => {
      const missing = millis - (evaluation.want[r] ?? 0) - (extras.get(name) ?? 0);
      return missing > 0 ? [{ r, name, millis: missing }] : [];
    }),
  );
}

/** Returns the alternative that needs the smallest fraction of the agent. */
function cheapest(pool: Pool, row: number, all: readonly Needs[]): Needs {
  const total = quantitiesOf(pool.agents.totals[row] as Resources);
  const cost = (needs: Needs): number => needs.reduce((sum, { name, millis }) => sum + millis / (total.get(name) ?? 1), 0);
  return all.reduce((best, needs) => (cost(needs) < cost(best) ? needs : best));
}

function free(pool: Pool, row: number, scenario: Scenario, needs: Needs): OfferChange[] {
  const resources = pool.agents.totals[row] as Resources;
  const total = quantitiesOf(resources);
  const isCounted = (name: string): boolean => resources.every((one) => one.name !== name || one.type === "SCALAR");
  const least = needs.map((need) => ({ ...need, millis: need.millis + amountIn(scenario.evaluation, need) }));
  const beyond = least.filter(({ name, millis }) => millis > (total.get(name) ?? 0) && isCounted(name));
  for (const { r, millis } of needs) {
    scenario.columns[r]![0]! += millis;
    while (scenario.headroom.length <= r) scenario.headroom.push(0);
    scenario.headroom[r]! += millis;
  }
  if (beyond.length === 0) return [{ kind: "free", amounts: byName(needs) }];
  const whole = beyond.map((need) => ({ ...need, millis: total.get(need.name) ?? 0 }));
  return [{ kind: "enlarge", amounts: byName(needs), least: byName(beyond), total: byName(whole) }];
}

function byName(needs: Needs): AmountsByName {
  return Object.fromEntries(needs.map(({ name, millis }) => [name, fromMillis(millis)]));
}

/** Raises the role's limit, lowers other roles' guarantees, or both, until something is left to offer. */
function relaxQuota(pool: Pool, row: number, scenario: Scenario, isRepeated: boolean): OfferChange[] {
  const clipped: Evaluation = { ...scenario.evaluation, want: scenario.evaluation.want.slice() };
  const whole = evaluateWithoutQuota(scenario);
  if (whole === "incapable") return enable(scenario);
  const alternatives = isRepeated
    ? [allClipped(scenario, whole, clipped)]
    : needsOf(scenario, clipped).filter((needs) => isAvailable(needs, whole, clipped));
  if (alternatives.length === 0) return [];
  const needs = cheapest(pool, row, alternatives);
  const wanted = needs.map((need) => ({ ...need, millis: need.millis + amountIn(clipped, need) }));
  return [...raiseLimit(scenario, wanted), ...lowerGuarantees(scenario, wanted)];
}

/** Returns the resources that would be offered if quota did not apply. */
function evaluateWithoutQuota({ world, evaluation }: Scenario): Evaluation | "incapable" {
  const node = { ...(world.clients.node[0] as QuotaHolder), limit: [] };
  const open: PoolView = { ...world, clients: { ...world.clients, node: [node] } };
  const whole: Evaluation = { ...evaluation, want: new Float64Array(evaluation.want.length) };
  const verdict = consider(open, { stage: "everything", required: [] }, 0, 0, whole);
  return verdict === "incapable" ? verdict : whole;
}

function amountIn(evaluation: Evaluation, { r, name }: { readonly r: number; readonly name: string }): number {
  return (evaluation.want[r] ?? 0) + extraAmount(evaluation.extras, name);
}

function isAvailable(needs: Needs, whole: Evaluation, clipped: Evaluation): boolean {
  return needs.every((need) => amountIn(whole, need) >= amountIn(clipped, need) + need.millis);
}

/**
 * Returns all amounts that quota removed from the offer. An indivisible disk that does not fit within the quota is removed
 * entirely, so the result includes the size of the whole disk.
 */
function allClipped({ world }: Scenario, whole: Evaluation, clipped: Evaluation): Needs {
  const all = world.names.names.map((name, r) => ({ r, name, millis: 0 }));
  return all
    .map((need) => ({ ...need, millis: amountIn(whole, need) - amountIn(clipped, need) }))
    .filter(({ millis }) => millis > 0);
}

function raiseLimit(scenario: Scenario, wanted: Needs): OfferChange[] {
  const node = scenario.world.clients.node[0] as QuotaHolder;
  const limit = node.limit as number[];
  const raised = wanted.flatMap(({ r, name, millis }) => {
    const consumed = (node.reserved[r] ?? 0) + (node.spent[r] ?? 0);
    const shortfall = millis + consumed - (limit[r] ?? Number.POSITIVE_INFINITY);
    if (shortfall <= 0) return [];
    limit[r]! += shortfall;
    return [{ r, name, millis: shortfall }];
  });
  return raised.length === 0 ? [] : [{ kind: "raiseLimit", role: topLevelRole(node.path), amounts: byName(raised) }];
}

function lowerGuarantees(scenario: Scenario, wanted: Needs): OfferChange[] {
  const { required } = scenario.quota;
  // A preemptible role may borrow the guarantees of other roles, so they never restrict it.
  if (required.length === 0 || scenario.world.clients.node[0]?.isPreemptible === true) return [];
  const lowered = wanted.flatMap(({ r, name, millis }) => {
    const own = scenario.quota.stage === "guarantees" ? missingOf(scenario.world.clients.node[0] as QuotaHolder, r) : 0;
    const shortfall = millis - own - ((scenario.headroom[r] ?? 0) - (required[r] ?? 0));
    if (shortfall <= 0) return [];
    required[r]! -= shortfall;
    return [{ r, name, millis: shortfall }];
  });
  return lowered.length === 0 ? [] : [{ kind: "lowerGuarantees", amounts: byName(lowered) }];
}

function wait(scenario: Scenario): OfferChange {
  const untilMs = scenario.evaluation.filter?.untilMs ?? 0;
  scenario.ignoresFilters = true;
  return { kind: "wait", untilMs };
}

/** Appends a change, or adds its amounts to an existing change of the same kind. */
function merge(changes: OfferChange[], made: OfferChange): void {
  const at = changes.findIndex(({ kind }) => kind === made.kind);
  const before = changes[at];
  if (before === undefined || !("amounts" in before) || !("amounts" in made)) {
    changes.push(made);
    return;
  }
  const amounts: Record<string, number> = { ...before.amounts };
  for (const [name, amount] of Object.entries(made.amounts)) amounts[name] = (amounts[name] ?? 0) + amount;
  changes[at] = { ...before, amounts };
}
