/**
 * A backup is a text file: a header line that identifies the format, one JSON object per store key in key order, and a trailer
 * line.
 */
import { err, formatOf, ok, type Result } from "@mesolite/base";
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";
import { storeKeys } from "../store-keys.ts";
import { migrations } from "./migrations.ts";

const header = '{"backup":"mesolite marathon","form":1}';
/** The trailer line, which distinguishes a complete backup from a truncated one. */
const trailer = (entries: number): string => `{"entries":${entries}}`;

/** Whether a key belongs in a backup. The records of backups and restores themselves do not. */
export function isBackedUp(key: string): boolean {
  return key !== storeKeys.pendingBackup && key !== storeKeys.pendingRestore && key !== storeKeys.backupOutcome;
}

/** The length of text that takes a few milliseconds to produce. */
const chunkLength = 2 ** 17;
/** Larger values, such as the plan of a deployment of thousands of apps, take too long to check as JSON. */
const maxJsonBytes = 2 ** 19;
/** A multiple of 3, so that the Base64 texts of the slices can be concatenated. */
const sliceBytes = 3 * 2 ** 14;

/** Yields the text of a backup in chunks, between which the caller can let other work run. */
export function* backupText(store: ReadonlyMap<string, Uint8Array>): Generator<string, void, undefined> {
  const keys = [...store.keys()].filter(isBackedUp).sort();
  let chunk = `${header}\n`;
  for (const key of keys) {
    for (const piece of piecesOf(key, store.get(key) ?? new Uint8Array(0))) {
      chunk += piece;
      if (chunk.length < chunkLength) continue;
      yield chunk;
      chunk = "";
    }
  }
  yield `${chunk}${trailer(keys.length)}\n`;
}

/** Formats one entry of the backup. Almost all values are JSON, which is embedded directly so that the backup stays readable. */
function* piecesOf(key: string, value: Uint8Array): Generator<string, void, undefined> {
  const name = JSON.stringify(key);
  const text = value.length > maxJsonBytes ? undefined : decodeUtf8(value);
  if (text !== undefined && isCompactJson(text)) return yield `{"key":${name},"json":${text}}\n`;
  yield `{"key":${name},"bytes":"`;
  for (let at = 0; at < value.length; at += sliceBytes) yield encodeBase64(value.subarray(at, at + sliceBytes));
  yield '"}\n';
}

/** Returns whether the text survives parsing and serializing unchanged, so that a restore yields the same bytes. */
function isCompactJson(text: string): boolean {
  try {
    return JSON.stringify(JSON.parse(text)) === text;
  } catch {
    return false;
  }
}

/** The longest line is a value of 64 MiB in Base64, with its key. */
const maxLineLength = 90 * 2 ** 20;
const maxTextLength = 2 ** 31;

/** Parses the text of a backup as it arrives. */
export class BackupReader {
  readonly #contents = new Map<string, Uint8Array>();
  #lines = 0;
  #length = 0;
  #partialLine = "";
  #problem: string | undefined;
  #isComplete = false;

  /** @returns false if the text is invalid, so that the rest need not be read */
  take(chunk: string): boolean {
    const lines = chunk.split("\n");
    lines[0] = this.#partialLine + (lines[0] ?? "");
    this.#partialLine = lines.pop() ?? "";
    for (const line of lines) this.#takeLine(line);
    this.#length += chunk.length;
    if (this.#partialLine.length > (this.#lines === 0 ? header.length + 1 : maxLineLength)) this.#rejectLine(this.#lines + 1);
    if (this.#length > maxTextLength) this.#problem ??= "the file is larger than 2 GiB";
    return this.#problem === undefined;
  }

  end(): Result<ReadonlyMap<string, Uint8Array>> {
    if (this.#partialLine !== "") this.#takeLine(this.#partialLine);
    const problem = this.#problem ?? migrations.problemWith(formatOf(this.#contents));
    if (problem !== undefined) return err(problem);
    return this.#isComplete ? ok(this.#contents) : err("the file is truncated: its last line is missing");
  }

  #takeLine(text: string): void {
    const line = text.endsWith("\r") ? text.slice(0, -1) : text;
    this.#lines++;
    if (this.#problem !== undefined || (line === "" && this.#isComplete)) return;
    const isValid = this.#lines === 1 ? line === header : !this.#isComplete && this.#takeEntry(line);
    if (!isValid) this.#rejectLine(this.#lines);
  }

  #rejectLine(number: number): void {
    this.#problem ??= number === 1 ? "the file is not a Mesolite Marathon backup" : `line ${number} is invalid`;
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
