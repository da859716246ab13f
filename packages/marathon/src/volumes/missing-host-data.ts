import { machineOf } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { hostDataOf } from "../runspec/app/host-data.ts";
import { hostPathsOf } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";

export interface MissingHostData {
  readonly paths: readonly string[];
  readonly hosts: readonly string[];
  /** The ID of the first path. */
  readonly volumeId?: string;
}

/** Returns the paths that the app lacks because a new machine has taken the place of the one with its data. */
export function missingHostData(state: MarathonState, app: App): MissingHostData | undefined {
  const missing = hostDataOf(app).length === 0 ? [] : hostPathsOf(state, [app]).filter(({ isChecked }) => isChecked);
  const [first] = missing;
  if (!first?.successor || operationOfVolume(state, first.id)) return undefined;
  return { paths: [...new Set(missing.map(({ path }) => path))], hosts: [machineOf(first.successor)], volumeId: first.id };
}

export function missingHostDataText({ paths, hosts, volumeId }: MissingHostData): string {
  const id = volumeId?.slice(0, 8);
  return `${paths[0]} is empty on ${hosts[0]}, which is not the machine that had this data. Restore a backup with "mesolite volumes restore ${id}", move the complete directory there, or start without the data with "mesolite volumes delete ${id}"`;
}
