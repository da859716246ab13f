/** Keeps every change on the side of a release's copy that has the data. */
import { dataSourceOf, type DataStep, dataStepsOf, type Deployment } from "../model/deployment.ts";
import type { Refusal } from "../refusal.ts";
import type { App, Volume } from "../runspec/app/app.ts";
import { fullVolumeName } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import type { Root, RootChange, RootDraft } from "../runspec/root.ts";
import { inRole } from "../runspec/team-role.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { appsOfCopy, successorsOf } from "../state/release-copies.ts";
import type { NamedVolumeRecord } from "../state/volume-state.ts";
import { usersOfVolume } from "../state/volume-users.ts";

/**
 * Makes the earlier definitions that a draft restores mount the named volumes that have received their data.
 * @param isRestore whether the definitions are earlier ones although they have the draft's version
 */
export function* followCopies(state: MarathonState, draft: RootDraft, isRestore: boolean): Sliced<void> {
  const { version } = draft;
  for (const { after } of Object.values(draft.apps.changes())) {
    if (!after || !isResident(after)) continue;
    const app = withSuccessors(state, after, successorsOf(state, after, isRestore ? "" : undefined));
    if (app !== after)
      draft.apps.set(app.id, { ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } });
    yield 0.2;
  }
}

/** @param successors the named volumes that replace per-instance volumes, by the path of those */
export function withSuccessors(state: MarathonState, app: App, successors: ReadonlyMap<string, NamedVolumeRecord>): App {
  const { container } = app;
  const [first] = successors.values();
  if (!container || app.pod || !first) return app;
  const volumes = container.volumes.flatMap(({ hostPath, persistent, ...volume }, i): Volume | readonly Volume[] => {
    const [key = "", ...below] = (persistent ? volume.containerPath : (hostPath ?? "")).split("/");
    const name = successors.get(key)?.appId;
    if (name === undefined) return container.volumes[i]!;
    if (persistent && container.volumes.some((other) => other.hostPath?.split("/")[0] === key)) return [];
    return { ...volume, named: { ...settingsOf(state, name, app.id), subPath: below.join("/") || undefined } };
  });
  // Replicas must not share the data of one instance. A client that makes the copy itself scales the app to 0 for it.
  const instances = first.copiedFrom ? Math.min(app.instances, 1) : 1;
  const moved = { ...app, instances, container: { ...container, volumes } };
  return isResident(moved) ? moved : inRole({ ...moved, residency: undefined }, first.role);
}

/** Returns how a named volume is declared now, so that it keeps its size and its backups. */
function settingsOf(state: MarathonState, name: string, appId: string): NonNullable<Volume["named"]> {
  const users = usersOfVolume(state, name);
  const { id = "", container } = (users.find((user) => user.id === appId) ?? users[0])?.spec ?? {};
  const declared = container?.volumes.find(({ named }) => named && fullVolumeName(named.name, id) === name)?.named;
  return declared && id === appId ? declared : { ...declared, name };
}

/** Returns the pending copies that lose their deployment in a change. */
export function interruptedCopies(
  pending: readonly DataStep[],
  conflicting: readonly Deployment[],
  { apps }: RootChange,
  detaches: boolean,
): readonly DataStep[] {
  return conflicting
    .flatMap(({ plan }) => dataStepsOf(plan))
    .filter((copy) => pending.includes(copy) && (!detaches || appsOfCopy(copy).some((id) => apps[id])));
}

/** Only its deployment can undo a failed copy. Without it, the users of the named volume would start without their data. */
export function interruptionRefusal(interrupted: readonly DataStep[], { tally }: Root): Refusal | undefined {
  const needed = interrupted.find(({ to, users }) => tally.volumeUsers.get(to)?.some((id) => users.includes(id)));
  if (!needed) return undefined;
  const remedy = `Wait for the copy, or undo the release with \`mesolite volumes cancel ${needed.operationId}\``;
  return { kind: "conflict", message: `A release is copying the data of ${dataSourceOf(needed)} to ${needed.to}. ${remedy}` };
}
