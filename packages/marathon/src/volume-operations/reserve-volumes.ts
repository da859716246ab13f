/**
 * Finds an agent for the new volumes, and reserves them together with the resources of their users.
 *
 * A team at its quota gets no offers. Marathon then finds the agent in the offers of its default role, and reserves through the
 * master's operator API, which ignores quota. It does so only for what replaces existing volumes and running tasks.
 */
import { must } from "@mesolite/base";
import { sumResources, unallocate } from "@mesolite/resources";
import type { master, Offer, Offer_Operation, Resource } from "@mesolite/wire";
import { agentOfOffer } from "../instances/provision.ts";
import { requestCleanup } from "../instances/volume-records.ts";
import { type Match, scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { AgentReservations } from "../messages.ts";
import type { AgentInfo } from "../model/instance.ts";
import type { Mismatch } from "../model/mismatch.ts";
import { holderOf, type ReservedVolume, volumeOf, volumesExcept, copyTimeOf } from "../model/reservation.ts";
import { instanceIdOf } from "../model/task-id.ts";
import { machineOf, partialCopiesOf, type VolumeOperationRecord, type VolumeSet } from "../model/volume-operation.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isOldCopy } from "../state/volume-state.ts";
import type { Turn } from "../turn.ts";
import { reserveFor } from "../volumes/reserve-operations.ts";
import { pollWithin } from "../volumes/track-named.ts";
import { homeOf, unfitText } from "./check-destination.ts";
import { discardCopies, endOperation, offerRequestId, stopRequestingOffers } from "./end-operation.ts";
import { type Fit, fitOffer } from "./fit-offer.ts";
import { enterStep, putMessage, putOperation } from "./put-operation.ts";
import { isAgentDown, originOf, subjectOf, usersOf } from "./volume-sets.ts";

/** Long enough for several rounds of offers. */
const searchTimeoutMs = 60_000;
/** The offers of the volumes' own role normally arrive within this time. */
const ownRoleMs = 1_000;
/** The master does not report a failed reservation, so one that has not appeared by then is made again. */
const confirmTimeoutMs = 15_000;
const confirmPollMs = 250;
const maxReservations = 4;
/** Old copies are retained, so a team could otherwise fill the disks beyond its quota. */
const maxOldCopiesPerInstance = 5;
/** About 10 ms of work. The other offers return after the next REVIVE. */
const maxFitsPerStep = 300;
const maxExamples = 3;

export function advanceReserving(turn: Turn, record: VolumeOperationRecord): void {
  const { state, nowMs } = turn;
  if (record.to && needsNoReservation(record)) return placeHostPaths(turn, record, record.to);
  const [copy] = partialCopiesOf(record);
  requestOffers(turn, record);
  if (!copy) {
    const message = searchText(state, record);
    const isOverdue = nowMs >= Math.max(record.sinceMs, state.startedAtMs) + searchTimeoutMs && !record.waitsForCapacity;
    if (isOverdue) endOperation(turn, record, "failed", message);
    else if (nowMs > record.sinceMs + 2 * ownRoleMs) putMessage(turn, record, message);
  } else if (nowMs < Math.max(record.retryAtMs ?? 0, state.startedAtMs + confirmTimeoutMs)) {
    pollWithin(turn, confirmPollMs);
  } else if (record.failures + 1 >= maxReservations) {
    endOperation(
      turn,
      record,
      "failed",
      `The master did not reserve the new volumes on ${machineOf(copy.agent)}. Its log has the reason`,
    );
  } else {
    discardCopies(turn, record);
    stopRequestingOffers(turn, record);
    const sets = record.sets.map((set) => ({ ...set, next: undefined }));
    putOperation(turn, { ...record, sets, holdId: undefined, failures: record.failures + 1, sinceMs: nowMs });
  }
}

function needsNoReservation({ sets }: VolumeOperationRecord): boolean {
  return sets.every(({ hostPath }) => hostPath);
}

function placeHostPaths(turn: Turn, record: VolumeOperationRecord, agent: AgentInfo): void {
  stopRequestingOffers(turn, record);
  enterStep(turn, { ...record, sets: record.sets.map((set) => placedOn(set, agent)) }, "copying");
}

function placedOn(set: VolumeSet, agent: AgentInfo): VolumeSet {
  return { ...set, next: { ...must(set.current, "the host path"), agent } };
}

function requestOffers(turn: Turn, record: VolumeOperationRecord): void {
  const { volumes, revive } = turn.state;
  for (const role of rolesOf(turn, record)) {
    const instanceId = offerRequestId(record, role);
    if (volumes.cleanups.has(instanceId)) continue;
    requestCleanup(turn, { instanceId, role, agent: record.to ?? { agentId: "", host: "", attributes: [] } });
    if (!record.sets[0]?.next && turn.nowMs <= record.sinceMs + 3 * ownRoleMs) revive.lastAtMs = -Infinity;
  }
}

function rolesOf({ state, nowMs }: Turn, record: VolumeOperationRecord): readonly string[] {
  const [first] = record.sets;
  const mayExceed = !first?.next && nowMs >= record.sinceMs + ownRoleMs && keepsSizes(record) && !hasManyOldCopies(state, record);
  return [first?.role ?? "", ...(mayExceed ? [state.config.mesosRole] : [])];
}

function keepsSizes({ sets }: VolumeOperationRecord): boolean {
  return sets.every(({ parts, current }) =>
    parts.every((part) =>
      current?.volumes.some(({ uuid, sizeMiB = Infinity }) => uuid === part.uuid && sizeMiB >= (part.sizeMiB ?? 0)),
    ),
  );
}

function hasManyOldCopies({ volumes, instances }: MarathonState, { sets }: VolumeOperationRecord): boolean {
  return sets.some(({ owner }) => {
    const owners = Math.max(
      1,
      instances.countWhere(owner, ({ reservation }) => reservation !== undefined),
    );
    return volumes.retained.ofApp(owner).filter(isOldCopy).length >= maxOldCopiesPerInstance * owners;
  });
}

function searchText(state: MarathonState, record: VolumeOperationRecord): string {
  const { id, to, kind } = record;
  const examples = [...(state.volumeOperations.mismatches.get(id) ?? [])].map(
    ([host, mismatches]) => `${to ? "" : `on ${host}, `}${mismatches.map(unfitText).join(", ")}`,
  );
  const subject = to ? `${machineOf(to)} has no room` : `No ${kind === "move" ? "other " : ""}agent has room`;
  const sentences = [`${subject} for the new volumes and their users: ${examples.join("; ") || "nothing was offered"}`];
  if (hasManyOldCopies(state, record)) sentences.push("If the team is at its quota, delete old copies of the volumes");
  else if (!keepsSizes(record)) sentences.push("The new volumes must also fit the team's quota");
  if (to && to.agentId === homeOf(record)?.agentId) sentences.push("If the agent is full, choose another with --to");
  return sentences.join(". ");
}

/** Lets the operations that are looking for an agent take new offers, before any app is matched against them. */
export function reserveFromOffers(turn: Turn, offers: readonly Offer[]): void {
  const { state } = turn;
  const { active, mismatches } = state.volumeOperations;
  if (active.size === 0) return;
  for (const { resources = [] } of offers) confirmReservations(turn, resources);
  const searching = [...active.values()].filter(({ step, sets }) => step === "reserving" && !sets[0]?.next);
  if (searching.length === 0) return;
  // The master offers a missing agent until it marks it as unreachable.
  const sorted = offers
    .filter(({ agent_id }) => !isAgentDown(state, agent_id.value))
    .sort((a, b) => freeMemory(b) - freeMemory(a));
  const share = Math.ceil(maxFitsPerStep / searching.length);
  for (const record of searching) {
    const roles = rolesOf(turn, record);
    const usable = sorted.filter(({ id, agent_id: { value }, allocation_info }) => {
      const isWanted = record.to ? value === record.to.agentId : record.kind !== "move" || value !== homeOf(record)?.agentId;
      return isWanted && state.offers.has(id.value) && roles.includes(allocation_info?.role ?? state.config.mesosRole);
    });
    // After the first attempt, start at a different offer each time, so that every agent gets its turn.
    const start = usable.length > share && mismatches.has(record.id) ? state.steps % usable.length : 0;
    for (const offer of [...usable.slice(start), ...usable.slice(0, start)].slice(0, share)) {
      const fit = fitOffer(turn, record, offer);
      if (fit.ok) {
        reserve(turn, record, offer, fit.value);
        break;
      }
      const examples = mismatches.get(record.id) ?? new Map<string, readonly Mismatch[]>();
      const machine = machineOf(agentOfOffer(offer));
      if (examples.size < maxExamples || examples.has(machine)) mismatches.set(record.id, examples.set(machine, fit.error));
    }
  }
}

function freeMemory({ resources = [] }: Offer): number {
  return resources.find(({ name, reservations = [] }) => name === "mem" && reservations.length === 0)?.scalar?.value ?? 0;
}

function reserve(turn: Turn, record: VolumeOperationRecord, offer: Offer, fit: Fit): void {
  if (needsNoReservation(record)) return placeHostPaths(turn, record, agentOfOffer(offer));
  const { state, nowMs } = turn;
  const { owner: firstOwner, role: firstRole } = must(record.sets[0], "volumes of an operation");
  const isOwnRole = (offer.allocation_info?.role ?? state.config.mesosRole) === firstRole;
  const frameworkId = must(state.frameworkId, "framework id");
  const operations: Offer_Operation[] = [];
  const hold = (set: VolumeSet | undefined, instanceId: string, volumes: readonly ReservedVolume[]): void => {
    const tasks = fit.tasks.filter((task) => task.set === set && (isOwnRole || task.isRunning));
    const resources = sumResources(tasks.flatMap(({ match }) => [match.resources, match.executorResources]));
    const match: Match = { resources, executorResources: [], disks: (set && fit.disks.get(set)) ?? [], hostPorts: [] };
    const number = set?.parts[0] && subjectOf(state, set, set.parts[0]).number;
    const claim = { instanceId, frameworkId, number, principal: state.config.principal };
    const made = reserveFor({ id: set?.owner ?? firstOwner, role: set?.role ?? firstRole }, match, volumes, claim);
    operations.push(...made.operations.filter((one) => (one.reserve?.resources ?? one.create?.volumes ?? []).length > 0));
  };
  // The volumes come last, so that they confirm the whole reservation.
  const holdId = fit.tasks.some(({ set }) => !set) ? instanceIdOf(firstOwner, state.random.uuid()) : undefined;
  if (holdId !== undefined) hold(undefined, holdId, []);
  const sets = record.sets.map((set): VolumeSet => {
    if (set.hostPath) return placedOn(set, agentOfOffer(offer));
    const { owner: appId, role } = set;
    const instanceId = instanceIdOf(appId, state.random.uuid());
    const earlier = [set.current, ...state.volumes.retained.ofApp(appId)];
    const copiedAtMs = earlier.reduce((atMs, copy) => Math.max(atMs, copyTimeOf(copy?.volumes) + 1), Math.ceil(nowMs));
    const volumes = set.parts.map((part, i) => ({
      containerPath: part.containerPath,
      uuid: state.random.uuid(),
      name: set.isNamed ? appId : set.current?.volumes[0]?.name,
      originId: originOf(set, part),
      copiedAtMs,
      sizeMiB: fit.disks.get(set)?.[i]?.scalar?.value,
    }));
    hold(set, instanceId, volumes);
    return { ...set, next: { instanceId, appId, frameworkId, role, agent: agentOfOffer(offer), volumes, sinceMs: nowMs } };
  });
  const checkedAmounts = Object.fromEntries(
    usersOf(state, record.sets).map(({ id, spec }) => [
      id,
      Object.fromEntries(scalarNames.map((name) => [name, wantedAmount(spec, name)])),
    ]),
  );
  putOperation(turn, { ...record, sets, holdId, checkedAmounts, message: undefined, retryAtMs: nowMs + confirmTimeoutMs });
  state.offers.delete(offer.id.value);
  const [offer_ids, filters] = [[offer.id], { refuse_seconds: 0 }];
  if (isOwnRole) return turn.call({ type: "ACCEPT", accept: { offer_ids, operations, filters } });
  turn.call({ type: "DECLINE", decline: { offer_ids, filters: { refuse_seconds: 1 } } });
  turn.effects.push({ kind: "reserveOnMaster", calls: operations.map((operation) => operatorCallOf(offer, operation)) });
}

function operatorCallOf({ agent_id }: Offer, { reserve: reserved, create }: Offer_Operation): master.Call {
  return create
    ? { type: "CREATE_VOLUMES", create_volumes: { agent_id, volumes: unallocate(create.volumes ?? []) } }
    : { type: "RESERVE_RESOURCES", reserve_resources: { agent_id, resources: unallocate(reserved?.resources ?? []) } };
}

/** The list is needed because the master makes no offer that has only disk. */
export function confirmListed(turn: Turn, agents: readonly AgentReservations[] = []): void {
  for (const { resources } of agents) confirmReservations(turn, resources);
  turn.state.volumeOperations.isDue = true;
}

/** @param resources the resources of one agent */
function confirmReservations(turn: Turn, resources: readonly Resource[]): void {
  const { volumeOperations } = turn.state;
  for (const resource of volumeOperations.active.size > 0 ? resources : []) {
    const [record] = resource.disk?.persistence ? volumeOperations.find("holder", holderOf(resource)?.instanceId ?? "") : [];
    if (record?.step !== "reserving") continue;
    const found = resources.flatMap((one) => volumeOf(one) ?? []);
    if (partialCopiesOf(record).some(({ volumes }) => volumesExcept(volumes, found).length > 0)) continue;
    stopRequestingOffers(turn, record);
    enterStep(turn, record, "copying");
  }
}
