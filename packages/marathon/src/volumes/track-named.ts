/** Keeps the records of named volumes in line with status updates, offers and the master's list of reservations. */
import type { TaskStatus } from "@mesolite/wire";
import { addStrayTasks, putNamed, removeNamed, wakeUsers } from "../instances/named-records.ts";
import { expungeInstance, putInstance } from "../instances/update-instance.ts";
import { minPollIntervalMs, putRetained, schedulePoll } from "../instances/volume-records.ts";
import { conditionOf, isTerminal } from "../model/condition.ts";
import { type AgentInfo, type Instance, isUnreachable } from "../model/instance.ts";
import type { ReservedVolume } from "../model/reservation.ts";
import { appIdOfTask } from "../model/task-id.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import { definitionOf } from "../state/spec-of.ts";
import type { NamedVolumeRecord, VolumeMounter } from "../state/volume-state.ts";
import { discoveredCopies, liveUsersOfVolume, mountsOfInstance, specsOfVolume } from "../state/volume-users.ts";
import { log, type Turn } from "../turn.ts";
import { isAgentGone, isRejectedByAgent } from "./confirm.ts";
import { requestResize } from "./resize-named.ts";

/** How often Marathon looks for the agent of a volume that has unreachable users. It may return under a new ID. */
export const absentPollIntervalMs = 15_000;

/**
 * Called after a status update has been applied.
 * @param before the task's instance before the update, if it has one
 */
export function trackMounts(turn: Turn, before: Instance | undefined, status: TaskStatus): void {
  const { state } = turn;
  if (state.volumes.named.size === 0) return;
  const condition = conditionOf(status);
  const mounts = before ? mountsOfInstance(state, before) : [];
  if (mounts.length === 0) return trackStray(turn, before, status);
  for (const { record } of mounts) {
    const {
      appId: name,
      volumes: [volume],
    } = record;
    if (volume.isPending && (condition === "Running" || condition === "Finished"))
      putNamed(turn, { ...record, volumes: [{ ...volume, isPending: undefined }] });
    else if (volume.isPending && isTerminal(condition)) {
      // The offer was no longer valid, so nothing was created. After any other failure, the next poll shows what exists.
      if (
        status.reason === "REASON_INVALID_OFFERS" &&
        !isRejectedByAgent(status) &&
        before?.task?.stagedAtMs === record.sinceMs &&
        liveUsersOfVolume(state, name).length === 0
      )
        removeNamed(turn, name);
      else pollWithin(turn, minPollIntervalMs);
    }
    if (isAgentGone(status)) state.volumes.reports.set(record.agent.agentId, "gone");
    if (condition === "Unreachable") pollWithin(turn, absentPollIntervalMs);
    if (isTerminal(condition)) wakeUsers(turn, name);
    requestResize(turn, name);
  }
}

/** Handles a task that Marathon has given up or does not know, such as one that is newer than a restored store. */
function trackStray(turn: Turn, before: Instance | undefined, status: TaskStatus): void {
  const taskId = status.task_id.value;
  const [appId, condition] = [appIdOfTask(taskId), conditionOf(status)];
  for (const record of turn.state.volumes.named.mountedBy(appId)) {
    const { strayTaskIds = [], mountedBy = [], agent } = record;
    if (!isTerminal(condition)) {
      const isWriter = status.agent_id?.value === agent.agentId && mountedBy.some((one) => one.appId === appId && one.isWritable);
      if (isWriter && (!before || isTerminal(before.condition))) addStrayTasks(turn, record, [taskId]);
    } else if (strayTaskIds.includes(taskId)) {
      putNamed(turn, { ...record, strayTaskIds: strayTaskIds.filter((id) => id !== taskId) });
      wakeUsers(turn, record.appId);
    }
  }
}

export function pollWithin(turn: Turn, delayMs: number): void {
  if (turn.state.volumes.nextPollAtMs > turn.nowMs + delayMs) schedulePoll(turn, turn.nowMs + delayMs);
}

