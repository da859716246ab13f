import type { Put } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import type { DeploymentPlan } from "../model/deployment.ts";
import type { RootChange } from "../runspec/root.ts";
import { appsPerSlice, type Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";

/** The encoded values that an update writes to the store. */
export interface EncodedUpdate {
  /**
   * The store operations for the changed apps. They write each app and its new version, and delete the old versions that exceed
   * the version limit.
   */
  readonly apps: readonly Put[];
  /** The stored versions that exceed `--zk_max_versions`, by app ID. */
  readonly evicted: ReadonlyMap<string, readonly string[]>;
  readonly rootVersion: Uint8Array;
  readonly deployment: Uint8Array;
}

/**
 * Encodes an update for the store. Each app is serialized only once, although it is stored under four keys: the app, its version,
 * the root version and the deployment. The root version and the deployment each contain all changed apps. With 10,000 apps, such
 * a value is 10 MB and would take 30 ms to encode in one call, so it is assembled from chunks.
 */
export function* encodeUpdate(
  plan: DeploymentPlan,
  { versions, healthyVersions, config: { zkMaxVersions } }: MarathonState,
): Sliced<EncodedUpdate> {
  const apps: Put[] = [];
  const evicted = new Map<string, readonly string[]>();
  const pieces: Uint8Array[] = [];
  let entries: string[] = [];
  for (const [id, { before, after }] of Object.entries(plan.change.apps)) {
    const [beforeText, afterText] = [JSON.stringify(before), JSON.stringify(after)];
    const value = after ? encodeUtf8(afterText) : undefined;
    apps.push({ key: storeKeys.app(id), value });
    const kept = new Set(versions.get(id)?.keys());
    if (after) kept.add(after.version);
    const pinned = [after?.version, healthyVersions.get(id)?.versions.at(-1)?.version, plan.proven?.[id]?.version];
    const deleted = after ? surplusVersions(kept, zkMaxVersions, pinned) : [...kept];
    if (after && deleted.length > 0) evicted.set(id, deleted);
    if (after) apps.push({ key: storeKeys.version(id, after.version), value });
    for (const version of deleted) apps.push({ key: storeKeys.version(id, version), value: undefined });
    entries.push(`${JSON.stringify(id)}:{"before":${beforeText},"after":${afterText}}`);
    if (entries.length === appsPerSlice) {
      pieces.push(encodeUtf8(`${pieces.length > 0 ? "," : ""}${entries.join(",")}`));
      entries = [];
    }
    yield 0.5;
  }
  if (entries.length > 0) pieces.push(encodeUtf8(`${pieces.length > 0 ? "," : ""}${entries.join(",")}`));
  const tail = changeTail(plan.change);
  const rootVersion = joined(`{"version":${JSON.stringify(plan.version)},"change":{"apps":{`, pieces, `${tail}}`);
  yield apps.length / 40;
  const deployment = joined(deploymentHead(plan), pieces, `${tail}}`);
  yield apps.length / 40;
  return { apps, evicted, rootVersion, deployment };
}

/**
 * Returns the oldest versions, which must be deleted to stay within the limit `max`. The current version and the versions that
 * are needed for a rollback are never returned.
 */
function surplusVersions(kept: ReadonlySet<string>, max: number, pinned: readonly (string | undefined)[]): readonly string[] {
  if (kept.size <= max) return [];
  return [...kept]
    .filter((version) => !pinned.includes(version))
    .sort()
    .slice(0, kept.size - max);
}

function changeTail({ groups }: RootChange): string {
  return `},"groups":${JSON.stringify(groups)}}`;
}

function deploymentHead(plan: DeploymentPlan): string {
  return `${JSON.stringify({ ...plan, change: undefined }).slice(0, -1)},"change":{"apps":{`;
}

function joined(head: string, pieces: readonly Uint8Array[], tail: string): Uint8Array {
  const parts = [encodeUtf8(head), ...pieces, encodeUtf8(tail)];
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
