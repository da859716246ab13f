/** Records where the files of a replica's ended task are, and lets its next task return to them. */
import { type Instance, isUnreachable } from "../model/instance.ts";
import { filesIdOf, filesLifetimeMs, holdsFiles, type LeftFiles } from "../model/left-files.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { continues, runningReplicas } from "../state/container-files.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { setTimer, type Turn } from "../turn.ts";

/** Long enough for a reboot. Whether files are data is a guess, which must not keep a service down when its machine has died. */
const dataWaitMs = 600_000;
/** Other files are worth only the time until a machine that is up offers its resources. */
const offerWaitMs = 5_000;
const repeatedEndMs = 60_000;
/** Enough for a rollback of a few releases. */
const maxPerReplica = 4;

/** Called for each change of an instance. */
export function noteLeftFiles(turn: Turn, before: Instance | undefined, next: Instance): void {
  const { appId, replica, agent, task, runSpecVersion, configVersion } = next;
  if (replica === undefined || !before || !agent || task?.startedAtMs === undefined || task.isWiped) return;
  if (!holdsFiles(before) || holdsFiles(next) || !turn.state.root.apps.has(appId)) return;
  const [filesId = "", known] = [filesIdOf(next), leftOf(turn.state, appId, replica)];
  const isRepeated = known.some(({ endedAtMs }) => endedAtMs + repeatedEndMs > turn.nowMs);
  const files: LeftFiles = {
    ...{ filesId, taskId: task.id, replica, runSpecVersion, configVersion, agentId: agent.agentId, host: agent.host },
    ...{ dataPath: task.layerData, endedAtMs: turn.nowMs, isRepeated: isRepeated || isUnreachable(next) },
  };
  const all = [files, ...known.filter((one) => one.filesId !== filesId && one.endedAtMs + filesLifetimeMs > turn.nowMs)];
  const surplus = all.length > maxPerReplica ? (all.slice(1).findLast(({ dataPath }) => !dataPath) ?? all.at(-1)) : undefined;
  put(
    turn,
    appId,
    replica,
    all.filter((one) => one !== surplus),
  );
}

/** Returns the files that a replica continues with on a machine. */
export function filesOn(state: MarathonState, app: App, replica: number, agentId: string): LeftFiles | undefined {
  return leftOf(state, app.id, replica).find((files) => files.agentId === agentId && continues(state, app, files));
}

/** Lets the next task of a replica start in a new container, on any machine. */
export function withoutFiles(turn: Turn, instance: Instance): Instance {
  const { appId, replica, task } = instance;
  if (replica === undefined || !task) return instance;
  put(turn, appId, replica, []);
  return { ...instance, task: { ...task, isWiped: true } };
}

/** Decides for which machines the app's scheduled instances wait. */
export function settleLeftFiles(turn: Turn, appId: string): void {
  const { state, nowMs } = turn;
  const { byApp, awaited } = state.containerFiles;
  const [app, replicas] = [state.root.apps.get(appId), byApp.get(appId)];
  if (!app) for (const replica of [...(replicas?.keys() ?? [])]) put(turn, appId, replica, []);
  const before = awaited.get(appId)?.length ?? 0;
  awaited.delete(appId);
  const queued = state.queue.get(appId);
  if (!app || !queued || state.instances.tallyOf(appId).scheduled === 0 || isPlacedOtherwise(state, app)) return;
  const running = runningReplicas(state, app);
  const sinceMs = Math.max(queued.sinceMs, state.startedAtMs);
  const found = [...(replicas?.values() ?? [])].flatMap((left) => {
    const files = left.find((one) => continues(state, app, one) && one.endedAtMs + filesLifetimeMs > nowMs);
    if (!files || running.has(files.replica) || state.evacuations.has(files.agentId)) return [];
    const isUp = state.agents.byId.has(files.agentId) && !state.missing.sinceMs.has(files.agentId);
    const waitMs = files.dataPath ? dataWaitMs : isUp && !files.isRepeated ? offerWaitMs : 0;
    const untilMs = Math.max(sinceMs, files.endedAtMs, queued.backoff?.untilMs ?? 0) + waitMs;
    return waitMs > 0 && untilMs > nowMs ? { ...files, untilMs } : [];
  });
  if (found.length < before) wantRevive(turn, app.role);
  if (found.length === 0) return;
  awaited.set(appId, found);
  setTimer(turn, `files/${appId}`, Math.min(...found.map(({ untilMs }) => untilMs)), { kind: "steadyCheck", appId });
}

function isPlacedOtherwise({ hostPins }: MarathonState, app: App): boolean {
  return isResident(app) || hasNamedVolumes(app) || hostPins.has(app.id) || !!app.onEveryAgent || !!app.sidecar;
}

function leftOf({ containerFiles }: MarathonState, appId: string, replica: number): readonly LeftFiles[] {
  return containerFiles.byApp.get(appId)?.get(replica) ?? [];
}

function put(turn: Turn, appId: string, replica: number, left: readonly LeftFiles[]): void {
  const { byApp } = turn.state.containerFiles;
  const replicas = byApp.get(appId) ?? new Map<number, readonly LeftFiles[]>();
  if (left.length > 0) byApp.set(appId, replicas.set(replica, left));
  else if (!replicas.delete(replica)) return;
  if (replicas.size === 0) byApp.delete(appId);
  turn.persist(storeKeys.containerFiles(appId, replica), left.length > 0 ? { appId, replica, left } : undefined);
}
