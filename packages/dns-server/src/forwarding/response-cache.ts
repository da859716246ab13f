import { headerBytes, rcodes, recordTypes } from "../protocol/read-query.ts";
import { headerFlags } from "../protocol/response-writer.ts";

interface Entry {
  /** A string, because a small buffer would keep the whole pool that it came from alive. */
  readonly response: string;
  readonly ttlOffsets: readonly number[];
  readonly storedAtMs: number;
  readonly ttlSeconds: number;
  readonly bytes: number;
}

/** Holds about 20,000 typical responses. Beyond it, the least recently used ones are dropped. */
const defaultMaxBytes = 8 * 2 ** 20;
const entryOverheadBytes = 250;
/** A name that has just been created must not stay unknown for long. */
const maxNegativeTtlSeconds = 30;

/** Keeps the responses of other resolvers for their TTL, including negative ones (RFC 2308). Errors are not kept. */
export class ResponseCache {
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry>();
  readonly #maxTtlSeconds: number;
  readonly #maxBytes: number;
  #bytes = 0;

  constructor(maxTtlSeconds: number, maxBytes = defaultMaxBytes) {
    this.#maxTtlSeconds = maxTtlSeconds;
    this.#maxBytes = maxBytes;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Returns a copy of the response, in which every record has the remaining TTL. */
  get(key: string, nowMs: number): Buffer | undefined {
    const entry = this.#take(key);
    if (!entry) return undefined;
    const remainingSeconds = entry.ttlSeconds - Math.floor((nowMs - entry.storedAtMs) / 1_000);
    if (remainingSeconds <= 0) return undefined;
    this.#put(key, entry);
    const response = Buffer.from(entry.response, "latin1");
    for (const offset of entry.ttlOffsets) response.writeUInt32BE(remainingSeconds, offset);
    return response;
  }

  set(key: string, response: Buffer, nowMs: number): void {
    const lifetime = lifetimeOf(response);
    const ttlSeconds = Math.min(lifetime?.ttlSeconds ?? 0, this.#maxTtlSeconds);
    if (!lifetime || ttlSeconds <= 0) return;
    const { ttlOffsets } = lifetime;
    const bytes = entryOverheadBytes + key.length + response.length + 8 * ttlOffsets.length;
    this.#take(key);
    this.#put(key, { response: response.toString("latin1"), ttlOffsets, storedAtMs: nowMs, ttlSeconds, bytes });
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#maxBytes) break;
      this.#take(oldest);
    }
  }

  clear(): void {
    this.#entries.clear();
    this.#bytes = 0;
  }

  #take(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    this.#entries.delete(key);
    this.#bytes -= entry?.bytes ?? 0;
    return entry;
  }

  #put(key: string, entry: Entry): void {
    this.#entries.set(key, entry);
    this.#bytes += entry.bytes;
  }
}

/** The type, class, TTL and data length of a record. */
const recordHeaderBytes = 10;

/** Finds the TTLs without decoding the records, so that every type is relayed unchanged. Undefined means "do not cache". */
function lifetimeOf(response: Buffer): Pick<Entry, "ttlSeconds" | "ttlOffsets"> | undefined {
  const flags = response.readUInt16BE(2);
  const rcode = flags & 15;
  if (flags & headerFlags.truncated || (rcode !== rcodes.noError && rcode !== rcodes.nxDomain)) return undefined;
  const answers = response.readUInt16BE(6);
  const records = answers + response.readUInt16BE(8) + response.readUInt16BE(10);
  const ttlOffsets: number[] = [];
  let ttlSeconds = Infinity;
  let hasLifetime = rcode === rcodes.noError && answers > 0;
  let end = endOfName(response, headerBytes) + 4;
  for (let index = 0; index < records; index++) {
    const at = endOfName(response, end);
    if (at + recordHeaderBytes > response.length) return undefined;
    end = at + recordHeaderBytes + response.readUInt16BE(at + 8);
    if (end > response.length) return undefined;
    const type = response.readUInt16BE(at);
    if (type === recordTypes.OPT) {
      if (response[at + 4] !== 0) return undefined; // An extended error code.
      continue;
    }
    ttlOffsets.push(at + 4);
    // A TTL with the highest bit set counts as 0 (RFC 2181).
    ttlSeconds = Math.min(ttlSeconds, response.readInt32BE(at + 4));
    if (type !== recordTypes.SOA || index < answers) continue;
    hasLifetime = true;
    ttlSeconds = Math.min(ttlSeconds, response.readInt32BE(end - 4), maxNegativeTtlSeconds);
  }
  return hasLifetime ? { ttlSeconds, ttlOffsets } : undefined;
}

/** The result is beyond the end of the message if the name is incomplete. */
function endOfName(message: Buffer, start: number): number {
  for (let at = start; ;) {
    const length = message[at] ?? 0;
    if (length === 0) return at + 1;
    if (length > 63) return at + 2; // A compression pointer.
    at += 1 + length;
  }
}
