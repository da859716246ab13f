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
import { tellExecutorExited } from "../updates/exited-executor.ts";
import { resumeOperations } from "../updates/operation-updates.ts";
import { listOperations, renewVersion, tellVersion, versionMessage } from "../updates/resource-version.ts";
import { agentStatus } from "../updates/task-status.ts";
import { enqueueUpdate, resumeStreams, streamKey } from "../updates/task-updates.ts";
import { authenticate, forgetAuthentication, mustAuthenticate } from "./authentication.ts";

/** What we tell a master that we are. */
export const agentVersion = "1.12.0";
/**
 * What is done here, and nothing more. A master sends the messages of a capability that it is told of, and believes that they were
 * heeded: it would show a reservation that nobody has stored. Where one is missing it refuses such calls itself.
 */
const capabilityNames: readonly AgentInfo_Capability_Type[] = [
  "MULTI_ROLE",
  "HIERARCHICAL_ROLE",
  "RESERVATION_REFINEMENT",
  "RESOURCE_PROVIDER", // There is none here. Masters send single operations only to agents that could have some.
  "RESIZE_VOLUME",
  "AGENT_OPERATION_FEEDBACK",
  "AGENT_DRAINING",
  "TASK_RESOURCE_LIMITS",
];
export const agentCapabilities: readonly { readonly type: AgentInfo_Capability_Type }[] = capabilityNames.map((type) => ({
  type,
}));

/** Between two attempts at most (the original's REGISTER_RETRY_INTERVAL_MAX). */
const longestBackoffMs = 60_000;
/** A master that does not answer is named in the log, and looked for again, this often. */
const silenceLogMs = 60_000;
/** When a master does not say: five pings, fifteen seconds apart. */
export const defaultPingTimeoutMs = 75_000;

/**
 * A (new) leading master, or none. Everything about the old one is forgotten.
 * @param isBack it answers again after a silence, in which the pauses between attempts have grown to a minute
 */
export function onMasterDetected(turn: Turn, pid: string | undefined, isBack = false): void {
  const { state } = turn;
  const before = state.masterPid;
  const isAnswer = state.lookingAgain;
  state.lookingAgain = false;
  if (isAnswer && !isBack && state.phase === "registering" && before === pid) return; // No news: the pauses go on growing.
  if (isBack && state.phase === "running" && before === pid) return; // It has confirmed us already.
  if (before !== undefined && before !== pid) turn.effects.push({ kind: "unlink", to: before });
  state.masterPid = pid;
  if (pid !== undefined && pid !== before) log(turn, "info", `New master detected at ${pid}`); // Mesos's words: scripts look for them.
  if (state.phase === "recovering" || state.phase === "cleaning" || state.phase === "terminating") return;
  if (before !== undefined && pid === undefined) log(turn, "warn", "No leading master: waiting for a new one to be elected");
  beginRegistration(turn);
}

/** From any registered or unregistered state: nothing is sent to a master until it has confirmed us (again). */
export function beginRegistration(turn: Turn): void {
  const { state } = turn;
  clearTimer(turn, "ping");
  renewVersion(turn);
  if (state.masterPid === undefined) {
    state.phase = "disconnected";
    return clearTimer(turn, "registration");
  }
  state.phase = "registering";
  state.registrationAttempt = 0;
  state.authentication = forgetAuthentication(state);
  state.silenceLoggedAtMs = turn.nowMs;
  // The random wait spreads the agents of a cluster over time when a new master takes over.
  scheduleRegistration(turn, turn.random.unit() * state.config.registrationBackoffFactorMs);
}

/** What the master has been told of this agent is not true any more. A report that is on its way already tells it. */
export function registerAnew(turn: Turn): void {
  if (turn.state.phase === "running") beginRegistration(turn);
}

function scheduleRegistration(turn: Turn, inMs: number): void {
  setTimer(turn, "registration", turn.nowMs + inMs, { kind: "registrationDue", attempt: turn.state.registrationAttempt });
}

