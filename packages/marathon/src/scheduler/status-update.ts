import { beforeKillFailed } from "@mesolite/base";
import { encodeBase64, type TaskStatus } from "@mesolite/wire";
import { tellUnhealthyKill } from "../health/apply-health.ts";
import { failureCause, publishAlive } from "../health/check-result.ts";
import { withMesosHealth } from "../health/mesos-health.ts";
import { requestKill } from "../instances/kill-service.ts";
import { recordTaskFailure } from "../instances/task-failure.ts";
import { expungeInstance, putInstance } from "../instances/update-instance.ts";
import { requestCleanup } from "../instances/volume-records.ts";
import { addDelay, resetDelay } from "../launch-queue/delay-launches.ts";
import { giveLaunchToken } from "../launch-queue/launch-tokens.ts";
import { conditionOf, isTerminal, taskStateOf, type Condition } from "../model/condition.ts";
import { withOnly, withTask } from "../model/containers.ts";
import { hasLiveTask, type Instance, isUnreachable, type Task } from "../model/instance.ts";
import { appIdOfTask, incarnationOf, instanceIdOfTask } from "../model/task-id.ts";
import { publishStatusUpdate, publishUnknownTerminated } from "../outbox/instance-events.ts";
import { forgetAgent } from "../state/coverage.ts";
import { isAskedFor, isBeingKilled } from "../state/kill-state.ts";
import { log, type Turn } from "../turn.ts";
import { recordCrash } from "../versions/version-health.ts";
import { hasLostItsPlace, isAgentGone, withReservation } from "../volumes/confirm.ts";

/** A status update from Mesos. What it changes is stored before it is acknowledged: the driver performs effects after persisting. */
export function onStatusUpdate(turn: Turn, status: TaskStatus): void {
  countUpdate(turn, status);
  const taskId = status.task_id.value;
  const instanceId = instanceIdOfTask(taskId);
  const instance = instanceId === undefined ? undefined : turn.state.instances.get(instanceId);
  const own = instance && withOnly(instance, taskId);
  if (own) updateKnown(turn, instance, own, status);
  else {
    if (instanceId !== undefined) skipIncarnation(turn, instanceId, incarnationOf(taskId));
    updateUnknown(turn, taskId, instanceId, conditionOf(status));
  }
  acknowledge(turn, status);
}

function countUpdate({ state: { counters } }: Turn, { state }: TaskStatus): void {
  counters["mesos.task-updates"]++;
  counters.byTaskState.set(state, (counters.byTaskState.get(state) ?? 0) + 1);
}

function acknowledge(turn: Turn, status: TaskStatus): void {
  if (!status.uuid?.length || !status.agent_id) return; // Answers of the master to reconciliation carry no uuid.
  turn.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id: status.agent_id, task_id: status.task_id, uuid: status.uuid } });
}

/** After a restore, an instance may have had later tasks than the store knows. Its next task must not get the id of one of them. */
function skipIncarnation(turn: Turn, instanceId: string, incarnation: number): void {
  const instance = turn.state.instances.get(instanceId);
  if (instance?.task && instance.task.incarnation < incarnation)
    putInstance(turn, { ...instance, task: { ...instance.task, incarnation } });
}

/** A task that is none of ours (any more) is killed, unless it has ended, is ending, or cannot be reached. */
function updateUnknown(turn: Turn, taskId: string, instanceId: string | undefined, condition: Condition): void {
  if (isTerminal(condition) || condition === "Unreachable") {
    publishUnknownTerminated(turn, instanceId ?? taskId, appIdOfTask(taskId), condition);
    // Its agent is back, and its volumes are free now.
    const { retained, deletions } = turn.state.volumes;
    const unowned = deletions.get(instanceId ?? "") ?? retained.get(instanceId ?? "");
    if (unowned && isTerminal(condition)) requestCleanup(turn, unowned);
    return;
  }
  killStray(turn, taskId, condition);
}

function killStray(turn: Turn, taskId: string, condition: Condition): void {
  if (isTerminal(condition) || condition === "Unreachable" || condition === "Killing") return;
  log(turn, "warn", `Killing task ${taskId}, which does not belong to any instance`);
  requestKill(turn, taskId);
}

