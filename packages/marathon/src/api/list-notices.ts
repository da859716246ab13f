import { appState, appStateEmbeds, type NoticeList } from "@mesolite/api";
import { inTurns, oneLine } from "@mesolite/base";
import { maxNotices, type Notice, noticeKinds, type NoticeReport } from "@mesolite/http-api";
import { pauseSeconds } from "../deployments/deployment-timers.ts";
import { dataOutsideVolumes } from "../explain/data-outside-volumes.ts";
import { missingHostData } from "../volumes/missing-host-data.ts";
import { volumeProblemOf } from "../explain/volume-causes.ts";
import { divergedText } from "../explain/volume-messages.ts";
import { machineOf } from "../model/volume-operation.ts";
import type { CanView } from "../permissions/permissions.ts";
import { releasesOf } from "../versions/release-history.ts";
import type { App } from "../runspec/app/app.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import type { Sliced } from "../slices.ts";
import { instancesOf } from "../state/coverage.ts";
import { wallClockMs } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isOverdue } from "../volume-backups/backup-status.ts";
import { currentVolumes } from "../volume-backups/current-volumes.ts";
import { type AppEmbed, embedded } from "./app-info.ts";

/** If the cluster has capacity, an instance starts well within this time. */
const waitingAfterMs = 10_000;
const slowDeploymentAfterMs = 15 * 60_000;
const dayMs = 24 * 3_600_000;
/** A job or a release that is never repeated would otherwise be reported forever. */
const pastFailureMs = dayMs;
const certificateWarningMs = 14 * dayMs;
const maxCauseLength = 400;
/** Checking an app is about a tenth of the work of encoding it. */
const workPerApp = 0.1;

const embed: ReadonlySet<AppEmbed> = new Set(["counts", ...appStateEmbeds]);

/**
 * Lists the apps, pods and jobs that need an operator, most severe first. Problems of agents are left to the master. The state may
 * change between slices, which at worst makes a notice stale until the next report.
 */
export function* listNotices(state: MarathonState, nowMs: number, canView: CanView = () => true): Sliced<NoticeReport> {
  const byKind = new Map<Notice["kind"], Notice[]>(noticeKinds.map((kind) => [kind, []]));
  const add = (notice: Notice | undefined): void => void (notice && byKind.get(notice.kind)?.push(notice));
  for (const app of state.root.apps.values()) {
    if (canView(app.id)) appNotices(state, app, nowMs).forEach(add);
    yield workPerApp;
  }
  for (const notice of otherNotices(state, nowMs, canView)) {
    add(notice);
    yield workPerApp;
  }
  const all = [...byKind.values()].flat();
  if (all.length <= maxNotices) return { notices: all, omitted: 0 };
  // The ID of a job has dots instead of slashes.
  const kept = new Set(inTurns(all, ({ id }) => /^\/?([^/.]*)[/.]/.exec(id)?.[1]).slice(0, maxNotices));
  return { notices: all.filter((notice) => kept.has(notice)), omitted: all.length - maxNotices };
}

/** Lists the apps for which the lack of a notice does not prove a recovery. A slow launch, for example, interrupts a crash loop. */
export function* unsettledApps(state: MarathonState, canView: CanView = () => true): Sliced<string[]> {
  const ids: string[] = [];
  for (const id of state.root.apps.keys()) {
    const { running, scheduled, staged, unreachable } = state.instances.tallyOf(id);
    const isDown = running === 0 && scheduled + staged + unreachable > 0;
    if ((isDown || !state.isSubscribed || state.instances.unconfirmedCountOf(id) > 0) && canView(id)) ids.push(id);
    yield workPerApp;
  }
  return ids;
}

export function appNotices(state: MarathonState, app: App, nowMs: number): Notice[] {
  const ofVolume = volumeNotice(state, app, nowMs);
  // Lost data is the reason why the app waits.
  const problems = [
    ofVolume,
    ofVolume?.kind === "dataLost" ? undefined : problemOf(state, app, nowMs),
    rolloutNotice(state, app, nowMs),
    ...dataOutsideVolumes(state, app).map(({ kind, path }) => ({ kind, path, count: 0 })),
  ];
  return problems.flatMap((problem) => (problem ? { ...problem, id: app.id, user: userOf(app) } : []));
}

