import type { ZooKeeperErrorCode } from "../errors.ts";
import { JuteReader } from "../jute/reader.ts";
import { readReplyHeader, type ReplyHeader } from "../protocol/decode-reply.ts";
import { encodePing, encodeSasl } from "../protocol/encode-request.ts";
import { type ConnectReply, decodeConnectReply } from "../protocol/handshake.ts";
import { specialXid } from "../protocol/numbers.ts";
import type { SessionConfig, SessionState } from "./messages.ts";

/** The next step after a response from the server. */
export type Greeted =
  /** Send another request. */
  | { readonly kind: "ask"; readonly bytes: Uint8Array }
  /** The session is ready for use. */
  | { readonly kind: "granted"; readonly reply: ConnectReply }
  /** The session has ended permanently. */
  | { readonly kind: "over"; readonly code: ZooKeeperErrorCode; readonly why: string; readonly state: SessionState }
  /** The frame was not the expected response and is ignored. */
  | { readonly kind: "none" };

/**
 * The exchange that must complete on a new connection before the session can use it. First, the server responds to the connect
 * request, which has already been sent. With SASL, the server then sends a challenge and proves that it knows the client's
 * password. The last step runs only if the server may have lost transactions: the client checks that the server still has the
 * last transaction that the client saw.
 */
export class Greeting {
  readonly #sasl: SessionConfig["sasl"];
  readonly #seenZxid: bigint | undefined;
  #granted: ConnectReply | undefined;
  #awaiting: "session" | "challenge" | "proof" | "history" = "session";
  /** The SASL proof expected from the server. */
  #proof = "";

  /** @param seenZxid the last transaction that we saw, if the server must prove that it has it */
  constructor(sasl: SessionConfig["sasl"], seenZxid: bigint | undefined) {
    this.#sasl = sasl;
    this.#seenZxid = seenZxid;
  }

  /** @throws JuteError if the frame cannot be decoded */
  receive(frame: Uint8Array): Greeted {
    if (!this.#granted) return this.#granting(decodeConnectReply(frame));
    const reader = new JuteReader(frame);
    const header = readReplyHeader(reader);
    if (this.#awaiting === "history") return this.#history(header, this.#granted);
    if (header.err !== 0) return loginFailed("rejected the SASL login: wrong user or password");
    const token = new TextDecoder().decode(reader.buffer());
    if (this.#awaiting === "challenge") return this.#challenged(token);
    return token === this.#proof
      ? this.#checkHistory(this.#granted)
      : loginFailed("failed to prove that it knows the SASL password");
  }

  #granting(reply: ConnectReply): Greeted {
    if (reply.timeoutMs <= 0) return expired("the session has expired");
    this.#granted = reply;
    if (!this.#sasl) return this.#checkHistory(reply);
    this.#awaiting = "challenge";
    return { kind: "ask", bytes: encodeSasl(new Uint8Array()) };
  }

  #challenged(token: string): Greeted {
    if (token === "") return loginFailed("does not support SASL: its jaas.conf has no DigestLoginModule");
    const answer = this.#sasl?.(token);
    if (!answer?.ok) return loginFailed(answer?.error ?? "");
    this.#awaiting = "proof";
    this.#proof = answer.value.proof;
    return { kind: "ask", bytes: encodeSasl(answer.value.token) };
  }

  /** The response to a ping contains the server's latest transaction ID. */
  #checkHistory(reply: ConnectReply): Greeted {
    if (this.#seenZxid === undefined) return { kind: "granted", reply };
    this.#awaiting = "history";
    return { kind: "ask", bytes: encodePing() };
  }

  #history({ xid, zxid }: ReplyHeader, reply: ConnectReply): Greeted {
    if (xid !== specialXid.ping) return { kind: "none" };
    if (zxid >= (this.#seenZxid ?? 0n)) return { kind: "granted", reply };
    return expired("the servers have lost transactions that this session has already seen");
  }
}

function expired(why: string): Greeted {
  return { kind: "over", code: "SessionExpired", why, state: { kind: "expired" } };
}

/** @param why a phrase that is appended to the words "the server" to form the error message */
export function loginFailed(why: string): Extract<Greeted, { kind: "over" }> {
  return { kind: "over", code: "AuthFailed", why: `the server ${why}`, state: { kind: "authFailed", why } };
}
