import { beforeKillFailed, isSameJson, labelledNetworkId, layerDataLabel, machineShutdownText, oneLine } from "@mesolite/base";
import { encodeBase64, type NetworkInfo, type TaskStatus } from "@mesolite/wire";
import { reportUnhealthyKill } from "../health/apply-health.ts";
import { failureCause, publishAlive } from "../health/check-result.ts";
import { withMesosHealth } from "../health/mesos-health.ts";
import { recordHistory, taskFacts } from "../history/record-history.ts";
import { recordRestart } from "../history/restarts.ts";
import { requestKill } from "../instances/kill-service.ts";
import { keepGeneratedName } from "../instances/replica-records.ts";
import { recordVacancy } from "../instances/record-vacancy.ts";
import { recordPreemption, recordTaskFailure } from "../instances/task-failure.ts";
import { expungeInstance, putInstance } from "../instances/update-instance.ts";
import { requestCleanup } from "../instances/volume-records.ts";
import { addDelay } from "../launch-queue/delay-launches.ts";
import { returnLaunchToken } from "../launch-queue/launch-tokens.ts";
import { conditionOf, isPreemption, isTerminal, taskStateOf, type Condition } from "../model/condition.ts";
import { withOnly, withTask } from "../model/containers.ts";
import { hasLiveTask, type Instance, isUnreachable, type Task } from "../model/instance.ts";
import { appIdOfTask, incarnationOf, instanceIdOfTask } from "../model/task-id.ts";
import { publishStatusUpdate, publishUnknownTerminated } from "../outbox/instance-events.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { delayLeftMs, resetDelay } from "../scaling/launch-backoff.ts";
import { forgetAgent } from "../state/coverage.ts";
import { isKillRequested, isBeingKilled } from "../state/kill-state.ts";
import { log, type Turn } from "../turn.ts";
import { recordTaskEnd } from "../versions/record-completion.ts";
import { recordCrash } from "../versions/version-health.ts";
import { hasLostReservation, isAgentGone, isRejectedByAgent, withReservation } from "../volumes/confirm.ts";
import { trackMounts } from "../volumes/track-named.ts";
import { followMachineShutdown } from "./machine-shutdown.ts";

/**
 * Handles a status update. The resulting changes are stored before the update is acknowledged, because the driver persists the
 * state before it performs effects.
 */
export function onStatusUpdate(turn: Turn, status: TaskStatus): void {
  countUpdate(turn, status);
  const taskId = status.task_id.value;
  const instanceId = instanceIdOfTask(taskId);
  if (instanceId !== undefined) keepGeneratedName(turn, instanceId, status);
  const instance = instanceId === undefined ? undefined : turn.state.instances.get(instanceId);
  const own = instance && withOnly(instance, taskId);
  if (own) updateKnown(turn, instance, own, status);
  else {
    if (instanceId !== undefined) skipIncarnation(turn, instanceId, incarnationOf(taskId));
    updateUnknown(turn, taskId, instanceId, conditionOf(status));
  }
  if (own) followMachineShutdown(turn, instance, status);
  trackMounts(turn, own && instance, status);
  acknowledge(turn, status);
}

function countUpdate({ state: { counters } }: Turn, { state }: TaskStatus): void {
  counters["mesos.task-updates"]++;
  counters.byTaskState.set(state, (counters.byTaskState.get(state) ?? 0) + 1);
}

function acknowledge(turn: Turn, status: TaskStatus): void {
  if (!status.uuid?.length || !status.agent_id) return; // Reconciliation responses from the master have no UUID.
  turn.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id: status.agent_id, task_id: status.task_id, uuid: status.uuid } });
}

/**
 * Advances the incarnation number of an instance. After a restore from a backup, the instance may have launched tasks that the
 * store does not know about, and its next task must not reuse one of their IDs.
 */
