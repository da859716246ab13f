/**
 * Polls the master for Marathon's reservations. Offers alone do not reveal all reservations, because Marathon receives offers
 * only for the roles of its apps. After the store is restored from an older copy, Marathon may not even know which other roles
 * have reservations. Polling has a second use. If a cleanup is pending on an absent agent, a poll shows when the agent is back,
 * and Marathon does not have to request offers in the meantime.
 */
import { minPollIntervalMs, putDeletion, removeDeletion, requestCleanup, schedulePoll } from "../instances/volume-records.ts";
import type { AgentReservations } from "../messages.ts";
import { type AgentInfo, hasLiveTask, isUnreachable } from "../model/instance.ts";
import { confirmedVolumes, hasVolume, volumeOf } from "../model/reservation.ts";
import { replaceKnownAgents } from "../state/known-agents.ts";
import { recordActiveAgents } from "../state/spread-state.ts";
import { type InstanceVolumes, volumesOfInstance } from "../state/volume-state.ts";
import type { Turn } from "../turn.ts";
import { absentPollIntervalMs, adoptDiscovered, checkNamedVolumes, hasSuccessor, pollWithin } from "./track-named.ts";
import { discoverVolumes, ownReservations, unwantedResources, awaitsUnmount } from "./unowned-reservations.ts";

/**
 * How long the record of a volume deletion is kept, for completed and for pending deletions. If the volumes reappear after the
 * record has expired, they are retained instead of destroyed.
 */
const doneDeletionTtlMs = 24 * 3600_000;
const pendingDeletionTtlMs = 30 * 24 * 3600_000;

/** Polls the master for reservations. The interval doubles with each poll, up to `--reconciliation_interval`. */
export function pollReservations(turn: Turn): void {
  const { state, nowMs } = turn;
  const { volumes, config } = state;
  for (const { instanceId, sinceMs, isDone, volumes: deleted } of volumes.deletions.values()) {
    const isExpired = sinceMs + (isDone ? doneDeletionTtlMs : pendingDeletionTtlMs) <= nowMs;
    const isOwned = state.instances.get(instanceId)?.reservation?.volumes.some((volume) => hasVolume(deleted, volume));
    if (isExpired && !isOwned) removeDeletion(turn, instanceId);
  }
  if (!state.isSubscribed) return; // The next subscription starts polling again.
  volumes.polledAtMs = nowMs;
  volumes.releasedSincePoll.clear();
  turn.effects.push({ kind: "listReservations" });
  const intervalMs = Math.max(minPollIntervalMs, Math.min(nowMs - volumes.pollSinceMs, config.reconciliationIntervalMs));
  schedulePoll(turn, nowMs + intervalMs);
}

/** @param agents all agents that are registered with the master; undefined if the request failed */
export function onReservationsListed(turn: Turn, agents: readonly AgentReservations[] | undefined): void {
  turn.state.volumes.hasPolled = true;
  if (agents) compareReservations(turn, agents);
  else requestPendingCleanups(turn);
  adoptDiscovered(turn);
}

function compareReservations(turn: Turn, agents: readonly AgentReservations[]): void {
  const { spread, subscribedRoles } = turn.state;
  replaceKnownAgents(turn.state.agents, agents);
  const activeIds = agents.flatMap(({ agent, isActive }) => (isActive ? agent.agentId : []));
  recordActiveAgents(spread, activeIds, subscribedRoles);
  const { cleanups, releasedSincePoll } = turn.state.volumes;
  const listed = new Set<string>();
  const holders = new Map<string, AgentInfo>();
  for (const { agent, isActive, resources } of agents) {
    for (const held of ownReservations(turn.state, resources)) {
      discoverVolumes(turn, held, agent);
      holders.set(held.instanceId, agent);
      for (const resource of held.resources) listed.add(volumeOf(resource)?.uuid ?? "");
      if (isActive && awaitsUnmount(turn.state, held.instanceId)) pollWithin(turn, minPollIntervalMs);
      const isCurrent = isActive && !releasedSincePoll.has(held.instanceId);
      if (isCurrent && unwantedResources(turn.state, held).length > 0) requestCleanup(turn, { ...held, agent });
    }
  }
  const activeAgents = new Set(agents.flatMap(({ agent, isActive }) => (isActive ? agent.agentId : [])));
  for (const [instanceId, { agentId }] of cleanups) if (!activeAgents.has(agentId)) cleanups.delete(instanceId);
  checkDeletions(turn, listed, activeAgents);
  findMissing(turn, listed, activeAgents, holders);
  findNeverCreated(turn, listed, activeAgents);
  checkNamedVolumes(turn, listed, activeAgents);
}

