/** Plans the restores with which a release fills the new volumes of a project from the backups of another project. */
import type { DataPlan } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { ReleaseFill } from "../model/deployment.ts";
import type { VolumeOperationRecord, VolumeSet } from "../model/volume-operation.ts";
import { type Caller, forbidden, secretPath, viewOf } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { absoluteId, checkId, parentId } from "../runspec/path-id.ts";
import { appsWithin, type Root } from "../runspec/root.ts";
import { namedSecrets } from "../runspec/secret-uses.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { connectedVolumes, discoveredCopies, usersOfVolume } from "../state/volume-users.ts";
import type { ReadContext } from "../turn.ts";
import { backupSettingsOf } from "../volume-backups/current-volumes.ts";
import { repositoryProblem } from "../volume-backups/plan-backup.ts";
import { busyText, limitText } from "./plan-operations.ts";
import { conflict, planSources } from "./plan-sources.ts";
import { companionsOf, namedSet } from "./volume-sets.ts";

export interface FillRequest {
  readonly project: string;
  /** The project that has the backups. It may have been removed. */
  readonly from: string;
}

export interface PlannedFills {
  readonly fills: readonly ReleaseFill[];
  readonly operations: readonly VolumeOperationRecord[];
  readonly data: DataPlan;
}

interface Restore extends Pick<VolumeOperationRecord, "request" | "backup"> {
  readonly set: VolumeSet;
}

/** @param projects the IDs of the projects in a release */
export function fillRequestOf(projects: readonly string[], from: string | undefined): Result<FillRequest | undefined> {
  if (from === undefined) return ok(undefined);
  const [project] = projects;
  if (project === undefined || projects.length > 1) return err("needs a release of exactly one Compose project");
  const isValid = from !== project && from !== "/" && from === absoluteId(from) && checkId(from).ok;
  return isValid ? ok({ project, from }) : err("must be the absolute ID of another project");
}

/**
 * A volume that exists or is already defined keeps its data, so a client can send the same request with every release.
 * @param after the definitions after the release
 */
export function* planFills(
  now: ReadContext,
  after: Root,
  { project, from }: FillRequest,
  caller: Caller,
): Sliced<Result<PlannedFills, Refusal>> {
  const { state } = now;
  const then = { ...state, root: after };
  const apps = appsWithin(after, project).filter(({ id }) => parentId(id) === project);
  const names = [...new Set(apps.flatMap(volumeNamesOf))].filter((name) => parentId(name) === project).toSorted();
  const inSource = (id: string): string => from + id.slice(project.length);
  const volumes: DataPlan["volumes"][number][] = [];
  const restores: Restore[] = [];
  for (const name of names) {
    yield 1;
    const mounts = apps.flatMap((app) => namedMountsOf(app).flatMap((mount) => (mount.name === name ? { app, ...mount } : [])));
    if (state.volumes.named.has(name) || usersOfVolume(state, name).length + discoveredCopies(state, name).length > 0) {
      volumes.push({ name, state: "kept" });
      continue;
    }
    if (mounts.some(({ upload }) => upload)) {
      volumes.push({ name, state: "files" });
      continue;
    }
    // A volume with its own `name` in the Compose file has another one in each project.
    const atSamePath = mounts.flatMap(({ app, containerPath }) =>
      namedMountsOf(state.root.apps.get(inSource(app.id)) ?? { id: "" }).filter((one) => one.containerPath === containerPath),
    );
    const source = hasData(state, inSource(name)) ? inSource(name) : (atSamePath[0]?.name ?? inSource(name));
    // As in any restore, only a caller who may change the source can read its data.
    const refusal = [inSource(name), source].map((id) => forbidden(state, caller, "update_apps", id)).find(Boolean);
    if (refusal) return err(refusal);
    const isUnsaved = [backupSettingsOf(state, { target: source }), backupSettingsOf(then, { target: name })].some(
      (settings) => settings?.enabled === false,
    );
    const problem = repositoryProblem(state);
    if (problem !== undefined) return err({ kind: "conflict", code: "featureDisabled", message: problem });
    // Until the repository has been read, the restore reports that.
    if (isUnsaved || (state.backups.all && !hasData(state, source))) {
      volumes.push({ name, state: "empty" });
      continue;
    }
    const restore = planRestore(then, name, source, caller);
    if (!restore.ok) return restore;
    restores.push(restore.value);
    volumes.push({ name, state: "filled", source, backup: restore.value.backup });
  }
  for (const app of apps.filter(({ id }) => !state.root.apps.has(id)))
    for (const { containerPath } of localVolumesOf(app))
      volumes.push({ name: `${app.id}:${containerPath}`, state: "perInstance" });
  if (!volumes.some((one) => one.state === "filled" || one.state === "kept"))
    return conflict(
      `${from} has no backup of a named volume that ${project} mounts. Check the name with \`mesolite volumes backups\``,
    );

  const groups = Map.groupBy(restores, ({ set }) => connectedVolumes(then, [set.owner]).names.toSorted()[0]);
  const operations = [...groups.values()].map((group) => operationOf(now, then, group, caller));
  const obstacle =
    limitText(state, names[0] ?? project, operations.length) ?? operations.map((one) => busyText(state, one)).find(Boolean);
  if (obstacle !== undefined) return conflict(obstacle);
  const fills = operations.flatMap(({ id, sets }) =>
    sets.map(({ owner }): ReleaseFill => ({
      project: from,
      to: owner,
      users: after.tally.volumeUsers.get(owner) ?? [],
      operationId: id,
    })),
  );
  return ok({
    fills,
    operations,
    data: { from, volumes, secrets: restores.length > 0 ? secretsOf(state, from, apps, caller) : [] },
  });
}