export function onRegistrationDue(turn: Turn, attempt: number): void {
  const { state } = turn;
  if (state.phase !== "registering" || attempt !== state.registrationAttempt || state.masterPid === undefined) return;
  if (turn.nowMs - state.silenceLoggedAtMs >= silenceLogMs) {
    state.silenceLoggedAtMs = turn.nowMs;
    const attempts = attempt + state.authentication.attempts;
    if (state.authentication.told === undefined)
      log(turn, "warn", `Master ${state.masterPid} has not confirmed this agent after ${attempts} attempts: still trying`);
    // It may have come back under another pid, and what that one answers is dropped.
    state.lookingAgain = true;
    turn.effects.push({ kind: "detectMaster" });
  }
  if (mustAuthenticate(state)) {
    turn.effects.push({ kind: "link", to: state.masterPid });
    return scheduleRegistration(turn, authenticate(turn, state.masterPid));
  }
  // A new master may not know that an earlier one has removed a framework: it hears how everything ends that is reported to it.
  if (agentIdOf(state) !== undefined) for (const framework of state.frameworks.values()) framework.terminating = false;
  // Each attempt has its own: a launch that a master of before made on an earlier one may still be on its way.
  renewVersion(turn);
  turn.effects.push({ kind: "link", to: state.masterPid });
  send(turn, state.masterPid, agentIdOf(state) === undefined ? registerMessage(state) : reregisterMessage(state));
  const ceilingMs = Math.min(state.config.registrationBackoffFactorMs * 2 ** (attempt + 1), longestBackoffMs);
  state.isReportCut = false;
  state.registrationAttempt = attempt + 1;
  scheduleRegistration(turn, ceilingMs * (0.5 + turn.random.unit() / 2));
}

/** On the wire resources have the old form of reservations wherever that can say the same, as the original sends them. */
function wireInfo({ info }: AgentState): AgentInfo {
  const resources = info.resources ?? [];
  return { ...info, resources: toPreRefinement(resources) ?? resources };
}

/** Likewise: dynamic reservations and volumes, which the agent's info has as what they were made of. */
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
  };
  return { name: "mesos.internal.RegisterSlaveMessage", body } as const;
}

/** Complete: what is missing here, a master takes for lost. */
function reregisterMessage(state: AgentState) {
  const active = [...state.frameworks.values()];
  // Those that are over here and have not seen everything count as active: the master tells which of them it has removed.
  const awaited = new Set([...state.streams.values()].map((stream) => stream.frameworkId));
  const waiting = [...state.completedFrameworks.values()].filter(({ id }) => awaited.has(id));
  const body: internal.ReregisterSlaveMessage = {
    agent: wireInfo(state),
    checkpointed_resources: checkpointed(state),
    tasks: active.flatMap((framework) => [...framework.runs.values()].map((run) => taskMessage(run.task))),
    // Executors of command tasks exist only here: the master knows none, so that none are listed.
    executor_infos: active.flatMap(({ id, executors }) =>
      [...executors.values()].filter(isOpen).map((one) => executorInfo(one, id)),
    ),
    frameworks: [...active, ...waiting].map((framework) => framework.info),
    completed_frameworks: [...state.completedFrameworks.values()].map(archive),
    version: agentVersion,
    agent_capabilities: agentCapabilities,
    resource_version_uuid: versionMessage(state),
    operations: listOperations(state),
  };
  return { name: "mesos.internal.ReregisterSlaveMessage", body } as const;
}

/** A master finds its framework by it. */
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
  // An agent with an id asks to register again, and is answered otherwise: this answers an attempt of before it had one.
  if (known !== undefined && known !== body.agent_id.value) return refuseId(turn, known, body.agent_id.value);
  if (state.phase === "running") return tellVersion(turn);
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
 * A further answer is to a report that was overtaken. From that the master has now counted executors that have ended since, and
 * forgotten those that began, or reservations and volumes: it gets a new one. Tasks it compares one by one, and of those that have no
 * executor it is told enough by the version.
 */
