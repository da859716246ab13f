import { formatKey, Random } from "@mesolite/base";
import { firstResourceVersion, withCheckpointed } from "@mesolite/resources";
import { AgentInfo, encodeUtf8 } from "@mesolite/wire";
import { terminateCustom } from "../executors/custom/shutdown.ts";
import { killHoldersOfMissingGpus } from "../executors/gpu-access.ts";
import { onContainerFound } from "../executors/table.ts";
import { armUsageTimer } from "../oversubscription/control-loop.ts";
import { forbiddenChange } from "../registration/reconfiguration.ts";
import { beginRegistration, defaultPingTimeoutMs } from "../registration/registration.ts";
import { resumeVolumes } from "../resources/checkpoint.ts";
import { armDiskWatch, scheduleSandboxGc, maxAgeMs } from "../sandboxes/sandbox-gc.ts";
import { indexSandboxes, summarizeAbandoned } from "../sandboxes/sandbox-summary.ts";
import { advertisedInfo, withoutClaimed } from "../state/advertised-info.ts";
import { type AgentState, notAuthenticated } from "../state/agent-state.ts";
import { newCounters } from "../state/counters.ts";
import type { AgentEffect } from "../state/effect.ts";
import type { AgentStarted, ContainersRecovered } from "../state/event.ts";
import { executorsOf, isIdle } from "../state/framework-record.ts";
import { gpuCount, numberedGpus } from "../state/gpu.ts";
import { noCheckpointedResources } from "../state/checkpointed-resources.ts";
import { newOversubscriptionState } from "../state/oversubscription.ts";
import { finishTurn, log, put, type Turn } from "../state/turn.ts";
import { agentInfoKey, bootIdKey, isCompletedKey, checkpointedResourcesKey } from "../store/store-keys.ts";
import { retireFramework } from "../tasks/completion.ts";
import { requestKill } from "../tasks/end-run.ts";
import { killGraceMs } from "../tasks/kill-policy.ts";
import { hostNetworks } from "../updates/task-status.ts";
import { continueDrain } from "./drain.ts";
import { beginMachineShutdown } from "./machine-shutdown.ts";
import { openContainers, readStore, type Recovered } from "./read-store.ts";

/** The result of the `started` event: the initial state, its random generator and the first effects. */
export interface StartResult {
  readonly state: AgentState;
  readonly random: Random;
  readonly effects: readonly AgentEffect[];
}

export function initialize(event: AgentStarted, nowMs: number): StartResult {
  const random = new Random(event.seed);
  const store = readStore(event.recovered, event.config);
  if (!store.ok) {
    return {
      random,
      state: newState(event, nowMs, random, emptyStore),
      effects: [exit(`${store.error}. Restore the work directory from a backup, or start the agent with an empty --work_dir`)],
    };
  }
  const rebooted = store.value.bootId !== undefined && store.value.bootId !== event.bootId;
  // Check for configuration changes only with --recover=reconnect. Operators use --recover=cleanup when they want to change the
  // configuration.
  const isReconnecting = event.config.recover === "reconnect";
  const change =
    isReconnecting && store.value.info
      ? event.isForgotten
        ? "its previous agent ID was removed"
        : forbiddenChange(event.config.reconfigurationPolicy, store.value.info, event.agentInfo)
      : undefined;
  if (change !== undefined && !rebooted && !event.isForgotten) {
    const wider = (["additive", "any"] as const).filter(
      (policy) => store.value.info && forbiddenChange(policy, store.value.info, event.agentInfo) === undefined,
    );
    return {
      random,
      state: newState(event, nowMs, random, emptyStore),
      effects: [exit(reconfigurationMessage(change, wider, event))],
    };
  }
  const { kept } = store.value;
  const fits = withCheckpointed(advertisedInfo(infoSources(event, store.value)).resources ?? [], kept.resources);
  if (!fits.ok)
    return {
      random,
      state: newState(event, nowMs, random, emptyStore),
      effects: [exit(insufficientResourcesMessage(fits.error))],
    };
  const recovered = change === undefined ? store.value : { ...emptyStore, kept, gc: store.value.gc };
  const turn: Turn = {
    state: newState(event, nowMs, random, recovered),
    nowMs,
    random,
    effects: [],
    puts: [...store.value.migrated],
  };
  if (change !== undefined) startAsNewAgent(turn, event, `${rebooted ? "the machine rebooted and " : ""}${change}`, store.value);
  else if (recovered.info?.id) turn.effects.push({ kind: "showIdentity", agentId: recovered.info.id.value });
  saveIdentity(turn, event, recovered);
  resumeVolumes(turn);
  retireIdleFrameworks(turn);
  turn.effects.push({ kind: "recoverContainers", containers: openContainers(turn.state.frameworks.values()) });
  return { state: turn.state, random, effects: finishTurn(turn) };
}

