/** Reads from a machine's directory the data that `leave` abandons. It needs no running daemon. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Machine } from "@mesolite/api";
import { validateClusterState } from "@mesolite/membership";
import { type Layout, type MachineConfig, readJsonFile } from "@mesolite/member-server/parts";

/** Returns the directories of the persistent volumes in an agent's work directory, for all frameworks. */
export function volumeDirs(workDir: string): string[] {
  const subdirectories = (dir: string): string[] =>
    (existsSync(dir) ? readdirSync(dir, { withFileTypes: true }) : [])
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(dir, name));
  return subdirectories(join(workDir, "volumes", "roles")).flatMap(subdirectories);
}

/** Returns the cluster's other machines, or undefined if this machine has no readable copy of the state. */
export async function otherMachines(layout: Layout, { id }: MachineConfig): Promise<readonly Machine[] | undefined> {
  const state = await readJsonFile(layout.state, validateClusterState).catch(() => undefined);
  return state?.machines.filter((machine) => machine.id !== id);
}
