import { type Disk, errorCode } from "../disk/disk.ts";
import { StoreError } from "../interfaces.ts";
import { decodeFrame, findLaterFrame } from "./frame.ts";
import { readGenerations } from "./read-generations.ts";

export interface InspectedStore {
  /** The names of the snapshots and logs, oldest first. */
  readonly files: readonly string[];
  /** The last value of each key in all intact frames, also those after a damaged one. It is undefined for a deleted key. */
  readonly records: ReadonlyMap<string, Uint8Array | undefined>;
  /** What opening the store would load. Undefined if the store is corrupt. */
  readonly contents: ReadonlyMap<string, Uint8Array> | undefined;
}

/** Reads an embedded store that may be damaged, without changing or locking it. */
export async function inspectStore(disk: Disk, dir: string): Promise<InspectedStore> {
  const position = (name: string): number => 2 * Number.parseInt(name, 10) + Number(name.endsWith(".log"));
  const files = (await disk.list(dir))
    .filter((name) => /^\d+\.(log|snapshot)$/.test(name))
    .sort((a, b) => position(a) - position(b));
  const records = new Map<string, Uint8Array | undefined>();
  for (const name of files) {
    const bytes = (await disk.readFile(`${dir}/${name}`).catch(ignoreDamage)) ?? new Uint8Array();
    for (let offset: number | undefined = 0; offset !== undefined;) {
      const frame = decodeFrame(bytes, offset);
      for (const { key, value } of frame?.puts ?? []) records.set(key, value);
      offset = frame?.endOffset ?? findLaterFrame(bytes, offset, -1);
    }
  }
  return { files, records, contents: (await readGenerations(disk, dir).catch(ignoreDamage))?.contents };
}

function ignoreDamage(error: unknown): undefined {
  if (errorCode(error) === "EIO" || (error instanceof StoreError && error.fault === "corrupt")) return undefined;
  throw error;
}
