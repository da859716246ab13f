import { decodeUtf8 } from "../codec/text-codec.ts";
import { defaultParserLimits } from "./message-parser.ts";

export type ConnectionKind = "libprocess" | "http" | "needMore";

const post = "POST /";
/** These are searched first, because decoding a binary body as text is slow. */
const usualHeadBytes = 256;

/**
 * Detects whether a new connection uses libprocess or plain HTTP. The path is not enough (`/master/api/v1/scheduler` is plain
 * HTTP), so this function looks for the headers that only libprocess senders set. Returns "needMore" until such a header appears
 * or the request head ends. A head that exceeds the size limit counts as HTTP, so that the HTTP server rejects it.
 * @param bytes all bytes received so far
 */
export function sniffConnection(bytes: Uint8Array): ConnectionKind {
  const start = decodeUtf8(bytes, 0, Math.min(bytes.length, post.length));
  if (start !== post.slice(0, start.length)) return "http";
  const search = (maxBytes: number): RegExpExecArray | null =>
    /\r?\n(libprocess-from:|user-agent:[ \t]*libprocess\/|\r?\n)/i.exec(decodeUtf8(bytes, 0, Math.min(bytes.length, maxBytes)));
  const lineEnds = search(usualHeadBytes) ?? search(defaultParserLimits.maxHeadBytes);
  if (lineEnds === null) return bytes.length >= defaultParserLimits.maxHeadBytes ? "http" : "needMore";
  return /\S/.test(lineEnds[1] as string) ? "libprocess" : "http";
}
