import type { ZooKeeperErrorCode } from "../errors.ts";
import { JuteReader } from "../jute/reader.ts";
import { readReplyHeader, type ReplyHeader } from "../protocol/decode-reply.ts";
import { encodePing, encodeSasl } from "../protocol/encode-request.ts";
import { type ConnectReply, decodeConnectReply } from "../protocol/handshake.ts";
import { specialXid } from "../protocol/numbers.ts";
import type { SessionConfig, SessionState } from "./messages.ts";

/** What follows from an answer of the server. */
export type Greeted =
  /** It is asked something more. */
  | { readonly kind: "ask"; readonly bytes: Uint8Array }
  /** The session may be used. */
  | { readonly kind: "granted"; readonly reply: ConnectReply }
  /** There is no session, and will not be one. */
  | { readonly kind: "over"; readonly code: ZooKeeperErrorCode; readonly why: string; readonly state: SessionState }
  /** It was no answer to what was asked. */
  | { readonly kind: "none" };

/**
 * What a server has to answer on a new connection before the session is used there: our connect request, which has been sent; a challenge, and
 * then the proof that it knows our password, too, where there is a SASL login; at last whether it has all that we saw, where that is in doubt.
 */
export class Greeting {
  readonly #sasl: SessionConfig["sasl"];
  readonly #seenZxid: bigint | undefined;
  #granted: ConnectReply | undefined;
  #asked: "session" | "challenge" | "proof" | "history" = "session";
  /** What it has to answer. */
  #proof = "";

  /** @param seenZxid the last transaction that we saw, if the server is to prove that it has it */
  constructor(sasl: SessionConfig["sasl"], seenZxid: bigint | undefined) {
    this.#sasl = sasl;
    this.#seenZxid = seenZxid;
  }

  /** @throws JuteError on what can't be read */
  hear(frame: Uint8Array): Greeted {
    if (!this.#granted) return this.#granting(decodeConnectReply(frame));
    const reader = new JuteReader(frame);
    const header = readReplyHeader(reader);
    if (this.#asked === "history") return this.#history(header, this.#granted);
    if (header.err !== 0) return loginFailed("rejected the SASL login: wrong user or password");
    const token = new TextDecoder().decode(reader.buffer());
    if (this.#asked === "challenge") return this.#challenged(token);
    return token === this.#proof
      ? this.#askHistory(this.#granted)
      : loginFailed("failed to prove that it knows the SASL password");
  }

  #granting(reply: ConnectReply): Greeted {
    if (reply.timeoutMs <= 0) return expired("the session has expired");
    this.#granted = reply;
    if (!this.#sasl) return this.#askHistory(reply);
    this.#asked = "challenge";
    return { kind: "ask", bytes: encodeSasl(new Uint8Array()) };
  }

  #challenged(token: string): Greeted {
    if (token === "") return loginFailed("does not support SASL: its jaas.conf has no DigestLoginModule");
    const answer = this.#sasl?.(token);
    if (!answer?.ok) return loginFailed(answer?.error ?? "");
    this.#asked = "proof";
    this.#proof = answer.value.proof;
    return { kind: "ask", bytes: encodeSasl(answer.value.token) };
  }

  /** The answer to a ping tells how far the server is. */
  #askHistory(reply: ConnectReply): Greeted {
    if (this.#seenZxid === undefined) return { kind: "granted", reply };
    this.#asked = "history";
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

/** @param why a part of a sentence, about the server */
export function loginFailed(why: string): Extract<Greeted, { kind: "over" }> {
  return { kind: "over", code: "AuthFailed", why: `the server ${why}`, state: { kind: "authFailed", why } };
}