/** Called when an offer or a poll shows the current copy of a volume. */
export function onNamedSeen(turn: Turn, record: NamedVolumeRecord, { sizeMiB }: ReservedVolume, agent: AgentInfo): void {
  const {
    appId: name,
    volumes: [volume],
  } = record;
  const isNewAgent = agent.agentId !== record.agent.agentId;
  // For a while, the master may list a machine under both IDs, and a poll that was sent before the change shows only the old one.
  if (isNewAgent && (turn.state.agents.byId.has(record.agent.agentId) || turn.state.volumes.polledAtMs <= record.sinceMs))
    return pollWithin(turn, minPollIntervalMs);
  const sinceMs = isNewAgent ? turn.nowMs : record.sinceMs;
  // No status updates are sent for the tasks that an agent had under its previous ID.
  const ended = isNewAgent ? liveUsersOfVolume(turn.state, name) : [];
  const strayTaskIds = isNewAgent ? undefined : record.strayTaskIds;
  if (isNewAgent || agent.host !== record.agent.host || sizeMiB !== volume.sizeMiB)
    putNamed(turn, { ...record, agent, sinceMs, strayTaskIds, volumes: [{ ...volume, sizeMiB }] });
  for (const instance of ended) {
    const gone: Instance = { ...instance, condition: "Gone", sinceMs: turn.nowMs };
    putInstance(turn, gone);
    if (gone.goal === "Decommissioned") expungeInstance(turn, gone);
  }
  if (isNewAgent) wakeUsers(turn, name);
  // The master responds with a terminal update even if the task has already ended.
  for (const value of strayTaskIds ?? [])
    turn.call({ type: "KILL", kill: { task_id: { value }, agent_id: { value: agent.agentId } } });
}

/** @param listed the UUIDs of the volumes that the master has listed */
export function checkNamedVolumes(turn: Turn, listed: ReadonlySet<string>, activeAgents: ReadonlySet<string>): void {
  const { named, missing, reports, polledAtMs } = turn.state.volumes;
  for (const {
    instanceId,
    appId: name,
    agent,
    sinceMs,
    volumes: [{ uuid, isPending }],
  } of [...named.values()]) {
    if (listed.has(uuid)) {
      if (activeAgents.has(agent.agentId)) requestResize(turn, name);
      continue;
    }
    const users = liveUsersOfVolume(turn.state, name);
    if (users.some(isUnreachable)) pollWithin(turn, absentPollIntervalMs);
    if (!activeAgents.has(agent.agentId)) {
      if (!isPending) continue;
      // The volume was probably never created. But a task may have run unreported, so only a client may give the volume up.
      if (sinceMs < polledAtMs && users.every(isUnreachable) && hasSuccessor(turn, agent, activeAgents)) missing.add(uuid);
      else if (specsOfVolume(turn.state, name).length > 0) pollWithin(turn, absentPollIntervalMs);
    } else if (sinceMs >= polledAtMs || users.length > 0) pollWithin(turn, minPollIntervalMs);
    else if (isPending) {
      removeNamed(turn, name);
      reports.setRejected(instanceId, turn.nowMs); // An offer that is older than the poll may still show the volume.
    } else missing.add(uuid);
  }
}

/** Whether an agent's host is registered only under another ID, as happens if the agent never received its first ID. */
export function hasSuccessor(
  { state: { agents } }: Turn,
  { agentId, host }: AgentInfo,
  activeAgents: ReadonlySet<string>,
): boolean {
  return !agents.byId.has(agentId) && [...activeAgents].some((id) => agents.byId.get(id)?.agent.host === host);
}

/** Makes a discovered copy the current one, unless the volume has a current copy or it is unclear which copy has the data. */
export function adoptDiscovered(turn: Turn): void {
  const { state } = turn;
  for (const kept of [...state.volumes.retained.values()]) {
    const {
      instanceId,
      appId: name,
      frameworkId,
      role,
      agent,
      sinceMs,
      volumes: [volume],
    } = kept;
    if (volume?.name === undefined || kept.reason !== "discovered" || state.volumes.named.has(name)) continue;
    if (kept.doubt || discoveredCopies(state, name).length > 1) continue;
    putRetained(turn, { ...kept, volumes: [] });
    putNamed(turn, {
      instanceId,
      appId: name,
      frameworkId,
      role,
      agent,
      sinceMs,
      volumes: [volume],
      mountedBy: mountersOn(turn, name, agent),
    });
    log(turn, "info", `Found volume ${name} on ${agent.host}`);
  }
}

function mountersOn({ state }: Turn, name: string, { agentId }: AgentInfo): readonly VolumeMounter[] {
  const mounters = new Map<string, VolumeMounter>();
  for (const instance of state.instances.onAgent(agentId)) {
    const { appId, configVersion } = instance;
    const mounts = namedMountsOf(definitionOf(state, instance) ?? { id: appId }).filter((mount) => mount.name === name);
    if (mounts.length > 0)
      mounters.set(`${appId} ${configVersion}`, { appId, configVersion, isWritable: mounts.some((mount) => mount.isWritable) });
  }
  return [...mounters.values()];
}
