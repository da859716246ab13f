import { hasFailed } from "../state/completions.ts";
import { migrationsAbove } from "../state/due-migrations.ts";
import { usersOfVolume } from "../state/volume-users.ts";
import { wakeDependants } from "../versions/record-completion.ts";
import type { Turn } from "../turn.ts";
import { currentVolumes } from "../volume-backups/current-volumes.ts";
import { isAvailable } from "../volume-backups/recover-volumes.ts";

/** Keeps services from starting, and showing errors as "Running", while the data below their migrations is still missing. */
export function awaitMissingData(turn: Turn): void {
  const { state } = turn;
  const { recovery, migrationsWithoutData: before } = state.backups;
  const ids = recovery?.volumeIds && new Set(recovery.volumeIds);
  const users = [...(recovery && state.config.backupRepository ? currentVolumes(state) : [])]
    .filter((one) => (ids?.has(one.id) ?? true) && !isAvailable(state, one))
    .flatMap(({ target, containerPath }) => (containerPath ? target : usersOfVolume(state, target).map(({ id }) => id)));
  const migrations = users.length > 0 ? migrationsAbove(state.root, users).filter((app) => !hasFailed(state, app)) : [];
  state.backups.migrationsWithoutData = migrations.map(({ id }) => id);
  for (const id of before) if (!state.backups.migrationsWithoutData.includes(id)) wakeDependants(turn, id);
}