function skipIncarnation(turn: Turn, instanceId: string, incarnation: number): void {
  const instance = turn.state.instances.get(instanceId);
  if (instance?.task && instance.task.incarnation < incarnation)
    putInstance(turn, { ...instance, task: { ...instance.task, incarnation } });
}

/** Kills a task that belongs to no instance, unless it is terminal, already being killed, or unreachable. */
function updateUnknown(turn: Turn, taskId: string, instanceId: string | undefined, condition: Condition): void {
  if (isTerminal(condition) || condition === "Unreachable") {
    publishUnknownTerminated(turn, instanceId ?? taskId, appIdOfTask(taskId), condition);
    // A terminal update shows that the task's agent is reachable again and that the task's volumes are no longer in use.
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

/**
 * Applies a status update to a known instance. A task can turn out to be running after Marathon has recorded it as terminal, for
 * example because the master did not know the task. Such a task is killed, so that it does not run alongside its replacement.
 */
function updateKnown(turn: Turn, instance: Instance, own: Instance, status: TaskStatus): void {
  if (isTerminal(instance.condition) || isTerminal(own.condition))
    return killStray(turn, status.task_id.value, conditionOf(status));
  // A reconciliation does not say whether an exit was the task's own. The agent resends its update, which does.
  const isBareExit =
    status.reason === "REASON_RECONCILIATION" && !status.uuid?.length && ["TASK_FINISHED", "TASK_FAILED"].includes(status.state);
  if (isBareExit && turn.state.root.apps.get(instance.appId)?.lifecycle) return;
  const isPod = instance !== own;
  // The master's fixed text would replace the executor's message, and make the first reconciliation store every instance again.
  // Pods are excluded, because released versions return that text as the `message` of a container.
  const isConfirmation = !isPod && status.reason === "REASON_RECONCILIATION" && conditionOf(status) === own.condition;
  const moved = withReservation(withStatus(own, isConfirmation ? { ...status, message: undefined } : status, turn.nowMs), status);
  const next = isPod ? withContainer(turn, instance, own, moved) : withMesosHealth(turn, moved, status);
  if (next === instance) return;
  if (moved.condition !== own.condition) {
    publishStatusUpdate(turn, moved, status);
    if (isPreemption(status)) recordPreemption(turn, instance, status.message ?? "");
    else if (isRunDrained(turn, instance, status))
      recordPreemption(turn, instance, isStoppedByShutdown(status) ? machineShutdownText : "The agent is being drained");
    else recordFailure(turn, own, moved, status);
  }
  if (next.condition !== instance.condition && next.condition === "Running") returnLaunchToken(turn, next.role);
  settle(turn, instance, next, status);
  if (isDrained(status)) forgetAgent(turn.state, next.agent?.agentId ?? "");
}

function withContainer(turn: Turn, instance: Instance, own: Instance, moved: Instance): Instance {
  if (moved === own) return instance;
  if (moved.healthy !== undefined && moved.healthy !== own.healthy) publishAlive(turn, instance, moved.healthy);
  return withTask(instance, moved, turn.nowMs);
}

/** Acts on an instance's new condition: expunges it, delays its relaunch, or only stores it. */
function settle(turn: Turn, before: Instance, next: Instance, status: TaskStatus): void {
  if (isTerminal(next.condition)) {
    const hasEnded = recordTaskEnd(turn, next, status);
    const hasFailed = next.condition === "Failed" || (next.condition === "Finished" && !hasEnded);
    if (hasFailed && !isStoppedByEngine(status)) recordCrash(turn, next);
    if (next.reservation && next.agent && isAgentGone(status)) turn.state.volumes.reports.set(next.agent.agentId, "gone");
    if (hasLostReservation(next) && isRejectedByAgent(status)) turn.state.volumes.reports.setRejected(next.id, turn.nowMs);
    if (next.goal === "Decommissioned" || hasEnded) return expungeInstance(turn, publishing(turn, next));
    // Draining an agent is not a failure of the app, so its tasks are relaunched immediately, regardless of earlier failures.
    if (isDrained(status)) resetDelay(turn, next.appId);
    // A kill is intentional and does not count as a failure.
    else if (before.condition !== next.condition && next.condition !== "Killed") addDelay(turn, next, status);
    recordTermination(turn, next, status);
    // With `onEveryAgent`, the agent's next offer creates a new instance, or resumes the one that has volumes.
    if (hasLostReservation(next) || (turn.state.coverage.has(next.appId) && !next.reservation))
      return expungeInstance(turn, publishing(turn, next));
    recordVacancy(turn, next);
  }
  // The replacement of a pinned instance waits for the same machine, with which the task may return.
  const isPinned = (turn.state.hostPins.has(next.appId) || next.task?.layerData !== undefined) && next.goal === "Running";
  if (next.condition === "Unreachable" && !isPinned && shouldExpunge(turn, next))
    return expungeInstance(turn, publishing(turn, next));
  // Mark an unreachable `onEveryAgent` instance as inactive immediately, unless the app sets a delay. Other apps wait, so that they
  // do not start a replacement too early. That is unnecessary here, because this instance is never replaced on another agent.
  const isCovering = turn.state.coverage.has(next.appId);
  const isMissed =
    next.condition === "Unreachable" && (isAwaited(next) ? isCovering && !!next.reservation : isPinned || isCovering);
  putInstance(turn, isMissed ? { ...next, condition: "UnreachableInactive" } : next);
  // If the instance was stopped while it was unreachable, kill its task now that it is reachable again.
  if (next.goal === "Stopped" && hasLiveTask(next) && !isUnreachable(next)) requestKill(turn, next.id);
}

/** Counts a restart if an instance that should be running has terminated by itself or was killed as unhealthy. */
function recordTermination(turn: Turn, instance: Instance, status: TaskStatus): void {
  const { appId, condition, goal, healthy } = instance;
  const app = turn.state.root.apps.get(appId);
  if (!app || goal !== "Running" || isPreemption(status)) return;
  const facts = { ...taskFacts(instance), taskId: status.task_id.value };
  if (isStoppedByShutdown(status)) return recordHistory(turn, appId, { code: "killed", ...facts, detail: status.message });
  const staysWithData = instance.reservation !== undefined || hasNamedVolumes(app) || turn.state.hostPins.has(appId);
  if (isDrained(status))
    return recordHistory(turn, appId, {
      code: staysWithData ? "killed" : "moved",
      ...facts,
      detail: "the agent is being drained",
    });
  if (condition === "Killed" && healthy !== false) return;
  // An exit with status 0 is not a `lastTaskFailure`, but it causes a restart like any other exit.
  if (condition === "Finished")
    recordHistory(turn, appId, { code: "taskFailed", ...facts, state: "TASK_FINISHED", detail: status.message });
  if (status.reason === "REASON_INVALID_OFFERS") return; // The launch was rejected, so the task never ran.
  const isLost = condition === "Gone" || condition === "Dropped" || condition === "Unknown";
  recordRestart(turn, instance, !isLost && !isStoppedByEngine(status), delayLeftMs(turn.state.queue.get(appId), app, turn.nowMs));
}

/** Whether the Docker Engine has stopped the container, as in its own restart. That says nothing about the app. */
function isStoppedByEngine({ reason, source }: TaskStatus): boolean {
  return reason === "REASON_EXECUTOR_TERMINATED" && source === "SOURCE_EXECUTOR";
}

function isAwaited({ unreachableStrategy: strategy }: Instance): boolean {
  return strategy === "disabled" || strategy.inactiveAfterSeconds > 0;
}

function isDrained({ state, reason }: TaskStatus): boolean {
  return reason === "REASON_AGENT_DRAINING" && (state === "TASK_KILLED" || state === "TASK_GONE_BY_OPERATOR");
}

function isStoppedByShutdown(status: TaskStatus): boolean {
  return isDrained(status) && status.message?.startsWith(machineShutdownText) === true;
}

/** Whether a drain has stopped the task of a job run. The run is then queued again, as after a preemption. */
function isRunDrained({ state, nowMs }: Turn, { id, appId, agent }: Instance, status: TaskStatus): boolean {
  const run = state.jobs.runs.get(appId)?.run;
  if (!run || run.ends) return false;
  const evacuation = state.evacuations.get(agent?.agentId ?? "");
  if (!evacuation) return isDrained(status);
  if (evacuation.force || nowMs >= evacuation.startedAtMs + evacuation.jobTimeoutMs)
    return status.state === "TASK_KILLED" || isDrained(status);
  // The agent attributes every kill to the drain, including one that Marathon has sent because another rank failed.
  return isDrained(status) && !isKillRequested(state.kills, id);
}

/** Publishes the final state of an instance before it is expunged. */
function publishing(turn: Turn, instance: Instance): Instance {
  putInstance(turn, instance);
  return instance;
}

/**
 * Whether to expunge an unreachable instance. An instance that was being killed is expunged without waiting for its timeout: the
 * agent cannot confirm the kill, and a deployment may be waiting for that confirmation. Apache Marathon does the same when it
 * retries the kill.
 */
function shouldExpunge({ state, nowMs }: Turn, instance: Instance): boolean {
  if (instance.goal === "Decommissioned") return true;
  if (state.root.apps.get(instance.appId)?.lifecycle === "once") return false; // The next run must not overlap with this one.
  if (instance.reservation) return false; // Keep the instance for its persistent volumes.
  return isBeingKilled(state.kills, instance) || isExpired(instance, nowMs);
}

/** With the default `expungeAfterSeconds` of 0, an unreachable instance expires immediately. */
function isExpired(instance: Instance, nowMs: number): boolean {
  const strategy = instance.unreachableStrategy;
  if (strategy === "disabled" || instance.task?.unreachableSinceMs === undefined) return false;
  return strategy.expungeAfterSeconds === 0 || instance.task.unreachableSinceMs + strategy.expungeAfterSeconds * 1000 <= nowMs;
}

/** Applies a status update, and returns the same object if nothing changed. A terminal task ignores all updates. */
export function withStatus(instance: Instance, status: TaskStatus, nowMs: number): Instance {
  const task = instance.task;
  if (!task || isTerminal(instance.condition)) return instance;
  const reported = conditionOf(status);
  if (isStale(instance.condition, reported)) return instance;
  const condition = reported === "Unreachable" && instance.condition === "UnreachableInactive" ? instance.condition : reported;
  const isReachable = condition !== "Unreachable" && condition !== "UnreachableInactive";
  const fields: Partial<Task> = {
    startedAtMs: task.startedAtMs ?? (condition === "Running" ? nowMs : undefined),
    message: status.message ?? task.message,
    heldBack: throttlingMessage(status) ?? task.heldBack,
    unreachableSinceMs: isReachable ? undefined : (task.unreachableSinceMs ?? unreachableTime(status, nowMs)),
    checkStatus: status.check_status ?? task.checkStatus,
    ...addressesAfter(task, status),
    ...layerDataIn(status),
    ...progressAfter(task, status, nowMs),
  };
  const healthy = status.healthy ?? instance.healthy;
  if (condition === instance.condition && hasFields(task, fields)) {
    if (healthy === instance.healthy) return instance;
    // Health is not stored, so a new leader learns it for every task. A new task object would store all instances again.
    if (instance.healthy === undefined && status.reason === "REASON_RECONCILIATION") return { ...instance, healthy };
  }
  const sinceMs = condition === instance.condition ? instance.sinceMs : nowMs;
  return { ...instance, condition, healthy, sinceMs, task: { ...task, ...fields } };
}

function hasFields(task: Task, fields: Partial<Task>): boolean {
  return (Object.keys(fields) as (keyof Task)[]).every((key) => isSameJson(task[key], fields[key]));
}

/** A Mesolite agent resends TASK_RUNNING with REASON_CONTAINER_LIMITATION when a limit throttles the task without killing it. */
function throttlingMessage({ state, reason, message }: TaskStatus): string | undefined {
  return state === "TASK_RUNNING" && reason === "REASON_CONTAINER_LIMITATION" ? message : undefined;
}

function progressAfter(
  task: Task,
  { state, launch_progress: text, uuid }: TaskStatus,
  nowMs: number,
): Pick<Task, "progress"> | undefined {
  if (state !== "TASK_STARTING") return task.progress && { progress: undefined };
  // A reconciliation only repeats the last report.
  return text && uuid?.length ? { progress: { text: oneLine(text, 200), atMs: nowMs } } : undefined;
}

const maxDirectoryLength = 200;

function layerDataIn({ labels }: TaskStatus): Pick<Task, "layerData"> | undefined {
  const label = labels?.labels?.find(({ key }) => key === layerDataLabel);
  return label && { layerData: label.value ? oneLine(label.value, maxDirectoryLength) : undefined };
}

/** A reconciliation response may be older than a status update that has already arrived. */
function isStale(present: Condition, reported: Condition): boolean {
  const hasStarted = present === "Running" || present === "Killing";
  return hasStarted && (reported === "Staging" || reported === "Starting");
}

function unreachableTime(status: TaskStatus, nowMs: number): number {
  const nanoseconds = status.unreachable_time?.nanoseconds;
  return nanoseconds === undefined ? nowMs : nanoseconds / 1e6;
}

/** Only an address on the cluster network replaces another one there. A status repeats that address for each network. */
function addressesAfter(task: Task, status: TaskStatus): Pick<Task, "ipAddresses" | "networks"> | undefined {
  const infos = status.container_status?.network_infos;
  if (!infos?.length) return undefined;
  const [address] = ipAddresses(infos.filter(labelledNetworkId));
  if (!address && task.networks) return undefined;
  return address
    ? { ipAddresses: [address], networks: infos.flatMap((info) => labelledNetworkId(info) ?? []) }
    : { ipAddresses: ipAddresses(infos) };
}

function ipAddresses(infos: readonly NetworkInfo[]): Task["ipAddresses"] {
  return infos.flatMap((info) =>
    (info.ip_addresses ?? []).flatMap((ip) =>
      ip.ip_address ? [{ ipAddress: ip.ip_address, protocol: ip.protocol ?? "IPv4" }] : [],
    ),
  );
}

const failures: ReadonlySet<Condition> = new Set<Condition>(["Failed", "Error", "Dropped", "Gone", "Unknown", "Unreachable"]);

/**
 * Records a task failure. A kill is intentional and is not recorded, with two exceptions: the executor killed the task for
 * failing its health checks, or the `beforeKill` command failed.
 */
function recordFailure(turn: Turn, before: Instance, instance: Instance, status: TaskStatus): void {
  const { condition } = instance;
  if (failures.has(condition))
    recordTaskFailure(turn, instance, taskStateOf[condition], status.message ?? "", status.agent_id?.value, status.reason);
  else if (condition === "Killed" && status.healthy === false && !isKillRequested(turn.state.kills, before.id))
    reportUnhealthyKill(turn, instance, failureCause(turn.state, before) ?? "the executor reported the task unhealthy");
  else if (condition === "Killed" && status.message?.includes(beforeKillFailed))
    recordTaskFailure(turn, instance, "TASK_KILLED", status.message, status.agent_id?.value);
}

/** Publishes an executor's framework message as an event. */
export function onFrameworkMessage(turn: Turn, executorId: string, slaveId: string, data: Uint8Array): void {
  turn.publish("framework_message_event", { executorId, slaveId, message: encodeBase64(data) }, appIdOfTask(executorId));
}