/** Yields undefined for each subject without a problem, so that the caller can pause. */
export function* otherNotices(state: MarathonState, nowMs: number, canView: CanView): Generator<Notice | undefined> {
  const wallClockNowMs = wallClockMs(state, nowMs);
  const unlessOver = (notice: Notice | undefined): Notice | undefined =>
    wallClockNowMs < (notice?.untilMs ?? Infinity) ? notice : undefined;
  for (const id of state.jobs.histories.keys()) if (canView(jobPath(id))) yield unlessOver(jobNotice(state, id));
  for (const id of state.root.groups.keys()) if (canView(id)) yield unlessOver(releaseNotice(state, id));
  yield* backupNotices(state, canView);
  for (const { appId: id, divergence, agent, volumes } of state.volumes.retained.values())
    if (divergence === "written" && canView(id))
      yield {
        kind: "dataDiverged",
        id,
        count: 0,
        cause: divergedText({ host: machineOf(agent), volumeId: volumes[0]?.uuid ?? "" }),
      };
  for (const { host, services, status, problem, expiresAt, secret } of state.certificates.statuses.values()) {
    const [id, leftMs] = [services.find(canView), expiresAt === undefined ? 0 : Date.parse(expiresAt) - wallClockNowMs];
    // Marathon renews an ACME certificate, whose whole lifetime may be shorter than the limit.
    const isAtRisk = status === "failed" || (leftMs < certificateWarningMs && (secret ?? problem) !== undefined);
    const cause = `${host}: ${problem ?? `Replace the certificate in the secret ${secret}, which expires at ${expiresAt}`}`;
    const count = status === "valid" ? Math.max(0, Math.ceil(leftMs / dayMs)) : 0;
    yield isAtRisk && id !== undefined ? { kind: "certificate", id, count, cause: oneLine(cause, maxCauseLength) } : undefined;
  }
}

function jobNotice({ jobs }: MarathonState, id: string): Notice | undefined {
  const [job, { lastFailureAtMs: sinceMs = 0, lastSuccessAtMs = 0, failed = [] } = {}] = [
    jobs.jobs.get(id),
    jobs.histories.get(id),
  ];
  // `mesolite run` reports the failure of a one-off job to the user who started it.
  if (jobs.marks.get(id)?.isOneOff) return undefined;
  if (sinceMs <= lastSuccessAtMs || failed[0]?.ends === "stopped") return undefined;
  const untilMs = job?.schedules.some(({ enabled }) => enabled) ? undefined : sinceMs + pastFailureMs;
  return { kind: "jobFailed", id, count: 0, sinceMs, untilMs, user: job?.run.user };
}

function releaseNotice(state: MarathonState, id: string): Notice | undefined {
  const last = releasesOf(state, id).findLast(
    ({ outcome, kind }) => kind !== "snapshot" && (outcome === "failed" || outcome === "succeeded"),
  );
  if (last?.outcome !== "failed") return undefined;
  const [sinceMs, cause] = [Date.parse(last.version), oneLine(last.reason ?? "", maxCauseLength)];
  return { kind: "releaseFailed", id, count: last.number, sinceMs, untilMs: sinceMs + pastFailureMs, cause };
}

/** A failed update of a single app or pod. Its rollback restores the service, but only the next update resolves the failure. */
function rolloutNotice(state: MarathonState, { id }: App, nowMs: number): Omit<Notice, "id"> | undefined {
  const entries = state.history.of(id);
  const failure = entries.findLast(({ code, reason }) => code === "deploymentStopped" && reason === "deadlineExceeded");
  if (!failure || nowMs >= failure.atMs + pastFailureMs) return undefined;
  const rollbacks = new Set(entries.filter(({ code }) => code === "rolledBack").map(({ deploymentId }) => deploymentId));
  const later = entries.slice(entries.indexOf(failure) + 1);
  const isResolved = later.some(
    ({ code, deploymentId }) => code === "deleted" || (code === "deployed" && !rollbacks.has(deploymentId)),
  );
  const hasGroupNotice = ancestorsOf(id).some((group) =>
    state.releases.of(group).some(({ version, outcome }) => outcome === "failed" && version === failure.version),
  );
  if (isResolved || hasGroupNotice) return undefined;
  const cause = `The deployment exceeded its deadline${later.some(({ code }) => code === "rolledBack") ? ", and was rolled back" : ""}`;
  return { kind: "releaseFailed", count: 0, sinceMs: failure.atMs, untilMs: failure.atMs + pastFailureMs, cause };
}

