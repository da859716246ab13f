import { type Resource, toPreRefinement } from "@mesolite/resources";
import { AgentInfo, type AgentInfo_Capability_Type, type ExecutorInfo, type internal } from "@mesolite/wire";
import { agentIdOf, type AgentState } from "../state/agent-state.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isOpen } from "../state/executor-table.ts";
import { type FrameworkRecord, hasCapability } from "../state/framework-record.ts";
import { clearTimer, log, put, send, setTimer, type Turn } from "../state/turn.ts";
import { agentInfoKey } from "../store/store-keys.ts";
import { taskMessage } from "../store/task-message.ts";
import { rememberFramework } from "../tasks/completion.ts";
import { sendExecutorExited } from "../updates/exited-executor.ts";
import { resumeOperations } from "../updates/operation-updates.ts";
import { listOperations, renewResourceVersion, sendResourceVersion, versionMessage } from "../updates/resource-version.ts";
import { agentStatus } from "../updates/task-status.ts";
import { enqueueUpdate, resumeStreams, streamKey } from "../updates/task-updates.ts";
import { authenticate, resetAuthentication, mustAuthenticate } from "./authentication.ts";

/** The Mesos version that the agent reports to the master. */
export const agentVersion = "1.12.0";
/**
 * The capabilities that the agent advertises. List only those that are implemented: a master sends the messages for each
 * advertised capability and assumes that they took effect, so it could, for example, show a reservation that was never stored. If
 * a capability is not listed, the master itself rejects the calls that need it.
 */
const capabilityNames: readonly AgentInfo_Capability_Type[] = [
  "MULTI_ROLE",
  "HIERARCHICAL_ROLE",
  "RESERVATION_REFINEMENT",
  "RESOURCE_PROVIDER", // This agent has no resource providers, but masters send individual operations only to agents with this capability.
  "RESIZE_VOLUME",
  "AGENT_OPERATION_FEEDBACK",
  "AGENT_DRAINING",
  "TASK_RESOURCE_LIMITS",
];
export const agentCapabilities: readonly { readonly type: AgentInfo_Capability_Type }[] = capabilityNames.map((type) => ({
  type,
}));

/** The maximum delay between registration attempts (REGISTER_RETRY_INTERVAL_MAX in Apache Mesos). */
const maxBackoffMs = 60_000;
/** The interval at which the agent logs a warning and repeats master detection while the master is not responding. */
const unresponsiveLogIntervalMs = 60_000;
/** The ping timeout to use if the master specifies none: five pings, 15 seconds apart. */
export const defaultPingTimeoutMs = 75_000;

/**
 * Handles a change of the leading master, including the loss of the leader, and discards all state about the previous master.
 * @param isBack whether the master is responding again after an outage, during which the registration backoff may have grown to a
 * minute
 */
export function onMasterDetected(turn: Turn, pid: string | undefined, isBack = false): void {
  const { state } = turn;
  const before = state.masterPid;
  const isRedetection = state.isRedetecting;
  state.isRedetecting = false;
  if (isRedetection && !isBack && state.phase === "registering" && before === pid) return; // Nothing has changed, so the backoff continues.
  if (isBack && state.phase === "running" && before === pid) return; // The master has already confirmed this agent.
  if (before !== undefined && before !== pid) turn.effects.push({ kind: "unlink", to: before });
  state.masterPid = pid;
  if (pid !== undefined && pid !== before) log(turn, "info", `New master detected at ${pid}`); // Scripts match on this Mesos wording.
  if (state.phase === "recovering" || state.phase === "cleaning" || state.phase === "terminating") return;
  if (before !== undefined && pid === undefined) log(turn, "warn", "No leading master: waiting for a new one to be elected");
  beginRegistration(turn);
}

/** Starts registration from any phase. No updates are sent to the master until it confirms the registration. */
export function beginRegistration(turn: Turn): void {
  const { state } = turn;
  clearTimer(turn, "ping");
  renewResourceVersion(turn);
  if (state.masterPid === undefined) {
    state.phase = "disconnected";
    return clearTimer(turn, "registration");
  }
  state.phase = "registering";
  state.registrationAttempt = 0;
  state.authentication = resetAuthentication(state);
  state.silenceLoggedAtMs = turn.nowMs;
  // The random delay spreads out the agents' registrations when a new master takes over.
  scheduleRegistration(turn, turn.random.unit() * state.config.registrationBackoffFactorMs);
}

/**
 * Reregisters because the master's view of this agent is out of date. Does nothing if a registration is already in progress,
 * because that registration will update the master's view.
 */
export function reregister(turn: Turn): void {
  if (turn.state.phase === "running") beginRegistration(turn);
}