/** A task that was given up for good (the master did not know it, say) and runs all the same will be replaced: it must not run beside that. */
function updateKnown(turn: Turn, instance: Instance, own: Instance, status: TaskStatus): void {
  if (isTerminal(instance.condition) || isTerminal(own.condition))
    return killStray(turn, status.task_id.value, conditionOf(status));
  const moved = withReservation(withStatus(own, status, turn.nowMs), status);
  const isPod = instance !== own;
  const next = isPod ? withContainer(turn, instance, own, moved) : withMesosHealth(turn, moved, status);
  if (next === instance) return;
  if (moved.condition !== own.condition) {
    publishStatusUpdate(turn, moved, status);
    recordFailure(turn, own, moved, status);
  }
  if (next.condition !== instance.condition && next.condition === "Running") giveLaunchToken(turn);
  settle(turn, instance, next, status);
  if (isDrained(status)) forgetAgent(turn.state, next.agent?.agentId ?? "");
}

function withContainer(turn: Turn, instance: Instance, own: Instance, moved: Instance): Instance {
  if (moved === own) return instance;
  if (moved.healthy !== undefined && moved.healthy !== own.healthy) publishAlive(turn, instance, moved.healthy);
  return withTask(instance, moved, turn.nowMs);
}

/** Where the new condition leads: forgotten, relaunched after a delay, or just noted. */
function settle(turn: Turn, before: Instance, next: Instance, status: TaskStatus): void {
  if (isTerminal(next.condition)) {
    if (next.condition === "Failed" || next.condition === "Finished") recordCrash(turn, next);
    // An agent that is marked gone never offers its volumes again, so an app must not wait for them.
    const removed = isAgentGone(status) ? { ...next, reservation: undefined } : next;
    if (next.goal === "Decommissioned") return expungeInstance(turn, publishing(turn, removed));
    // That its agent is drained says nothing of the app: another one gets its tasks at once, whatever failed before.
    if (isDrained(status)) resetDelay(turn, next.appId);
    // Killed is someone's wish, not a failure of the app.
    else if (before.condition !== next.condition && next.condition !== "Killed") addDelay(turn, next);
    // On every agent another one takes its place, with the next offer from there.
    if (hasLostItsPlace(next, status) || turn.state.coverage.has(next.appId))
      return expungeInstance(turn, publishing(turn, removed));
  }
  if (next.condition === "Unreachable" && isGivenUp(turn, next)) return expungeInstance(turn, publishing(turn, next));
  // What belongs on its agent has no other place: nobody waits for it.
  const isMissed = next.condition === "Unreachable" && turn.state.coverage.has(next.appId) && !isAwaited(next);
  putInstance(turn, isMissed ? { ...next, condition: "UnreachableInactive" } : next);
  // It was given up while nobody could reach it, and is back.
  if (next.goal === "Stopped" && hasLiveTask(next) && !isUnreachable(next)) requestKill(turn, next.id);
}

function isAwaited({ unreachableStrategy: strategy }: Instance): boolean {
  return strategy === "disabled" || strategy.inactiveAfterSeconds > 0;
}

function isDrained({ state, reason }: TaskStatus): boolean {
  return reason === "REASON_AGENT_DRAINING" && (state === "TASK_KILLED" || state === "TASK_GONE_BY_OPERATOR");
}

/** Lets the last change of an instance be seen before it disappears. */
function publishing(turn: Turn, instance: Instance): Instance {
  putInstance(turn, instance);
  return instance;
}

/** Also one that was being killed, as in the original, which finds out when it repeats the kill: nobody can be asked, and a deployment may wait for it. */
function isGivenUp({ state, nowMs }: Turn, instance: Instance): boolean {
  if (instance.goal === "Decommissioned") return true;
  if (instance.reservation) return false; // Its data is there.
  return isBeingKilled(state.kills, instance) || isExpired(instance, nowMs);
}

/** With expungeAfterSeconds 0, the default, an unreachable instance is given up at once. */
function isExpired(instance: Instance, nowMs: number): boolean {
  const strategy = instance.unreachableStrategy;
  if (strategy === "disabled" || instance.task?.unreachableSinceMs === undefined) return false;
  return strategy.expungeAfterSeconds === 0 || instance.task.unreachableSinceMs + strategy.expungeAfterSeconds * 1000 <= nowMs;
}

