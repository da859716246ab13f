import { assert, type Core, must, type Random, unreachable } from "@mesolite/base";
import { onLaunchProgressed } from "./executors/container-events.ts";
import { completeRun } from "./tasks/completion.ts";
import { onDriverMessage } from "./executors/custom/driver.ts";
import { onExecutorMessage, onExecutorUpdate } from "./executors/custom/status-updates.ts";
import { onExecutorDisconnected, onExecutorSilent, onExecutorSubscribed } from "./executors/custom/subscription.ts";
import type { ExecutorRecord } from "./state/executor-record.ts";
import { findExecutor } from "./state/executor-table.ts";
import { onContainerGpusSet, updateGpuAccess } from "./executors/gpu-access.ts";
import { onRunTask, onRunTaskGroup } from "./executors/launch.ts";
import { onContainerAddressed, onContainerExited, onContainerLaunchFailed, onContainerStarted } from "./executors/table.ts";
import { onLayerDataFound } from "./tasks/layer-data.ts";
import { onContainerThrottled } from "./tasks/throttling.ts";
import { endDrain, onDrain } from "./lifecycle/drain.ts";
import type { AgentEffect } from "./state/effect.ts";
import type { AgentEvent, AgentStarted } from "./state/event.ts";
import type { TaskRun } from "./state/task-run.ts";
import {
  onFrameworkMessage,
  onShutdownExecutor,
  onShutdownFramework,
  onUpdateFramework,
} from "./executors/framework-messages.ts";
import { onPreKillCommandExited, onPreKillCommandTimeout } from "./tasks/pre-kill-command.ts";
import { onCompletionTimeReached, onKillTask } from "./executors/kill-task.ts";
import { onKillGraceExpired } from "./tasks/kill-timer.ts";
import type { AgentInbound, DriverInbound } from "./state/message.ts";
import { onApplyOperation } from "./operations/apply-operation.ts";
import { onOperationAcknowledged, onOperationRetryDue } from "./updates/operation-updates.ts";
import { onUsageDue, onUsageMeasured } from "./oversubscription/control-loop.ts";
import { onReconcileOperations } from "./operations/reconcile-operations.ts";
import { onAuthenticationEnded, onRegistrationRefused } from "./registration/authentication.ts";
import {
  onLinkBroken,
  onMasterDetected,
  onPing,
  sendPong,
  onPingTimedOut,
  onRegistered,
  onRegistrationDue,
  onReregistered,
} from "./registration/registration.ts";
import {
  onCheckpointResources,
  onVolumeRemoved,
  onVolumesArranged,
  onDockerChanged,
  refreshInfo,
  retryVolumeSteps,
} from "./resources/checkpoint.ts";
import { onAgentDirectoriesFound } from "./sandboxes/former-agents.ts";
import { onDiskUsage, onDiskWatchDue, onPathRemoved } from "./sandboxes/sandbox-gc.ts";
import { finishMachineShutdown, onMachineShutdownDue, onMachineStopping } from "./lifecycle/machine-shutdown.ts";
import { exitWhenDone, onShutdown, onShutdownGraceExpired, onUnregisterRequested } from "./lifecycle/shutdown.ts";
import { initialize, onContainersRecovered } from "./lifecycle/start.ts";
import type { AgentState } from "./state/agent-state.ts";
import { onCheckDue, onCheckFinished } from "./checks/task-checks.ts";
import { acknowledge, runOfTask, onUpdateRetryDue, streamKey } from "./updates/task-updates.ts";
import { finishTurn, log, type Turn } from "./state/turn.ts";

/**
 * The agent's state machine. It registers with the leading master, runs tasks in containers, retries their status updates until
 * they are acknowledged, and persists enough state to recover from a crash. Every event is handled in every state. The first
 * event must be `started`, which occurs exactly once.
 */
export class Agent implements Core<AgentEvent, AgentEffect> {
  #state: AgentState | undefined;
  #random: Random | undefined;

