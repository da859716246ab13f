import { type Resources, sumResources, toEndpoint } from "@mesolite/resources";
import { isTerminal, type master } from "@mesolite/wire";
import { type FrameworkRecord, isConnected } from "../state/index.ts";
import { timeInfo } from "../state/task-status.ts";
import type { FrameworkSnapshot } from "./cluster-snapshot.ts";
import { sumHeld } from "./sum-held.ts";

/** A framework as GET_FRAMEWORKS shows it. */
export function frameworkMessage(snapshot: FrameworkSnapshot): master.Response_GetFrameworks_Framework {
  const { framework, unregisteredAtMs, offers, inverseOffers } = snapshot;
  const ended = unregisteredAtMs !== undefined;
  return {
    ...description(framework, ended),
    unregistered_time: ended ? timeInfo(unregisteredAtMs) : undefined,
    offers: offers.map((offer) => offer.offer),
    inverse_offers: inverseOffers,
    allocated_resources: toEndpoint(sumHeld(heldResources(snapshot))),
    offered_resources: toEndpoint(sumResources(offers.map((offer) => offer.resources))),
    offer_constraints: framework.offerConstraints ?? {},
  };
}

/** A framework as events tell of it: without its resources, offers and constraints. */
export function frameworkEventMessage(framework: FrameworkRecord): master.Response_GetFrameworks_Framework {
  return { ...description(framework, false), unregistered_time: timeInfo(0) };
}

function description(framework: FrameworkRecord, ended: boolean): master.Response_GetFrameworks_Framework {
  return {
    framework_info: framework.info,
    active: !ended && framework.phase === "active",
    connected: !ended && isConnected(framework),
    recovered: !ended && framework.phase === "recovered",
    registered_time: timeInfo(framework.registeredAtMs),
    reregistered_time: timeInfo(framework.reregisteredAtMs ?? framework.registeredAtMs),
  };
}

function* heldResources(snapshot: FrameworkSnapshot): Generator<Resources, void, undefined> {
  for (const task of snapshot.active) if (!isTerminal(task.state)) yield task.resources;
  for (const executor of snapshot.executors) yield executor.resources;
}
