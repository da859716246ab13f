/** Records the updates of whole groups as releases. */
import type { ProjectOrigin, Release } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { type Edit, type PreparedUpdate, type RootUpdate, type UpdateOptions, updateRoot } from "../deployments/update-root.ts";
import { differencesOf } from "../dry-run/differences.ts";
import type { App } from "../runspec/app/app.ts";
import { ancestorsOf, isWithin } from "../runspec/path-id.ts";
import type { Root } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { KeptRelease, ReleaseContent } from "../state/release-state.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { isWorthRestoring, releasesOf, rollbackTargetOf } from "../versions/release-history.ts";

/** Each release keeps its images and files in the file store, and users rarely go back further. */
const maxReleases = 10;
/** A larger group has no releases, because encoding one would block the core. Projects are far smaller. */
export const releaseLimits = { apps: 500, bytes: 2 * 2 ** 20 };

export interface ReleaseOptions extends UpdateOptions {
  /** Returns the groups that the request defines. Called after the edit. */
  readonly groupIds: () => readonly string[];
  /** Returns the secrets whose new values an app gets. */
  readonly secretsOf?: (appId: string) => readonly string[];
  readonly originOf?: ((groupId: string) => Pick<ProjectOrigin, "revision" | "sources"> | undefined) | undefined;
  readonly restores?: KeptRelease;
  /** The update is the second step of the newest release, so a rollback undoes both. */
  readonly continues?: boolean;
}

/** Like `updateRoot`, but also records a release for each group that changes. */
export function* updateWithReleases(now: ReadContext, edit: Edit, options: ReleaseOptions): Sliced<RootUpdate> {
  let named: readonly string[] = [];
  const noting: Edit = function* (draft) {
    const edited = yield* edit(draft);
    named = Object.keys(draft.apps.changes());
    return edited;
  };
  const update = yield* updateRoot(now, noting, options);
  const { prepared } = update;
  if (!prepared.ok || now.isDryRun) return update;
  const byGroup = new Map(options.groupIds().flatMap((id) => (id === "/" ? [] : [[id, [] as string[]] as const])));
  for (const id of named) {
    for (const group of ancestorsOf(id)) byGroup.get(group)?.push(id);
    yield 0.01;
  }
  const writes: ((turn: Turn) => void)[] = [];
  for (const [id, appIds] of byGroup) writes.push(yield* prepareRelease(now.state, id, appIds, prepared.value, options));
  return {
    prepared,
    make: (turn) => {
      const result = update.make(turn);
      if (result.ok) for (const write of writes) write(turn);
      return result;
    },
  };
}

/** @param named the apps that the request defines or removes. Other apps of the group, such as a nested project, stay out. */
function* prepareRelease(
  state: MarathonState,
  groupId: string,
  named: readonly string[],
  { after, deployment: { plan } }: PreparedUpdate,
  { restores, continues, originOf, secretsOf = () => [] }: ReleaseOptions,
): Sliced<(turn: Turn) => void> {
  if (!restores && !named.some((id) => plan.change.apps[id])) return () => {};
  const last = releasesOf(state, groupId).at(-1);
  const ids = [...new Set([...named, ...(last?.content.apps.map(({ id }) => id) ?? [])])];
  const next = yield* contentOf(after, groupId, ids);
  if (!next) return (turn) => turn.state.releases.deleteGroup(turn, groupId);
  const running = ids.flatMap((id) => state.root.apps.get(id) ?? []);
  const changes = yield* changesBetween(running, next.content.apps);
  const unrecorded = continues ? [] : yield* unrecordedChanges(state, last, running);
  const snapshot = unrecorded.length > 0 ? yield* contentOf(state.root, groupId, ids) : undefined;
  const hasWorked = snapshot && isWorthRestoring(state, running);
  return (turn) => {
    const { releases, deployments, authors } = turn.state;
    if (last && last.outcome !== "deploying") releases.put(turn, last);
    let [number, previous] = [(last?.number ?? 0) + 1, last?.number];
    if (snapshot) {
      const version = running.reduce((newest, app) => (app.version > newest ? app.version : newest), last?.version ?? "");
      const release: KeptRelease = {
        groupId,
        number,
        version,
        principal: authors.of(version),
        kind: "snapshot",
        previous,
        outcome: hasWorked ? "succeeded" : "failed",
        awaits: [],
        changes: last ? unrecorded : [],
        secrets: [],
        content: snapshot.content,
      };
      releases.put(turn, release, snapshot.bytes);
      previous = number++;
    }
    const awaits = deployments.ofApps(ids).map((deployment) => deployment.plan.id);
    const { revision, sources } = restores ?? originOf?.(groupId) ?? {};
    const replaced = restores ?? (continues ? last : undefined);
    const release: KeptRelease = {
      groupId,
      number,
      version: plan.version,
      principal: plan.principal,
      kind: restores ? "rollback" : "update",
      revision,
      sources,
      restores: restores?.number,
      previous: replaced ? replaced.previous : previous,
      outcome: awaits.length > 0 ? "deploying" : "succeeded",
      awaits,
      changes,
      secrets: [...new Set(named.flatMap((id) => secretsOf(id)))],
      content: next.content,
    };
    releases.put(turn, release, next.bytes);
    evictOldest(turn, groupId);
  };
}