/**
 * Requests offers for all pending cleanups after a poll has failed. Without the master's list of agents, only an offer can show
 * that an agent has returned.
 */
function requestPendingCleanups(turn: Turn): void {
  const { retained, deletions } = turn.state.volumes;
  for (const kept of retained.values()) if (!kept.isTrimmed) requestCleanup(turn, kept);
  for (const deletion of deletions.values()) if (!deletion.isDone) requestCleanup(turn, deletion);
}

function checkDeletions(turn: Turn, listed: ReadonlySet<string>, activeAgents: ReadonlySet<string>): void {
  const { deletions, releasedSincePoll } = turn.state.volumes;
  for (const deletion of [...deletions.values()]) {
    if (releasedSincePoll.has(deletion.instanceId)) continue;
    const isDone = !deletion.volumes.some(({ uuid }) => listed.has(uuid));
    const isKnown = !isDone || activeAgents.has(deletion.agent.agentId);
    if (isKnown && isDone !== (deletion.isDone ?? false)) putDeletion(turn, { ...deletion, isDone });
  }
}

/**
 * Finds the volumes that are in Marathon's records but not in the master's list. Volumes that were created or in use after the poll
 * was sent are skipped, because the poll may have missed them.
 * @param holders for each instance, the agent on which the master found its reservation. If that agent has the same host name as
 * the agent in Marathon's record, it counts as the same agent, even if its ID has changed.
 */
function findMissing(
  turn: Turn,
  listed: ReadonlySet<string>,
  activeAgents: ReadonlySet<string>,
  holders: ReadonlyMap<string, AgentInfo>,
): void {
  const { state, nowMs } = turn;
  const { missing, retained, polledAtMs } = state.volumes;
  const idle: InstanceVolumes[] = [...retained.values()].filter(({ sinceMs }) => sinceMs < polledAtMs);
  for (const instance of state.instances.withReservation()) {
    const isIdle = !hasLiveTask(instance) && instance.sinceMs < polledAtMs;
    const volumes = isIdle && volumesOfInstance(instance, nowMs);
    if (volumes) idle.push(volumes);
  }
  missing.clear();
  for (const { instanceId, agent, volumes } of idle) {
    const holder = holders.get(instanceId);
    const { agentId } = holder?.host === agent.host ? holder : agent;
    const unlisted = confirmedVolumes(volumes).filter(({ uuid }) => !listed.has(uuid));
    if (activeAgents.has(agentId)) for (const { uuid } of unlisted) missing.add(uuid);
    // No event would show that the agent is active again, and still lacks the volume for which an instance waits.
    else if (unlisted.length > 0 && state.agents.byId.has(agentId) && state.instances.get(instanceId)?.goal === "Running")
      pollWithin(turn, absentPollIntervalMs);
  }
}

/** Reports the volumes of an unconfirmed launch as missing if their machine has returned without them. Only a client may give them up. */
function findNeverCreated(turn: Turn, listed: ReadonlySet<string>, activeAgents: ReadonlySet<string>): void {
  for (const instance of turn.state.instances.withReservation()) {
    const { agent, reservation } = instance;
    if (!agent || reservation?.isConfirmed !== false || !isUnreachable(instance)) continue;
    if (!hasSuccessor(turn, agent, activeAgents)) pollWithin(turn, absentPollIntervalMs);
    else for (const { uuid } of reservation.volumes) if (!listed.has(uuid)) turn.state.volumes.missing.add(uuid);
  }
}
