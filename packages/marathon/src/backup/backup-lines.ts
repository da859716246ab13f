/**
 * A backup is a text file: a header line that identifies the format, one JSON object per store key in key order, and a trailer
 * line.
 */
import { err, ok, type Result } from "@mesolite/base";
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";
import { storeKeys } from "../store-keys.ts";

const header = '{"backup":"mesolite marathon","form":1}';
/** The trailer line, which distinguishes a complete backup from a truncated one. */
const trailer = (entries: number): string => `{"entries":${entries}}`;

/** Whether a key belongs in a backup. The records of backups and restores themselves do not. */
export function isBackedUp(key: string): boolean {
  return key !== storeKeys.pendingBackup && key !== storeKeys.pendingRestore && key !== storeKeys.backupOutcome;
}

/** Yields the lines of a backup, without line terminators. */
export function* backupLines(store: ReadonlyMap<string, Uint8Array>): Generator<string, void, undefined> {
  yield header;
  const keys = [...store.keys()].filter(isBackedUp).sort();
  for (const key of keys) yield lineOf(key, store.get(key) ?? new Uint8Array(0));
  yield trailer(keys.length);
}

/** Formats one entry of the backup. Almost all values are JSON, which is embedded directly so that the backup stays readable. */
function lineOf(key: string, value: Uint8Array): string {
  const name = JSON.stringify(key);
  const text = decodeUtf8(value);
  return isCompactJson(text) ? `{"key":${name},"json":${text}}` : `{"key":${name},"bytes":"${encodeBase64(value)}"}`;
}

/** Returns whether the text survives parsing and serializing unchanged, so that a restore yields the same bytes. */
function isCompactJson(text: string): boolean {
  try {
    return JSON.stringify(JSON.parse(text)) === text;
  } catch {
    return false;
  }
}

/** Parses a backup line by line. */
export class BackupReader {
  readonly #contents = new Map<string, Uint8Array>();
  #lines = 0;
  #problem: string | undefined;
  #isComplete = false;

  take(line: string): void {
    this.#lines++;
    if (this.#problem !== undefined || (line === "" && this.#isComplete)) return;
    if (this.#lines === 1) {
      if (line !== header) this.#problem = "the file is not a Mesolite Marathon backup";
      return;
    }
    if (this.#isComplete || !this.#takeEntry(line)) this.#problem = `line ${this.#lines} is invalid`;
  }

  end(): Result<ReadonlyMap<string, Uint8Array>> {
    if (this.#problem !== undefined) return err(this.#problem);
    return this.#isComplete ? ok(this.#contents) : err("the file is truncated: its last line is missing");
  }

  #takeEntry(line: string): boolean {
    if (line === trailer(this.#contents.size)) return (this.#isComplete = true);
    const value = parsed(line);
    if (typeof value !== "object" || value === null || !("key" in value) || typeof value.key !== "string") return false;
    const bytes =
      "json" in value
        ? encodeUtf8(JSON.stringify(value.json))
        : "bytes" in value && typeof value.bytes === "string"
          ? decodeBase64(value.bytes)
          : undefined;
    if (bytes) this.#contents.set(value.key, bytes);
    return bytes !== undefined;
  }
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