/** Gives the newest release the definitions of its second step, so that a rollback to it does not restore the first. */
export function* prepareAmendment(
  state: MarathonState,
  groupId: string,
  { after, deployment: { plan } }: PreparedUpdate,
): Sliced<(turn: Turn) => void> {
  const ids =
    state.releases
      .of(groupId)
      .at(-1)
      ?.content.apps.map(({ id }) => id) ?? [];
  const next = ids.some((id) => plan.change.apps[id]) ? yield* contentOf(after, groupId, ids) : undefined;
  return (turn) => {
    const last = turn.state.releases.of(groupId).at(-1);
    if (last && next) turn.state.releases.put(turn, { ...last, content: next.content }, next.bytes);
  };
}

/** Returns undefined if the group exceeds the limits. */
function* contentOf(
  root: Root,
  groupId: string,
  ids: readonly string[],
): Sliced<{ readonly content: ReleaseContent; readonly bytes: Uint8Array } | undefined> {
  const apps = ids.flatMap((id) => root.apps.get(id) ?? []);
  if (apps.length > releaseLimits.apps) return undefined;
  const groupIds = new Set([groupId, ...apps.flatMap(({ id }) => ancestorsOf(id))]);
  const groups = [...groupIds].flatMap((id) => (isWithin(id, groupId) ? (root.groups.get(id) ?? []) : []));
  const texts: string[] = [];
  let length = 0;
  for (const app of apps) {
    const text = JSON.stringify(app);
    if ((length += text.length) > releaseLimits.bytes) return undefined;
    texts.push(text);
    yield 0.5;
  }
  return { content: { apps, groups }, bytes: encodeUtf8(`{"apps":[${texts.join(",")}],"groups":${JSON.stringify(groups)}}`) };
}

/** Returns what clients have changed in single apps since the last release, apart from scaling and restarts. */
function* unrecordedChanges(
  state: MarathonState,
  last: KeptRelease | undefined,
  running: readonly App[],
): Sliced<Release["changes"]> {
  if (running.length === 0) return [];
  const changes = (yield* changesBetween(last?.content.apps ?? [], running)).filter(
    ({ change, fields }) => change !== "update" || fields.some((field) => field !== "instances" && field !== "scaling"),
  );
  if (!last || last.outcome === "succeeded") return changes;
  // The older definitions that a failed release has returned to are already recorded.
  return changes.filter(({ id }) => (state.root.apps.get(id)?.versionInfo.lastConfigChangeAt ?? "") > last.version);
}

function* changesBetween(before: readonly App[], after: readonly App[]): Sliced<Release["changes"]> {
  const left = new Map(before.map((app) => [app.id, app]));
  const changes: Release["changes"][number][] = [];
  for (const app of after) {
    const { id } = app;
    const old = left.get(id);
    left.delete(id);
    if (old && isSameJson(old.versionInfo, app.versionInfo)) continue;
    const fields = new Set(old && differencesOf(old, app).flatMap(({ path }) => fieldOf(path) ?? []));
    const isRepeatedMigration = old && fields.size === 0 && app.lifecycle === "once";
    if (!isRepeatedMigration) changes.push({ id, change: old ? "update" : "create", fields: [...fields] });
    yield 1;
  }
  return [...changes, ...[...left.keys()].map((id) => ({ id, change: "remove" as const, fields: [] }))];
}

function fieldOf(path: string): string | undefined {
  if (/^\/(container\/docker\/image|containers\(\d+\)\/image)/.test(path) || path === "/compose/imageId") return "image";
  if (/^(\/container)?\/volumes/.test(path)) return path.includes("/files") ? "files" : "volumes";
  return path.startsWith("/compose") ? undefined : /\w+/.exec(path)?.[0];
}

/** Keeps the target of a rollback, however many releases have failed since. */
function evictOldest(turn: Turn, groupId: string): void {
  const { releases } = turn.state;
  for (let kept = releases.of(groupId); kept.length > maxReleases; kept = releases.of(groupId)) {
    const target = rollbackTargetOf(kept);
    const evicted = kept.find((one) => one !== target)!;
    releases.delete(turn, evicted);
    const previous = (evicted.outcome === "cancelled" ? evicted.restores : undefined) ?? evicted.previous;
    for (const one of kept) if (one.previous === evicted.number) releases.put(turn, { ...one, previous });
  }
}
