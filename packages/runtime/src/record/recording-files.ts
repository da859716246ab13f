import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";

/**
 * The files of a recording: the segments `000001.rec`, `000002.rec`, …, and for some segments a snapshot of the state before
 * their first event, such as `000002.snapshot`.
 */
export interface RecordingFiles {
  /** The segment numbers, in order. */
  readonly segments: readonly number[];
  /** The numbers of the segments that have a snapshot, in order. */
  readonly snapshots: readonly number[];
}

const fileName = /^(\d{6})\.(rec|snapshot|snapshot\.tmp)$/;

export function segmentName(number: number): string {
  return `${String(number).padStart(6, "0")}.rec`;
}

export function snapshotName(segment: number): string {
  return `${String(segment).padStart(6, "0")}.snapshot`;
}

/** Whether a directory contains recording files and nothing else. Only such directories are ever deleted. */
export function isRecording(directory: string): boolean {
  const names = readdirSync(directory);
  return names.length > 0 && names.every((name) => fileName.test(name));
}

export function listFiles(directory: string): RecordingFiles {
  const names = readdirSync(directory).sort();
  const numbers = (kind: string): number[] =>
    names.flatMap((name) => {
      const parts = fileName.exec(name);
      return parts?.[2] === kind ? [Number(parts[1])] : [];
    });
  return { segments: numbers("rec"), snapshots: numbers("snapshot") };
}

/** Returns the total size of the directory's files, ignoring any that are deleted concurrently. */
export function sizeOf(directory: string): number {
  return readdirSync(directory).reduce(
    (sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
}

/**
 * Deletes all files that precede this segment's snapshot. The oldest are deleted first, so that the recording can still be
 * replayed if the deletion is interrupted.
 */
export function removeBefore(directory: string, segment: number): void {
  for (const name of readdirSync(directory).sort())
    if (Number(fileName.exec(name)?.[1]) < segment) rmSync(join(directory, name), { force: true });
}
