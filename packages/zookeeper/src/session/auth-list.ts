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
  #answered = 0;

  get size(): number {
    return this.#all.length;
  }

  add(id: number, scheme: string, auth: Uint8Array): void {
    this.#all.push({ id, frame: encodeAuth(scheme, auth), accepted: false });
  }

  /** Marks all credentials as unsent, for a new connection. */
  reset(): void {
    this.#sent = 0;
    this.#answered = 0;
  }

  /** Returns the frames that have not been sent on this connection yet, and marks them as sent. */
  unsent(): Buffer[] {
    const frames = this.#all.slice(this.#sent).map((credential) => credential.frame);
    this.#sent = this.#all.length;
    return frames;
  }

  /**
   * Records that the server accepted the next credential, in the order in which they were sent.
   * @returns the credential's ID, or undefined if it was already accepted on an earlier connection
   */
  accepted(): number | undefined {
    const credential = this.#all[this.#answered];
    this.#answered += 1;
    if (!credential || credential.accepted) return undefined;
    credential.accepted = true;
    return credential.id;
  }

  /** Returns the IDs of the credentials that no server has accepted yet. Their callers are still waiting. */
  open(): number[] {
    return this.#all.filter((credential) => !credential.accepted).map((credential) => credential.id);
  }
}
