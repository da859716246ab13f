import { type Resources, sumResources, toEndpoint } from "@mesolite/resources";
import { isTerminal, type master } from "@mesolite/wire";
import { driverPid } from "../state/framework.ts";
import { type FrameworkRecord, isConnected } from "../state/index.ts";
import { timeInfo } from "../state/task-status.ts";
import type { FrameworkSnapshot } from "./cluster-snapshot.ts";
import { sumHeld } from "./sum-held.ts";

/** Sums the resources of a framework's tasks and executors, in slices. */
export function allocatedResources(snapshot: FrameworkSnapshot): Generator<void, Resources, undefined> {
  return sumHeld(heldResources(snapshot));
}

/** Converts a framework to its GET_FRAMEWORKS format. */
export function frameworkMessage(snapshot: FrameworkSnapshot, allocated: Resources): master.Response_GetFrameworks_Framework {
  const { framework, unregisteredAtMs, offers, inverseOffers } = snapshot;
  const isCompleted = unregisteredAtMs !== undefined;
  return {
    ...description(framework, isCompleted),
    unregistered_time: isCompleted ? timeInfo(unregisteredAtMs) : undefined,
    offers: offers.map((offer) => offer.offer),
    inverse_offers: inverseOffers,
    allocated_resources: toEndpoint(allocated),
    offered_resources: toEndpoint(sumResources(offers.map((offer) => offer.resources))),
    offer_constraints: framework.offerConstraints ?? {},
  };
}

/** Converts a framework to the format used in events, without resources, offers and constraints. */
export function frameworkEventMessage(framework: FrameworkRecord): master.Response_GetFrameworks_Framework {
  return { ...description(framework, false), unregistered_time: timeInfo(0) };
}

function description(framework: FrameworkRecord, isCompleted: boolean): master.Response_GetFrameworks_Framework {
  return {
    framework_info: framework.info,
    active: !isCompleted && framework.phase === "active",
    connected: !isCompleted && isConnected(framework),
    recovered: !isCompleted && framework.phase === "recovered",
    registered_time: timeInfo(framework.registeredAtMs),
    reregistered_time: timeInfo(framework.reregisteredAtMs ?? framework.registeredAtMs),
    pid: driverPid(framework),
  };
}

function* heldResources(snapshot: FrameworkSnapshot): Generator<Resources, void, undefined> {
  for (const task of snapshot.active) if (!isTerminal(task.state)) yield task.resources;
  for (const executor of snapshot.executors) yield executor.resources;
}