function scheduleRegistration(turn: Turn, inMs: number): void {
  setTimer(turn, "registration", turn.nowMs + inMs, { kind: "registrationDue", attempt: turn.state.registrationAttempt });
}

export function onRegistrationDue(turn: Turn, attempt: number): void {
  const { state } = turn;
  if (state.phase !== "registering" || attempt !== state.registrationAttempt || state.masterPid === undefined) return;
  if (turn.nowMs - state.silenceLoggedAtMs >= unresponsiveLogIntervalMs) {
    state.silenceLoggedAtMs = turn.nowMs;
    const attempts = attempt + state.authentication.attempts;
    if (state.authentication.lastLogged === undefined)
      log(
        turn,
        "warn",
        `Master ${state.masterPid} has not confirmed this agent's registration after ${attempts} attempts: still trying`,
      );
    // Detect the master again. It may have restarted with a different PID, and the agent drops messages from unknown PIDs.
    state.isRedetecting = true;
    turn.effects.push({ kind: "detectMaster" });
  }
  if (mustAuthenticate(state)) {
    turn.effects.push({ kind: "link", to: state.masterPid });
    return scheduleRegistration(turn, authenticate(turn, state.masterPid));
  }
  // Clear the `terminating` flag, which suppresses a framework's status updates. A new master may not know that the previous master
  // removed the framework. In that case, the new master expects a terminal update for every task in the reregistration message.
  if (agentIdOf(state) !== undefined) for (const framework of state.frameworks.values()) framework.terminating = false;
  // Each registration attempt gets a new resource version. This invalidates any launch from a previous master that is based on an
  // earlier version and is still in flight.
  renewResourceVersion(turn);
  turn.effects.push({ kind: "link", to: state.masterPid });
  send(turn, state.masterPid, agentIdOf(state) === undefined ? registerMessage(state) : reregisterMessage(state));
  const ceilingMs = Math.min(state.config.registrationBackoffFactorMs * 2 ** (attempt + 1), maxBackoffMs);
  state.isReportCut = false;
  state.registrationAttempt = attempt + 1;
  scheduleRegistration(turn, ceilingMs * (0.5 + turn.random.unit() / 2));
}

/**
 * Returns the agent info to send to the master. As in Apache Mesos, resources use the older (pre-refinement) reservation format
 * whenever that format can express them.
 */
function wireInfo({ info }: AgentState): AgentInfo {
  const resources = info.resources ?? [];
  return { ...info, resources: toPreRefinement(resources) ?? resources };
}

/**
 * Returns the dynamic reservations and volumes, in the pre-refinement format if possible. They are sent separately because the
 * agent info lists only the underlying resources.
 */
function checkpointed({ kept: { resources } }: AgentState): readonly Resource[] {
  return toPreRefinement(resources) ?? resources;
}

function registerMessage(state: AgentState) {
  const body: internal.RegisterSlaveMessage = {
    agent: wireInfo(state),
    checkpointed_resources: checkpointed(state),
    version: agentVersion,
    agent_capabilities: agentCapabilities,
    resource_version_uuid: versionMessage(state),
    operations: listOperations(state),
    ...(!state.config.containerizers.includes("docker") && { no_images: true }),
    ...(state.config.imagePlatform !== undefined && { image_platform: state.config.imagePlatform }),
    confines_executors: true,
  };
  return { name: "mesos.internal.RegisterSlaveMessage", body } as const;
}

/**
 * Builds the reregistration message. It must be complete, because the master treats any task or executor that is missing from it
 * as lost.
 */
function reregisterMessage(state: AgentState) {
  const active = [...state.frameworks.values()];
  // List a completed framework as active if it still has unacknowledged updates. If the master has removed that framework, it will
  // then notify the agent.
  const awaited = new Set([...state.streams.values()].map((stream) => stream.frameworkId));
  const waiting = [...state.completedFrameworks.values()].filter(({ id }) => awaited.has(id));
  const body: internal.ReregisterSlaveMessage = {
    agent: wireInfo(state),
    checkpointed_resources: checkpointed(state),
    tasks: active.flatMap((framework) => [...framework.runs.values()].map((run) => taskMessage(run.task))),
    // The executors of command tasks are not listed, because they exist only on the agent.
    executor_infos: active.flatMap(({ id, executors }) =>
      [...executors.values()].filter(isOpen).map((one) => executorInfo(one, id)),
    ),
    frameworks: [...active, ...waiting].map((framework) => framework.info),
    completed_frameworks: [...state.completedFrameworks.values()].map(archive),
    version: agentVersion,
    agent_capabilities: agentCapabilities,
    resource_version_uuid: versionMessage(state),
    operations: listOperations(state),
    ...(!state.config.containerizers.includes("docker") && { no_images: true }),
    ...(state.config.imagePlatform !== undefined && { image_platform: state.config.imagePlatform }),
    confines_executors: true,
    ...(state.config.reconfigurationPolicy === "any" && { may_move: true }),
  };
  return { name: "mesos.internal.ReregisterSlaveMessage", body } as const;
}

