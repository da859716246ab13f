import {
  addToTotals,
  arrayParts,
  labelsJson,
  newTotals,
  quote,
  quoteAll,
  resourcesJson,
  type ResourceTotals,
  totalsJson,
} from "@mesolite/http-api";
import { isTerminal, jsonDouble, scheduler } from "@mesolite/wire";
import type { FrameworkSnapshot } from "../../snapshots/cluster-snapshot.ts";
import { driverPid, isConnected, type OfferRecord } from "../../state/index.ts";
import { seconds } from "./agent-json.ts";
import { executorJson, taskJson } from "./task-json.ts";

/** Returns the framework fields that `/state-summary` also has, without braces. */
export function frameworkSummaryMembers(snapshot: FrameworkSnapshot, used: ResourceTotals): string {
  const { framework } = snapshot;
  const { info } = framework;
  const isCompleted = snapshot.unregisteredAtMs !== undefined;
  const pid = driverPid(framework);
  let json = `"id":${quote(framework.id)},"name":${quote(info.name)}`;
  if (pid !== undefined) json += `,"pid":${quote(pid)}`;
  json += `,"used_resources":${totalsJson(used)},"offered_resources":${totalsJson(offeredTotals(snapshot))}`;
  json += `,"capabilities":${quoteAll(framework.capabilities)}`;
  json += `,"hostname":${quote(info.hostname ?? "")},"webui_url":${quote(info.webui_url ?? "")}`;
  json += `,"active":${!isCompleted && framework.phase === "active"},"connected":${!isCompleted && isConnected(framework)}`;
  return `${json},"recovered":${!isCompleted && framework.phase === "recovered"}`;
}

/** Yields a framework's JSON in chunks, one per task, offer and executor. */
export function* frameworkParts(snapshot: FrameworkSnapshot): Generator<string, void, undefined> {
  const { framework } = snapshot;
  const used = yield* usedTotals(snapshot);
  yield `{${frameworkSummaryMembers(snapshot, used)},${registrationMembers(snapshot, used)}`;
  yield ',"tasks":';
  yield* arrayParts(snapshot.active, taskJson);
  yield ',"unreachable_tasks":';
  yield* arrayParts(snapshot.unreachable, taskJson);
  yield ',"completed_tasks":';
  yield* arrayParts(snapshot.completed, taskJson);
  yield ',"offers":';
  yield* arrayParts(snapshot.offers, offerJson);
  yield ',"executors":';
  yield* arrayParts(snapshot.executors, executorJson);
  if (framework.info.labels !== undefined) yield `,"labels":${labelsJson(framework.info.labels)}`;
  yield `,"offer_constraints":${scheduler.OfferConstraints.toJsonText(framework.offerConstraints ?? {})}}`;
}

/**
 * `held` is the total resources of the framework's tasks and executors. This function modifies it by adding the offered
 * resources.
 */
function registrationMembers(snapshot: FrameworkSnapshot, held: ResourceTotals): string {
  const { framework, unregisteredAtMs = 0 } = snapshot;
  const { info, registeredAtMs, reregisteredAtMs = registeredAtMs } = framework;
  for (const offer of snapshot.offers) addToTotals(held, offer.resources);
  let json = `"user":${quote(info.user)},"failover_timeout":${jsonDouble(info.failover_timeout ?? 0)}`;
  json += `,"checkpoint":${info.checkpoint ?? false},"registered_time":${seconds(registeredAtMs)}`;
  json += `,"unregistered_time":${seconds(unregisteredAtMs)}`;
  if (info.principal !== undefined) json += `,"principal":${quote(info.principal)}`;
  json += `,"resources":${totalsJson(held)}`;
  if (reregisteredAtMs !== registeredAtMs) json += `,"reregistered_time":${seconds(reregisteredAtMs)}`;
  const multiRole = framework.capabilities.has("MULTI_ROLE");
  return json + (multiRole ? `,"roles":${quoteAll(framework.roles)}` : `,"role":${quote(framework.roles[0] ?? "*")}`);
}

/** The number of tasks to sum between two yields, which takes well under a millisecond. */
const tasksPerPause = 1_000;

/** Sums the resources of the framework's executors and non-terminal tasks. Yields only empty chunks, to let other work run. */
export function* usedTotals(snapshot: FrameworkSnapshot): Generator<string, ResourceTotals, undefined> {
  const totals = newTotals();
  for (const [i, task] of snapshot.active.entries()) {
    if (!isTerminal(task.state)) addToTotals(totals, task.resources);
    if (i % tasksPerPause === tasksPerPause - 1) yield "";
  }
  for (const executor of snapshot.executors) addToTotals(totals, executor.resources);
  return totals;
}

function offeredTotals(snapshot: FrameworkSnapshot): ResourceTotals {
  const totals = newTotals();
  for (const offer of snapshot.offers) addToTotals(totals, offer.resources);
  return totals;
}

/** An outstanding offer as `/state` shows it inside its framework. */
export function offerJson(offer: OfferRecord): string {
  const ids = `"id":${quote(offer.id)},"framework_id":${quote(offer.frameworkId)},"allocation_info":{"role":${quote(offer.role)}}`;
  return `{${ids},"slave_id":${quote(offer.agentId)},"resources":${resourcesJson(offer.resources)}}`;
}
