import { type Codec, name as nameCodec } from "./codecs.ts";
import { headerBytes, maxUdpBytes, optBytes, type Query, type Rcode, recordTypes } from "./read-query.ts";

export const maxTcpBytes = 65_535;

/** The offsets of the record counts in the header. */
export const sections = { answer: 6, authority: 8, additional: 10 } as const;
type Section = (typeof sections)[keyof typeof sections];

export const headerFlags = { response: 0x8000, authoritative: 0x400, truncated: 0x200, recursionAvailable: 0x80 } as const;
/** The opcode and the bits "recursion desired" and "checking disabled". */
const echoedFlags = 0x7910;
const maxPointer = 0x3f_ff;
/** An SOA record with three names of the maximum length is the largest record. */
const maxRecordBytes = 1_024;

/** A response is written in one synchronous call, so all writers share this buffer. */
const buffer = Buffer.allocUnsafeSlow(maxTcpBytes + maxRecordBytes);

/** Writes the records of one response, section by section, up to a size limit. */
export class ResponseWriter {
  /** Whether a record has been dropped for lack of space. */
  isFull = false;
  readonly #query: Query;
  readonly #limit: number;
  #end: number;

  constructor(query: Query, maxBytes: number) {
    this.#query = query;
    this.#limit = maxBytes - (query.hasEdns ? optBytes : 0);
    // Copy the question unchanged, because some resolvers randomize its case and compare it.
    this.#end = query.message.copy(buffer, 0, 0, query.questionEnd);
    buffer.writeUInt32BE(query.questionEnd > headerBytes ? 0x1_00_00 : 0, 4);
    buffer.writeUInt32BE(0, 8);
  }

  /** The offset of the next record. */
  get end(): number {
    return this.#end;
  }

  /** Returns a compact way to refer to a name that the response contains at `offset`. */
  static reference(name: string, offset: number): string | number {
    return offset <= maxPointer ? offset : name;
  }

  /**
   * Adds a record if it fits.
   * @param owner a name, or the offset of a name in this response
   */
  add<Value>(
    section: Section,
    owner: string | number,
    type: number,
    ttlSeconds: number,
    codec: Codec<Value>,
    data: Value,
  ): boolean {
    let at = this.#end;
    if (typeof owner === "number") at = buffer.writeUInt16BE(0xc0_00 | owner, at);
    else {
      nameCodec.encode(owner, buffer, at);
      at += nameCodec.encode.bytes;
    }
    at = buffer.writeUInt16BE(type, at);
    at = buffer.writeUInt16BE(1, at);
    at = buffer.writeUInt32BE(ttlSeconds, at);
    codec.encode(data, buffer, at);
    at += codec.encode.bytes;
    this.isFull ||= at > this.#limit;
    if (this.isFull) return false;
    this.#end = at;
    buffer.writeUInt16BE(buffer.readUInt16BE(section) + 1, section);
    return true;
  }

  /** Removes the additional section, which starts at `offset`. */
  dropAdditionals(offset: number): void {
    this.#end = offset;
    buffer.writeUInt16BE(0, sections.additional);
  }

  finish(rcode: Rcode, flags: number): Buffer {
    buffer.writeUInt16BE((buffer.readUInt16BE(2) & echoedFlags) | headerFlags.response | flags | (rcode & 15), 2);
    let end = this.#end;
    if (this.#query.hasEdns) {
      end = buffer.writeUIntBE(recordTypes.OPT, end, 3);
      end = buffer.writeUInt16BE(maxUdpBytes, end);
      end = buffer.writeUInt32BE((rcode >> 4) << 24, end);
      end = buffer.writeUInt16BE(0, end);
      buffer.writeUInt16BE(buffer.readUInt16BE(sections.additional) + 1, sections.additional);
    }
    const response = Buffer.allocUnsafe(end);
    buffer.copy(response, 0, 0, end);
    return response;
  }
}

/** Returns a response without records. */
export function emptyResponse(query: Query, rcode: Rcode, flags: number): Buffer {
  return new ResponseWriter(query, maxTcpBytes).finish(rcode, flags);
}
