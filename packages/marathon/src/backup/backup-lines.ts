/**
 * A backup is text: a first line that says what it is, then one JSON object for each key of the
 * store, in their order, and a last line.
 */
import { err, ok, type Result } from "@mesolite/base";
import { decodeBase64, decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";
import { storeKeys } from "../store-keys.ts";

const first = '{"backup":"mesolite marathon","form":1}';
/** Tells a whole backup from one that was cut off. */
const last = (entries: number): string => `{"entries":${entries}}`;

/** Without line ends. */
export function* backupLines(store: ReadonlyMap<string, Uint8Array>): Generator<string, void, undefined> {
  yield first;
  const keys = [...store.keys()].filter((key) => key !== storeKeys.errand).sort();
  for (const key of keys) yield lineOf(key, store.get(key) ?? new Uint8Array(0));
  yield last(keys.length);
}

/** Nearly all values are JSON themselves, and stay readable. */
function lineOf(key: string, value: Uint8Array): string {
  const name = JSON.stringify(key);
  const text = decodeUtf8(value);
  return isCompactJson(text) ? `{"key":${name},"json":${text}}` : `{"key":${name},"bytes":"${encodeBase64(value)}"}`;
}

/** As we store it: what is read back has the same bytes. */
function isCompactJson(text: string): boolean {
  try {
    return JSON.stringify(JSON.parse(text)) === text;
  } catch {
    return false;
  }
}

/** Takes a backup's lines one after the other. */
export class BackupReader {
  readonly #contents = new Map<string, Uint8Array>();
  #lines = 0;
  #problem: string | undefined;
  #isWhole = false;

  take(line: string): void {
    this.#lines++;
    if (this.#problem !== undefined || (line === "" && this.#isWhole)) return;
    if (this.#lines === 1) {
      if (line !== first) this.#problem = "the file is not a Mesolite Marathon backup";
      return;
    }
    if (this.#isWhole || !this.#takeEntry(line)) this.#problem = `line ${this.#lines} is invalid`;
  }

  end(): Result<ReadonlyMap<string, Uint8Array>> {
    if (this.#problem !== undefined) return err(this.#problem);
    return this.#isWhole ? ok(this.#contents) : err("the file is truncated: its last line is missing");
  }

  #takeEntry(line: string): boolean {
    if (line === last(this.#contents.size)) return (this.#isWhole = true);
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
