/**
 * Facts about a volume that its containers must not see or change. Each is a file `volumes/notes/ROLE/ID/NOTE`, beside
 * `volumes/roles`. A volume that is a whole disk has no such place, and keeps no notes.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/**
 * `keeps-mode`: the mode comes from an image. `replaces-ID`: the data comes from that container's anonymous volume.
 * `has-owner`: the uploaded files have been given to a user.
 */
type Note = "keeps-mode" | "has-owner" | `replaces-${string}`;

/** Notes outlive their volume, so that the volume after a wipe does not get the data of the same old container again. */
const minAgeMs = 7 * 24 * 3_600_000;

export function notesOf(volume: string): string | undefined {
  const [, base, rest] = /^(.*\/volumes)\/roles\/([^/]+\/[^/]+)$/.exec(volume) ?? [];
  return base && `${base}/notes/${rest}`;
}

export function hasVolumeNote(volume: string, note: Note): boolean {
  const notes = notesOf(volume);
  return notes !== undefined && existsSync(`${notes}/${note}`);
}

/** Also removes the old notes of destroyed volumes. Returns false if the volume already had the note. */
export function addVolumeNote(volume: string, note: Note): boolean {
  const notes = notesOf(volume);
  if (notes === undefined) return true;
  if (hasVolumeNote(volume, note)) return false;
  for (const other of volumesWithNotes(volume)) {
    const stale = existsSync(other) ? undefined : notesOf(other);
    if (stale !== undefined && Date.now() - statSync(stale).mtimeMs > minAgeMs) rmSync(stale, { recursive: true });
  }
  mkdirSync(notes, { recursive: true, mode: 0o700 });
  writeFileSync(`${notes}/${note}`, "");
  return true;
}

/** Returns a volume that has the note, and the same role as `sibling`. */
export function volumeWithNote(sibling: string, note: Note): string | undefined {
  return volumesWithNotes(sibling).find((volume) => hasVolumeNote(volume, note));
}

function volumesWithNotes(sibling: string): readonly string[] {
  const notes = notesOf(sibling);
  if (notes === undefined || !existsSync(dirname(notes))) return [];
  return readdirSync(dirname(notes)).map((id) => `${dirname(sibling)}/${id}`);
}