function hasData({ volumes, backups }: MarathonState, name: string): boolean {
  return volumes.named.has(name) || backups.byTarget.has(name);
}

function planRestore(then: MarathonState, name: string, source: string, caller: Caller): Result<Restore, Refusal> {
  const request = { kind: "restore", target: name, from: source } as const;
  const set = namedSet(then, name)!;
  const canRead = (id: string): boolean => !forbidden(then, caller, "update_apps", id);
  const planned = planSources({ state: then, request, canRead, original: undefined }, [{ set, parts: set.parts }], false);
  if (planned.ok) return ok({ request, set: planned.value.sets[0]!, backup: planned.value.backup });
  const { error } = planned;
  return error.kind === "notFound" && !then.backups.byTarget.has(source)
    ? conflict(`${error.message}. Make one with \`mesolite volumes backup ${source}\``)
    : planned;
}

/** The volumes of one service must be on one agent, so they share an operation. */
function operationOf(
  { state, nowMs }: ReadContext,
  then: MarathonState,
  group: readonly Restore[],
  { principal }: Caller,
): VolumeOperationRecord {
  const { request, backup } = group[0]!;
  const sets = group.map(({ set }) => set);
  return {
    id: state.random.uuid(),
    kind: request.kind,
    request,
    target: request.target,
    sets,
    backup,
    isFill: true,
    principal,
    volumeIds: [],
    stops: [...new Set(sets.flatMap(({ owner }) => then.root.tally.volumeUsers.get(owner) ?? []))],
    to: companionsOf(then, sets)[0]?.current?.agent,
    step: "planned",
    sequence: 0,
    batch: 0,
    passes: 0,
    failures: 0,
    startedAtMs: nowMs,
    sinceMs: nowMs,
  };
}

/** Returns the names of the source's secrets and variables, except the secrets that both projects use. */
function secretsOf(state: MarathonState, from: string, apps: readonly App[], caller: Caller): readonly string[] {
  const own = [...state.secrets.keys()].filter((name) => secretPath(name).startsWith(`${from}/`));
  const shared = new Set(apps.flatMap(namedSecrets));
  const canView = viewOf(state, caller);
  return [...new Set([...own, ...appsWithin(state.root, from).flatMap(namedSecrets)])]
    .filter((name) => !shared.has(name) && canView(secretPath(name)))
    .toSorted();
}
