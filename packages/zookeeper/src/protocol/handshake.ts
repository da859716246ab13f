import { JuteReader } from "../jute/reader.ts";
import { JuteWriter } from "../jute/writer.ts";
import { withLength } from "./encode-request.ts";

/** The credentials of a session. Any client that has them can resume the session until it expires. */
export interface SessionKey {
  readonly id: bigint;
  /** 16 bytes. */
  readonly password: Uint8Array;
}

export const noSession: SessionKey = { id: 0n, password: new Uint8Array(16) };

export interface ConnectRequest {
  /**
   * The last transaction that the client has seen. If a server does not have this transaction yet, the server rejects the
   * connection. This ensures that the client never sees older state.
   */
  readonly lastZxid: bigint;
  readonly timeoutMs: number;
  readonly session: SessionKey;
}

export interface ConnectReply {
  /** The negotiated session timeout. 0 or less means that the session has expired. */
  readonly timeoutMs: number;
  readonly session: SessionKey;
}

/** Encodes the first frame of a connection, which has no request header. */
export function encodeConnectRequest(request: ConnectRequest): Buffer {
  const writer = new JuteWriter(64);
  writer.int(0);
  writer.int(0); // The protocol version.
  writer.long(request.lastZxid);
  writer.int(request.timeoutMs);
  writer.long(request.session.id);
  writer.buffer(request.session.password);
  writer.bool(false); // readOnly: do not accept a server that has lost its quorum.
  return withLength(writer.finish());
}

/** Decodes the server's first frame. The last field (read-only) is ignored, because servers before 3.4 omit it. */
export function decodeConnectReply(frame: Uint8Array): ConnectReply {
  const reader = new JuteReader(frame);
  reader.int();
  const timeoutMs = reader.int();
  return { timeoutMs, session: { id: reader.long(), password: reader.buffer() } };
}