/** The instance after the update; the same object when nothing changed. A late update never revives a task. */
export function withStatus(instance: Instance, status: TaskStatus, nowMs: number): Instance {
  const task = instance.task;
  if (!task || isTerminal(instance.condition)) return instance;
  const reported = conditionOf(status);
  if (isStale(instance.condition, reported)) return instance;
  const condition = reported === "Unreachable" && instance.condition === "UnreachableInactive" ? instance.condition : reported;
  const isReal = condition !== "Unreachable" && condition !== "UnreachableInactive";
  const next: Task = {
    ...task,
    startedAtMs: task.startedAtMs ?? (condition === "Running" ? nowMs : undefined),
    ipAddresses: ipAddresses(status) ?? task.ipAddresses,
    message: status.message ?? task.message,
    heldBack: heldBackBy(status) ?? task.heldBack,
    unreachableSinceMs: isReal ? undefined : (task.unreachableSinceMs ?? unreachableTime(status, nowMs)),
    checkStatus: status.check_status ?? task.checkStatus,
  };
  const healthy = status.healthy ?? instance.healthy;
  const isSame =
    condition === instance.condition && healthy === instance.healthy && JSON.stringify(next) === JSON.stringify(task);
  if (isSame) return instance;
  const sinceMs = condition === instance.condition ? instance.sinceMs : nowMs;
  return { ...instance, condition, healthy, sinceMs, task: next };
}

/** An agent of ours repeats TASK_RUNNING with a limitation when one was met that does not end the task. */
function heldBackBy({ state, reason, message }: TaskStatus): string | undefined {
  return state === "TASK_RUNNING" && reason === "REASON_CONTAINER_LIMITATION" ? message : undefined;
}

/** An answer to reconciliation may be older than what an update has told since. */
function isStale(present: Condition, reported: Condition): boolean {
  const hasStarted = present === "Running" || present === "Killing";
  return hasStarted && (reported === "Staging" || reported === "Starting");
}

function unreachableTime(status: TaskStatus, nowMs: number): number {
  const nanoseconds = status.unreachable_time?.nanoseconds;
  return nanoseconds === undefined ? nowMs : nanoseconds / 1e6;
}

function ipAddresses(status: TaskStatus): Task["ipAddresses"] | undefined {
  const infos = status.container_status?.network_infos;
  if (!infos?.length) return undefined;
  return infos.flatMap((info) =>
    (info.ip_addresses ?? []).flatMap((ip) =>
      ip.ip_address ? [{ ipAddress: ip.ip_address, protocol: ip.protocol ?? "IPv4" }] : [],
    ),
  );
}

const failures: ReadonlySet<Condition> = new Set<Condition>(["Failed", "Error", "Dropped", "Gone", "Unknown", "Unreachable"]);

/**
 * To be killed is somebody's wish, unless the executor did it because the task's health checks failed: then its last status says so. But what the
 * command before the kill was there for may not have happened.
 */
function recordFailure(turn: Turn, before: Instance, instance: Instance, status: TaskStatus): void {
  const { condition } = instance;
  if (failures.has(condition))
    recordTaskFailure(turn, instance, taskStateOf[condition], status.message ?? "", status.agent_id?.value, status.reason);
  else if (condition === "Killed" && status.healthy === false && !isAskedFor(turn.state.kills, before.id))
    tellUnhealthyKill(turn, instance, failureCause(turn.state, before) ?? "the executor reported the task unhealthy");
  else if (condition === "Killed" && status.message?.includes(beforeKillFailed))
    recordTaskFailure(turn, instance, "TASK_KILLED", status.message, status.agent_id?.value);
}

/** FRAMEWORK messages of executors are passed on to listeners. */
export function onFrameworkMessage(turn: Turn, executorId: string, slaveId: string, data: Uint8Array): void {
  turn.publish("framework_message_event", { executorId, slaveId, message: encodeBase64(data) }, appIdOfTask(executorId));
}