const emptyStore: Recovered = {
  info: undefined,
  bootId: undefined,
  kept: noCheckpointedResources,
  drain: undefined,
  frameworks: new Map(),
  streams: new Map(),
  operations: new Map(),
  gc: [],
  migrated: [],
};

function insufficientResourcesMessage(problem: string): string {
  return `The agent's resources do not cover its reservations and volumes: ${problem}. Start the agent with at least its previous --resources, or unreserve these resources first`;
}

function exit(message: string): AgentEffect {
  return { kind: "exit", code: 1, message };
}

/** @param wider the values of --reconfiguration_policy that would permit the change */
function reconfigurationMessage(change: string, wider: readonly string[], { config }: AgentStarted): string {
  return (
    `The agent's configuration has changed since it registered: ${change}. --reconfiguration_policy=${config.reconfigurationPolicy} does not allow this change. ` +
    `Restore the old value, or start with --reconfiguration_policy=${wider.join(" or ")}. You can also register as a new agent, which kills the agent's tasks. To do that, run rm -f ${config.workDir}/meta/slaves/latest, or start once with --recover=cleanup`
  );
}

function infoSources(event: AgentStarted, { kept }: Recovered): Parameters<typeof advertisedInfo>[0] {
  const { config, agentInfo, volumeDirectories = [] } = event;
  // The other policies do not allow the attribute that lists these volumes to come and go.
  const unclaimedVolumes = config.reconfigurationPolicy === "any" ? withoutClaimed(volumeDirectories, kept) : [];
  return { config, configuredInfo: agentInfo, kept, unclaimedVolumes };
}

function newState(event: AgentStarted, nowMs: number, random: Random, recovered: Recovered): AgentState {
  const owners = [...recovered.frameworks.values()].flatMap(({ executors, runs }) => [
    ...executors.values(),
    ...[...runs.values()].filter((run) => run.kind !== "hosted"),
  ]);
  const sources = infoSources(event, recovered);
  return {
    phase: "recovering",
    ...sources,
    info: { ...advertisedInfo(sources), checkpoint: true, id: recovered.info?.id },
    previousHostname: recovered.info?.hostname,
    pid: event.pid,
    hostNetworks: hostNetworks(event.pid),
    bootId: event.bootId,
    rebooted: recovered.bootId !== undefined && recovered.bootId !== event.bootId,
    resourceVersion: firstResourceVersion(random, nowMs),
    drain: recovered.drain,
    masterPid: undefined,
    pingTimeoutMs: defaultPingTimeoutMs,
    registrationAttempt: 0,
    isReportCut: false,
    authentication: notAuthenticated,
    silenceLoggedAtMs: nowMs,
    isRedetecting: false,
    frameworks: new Map(recovered.frameworks),
    completedFrameworks: new Map(),
    containers: new Map(owners.map((owner) => [owner.containerId, owner])),
    gpus: event.config.gpus ?? numberedGpus(gpuCount(event.agentInfo.resources)),
    deferredLaunches: new Map(),
    streams: new Map(recovered.streams),
    operations: new Map(recovered.operations),
    acknowledgedOperations: new Set(),
    gc: new Map(recovered.gc.map((entry) => [entry.path, entry])),
    newestSandboxes: indexSandboxes(recovered.gc),
    gcMaxAgeMs: maxAgeMs(event.config.gcDelayMs, event.config.gcDiskHeadroom, 0, event.config.gcDiskMargin),
    oversubscription: newOversubscriptionState(event.config.oversubscription),
    startedAtMs: nowMs,
    recoveredAtMs: undefined,
    counters: newCounters(),
    exiting: false,
  };
}

