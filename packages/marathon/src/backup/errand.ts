import { err, ok, type Result } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import type { Query } from "../messages.ts";
import { storeKeys } from "../store-keys.ts";

/**
 * What the next leader does with the whole state before it begins. Paths of files on its machine.
 */
export interface Errand {
  readonly backup?: string;
  readonly restore?: string;
}

/**
 * The errand that DELETE /v2/leader asks for, or why it is refused. Whoever may ask could have any
 * file written, or read, that Marathon's user may: so it must be beside the one that the operator
 * has named.
 * @param location path of --backup_location
 */
export function readErrand(query: Query, location: string | undefined): Result<Errand | undefined> {
  const errand: { backup?: string; restore?: string } = {};
  for (const name of ["backup", "restore"] as const) {
    const uri = query[name]?.[0];
    if (uri === undefined) continue;
    const path = pathOfUri(uri);
    if (!path.ok) return err(`${name}: ${path.error}`);
    if (location === undefined) return err(`${name}: requires --backup_location, because the file must be in the same directory`);
    if (folderOf(path.value) !== folderOf(location))
      return err(`${name}: the file must be in ${folderOf(location)}, the directory of --backup_location`);
    errand[name] = path.value;
  }
  return ok(Object.keys(errand).length === 0 ? undefined : errand);
}

/** `file:///var/backups/marathon` -> `/var/backups/marathon` */
export function pathOfUri(uri: string): Result<string> {
  const path = /^file:(?:\/\/)?(\/[^?#]*)$/.exec(uri)?.[1];
  const steps = path?.split("/").slice(1) ?? [""];
  const isFile = steps.every((step) => step !== "" && step !== "." && step !== "..");
  return isFile && path !== undefined ? ok(path) : err(`expected file:///DIRECTORY/FILE, got ${JSON.stringify(uri)}`);
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** What the last leader has left for this one. */
export function errandIn(store: ReadonlyMap<string, Uint8Array>): Errand | undefined {
  const stored = store.get(storeKeys.errand);
  return stored && (JSON.parse(decodeUtf8(stored)) as Errand);
}
