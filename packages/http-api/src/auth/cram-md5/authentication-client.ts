import type { authentication } from "@mesolite/wire";
import { type Authenticatee, type Proof, stepAuthenticatee } from "./authenticatee.ts";
import type { AuthenticateeMessage, AuthenticatorMessage } from "./messages.ts";

const prefix = "crammd5-authenticatee(";

/** Whether `id` has the format of an authentication client's libprocess ID. The client does not have to be active. */
export function isAuthenticationClient(id: string): boolean {
  return id.startsWith(prefix);
}

/** Sent to the master process itself to start an exchange. */
export interface AuthenticateRequest {
  readonly name: "mesos.internal.AuthenticateMessage";
  readonly body: authentication.AuthenticateMessage;
}

export interface ProofOutcome {
  readonly number: number;
  readonly outcome: "completed" | "refused" | "failed";
  /** The reason for a failure. */
  readonly problem?: string;
}

export interface AuthenticationClientOptions {
  readonly proof: Proof;
  /** Returns the pid of the process to authenticate. */
  readonly pid: () => string;
  /** @param from the libprocess ID of this client */
  readonly send: (from: string, to: string, message: AuthenticateRequest | AuthenticateeMessage) => void;
  readonly ended: (outcome: ProofOutcome) => void;
}

/** Runs the client side of authentication with a master. Only the most recently started exchange is active. */
export class AuthenticationClient {
  readonly #options: AuthenticationClientOptions;
  #number = 0;
  #master = "";
  #state: Authenticatee = { phase: "failed", problem: "authentication has not started" };

  constructor(options: AuthenticationClientOptions) {
    this.#options = options;
  }

  begin({ master, number }: { readonly master: string; readonly number: number }): void {
    this.#number = number;
    this.#master = master;
    this.#state = { phase: "asked" };
    this.#options.send(this.#id, master, { name: "mesos.internal.AuthenticateMessage", body: { pid: this.#options.pid() } });
  }

  /**
   * Handles a message for the client `to`. Drops messages for earlier exchanges and messages that are not from the master's
   * address.
   */
  receive(from: string, to: string, message: AuthenticatorMessage): void {
    if (to !== this.#id || addressOf(from) !== addressOf(this.#master)) return;
    const before = this.#state;
    const { authenticatee, reply } = stepAuthenticatee(before, message, this.#options.proof);
    this.#state = authenticatee;
    if (reply) this.#options.send(this.#id, from, reply);
    if (authenticatee !== before) this.#reportOutcome(authenticatee);
  }

  get #id(): string {
    return `${prefix}${this.#number})`;
  }

  #reportOutcome(state: Authenticatee): void {
    const { ended } = this.#options;
    const number = this.#number;
    if (state.phase === "failed") ended({ number, outcome: "failed", problem: state.problem });
    if (state.phase === "completed" || state.phase === "refused") ended({ number, outcome: state.phase });
  }
}

function addressOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}
