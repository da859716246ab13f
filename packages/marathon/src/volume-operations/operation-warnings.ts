/** What a user must know before confirming an operation, or after it has succeeded. */
import { oneLine } from "@mesolite/base";
import { isReplacing, type VolumeOperationRecord } from "../model/volume-operation.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { hostPathsOf, savedHostPaths } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { KeptRelease } from "../state/release-state.ts";
import { releaseOf } from "../versions/release-history.ts";
import { writtenVolumes } from "../volume-backups/current-volumes.ts";
import { partitionText, unreachableHome } from "./check-destination.ts";
import { hasFailedInRelease, migrationsOfData } from "./dependent-migrations.ts";
import { savingAdvice } from "./select-volumes.ts";
import { usersOf } from "./volume-sets.ts";

export function planWarning(state: MarathonState, record: VolumeOperationRecord): string | undefined {
  if (!isReplacing(record)) return unsavedWarning(state, record);
  const { sets, backup, migrations, request } = record;
  const machine = unreachableHome(state, record);
  const current = request.from === undefined ? releaseOf(state, sets[0]?.owner ?? "/") : undefined;
  const failed = migrationsOfData(state, record).filter((app) => hasFailedInRelease(state, app));
  const warnings = [
    machine !== undefined && partitionText(machine),
    migrations && current && backup && schemaWarning(state, backup, current),
    ...failed.map(({ id }) => `${id} does not run again, because it failed in its release`),
    ...sets.map(
      ({ hostPath, parts: [part] }) =>
        hostPath && `Any current files in ${part?.containerPath} are kept in ${part?.containerPath}.replaced-TIME`,
    ),
    unsavedWarning(state, record),
  ];
  return warnings.filter(Boolean).join(". ") || undefined;
}

function schemaWarning(
  state: MarathonState,
  { release, time }: NonNullable<VolumeOperationRecord["backup"]>,
  current: KeptRelease,
): string | undefined {
  if (release === undefined) return undefined;
  const kept = state.releases.of(current.groupId);
  // The releases of a project that was removed and deployed again are numbered from 1.
  const saved = kept.find(({ number, version }) => number === release && version <= time);
  if (!saved) return `The data of an earlier release is migrated to release ${current.number}`;
  const originalOf = (number: number): number => {
    const restores = kept.find((one) => one.number === number)?.restores;
    return restores === undefined ? number : originalOf(restores);
  };
  return originalOf(release) === originalOf(current.number)
    ? undefined
    : `The data of release ${release} is migrated to release ${current.number}. To keep its schema, first run \`mesolite rollback ${current.groupId} --to ${release}\``;
}

/** Names the other places in which the volumes' users keep data. */
export function unsavedWarning(state: MarathonState, { kind, target, sets, backup }: VolumeOperationRecord): string | undefined {
  if (kind !== "backup" && !(kind === "restore" && backup)) return undefined;
  const foreign = writtenVolumes(state, absoluteId(target))
    .foreign.filter((name) => !sets.some(({ owner }) => owner === name))
    .map((name) => `${name} is left out, because it is not in this project. Name it in a ${kind} of its own`);
  const saved = new Set(savedHostPaths(state).map(({ id }) => id));
  const places = hostPathsOf(
    state,
    usersOf(state, sets).map(({ spec }) => spec),
  );
  const paths = new Set(places.flatMap(({ id, path }) => (saved.has(id) ? [] : path)));
  const unsaved = paths.size === 0 ? [] : `The backup does not include ${oneLine([...paths].join(", "), 300)}. ${savingAdvice}`;
  return foreign.concat(unsaved).join(". ") || undefined;
}
