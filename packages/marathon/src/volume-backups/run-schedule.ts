/** Starts the backups that are due. The latest backup in the repository determines the next one, so a new leader needs no other record. */
import type { BackupsCheckedEvent } from "../model/volume-backup.ts";
import { nextAfter } from "../runspec/job/cron-schedule.ts";
import type { BackupTiming } from "../state/backup-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { backupSettingsOf, type CurrentVolume, currentVolumes } from "./current-volumes.ts";
import { setCatalog } from "./plan-backup.ts";
import { isAvailable, recoverVolumes, type StartOperation } from "./recover-volumes.ts";

/** All agents share the connection to the repository. Each agent runs one of these, which leaves room for the operations of users. */
const maxConcurrent = 4;
/** A new volume does not wait a day for its first backup, and a failed backup does not wait a day for the next attempt. */
const firstDelayMs = 600_000;
const minRetryDelayMs = 600_000;
/** Evaluating this many different cron expressions takes about 15 ms. The rest follow in later checks. */
const maxTimingsPerCheck = 50;

export function onBackupsChecked(turn: Turn, event: BackupsCheckedEvent, start: StartOperation): void {
  const { state } = turn;
  const { backups, config } = state;
  backups.checkedAtMs = turn.nowMs + state.jobs.cron.aheadMs;
  backups.problem = event.problem;
  backups.retentionProblem = event.retentionProblem;
  backups.warnings = event.warnings;
  if (backups.cleaner !== event.cleaner) turn.persist(storeKeys.repositoryCleaner, event.cleaner);
  backups.cleaner = event.cleaner;
  if (event.check) {
    backups.check = event.check;
    turn.persist(storeKeys.repositoryCheck, event.check);
    if (backups.all) setCatalog(state, backups.all);
  }
  if (event.listing) {
    backups.unlisted = backups.unlisted.slice(0, backups.recorded - event.listing.recorded);
    backups.readAtMs = backups.checkedAtMs;
    setCatalog(state, event.listing.backups);
    if (backups.openedRepository !== config.backupRepository) turn.persist(storeKeys.openedRepository, config.backupRepository);
    backups.openedRepository = config.backupRepository;
  }
  if (!backups.all) return;
  const volumes = [...currentVolumes(state)];
  updateTimings(state, volumes);
  if (!state.isSubscribed) backups.recoverySinceMs = undefined;
  if (!state.isSubscribed || event.problem !== undefined) return;
  recoverVolumes(turn, start);
  if (!event.holdsSchedule) startDue(turn, volumes, start);
}

function nextTime(cron: string, afterMs: number): number {
  return nextAfter({ cron, timezone: "UTC" }, afterMs) ?? Infinity;
}

function updateTimings(state: MarathonState, volumes: readonly CurrentVolume[]): void {
  const { timings: before, latest, checkedAtMs: nowMs } = state.backups;
  const timings = new Map<string, BackupTiming>();
  let budget = maxTimingsPerCheck;
  for (const volume of volumes) {
    const settings = backupSettingsOf(state, volume);
    const cron = settings?.schedule || state.config.backupSchedule;
    if (!settings || settings.enabled === false || cron === "off") continue;
    const [known, lastMs] = [before.get(volume.uuid), latest.get(volume.uuid)?.timeMs];
    if (known?.cron === cron && known.lastMs === lastMs) timings.set(volume.uuid, known);
    else if (budget-- > 0) {
      const nextMs = nextTime(cron, Math.min(lastMs ?? nowMs, nowMs));
      timings.set(volume.uuid, { cron, lastMs, dueMs: lastMs === undefined ? Math.min(nextMs, nowMs + firstDelayMs) : nextMs });
    }
  }
  state.backups.timings = timings;
}

function startDue(turn: Turn, volumes: readonly CurrentVolume[], start: StartOperation): void {
  const { state } = turn;
  const { timings, checkedAtMs: nowMs } = state.backups;
  const running = [...state.volumeOperations.active.values()].filter(({ isScheduled }) => isScheduled);
  const busyAgents = new Set(running.map(({ sets }) => sets[0]?.current?.agent.agentId));
  const due = volumes.flatMap((volume) => {
    const timing = timings.get(volume.uuid);
    const atMs = timing?.retryMs ?? timing?.dueMs ?? Infinity;
    return timing && atMs <= nowMs && isAvailable(state, volume) ? { volume, timing, atMs } : [];
  });
  for (const { volume, timing } of due.sort((a, b) => a.atMs - b.atMs)) {
    const operation = operationOfVolume(state, volume.id);
    if (operation ? operation.kind !== "backup" : busyAgents.size >= maxConcurrent || busyAgents.has(volume.agent.agentId))
      continue;
    // An attempt may pause the app, so the delay doubles.
    const delayMs = timing.retryMs === undefined ? 0 : nowMs - timing.dueMs;
    timing.retryMs = Math.min(nextTime(timing.cron, nowMs), nowMs + Math.max(minRetryDelayMs, delayMs));
    if (operation) continue;
    busyAgents.add(volume.agent.agentId);
    start(turn, { kind: "backup", target: volume.id }, { isScheduled: true });
  }
}