/** Adds the framework ID, which the master needs to find the executor's framework. */
function executorInfo({ info }: ExecutorRecord, frameworkId: string): ExecutorInfo {
  return { ...info, framework_id: { value: frameworkId } };
}

function archive(framework: FrameworkRecord): internal.Archive_Framework {
  const tasks = framework.completedExecutors.flatMap((one) => ("task" in one ? [one.task] : one.completedTasks).map(taskMessage));
  return { framework_info: framework.info, pid: framework.pid, tasks };
}

export function onRegistered(turn: Turn, body: internal.SlaveRegisteredMessage): void {
  const { state } = turn;
  const known = agentIdOf(state);
  // An agent that has an ID reregisters, and the master responds to a reregistration with a different message. So if the agent
  // already has an ID, this message is a late response to a registration that was sent before the ID was assigned.
  if (known !== undefined && known !== body.agent_id.value) return rejectId(turn, known, body.agent_id.value);
  if (state.phase === "running") return sendResourceVersion(turn);
  if (state.phase !== "registering") return;
  if (known === undefined) {
    state.info = { ...state.info, id: body.agent_id };
    put(turn, agentInfoKey, AgentInfo.encode(state.info));
    turn.effects.push({ kind: "showIdentity", agentId: body.agent_id.value });
  }
  log(turn, "info", `Registered with master ${state.masterPid} as agent ${body.agent_id.value}`);
  confirmed(turn, body.connection);
}

/**
 * Handles SlaveReregisteredMessage.
 *
 * If the agent is already registered, this message means that the master has just processed a stale reregistration. The master may
 * now list executors that have exited, and may be missing newer executors, reservations or volumes. The agent reregisters to
 * correct that. An agent that has only command tasks just resends its resource version, because the master reconciles tasks
 * individually.
 */
export function onReregistered(turn: Turn, body: internal.SlaveReregisteredMessage): void {
  const { state } = turn;
  if (state.phase === "running") {
    const mayDiffer =
      hasHadExecutors(state) ||
      state.kept.resources.length + state.operations.size + state.acknowledgedOperations.size > 0 ||
      (body.reconciliations ?? []).length > 0;
    return mayDiffer ? beginRegistration(turn) : sendResourceVersion(turn);
  }
  if (state.phase !== "registering") return;
  const known = agentIdOf(state);
  if (known !== body.agent_id.value) return wrongId(turn, known, body.agent_id.value);
  // Ignore the response to a reregistration that was sent before the connection broke. The agent may have missed launches since
  // then, so it must send a new reregistration.
  if (state.registrationAttempt === 0) return;
  // The connection broke after the reregistration was sent, so the master may have missed executor exits. Register again.
  if (state.isReportCut) return beginRegistration(turn);
  log(turn, "info", `Registered again with master ${state.masterPid} as agent ${known}`);
  for (const reconciliation of body.reconciliations ?? []) reconcile(turn, reconciliation);
  confirmed(turn, body.connection);
}

function hasHadExecutors({ frameworks, completedFrameworks }: AgentState): boolean {
  return [...frameworks.values(), ...completedFrameworks.values()].some(
    ({ executors, completedExecutors }) => executors.size > 0 || completedExecutors.some((one) => !("task" in one)),
  );
}

/**
 * Handles a master that assigns a new ID to an agent that already has one. The master may now associate this agent's address with
 * the new ID and send pings for that ID. To correct this, the agent reregisters under its original ID.
 */
function rejectId(turn: Turn, ours: string, theirs: string): void {
  log(
    turn,
    "warn",
    `Master ${turn.state.masterPid} assigned the ID ${theirs} to this agent, but the agent keeps its existing ID ${ours}`,
  );
  if (turn.state.phase === "running") beginRegistration(turn);
}

function wrongId(turn: Turn, ours: string | undefined, theirs: string): void {
  const message = `Master ${turn.state.masterPid} confirmed agent ${theirs}, but this is agent ${ours ?? "without an id"}. Another agent might be using the same address`;
  turn.state.phase = "terminating";
  turn.effects.push({ kind: "exit", code: 1, message });
}

