import type { Patch } from "@mesolite/api";
import type { ScalarName } from "../matching/match-offer.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
import type { FitChange } from "../matching/smallest-fit.ts";
import { capacityBounds, strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";

/** An agent that lacks something for one more instance, and the definition with which it would not. */
interface Misfit {
  readonly agentId: string;
  readonly changes: readonly FitChange[];
  readonly patch?: Patch | undefined;
}

type ScalarChange = Extract<FitChange, { kind: "scalar" }>;

/** What can be given in: hundredths of a CPU, and wholes of the rest. */
const unit: Readonly<Record<ScalarName, number>> = { cpus: 0.01, mem: 1, disk: 1, gpus: 1, network_bandwidth: 1 };

/** An app that gets by with less than this part of what it asks for would have said so. Fewer instances are the better advice then. */
const leastPart = 0.5;

/**
 * What to change of an app so that all its instances run, where the patch of one agent only lets the next one run there: a new definition
 * is for all of them. As far as the last offers tell.
 * @param misfit the agent that the advice is for
 * @param all every agent that offered
 * @param placed instances that run: their room is the app's to use again
 */
export function patchForAll(
  app: App,
  misfit: Misfit,
  all: readonly Misfit[],
  placed: readonly PlacedInstance[],
): Patch | undefined {
  if (app.onEveryAgent) return misfit.patch; // How many there are is no part of the definition.
  const patch = wholePatch(app, misfit, all, placed);
  // Which of a pod's containers is to have less is its owner's choice.
  return app.pod && patch?.instances === undefined ? undefined : patch;
}

function wholePatch(
  app: App,
  { changes, patch }: Misfit,
  all: readonly Misfit[],
  placed: readonly PlacedInstance[],
): Patch | undefined {
  const amounts = changes.filter((change) => change.kind === "scalar");
  if (amounts.length === 0 || changes.some(({ kind }) => kind === "ports" || kind === "maintenance")) return patch;
  const lowered = amounts.map((change) => ({ change, to: loweredAmount(app, change, all, placed) }));
  const isFair = lowered.every(({ change, to = 0 }) => to >= change.wanted * leastPart);
  if (placed.length > 0 && !isFair) return { instances: placed.length };
  if (patch === undefined || lowered.some(({ to }) => to === undefined)) return undefined;
  return { ...patch, ...Object.fromEntries(lowered.map(({ change, to }) => [fieldOf(change.resource), to])) };
}

/** The field of a definition that asks for a resource. */
export function fieldOf(resource: ScalarName): "cpus" | "mem" | "disk" | "gpus" | "networkBandwidth" {
  return resource === "network_bandwidth" ? "networkBandwidth" : resource;
}

/**
 * The largest amount with which every instance has a place. An agent has room for what is free there and for the app's own instances. But
 * these end only when more than the upgrade strategy asks for are ready: until then new ones have just what is free.
 */
function loweredAmount(
  app: App,
  { resource, wanted }: ScalarChange,
  all: readonly Misfit[],
  placed: readonly PlacedInstance[],
): number | undefined {
  const free = new Map(all.map(({ agentId, changes }) => [agentId, offeredOf(changes, resource) ?? wanted]));
  const room = new Map(free);
  for (const { agent } of placed) if (agent) room.set(agent.agentId, (room.get(agent.agentId) ?? 0) + wanted);
  const { minHealthy } = capacityBounds(app.instances, strategyOf(app), placed.length);
  const first = Math.min(app.instances, Math.max(1, minHealthy + 1 - placed.length));
  const isEnough = (amount: number): boolean => places(room, amount) >= app.instances && places(free, amount) >= first;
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

function places(among: ReadonlyMap<string, number>, amount: number): number {
  return [...among.values()].reduce((sum, all) => sum + Math.floor(all / amount + 1e-9), 0);
}
