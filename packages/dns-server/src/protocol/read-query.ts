export const rcodes = { noError: 0, formErr: 1, servFail: 2, nxDomain: 3, notImp: 4, refused: 5, badVers: 16 } as const;
export type Rcode = (typeof rcodes)[keyof typeof rcodes];

export const recordTypes = { A: 1, NS: 2, SOA: 6, PTR: 12, AAAA: 28, SRV: 33, OPT: 41, IXFR: 251, AXFR: 252, ANY: 255 } as const;

export const headerBytes = 12;
/** The size of an OPT record without options. */
export const optBytes = 11;
const plainUdpBytes = 512;
/** The largest UDP response, whatever size the client announces. It is also the limit on the size of a query. */
export const maxUdpBytes = 4_096;

export interface Query {
  readonly message: Buffer;
  /** The offset after the question, or after the header if the question is invalid. */
  readonly questionEnd: number;
  /** In lower case, without the final dot. */
  readonly name: string;
  readonly type: number;
  readonly isInternetClass: boolean;
  readonly hasEdns: boolean;
  /** The largest UDP response that the client accepts. */
  readonly udpBytes: number;
  /** Set if the query must be rejected with this code. */
  readonly error: Rcode | undefined;
}

/**
 * Reads the question and the EDNS0 size. The work is linear in the size of the question, whatever the header claims.
 * @returns undefined for a message that must get no response, so that two servers cannot keep responding to each other
 */
export function readQuery(message: Buffer): Query | undefined {
  if (message.length < headerBytes) return undefined;
  const flags = message.readUInt16BE(2);
  if (flags & 0x8000) return undefined;
  if (flags & 0x7800) return rejected(message, rcodes.notImp);
  const hasOneQuestion = message.readUInt16BE(4) === 1 && message.readUInt16BE(6) === 0;
  const questionEnd = hasOneQuestion && message.length <= maxUdpBytes ? findQuestionEnd(message) : undefined;
  if (questionEnd === undefined) return rejected(message, rcodes.formErr);
  const hasEdns =
    message.readUInt16BE(8) === 0 &&
    message.readUInt16BE(10) > 0 &&
    message.length >= questionEnd + optBytes &&
    message.readUIntBE(questionEnd, 3) === recordTypes.OPT;
  const queryClass = message.readUInt16BE(questionEnd - 2);
  return {
    message,
    questionEnd,
    name: readName(message, questionEnd - 5),
    type: message.readUInt16BE(questionEnd - 4),
    isInternetClass: queryClass === 1 || queryClass === 255,
    hasEdns,
    udpBytes: hasEdns ? Math.min(Math.max(message.readUInt16BE(questionEnd + 3), plainUdpBytes), maxUdpBytes) : plainUdpBytes,
    error: hasEdns && message[questionEnd + 6] !== 0 ? rcodes.badVers : undefined,
  };
}

const dot = ".".charCodeAt(0);
const nameBuffer = Buffer.allocUnsafeSlow(255);

/**
 * Decodes the name that `findQuestionEnd` has validated. dns-packet's decoder is slower, because it creates a string for each label.
 * @param end the offset of the zero that terminates the name
 */
function readName(message: Buffer, end: number): string {
  let length = 0;
  for (let at = headerBytes + 1, nextLabel = at + (message[headerBytes] ?? 0); at < end; at++) {
    const byte = message[at] ?? 0;
    nameBuffer[length++] = at === nextLabel ? dot : byte;
    if (at === nextLabel) nextLabel += 1 + byte;
  }
  return nameBuffer.toString("latin1", 0, length).toLowerCase();
}

function rejected(message: Buffer, error: Rcode): Query {
  return {
    message,
    questionEnd: headerBytes,
    name: "",
    type: 0,
    isInternetClass: false,
    hasEdns: false,
    udpBytes: plainUdpBytes,
    error,
  };
}

/** Rejects compression pointers, because no earlier name exists that the first question could point to. */
function findQuestionEnd(message: Buffer): number | undefined {
  const maxNameEnd = headerBytes + 255;
  for (let at = headerBytes; at < maxNameEnd;) {
    const length = message[at];
    if (length === undefined || length > 63) return undefined;
    at += 1 + length;
    if (length === 0) return at + 4 <= message.length ? at + 4 : undefined;
  }
  return undefined;
}