export function onReregistered(turn: Turn, body: internal.SlaveReregisteredMessage): void {
  const { state } = turn;
  if (state.phase === "running") {
    const mayDiffer =
      hasHadExecutors(state) ||
      state.kept.resources.length + state.operations.size + state.acknowledgedOperations.size > 0 ||
      (body.reconciliations ?? []).length > 0;
    return mayDiffer ? beginRegistration(turn) : tellVersion(turn);
  }
  if (state.phase !== "registering") return;
  const known = agentIdOf(state);
  if (known !== body.agent_id.value) return wrongId(turn, known, body.agent_id.value);
  // The answer to a report of before the connection broke. The master may have launched since what was not heard here: it needs a new one.
  if (state.registrationAttempt === 0) return;
  // It may count executors whose end it has not heard of.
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

/** The master may hold this agent for another one now, which it pings: it has to hear who is here. */
function refuseId(turn: Turn, ours: string, theirs: string): void {
  log(turn, "warn", `Master ${turn.state.masterPid} assigned the ID ${theirs} to this agent: keeping the ID ${ours}`);
  if (turn.state.phase === "running") beginRegistration(turn);
}

function wrongId(turn: Turn, ours: string | undefined, theirs: string): void {
  const message = `Master ${turn.state.masterPid} confirmed agent ${theirs}, but this is agent ${ours ?? "without an id"}: another agent may use the same address`;
  turn.state.phase = "terminating";
  turn.effects.push({ kind: "exit", code: 1, message });
}

function confirmed(turn: Turn, connection: internal.MasterSlaveConnection | undefined): void {
  const { state } = turn;
  state.phase = "running";
  clearTimer(turn, "registration");
  // The connection of the attempt may have broken after the master had it. Nobody would hear of the end of the next one, and of what it loses.
  if (state.masterPid !== undefined) turn.effects.push({ kind: "link", to: state.masterPid });
  const seconds = connection?.total_ping_timeout_seconds;
  state.pingTimeoutMs = seconds === undefined || seconds <= 0 ? defaultPingTimeoutMs : seconds * 1000;
  armPingTimeout(turn);
  tellVersion(turn);
  resumeStreams(turn);
  resumeOperations(turn);
}

/**
 * To be answered before the version is told. The master believes that these tasks are here. One that is not gets a terminal status; one
 * that is has been reported with the rest.
 */
function reconcile(turn: Turn, reconciliation: internal.ReconcileTasksMessage): void {
  const frameworkId = reconciliation.framework_id.value;
  const framework = turn.state.frameworks.get(frameworkId);
  const info = reconciliation.framework ?? framework?.info;
  if (reconciliation.framework) rememberFramework(turn, reconciliation.framework, frameworkId, undefined);
  const statuses = reconciliation.statuses ?? [];
  for (const executorId of new Set(statuses.flatMap(({ executor_id }) => executor_id?.value || []))) {
    const executor = framework?.executors.get(executorId);
    if (!executor || !isOpen(executor)) tellExecutorExited(turn, frameworkId, executorId, { kind: "unknown" });
  }
  for (const status of statuses) {
    const taskId = status.task_id.value;
    if (framework?.runs.has(taskId) || turn.state.streams.has(streamKey(frameworkId, taskId))) continue;
    renewVersion(turn); // Its launch may have been overtaken by this question.
    const state = info && hasCapability(info, "PARTITION_AWARE") ? "TASK_DROPPED" : "TASK_LOST";
    const message = "Reconciliation: the task is not known to the agent";
    enqueueUpdate(
      turn,
      agentStatus(turn, frameworkId, taskId, { state, source: "SOURCE_AGENT", reason: "REASON_RECONCILIATION", message }),
    );
  }
}

/** Comes from a process of the master's that watches this agent; the answer goes to that one. */
export function onPing(turn: Turn, from: string, connected: boolean): void {
  const { state } = turn;
  if (state.phase !== "running" && state.phase !== "registering") return;
  if (!isAtMaster(state, from))
    return log(turn, "warn", `Ignoring a ping from ${from}: that is not the leading master's address`);
  sendPong(turn, from);
  if (state.phase !== "running") return;
  if (connected) return armPingTimeout(turn);
  log(turn, "warn", `Master ${state.masterPid} has lost the connection to this agent: registering again`);
  beginRegistration(turn);
}

/** A pong also reports whether the disk is full. */
export function sendPong(turn: Turn, to: string): void {
  const body = turn.state.diskShortage === undefined ? {} : { disk_full: true };
  send(turn, to, { name: "mesos.internal.PongSlaveMessage", body });
}

/** Whether a pid has the address of the leading master. */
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

/** The connection broke. Where the master is the same, registering again is harmless. */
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
