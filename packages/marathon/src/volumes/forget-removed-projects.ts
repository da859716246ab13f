import { variableOf } from "../model/variables.ts";
import { secretPath } from "../permissions/permissions.ts";
import { parentId } from "../runspec/path-id.ts";
import { isRemoved } from "../state/project-state.ts";
import type { Turn } from "../turn.ts";
import { allVolumes } from "./list-volumes.ts";

/**
 * Deletes the records of the removed projects among `ids` that have no volume, secret or variable left. Until then, the record keeps
 * a later release from using that data with other files. A protection never ends this way, so no definition can lift it.
 */
export function forgetRemovedProjects(turn: Turn, ids: readonly string[]): void {
  const { state } = turn;
  const unused = new Set(ids.flatMap((id) => state.projects.get(id) ?? []).flatMap((one) => (isRemoved(one) ? one.id : [])));
  if (unused.size === 0) return;
  for (const name of state.secrets.keys()) unused.delete(groupOfSecret(name));
  if (unused.size === 0) return;
  for (const volume of allVolumes(state)) if (volume.state !== "deleting") unused.delete(parentId(volume.name ?? volume.appId));
  for (const id of unused) state.projects.delete(turn, id);
}

/** @param name the stored name of a secret or variable */
export function groupOfSecret(name: string): string {
  return variableOf(name)?.owner ?? parentId(secretPath(name));
}