/**
 * Starts as a new agent. This happens if the operator removed the agent's identity, or if the host rebooted and the configuration
 * is now incompatible. The old agent's containers are killed as orphans, and its sandboxes are garbage-collected as usual.
 */
function startAsNewAgent(turn: Turn, event: AgentStarted, why: string, old: Recovered): void {
  log(turn, "warn", `Registering as a new agent because ${why}`);
  for (const key of event.recovered.keys())
    if (!isCompletedKey(key) && key !== checkpointedResourcesKey && key !== formatKey) put(turn, key, undefined);
  for (const framework of old.frameworks.values()) {
    for (const owner of executorsOf(framework)) {
      const summary = summarizeAbandoned(framework, owner, turn.nowMs);
      scheduleSandboxGc(turn, owner, { completedAtMs: turn.nowMs, summary }, new Uint8Array(0));
    }
  }
}

function saveIdentity(turn: Turn, event: AgentStarted, recovered: Recovered): void {
  if (recovered.bootId !== event.bootId) put(turn, bootIdKey, encodeUtf8(event.bootId));
  if (event.config.recover !== "reconnect" || hasMoved(turn.state)) return;
  if (recovered.info && AgentInfo.toJsonText(recovered.info) !== AgentInfo.toJsonText(turn.state.info)) {
    put(turn, agentInfoKey, AgentInfo.encode(turn.state.info));
  }
}

function retireIdleFrameworks(turn: Turn): void {
  for (const framework of [...turn.state.frameworks.values()]) {
    if (isIdle(framework)) retireFramework(turn, framework);
  }
}

/** Handles the recovered state of each container, and only then starts to register with a master. */
export function onContainersRecovered(turn: Turn, event: ContainersRecovered): void {
  const { state } = turn;
  if (state.phase !== "recovering") return;
  const found = new Map(event.containers.map(({ containerId, state: one }) => [containerId, one]));
  // Handle executors before tasks, because tasks are nested in their executor's container.
  const owners = [...state.containers.values()].sort((a, b) => Number("task" in a) - Number("task" in b));
  for (const { containerId } of owners) onContainerFound(turn, containerId, found.get(containerId) ?? { kind: "gone" });
  state.recoveredAtMs = turn.nowMs;
  armDiskWatch(turn);
  if (state.config.recover !== "reconnect") return cleanUp(turn);
  if (hasMoved(state)) completeMove(turn);
  killHoldersOfMissingGpus(turn);
  continueDrain(turn);
  armUsageTimer(turn);
  beginRegistration(turn);
  beginMachineShutdown(turn);
}

function hasMoved({ previousHostname, info }: AgentState): boolean {
  return previousHostname !== undefined && previousHostname !== info.hostname;
}

/**
 * Kills the tasks that were launched under the previous hostname, because their environment and their frameworks still use it. The new
 * hostname is stored in the same commit, so that a crash cannot leave them running.
 */
function completeMove(turn: Turn): void {
  const { previousHostname, info, config, frameworks } = turn.state;
  const reason = `Killed because the agent's address changed from ${previousHostname} to ${info.hostname}`;
  put(turn, agentInfoKey, AgentInfo.encode(info));
  for (const { runs, executors } of frameworks.values()) {
    for (const run of runs.values())
      if (run.kind !== "hosted") requestKill(turn, run, "requested", killGraceMs(config, run.task.info, undefined), reason);
    for (const executor of executors.values())
      if (executor.kind === "custom") terminateCustom(turn, executor, "requested", config.executorShutdownGracePeriodMs, reason);
  }
}

/**
 * Kills everything that is running, for the `cleanup` and `endTasks` recovery modes. The agent exits after the last container has
 * terminated.
 */
function cleanUp(turn: Turn): void {
  turn.state.phase = "cleaning";
  for (const framework of turn.state.frameworks.values()) {
    for (const run of framework.runs.values()) if (run.kind !== "hosted") requestKill(turn, run, "requested", 0);
    for (const executor of framework.executors.values())
      if (executor.kind === "custom") terminateCustom(turn, executor, "requested", 0);
  }
}
