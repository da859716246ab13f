import type { authentication } from "@mesolite/wire";
import { type Authenticatee, type Proof, stepAuthenticatee } from "./authenticatee.ts";
import type { AuthenticateeMessage, AuthenticatorMessage } from "./messages.ts";

const prefix = "crammd5-authenticatee(";

/** Whether a libprocess id is that of a client, at work or not. */
export function isAuthenticationClient(id: string): boolean {
  return id.startsWith(prefix);
}

/** Begins an exchange, at the master itself. */
export interface AuthenticateRequest {
  readonly name: "mesos.internal.AuthenticateMessage";
  readonly body: authentication.AuthenticateMessage;
}

export interface ProofOutcome {
  readonly number: number;
  readonly outcome: "completed" | "refused" | "failed";
  /** Why it failed. */
  readonly problem?: string;
}

export interface AuthenticationClientParts {
  readonly proof: Proof;
  /** Of the process that is to be authenticated. */
  readonly pid: () => string;
  /** @param from the id of this client */
  readonly send: (from: string, to: string, message: AuthenticateRequest | AuthenticateeMessage) => void;
  readonly ended: (outcome: ProofOutcome) => void;
}

/** The one exchange with a master that was asked for last. */
export class AuthenticationClient {
  readonly #parts: AuthenticationClientParts;
  #number = 0;
  #master = "";
  #state: Authenticatee = { phase: "failed", problem: "authentication has not started" };

  constructor(parts: AuthenticationClientParts) {
    this.#parts = parts;
  }

  begin({ master, number }: { readonly master: string; readonly number: number }): void {
    this.#number = number;
    this.#master = master;
    this.#state = { phase: "asked" };
    this.#parts.send(this.#id, master, { name: "mesos.internal.AuthenticateMessage", body: { pid: this.#parts.pid() } });
  }

  /** A message for the client `to`. What is for an earlier exchange, or not from the master's address, is dropped. */
  hear(from: string, to: string, message: AuthenticatorMessage): void {
    if (to !== this.#id || addressOf(from) !== addressOf(this.#master)) return;
    const before = this.#state;
    const { authenticatee, reply } = stepAuthenticatee(before, message, this.#parts.proof);
    this.#state = authenticatee;
    if (reply) this.#parts.send(this.#id, from, reply);
    if (authenticatee !== before) this.#tellEnd(authenticatee);
  }

  get #id(): string {
    return `${prefix}${this.#number})`;
  }

  #tellEnd(state: Authenticatee): void {
    const { ended } = this.#parts;
    const number = this.#number;
    if (state.phase === "failed") ended({ number, outcome: "failed", problem: state.problem });
    if (state.phase === "completed" || state.phase === "refused") ended({ number, outcome: state.phase });
  }
}

function addressOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}
