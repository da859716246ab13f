import { encodeAuth } from "../protocol/encode-request.ts";

interface Credential {
  readonly id: number;
  readonly frame: Buffer;
  accepted: boolean;
}

/** The maximum number of credentials per session. More would slow down every reconnect, and a client needs only one or two. */
export const maxCredentials = 64;

/** The session's credentials. ZooKeeper ties them to a connection, so they are resent on every new one. */
export class AuthList {
  readonly #all: Credential[] = [];
  #sent = 0;
  #digests: readonly Buffer[] = [];
  #areDigestsSent = false;
  /** One item for each frame that awaits its response. It is undefined for a digest, for which no caller waits. */
  #unanswered: (Credential | undefined)[] = [];

  get size(): number {
    return this.#all.length;
  }

  add(id: number, scheme: string, auth: Uint8Array): void {
    this.#all.push({ id, frame: encodeAuth(scheme, auth), accepted: false });
  }

  setDigests(digests: readonly string[]): void {
    this.#digests = digests.map((digest) => encodeAuth("digest", new TextEncoder().encode(digest)));
    this.#areDigestsSent = false;
  }

  /** Marks all credentials as unsent, for a new connection. */
  reset(): void {
    this.#sent = 0;
    this.#areDigestsSent = false;
    this.#unanswered = [];
  }

  /** Returns the frames that have not been sent on this connection yet, and marks them as sent. */
  unsent(): Buffer[] {
    const added = this.#all.slice(this.#sent);
    const digests = this.#areDigestsSent ? [] : this.#digests;
    this.#sent = this.#all.length;
    this.#areDigestsSent = true;
    this.#unanswered.push(...added, ...digests.map(() => undefined));
    return [...added.map(({ frame }) => frame), ...digests];
  }

  /**
   * Records that the server accepted the next credential, in the order in which they were sent.
   * @returns the credential's ID, or undefined if it was already accepted on an earlier connection
   */
  accepted(): number | undefined {
    const credential = this.#unanswered.shift();
    if (!credential || credential.accepted) return undefined;
    credential.accepted = true;
    return credential.id;
  }

  /** Returns the IDs of the credentials that no server has accepted yet. Their callers are still waiting. */
  open(): number[] {
    return this.#all.filter((credential) => !credential.accepted).map((credential) => credential.id);
  }
}
