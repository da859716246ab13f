/** Decides which releases have worked, and which one a rollback returns to. */
import type { App } from "../runspec/app/app.ts";
import { ancestorsOf } from "../runspec/path-id.ts";
import { completionOf } from "../state/completions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { KeptRelease } from "../state/release-state.ts";
import { healthOf, lastHealthy } from "./version-health.ts";

/** Returns the releases of a group, oldest first. The outcome of the newest can still change after its deployment. */
export function releasesOf(state: MarathonState, groupId: string): readonly KeptRelease[] {
  return state.releases
    .of(groupId)
    .map((release, i, all) => (i === all.length - 1 ? withCurrentOutcome(state, release) : release));
}

function withCurrentOutcome(state: MarathonState, release: KeptRelease): KeptRelease {
  const { apps } = release.content;
  const isCurrent = ({ id, versionInfo }: App): boolean =>
    state.root.apps.get(id)?.versionInfo.lastConfigChangeAt === versionInfo.lastConfigChangeAt;
  // A forced change, such as scaling, cancels the deployment but completes its work.
  if (release.outcome === "cancelled" && !release.discardedSecrets && apps.every(isCurrent) && haveWorked(state, apps))
    return { ...release, outcome: "succeeded", reason: undefined };
  // Without a health check, a deployment can finish before its tasks crash.
  const hasCrashed = (app: App): boolean =>
    isCurrent(app) &&
    app.version >= release.version &&
    state.failures.get(app.id)?.version === app.version &&
    !haveWorked(state, [app]);
  const crashed = release.outcome === "succeeded" ? apps.find(hasCrashed) : undefined;
  return crashed ? { ...release, outcome: "failed", reason: `${crashed.id} did not keep running` } : release;
}

function haveWorked(state: MarathonState, apps: readonly App[]): boolean {
  return apps.every((app) => healthOf(state, app) !== "never" || completionOf(state, app)?.complete);
}

/** Judges definitions that have no recorded outcome. An app that has never worked in any version does not count against them. */
export function isWorthRestoring(state: MarathonState, apps: readonly App[]): boolean {
  const broken = apps.filter((app) => !haveWorked(state, [app]));
  return broken.length < apps.length && broken.every(({ id }) => !lastHealthy(state, id));
}

/** Returns the last release that succeeded before the newest one, without those that a rollback has left. */
export function rollbackTargetOf(releases: readonly KeptRelease[]): KeptRelease | undefined {
  const numbered = (number: number | undefined): KeptRelease | undefined => releases.find((one) => one.number === number);
  for (let later = releases.at(-1); later;) {
    // An unfinished rollback has not reached its target yet.
    const isUnfinished = later.outcome === "deploying" || later.outcome === "cancelled";
    later = (isUnfinished ? numbered(later.restores) : undefined) ?? numbered(later.previous);
    if (later?.outcome === "succeeded") return later;
  }
  return undefined;
}

/** Returns the last successful release of the innermost group that has the app or named volume, and has releases. */
export function releaseOf(state: MarathonState, target: string): KeptRelease | undefined {
  const groups = ancestorsOf(target).toSorted((a, b) => b.length - a.length);
  const releases = groups.map((id) => releasesOf(state, id)).find(({ length }) => length > 0);
  return releases?.findLast(({ outcome }) => outcome === "succeeded");
}