  get hasStarted(): boolean {
    return this.#state !== undefined;
  }

  /** The state, for API views. It does not exist before `started`. */
  get state(): AgentState {
    return must(this.#state, "the agent's state (the first event must be 'started')");
  }

  step(event: AgentEvent, nowMs: number): readonly AgentEffect[] {
    if (event.kind === "started") return this.#start(event, nowMs);
    const { state } = this;
    if (state.exiting) return [];
    const turn: Turn = { state, nowMs, random: must(this.#random, "the agent's generator"), effects: [], puts: [] };
    handle(turn, event);
    updateGpuAccess(turn);
    endDrain(turn);
    exitWhenDone(turn);
    finishMachineShutdown(turn);
    const effects = finishTurn(turn);
    if (effects.some((effect) => effect.kind === "exit")) state.exiting = true;
    return effects;
  }

  #start(event: AgentStarted, nowMs: number): readonly AgentEffect[] {
    assert(this.#state === undefined, "the agent was started more than once");
    const { state, random, effects } = initialize(event, nowMs);
    this.#state = state;
    this.#random = random;
    state.exiting = effects.some((effect) => effect.kind === "exit");
    return effects;
  }
}

function handle(turn: Turn, event: Exclude<AgentEvent, AgentStarted>): void {
  switch (event.kind) {
    case "masterDetected":
      return onMasterDetected(turn, event.pid, event.isBack);
    case "messageReceived":
      return onMessage(turn, event.from, event.message);
    case "linkBroken":
      onExecutorDisconnected(turn, (connection) => connection.kind === "driver" && connection.pid === event.pid);
      return onLinkBroken(turn, event.pid);
    case "authenticationEnded":
      return onAuthenticationEnded(turn, event) ? onRegistrationDue(turn, turn.state.registrationAttempt) : undefined;
    case "executorSubscribed":
      return onExecutorSubscribed(turn, event);
    case "executorUpdated":
      return withExecutor(turn, event, (executor) => onExecutorUpdate(turn, executor, event.status));
    case "executorSpoke":
      return withExecutor(turn, event, (executor) => onExecutorMessage(turn, executor, event.data));
    case "executorDisconnected":
      return onExecutorDisconnected(turn, (one) => one.kind === "stream" && one.streamId === event.streamId);
    case "containersRecovered":
      return onContainersRecovered(turn, event);
    case "dockerChanged":
      return onDockerChanged(turn, event.isFailing);
    case "clusterRangeChanged":
      turn.state.clusterRange = event.range;
      return;
    case "containerAddressed":
      return onContainerAddressed(turn, event);
    case "launchProgressed":
      return onLaunchProgressed(turn, event.containerId, event.text);
    case "containerStarted":
      return onContainerStarted(turn, event);
    case "containerLaunchFailed":
      return onContainerLaunchFailed(turn, event);
    case "containerExited":
      return onContainerExited(turn, event);
    case "layerDataFound":
      return onLayerDataFound(turn, event);
    case "containerHeldBack":
      return onContainerThrottled(turn, event.containerId, event.message);
    case "containerGpusSet":
      return onContainerGpusSet(turn, event);
    case "checkFinished":
      return withContainer(turn, event.checkId.split("/", 1)[0] ?? "", (run) =>
        run.kill?.command === event.checkId
          ? onPreKillCommandExited(turn, run, event.result)
          : onCheckFinished(turn, run, event.checkId, event.result),
      );
    case "diskUsage":
      recordDiskShortage(turn, event.shortage);
      return onDiskUsage(turn, event.fraction);
    case "memoryShortage":
      turn.state.isShortOfMemory = event.isShort;
      return reportCondition(turn);
    case "storageMeasured":
      turn.state.storedMiB = event.storedMiB;
      return reportCondition(turn);
    case "volumesArranged":
      return onVolumesArranged(turn, event.done, event.problems);
    case "pathRemoved":
      return onVolumeRemoved(turn, event.path, event.error) ? undefined : onPathRemoved(turn, event.path, event.error);
    case "agentDirectoriesFound":
      return onAgentDirectoriesFound(turn, event.directories);
    case "registrationDue":
      return onRegistrationDue(turn, event.attempt);
    case "pingTimedOut":
      return onPingTimedOut(turn);
    case "updateRetryDue":
      return onUpdateRetryDue(turn, event.frameworkId, event.taskId);
    case "operationRetryDue":
      return onOperationRetryDue(turn, event.key);
    case "killGraceExpired": {
      const killed = turn.state.containers.get(event.containerId);
      if (killed && "task" in killed && killed.kill?.command !== undefined) return onPreKillCommandTimeout(turn, killed);
      return onKillGraceExpired(turn, killed);
    }
    case "executorSilent": {
      const owner = turn.state.containers.get(event.containerId);
      return owner?.kind === "custom" ? onExecutorSilent(turn, owner) : undefined;
    }
    case "completionTimeReached":
      return withContainer(turn, event.containerId, (run) => onCompletionTimeReached(turn, run));
    case "checkDue":
      return withContainer(turn, event.containerId, (run) => onCheckDue(turn, run, event.check));
    case "diskWatchDue":
      refreshInfo(turn);
      return onDiskWatchDue(turn);
    case "usageDue":
      return onUsageDue(turn);
    case "usageMeasured":
      return onUsageMeasured(turn, event);
    case "unregisterRequested":
      return onUnregisterRequested(turn);
    case "machineStopping":
      return onMachineStopping(turn);
    case "machineShutdownDue":
      return onMachineShutdownDue(turn);
    case "shutdownGraceExpired":
      return onShutdownGraceExpired(turn);
    default:
      return unreachable(event);
  }
}

/** Ignores late events for containers that have completed. */
function withContainer(turn: Turn, containerId: string, act: (run: TaskRun) => void): void {
  const run = turn.state.containers.get(containerId);
  if (run && "task" in run) act(run);
}

interface ExecutorIds {
  readonly frameworkId: string;
  readonly executorId: string;
}

/** Ignores calls from an executor that terminated while the call was queued. */
function withExecutor(turn: Turn, ids: ExecutorIds, act: (executor: ExecutorRecord) => void): void {
  const executor = findExecutor(turn.state, ids.frameworkId, ids.executorId);
  if (executor?.kind === "custom" && executor.phase !== "ended") act(executor);
}

/**
 * Pings and executor driver messages are validated by their own handlers. All other messages are accepted only from the leading
 * master or from the framework's own scheduler driver.
 */
function onMessage(turn: Turn, from: string, message: AgentInbound): void {
  if (message.name === "mesos.internal.PingSlaveMessage") return onPing(turn, from, message.body);
  if (isDriverMessage(message)) return onDriverMessage(turn, from, message);
  const { state } = turn;
  const listening = state.phase === "running" || state.phase === "registering";
  if (!listening || (from !== state.masterPid && !isFromScheduler(state, from, message))) {
    return log(
      turn,
      "warn",
      `Ignoring ${message.name} from ${from}: ${listening ? `the leading master is ${state.masterPid ?? "unknown"}` : `the agent is ${state.phase}`}`,
    );
  }
  onMasterMessage(turn, message);
}

/** Old scheduler drivers send messages to their executors directly, bypassing the master. */
function isFromScheduler({ frameworks }: AgentState, from: string, message: AgentInbound): boolean {
  return (
    message.name === "mesos.internal.FrameworkToExecutorMessage" && frameworks.get(message.body.framework_id.value)?.pid === from
  );
}

function isDriverMessage(message: AgentInbound): message is DriverInbound {
  switch (message.name) {
    case "mesos.internal.RegisterExecutorMessage":
    case "mesos.internal.ReregisterExecutorMessage":
    case "mesos.internal.StatusUpdateMessage":
    case "mesos.internal.ExecutorToFrameworkMessage":
      return true;
    default:
      return false;
  }
}

type MasterInbound = Exclude<AgentInbound, DriverInbound | { name: "mesos.internal.PingSlaveMessage" }>;

function onMasterMessage(turn: Turn, message: MasterInbound): void {
  switch (message.name) {
    case "mesos.internal.SlaveRegisteredMessage":
      onRegistered(turn, message.body);
      return refreshInfo(turn);
    case "mesos.internal.SlaveReregisteredMessage":
      onReregistered(turn, message.body);
      return refreshInfo(turn);
    case "mesos.internal.ShutdownMessage":
      return onShutdown(turn, message.body.message);
    case "mesos.internal.DrainSlaveMessage":
      return onDrain(turn, message.body);
    case "mesos.internal.RunTaskMessage":
      return onRunTask(turn, message.body);
    case "mesos.internal.RunTaskGroupMessage":
      return onRunTaskGroup(turn, message.body);
    case "mesos.internal.KillTaskMessage":
      return onKillTask(turn, message.body);
    case "mesos.internal.StatusUpdateAcknowledgementMessage":
      return onAcknowledged(turn, message.body.framework_id.value, message.body.task_id.value, message.body.uuid);
    case "mesos.internal.UpdateFrameworkMessage":
      return onUpdateFramework(turn, message.body);
    case "mesos.internal.ShutdownFrameworkMessage":
      return onShutdownFramework(turn, message.body.framework_id.value, "frameworkRemoved");
    case "mesos.internal.ShutdownExecutorMessage":
      return onShutdownExecutor(turn, message.body);
    case "mesos.internal.FrameworkToExecutorMessage":
      return onFrameworkMessage(turn, message.body);
    case "mesos.internal.CheckpointResourcesMessage":
      return onCheckpointResources(turn, message.body);
    case "mesos.internal.ApplyOperationMessage":
      return onApplyOperation(turn, message.body);
    case "mesos.internal.AcknowledgeOperationStatusMessage":
      return onOperationAcknowledged(turn, message.body);
    case "mesos.internal.ReconcileOperationsMessage":
      return onReconcileOperations(turn, message.body);
    case "mesos.internal.AuthenticationErrorMessage":
      return onRegistrationRefused(turn, message.body.error ?? "no reason given");
    default:
      return unreachable(message);
  }
}

/**
 * Handles the acknowledgement of a status update. It is ignored while the agent is registering: the registration message has
 * already listed the update as unacknowledged, so the master expects the agent to send the update again.
 */
function onAcknowledged(turn: Turn, frameworkId: string, taskId: string, uuid: Uint8Array): void {
  const isStale = turn.state.phase !== "running";
  if (isStale) return log(turn, "warn", `Ignoring an acknowledgement for task ${taskId}: the agent is registering`);
  if (!acknowledge(turn, frameworkId, taskId, uuid)) return;
  const run = runOfTask(turn.state, frameworkId, taskId);
  const hasPendingUpdates = turn.state.streams.has(streamKey(frameworkId, taskId));
  if (run?.phase === "ended" && !hasPendingUpdates) completeRun(turn, frameworkId, taskId);
}

function recordDiskShortage(turn: Turn, shortage: string | undefined): void {
  const { state } = turn;
  const wasFull = state.diskShortage !== undefined;
  const isFull = shortage !== undefined;
  if (wasFull || isFull) retryVolumeSteps(turn);
  state.diskShortage = shortage;
  if (wasFull !== isFull) reportCondition(turn);
}

/** Sends an unsolicited pong. Otherwise the master would learn of the change only after its next ping. */
function reportCondition(turn: Turn): void {
  const { phase, masterPid } = turn.state;
  if (phase === "running" && masterPid !== undefined) sendPong(turn, masterPid);
}