function* backupNotices(state: MarathonState, canView: CanView): Generator<Notice | undefined> {
  const { backups, volumeOperations, config } = state;
  if (config.backupRepository === undefined) return;
  const attempts = [...volumeOperations.finished.values()].filter(
    ({ kind, step }) => (kind === "backup" || kind === "verify") && step !== "cancelled",
  );
  const latest = new Map(attempts.flatMap((attempt) => attempt.volumeIds.map((id) => [id, attempt] as const)));
  for (const { id, uuid, target } of currentVolumes(state)) {
    const { step, message = "The scheduled backup is more than an hour late" } = latest.get(id) ?? {};
    const hasFailed = (step === "failed" || isOverdue(backups, backups.timings.get(uuid))) && canView(target);
    yield hasFailed ? { kind: "backupFailed", id: target, count: 0, cause: oneLine(message, maxCauseLength) } : undefined;
  }
}

function volumeNotice(state: MarathonState, app: App, nowMs: number): Omit<Notice, "id"> | undefined {
  if (missingHostData(state, app)) return { kind: "dataLost", count: 0 };
  const problem = volumeProblemOf(state, app, nowMs);
  if (problem?.kind !== "volumeNearlyFull") return problem && { kind: "dataLost", count: 0 };
  return { kind: "volumeFull", count: Math.floor((100 * problem.usedMiB) / (problem.sizeMiB ?? Infinity)) };
}

function problemOf(state: MarathonState, app: App, nowMs: number): Omit<Notice, "id"> | undefined {
  const facts = { ...embedded(state, app, embed, nowMs), instances: instancesOf(state, app), onEveryAgent: app.onEveryAgent };
  const entry = state.queue.get(app.id);
  const queued = entry?.scheduled ? entry : undefined;
  const item = queued && {
    count: queued.scheduled,
    since: timestampOf(queued.sinceMs),
    delay: { timeLeftSeconds: delayLeftMs(queued, app, nowMs) / 1000 },
  };
  const shown = appState(facts, item, nowMs);
  if (shown === "failed") return { kind: "failed", count: facts.ended?.failed ?? 0 };
  if (shown === "crashing") return { kind: "crashing", count: facts.restarts?.count ?? 0 };
  if (shown === "unhealthy") return { kind: "unhealthy", count: facts.tasksUnhealthy ?? 0 };
  if (queued && nowMs - queued.sinceMs > waitingAfterMs)
    return { kind: "waiting", count: queued.scheduled, sinceMs: queued.sinceMs };
  // An app that waits for an earlier step of its deployment has no notice, because the app that blocks it has one.
  if (facts.rollout === "blocked") return undefined;
  if (shown === "waiting" && facts.instances === 0 && nowMs - Date.parse(app.version) > waitingAfterMs)
    return { kind: "waiting", count: 0 };
  if (facts.rollout === "paused") return pauseSeconds(state, app.id) === undefined ? { kind: "promotion", count: 0 } : undefined;
  if (facts.rollout !== "active") return undefined;
  const sinceMs = Date.parse(state.deployments.ofApp(app.id)[0]?.plan.version ?? "");
  return nowMs - sinceMs > slowDeploymentAfterMs ? { kind: "slowDeployment", count: 0, sinceMs } : undefined;
}

/** A user who may view the tasks of one container sees the ID of the pod. */
function userOf({ pod, user }: App): string | undefined {
  return pod ? (pod.containers[0]?.user ?? pod.user) : user;
}

/** Without a health check, a crash in its first ten seconds still makes a release fail. */
const [provenAfterMs, listedForMs, maxReleases] = [11_000, 600_000, 20];

export function* recentReleases(state: MarathonState, nowMs: number, canView: CanView): Sliced<NoticeList["releases"]> {
  const found: NonNullable<NoticeList["releases"]>[number][] = [];
  for (const id of state.root.groups.keys()) {
    for (const { number, kind, outcome, principal, revision, version, endedAtMs = Date.parse(version) } of releasesOf(
      state,
      id,
    )) {
      const isListed =
        kind !== "snapshot" && outcome === "succeeded" && nowMs > endedAtMs + provenAfterMs && nowMs < endedAtMs + listedForMs;
      if (isListed && canView(id))
        found.push({ id, number, principal, commit: revision?.commit, untilMs: wallClockMs(state, endedAtMs) + listedForMs });
    }
    yield workPerApp;
  }
  return found.sort((a, b) => a.untilMs - b.untilMs).slice(-maxReleases);
}