function confirmed(turn: Turn, connection: internal.MasterSlaveConnection | undefined): void {
  const { state } = turn;
  state.phase = "running";
  clearTimer(turn, "registration");
  // Link to the master again, because the link may have broken after the master received the registration. Without a new link,
  // the agent would not notice the next disconnect, and so would not know that messages were lost.
  if (state.masterPid !== undefined) turn.effects.push({ kind: "link", to: state.masterPid });
  const seconds = connection?.total_ping_timeout_seconds;
  state.pingTimeoutMs = seconds === undefined || seconds <= 0 ? defaultPingTimeoutMs : seconds * 1000;
  armPingTimeout(turn);
  sendResourceVersion(turn);
  resumeStreams(turn);
  resumeOperations(turn);
}

/**
 * Handles the tasks that the master expects on this agent. Unknown tasks get a terminal status. Known tasks need no update,
 * because the reregistration already listed them. Call this before sending the resource version.
 */
function reconcile(turn: Turn, reconciliation: internal.ReconcileTasksMessage): void {
  const frameworkId = reconciliation.framework_id.value;
  const framework = turn.state.frameworks.get(frameworkId);
  const info = reconciliation.framework ?? framework?.info;
  if (reconciliation.framework) rememberFramework(turn, reconciliation.framework, frameworkId, undefined);
  const statuses = reconciliation.statuses ?? [];
  for (const executorId of new Set(statuses.flatMap(({ executor_id }) => executor_id?.value || []))) {
    const executor = framework?.executors.get(executorId);
    if (!executor || !isOpen(executor)) sendExecutorExited(turn, frameworkId, executorId, { kind: "unknown" });
  }
  for (const status of statuses) {
    const taskId = status.task_id.value;
    if (framework?.runs.has(taskId) || turn.state.streams.has(streamKey(frameworkId, taskId))) continue;
    renewResourceVersion(turn); // The task's launch message may still be in flight. Renewing the resource version makes that launch fail when it arrives.
    const state = info && hasCapability(info, "PARTITION_AWARE") ? "TASK_DROPPED" : "TASK_LOST";
    const message = "Reconciliation: the task is not known to the agent";
    enqueueUpdate(
      turn,
      agentStatus(turn, frameworkId, taskId, { state, source: "SOURCE_AGENT", reason: "REASON_RECONCILIATION", message }),
    );
  }
}

/** Handles a ping and replies to its sender, which is the libprocess process in the master that monitors this agent. */
export function onPing(turn: Turn, from: string, { connected, stored_elsewhere }: internal.PingSlaveMessage): void {
  const { state } = turn;
  if (state.phase !== "running" && state.phase !== "registering") return;
  if (!isAtMaster(state, from))
    return log(turn, "warn", `Ignoring a ping from ${from}: that is not the leading master's address`);
  // A new master knows nothing yet, and must not lift a limit.
  if (stored_elsewhere?.length) state.storedElsewhere = stored_elsewhere;
  sendPong(turn, from);
  if (state.phase !== "running") return;
  if (connected) return armPingTimeout(turn);
  log(turn, "warn", `Master ${state.masterPid} has lost the connection to this agent: registering again`);
  beginRegistration(turn);
}

/** A pong also reports the condition of the machine. */
export function sendPong(turn: Turn, to: string): void {
  const { diskShortage, isShortOfMemory, machineShutdown, storedMiB = {} } = turn.state;
  const stored = Object.entries(storedMiB).map(([role, mib]) => ({ role, mib }));
  const body = {
    ...(diskShortage !== undefined && { disk_full: true }),
    ...(isShortOfMemory && { low_memory: true }),
    ...(machineShutdown && { shutting_down: true }),
    ...(stored.length > 0 && { stored }),
  };
  send(turn, to, { name: "mesos.internal.PongSlaveMessage", body });
}

/** Whether a PID has the address of the leading master. */
export function isAtMaster({ masterPid }: AgentState, pid: string): boolean {
  return masterPid !== undefined && hostOf(pid) === hostOf(masterPid);
}

function hostOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}

function armPingTimeout(turn: Turn): void {
  setTimer(turn, "ping", turn.nowMs + turn.state.pingTimeoutMs, { kind: "pingTimedOut" });
}

export function onPingTimedOut(turn: Turn): void {
  if (turn.state.phase !== "running") return;
  loseMaster(turn, `No ping from master ${turn.state.masterPid} for ${turn.state.pingTimeoutMs / 1000} s`);
}

/** Handles a broken connection. Reregistering is harmless if the master has not changed. */
export function onLinkBroken(turn: Turn, pid: string): void {
  if (pid !== turn.state.masterPid) return;
  if (turn.state.phase === "registering") turn.state.isReportCut = true;
  if (turn.state.phase !== "running") return;
  loseMaster(turn, `Lost the connection to master ${pid}`);
}

function loseMaster(turn: Turn, why: string): void {
  turn.state.phase = "disconnected";
  clearTimer(turn, "ping");
  log(turn, "warn", `${why}: looking for the leading master again`);
  turn.effects.push({ kind: "detectMaster" });
}
