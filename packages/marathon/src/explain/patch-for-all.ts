import type { Patch } from "@mesolite/api";
import type { ScalarName } from "../matching/match-offer.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
import type { FitChange } from "../matching/smallest-fit.ts";
import { capacityBounds, strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";

/** An agent that cannot run one more instance, and the patch that would let the instance fit. */
interface AgentMismatch {
  readonly agentId: string;
  readonly changes: readonly FitChange[];
  readonly patch?: Patch | undefined;
}

type ScalarChange = Extract<FitChange, { kind: "scalar" }>;

/** The granularity of suggestions: hundredths of a CPU, and whole units of the other resources. */
const unit: Readonly<Record<ScalarName, number>> = { cpus: 0.01, mem: 1, disk: 1, gpus: 1, network_bandwidth: 1 };

/**
 * The lower limit for suggested resource reductions, as a fraction of what the app requests. An app is unlikely to work with
 * less. If a larger reduction would be needed, the advice is to run fewer instances.
 */
const minFraction = 0.5;

/**
 * Returns a patch that would let all instances of an app run, based on the last offers. A patch computed for a single agent is
 * not enough: it only makes the next instance fit there, whereas a new definition applies to every instance.
 * @param target the agent that the advice is for
 * @param all every agent that sent an offer
 * @param placed the running instances, whose resources the app can reuse
 */
export function patchForAll(
  app: App,
  target: AgentMismatch,
  all: readonly AgentMismatch[],
  placed: readonly PlacedInstance[],
): Patch | undefined {
  // The definition of an `onEveryAgent` app does not set an instance count, so the patch for this one agent is enough.
  if (app.onEveryAgent) return target.patch;
  const patch = wholePatch(app, target, all, placed);
  // Suggest no resource changes for a pod, because only its owner can decide which container should get less.
  return app.pod && patch?.instances === undefined ? undefined : patch;
}

function wholePatch(
  app: App,
  { changes, patch }: AgentMismatch,
  all: readonly AgentMismatch[],
  placed: readonly PlacedInstance[],
): Patch | undefined {
  const amounts = changes.filter((change) => change.kind === "scalar");
  if (amounts.length === 0 || changes.some(({ kind }) => kind === "ports" || kind === "maintenance")) return patch;
  const lowered = amounts.map((change) => ({ change, to: loweredAmount(app, change, all, placed) }));
  const isFair = lowered.every(({ change, to = 0 }) => to >= change.wanted * minFraction);
  if (placed.length > 0 && !isFair) return { instances: placed.length };
  if (patch === undefined || lowered.some(({ to }) => to === undefined)) return undefined;
  return { ...patch, ...Object.fromEntries(lowered.map(({ change, to }) => [fieldOf(change.resource), to])) };
}

/** Returns the field of a definition that requests a resource. */
export function fieldOf(resource: ScalarName): "cpus" | "mem" | "disk" | "gpus" | "networkBandwidth" {
  return resource === "network_bandwidth" ? "networkBandwidth" : resource;
}

/**
 * Returns the largest per-instance amount of a resource that lets all instances fit. Two conditions must hold. First, all
 * instances must fit into the agents' free resources plus the resources that the app already uses. Second, the first new
 * instances must fit into the free resources alone, because an update cannot stop an old instance until enough other instances
 * are ready.
 */
function loweredAmount(
  app: App,
  { resource, wanted }: ScalarChange,
  all: readonly AgentMismatch[],
  placed: readonly PlacedInstance[],
): number | undefined {
  const free = new Map(all.map(({ agentId, changes }) => [agentId, offeredOf(changes, resource) ?? wanted]));
  const capacity = new Map(free);
  for (const { agent } of placed) if (agent) capacity.set(agent.agentId, (capacity.get(agent.agentId) ?? 0) + wanted);
  const { minHealthy } = capacityBounds(app.instances, strategyOf(app), placed.length);
  const first = Math.min(app.instances, Math.max(1, minHealthy + 1 - placed.length));
  const isEnough = (amount: number): boolean =>
    instancesThatFit(capacity, amount) >= app.instances && instancesThatFit(free, amount) >= first;
  const step = unit[resource];
  let [enough, tooMuch] = [0, Math.ceil(wanted / step)];
  while (enough + 1 < tooMuch) {
    const middle = Math.floor((enough + tooMuch) / 2);
    if (isEnough(middle * step)) enough = middle;
    else tooMuch = middle;
  }
  return enough === 0 ? undefined : Math.round(enough * step * 1000) / 1000;
}

function offeredOf(changes: readonly FitChange[], resource: ScalarName): number | undefined {
  const found = changes.find((change): change is ScalarChange => change.kind === "scalar" && change.resource === resource);
  return found?.offered;
}

function instancesThatFit(among: ReadonlyMap<string, number>, amount: number): number {
  return [...among.values()].reduce((sum, all) => sum + Math.floor(all / amount + 1e-9), 0);
}
