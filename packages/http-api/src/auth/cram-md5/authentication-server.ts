import { unreachable } from "@mesolite/base";
import {
  type AuthenticatorSession,
  type AuthenticatorStep,
  openSession,
  type Secrets,
  stepSession,
} from "./authenticator-session.ts";
import type { AuthenticateeMessage, AuthenticatorMessage } from "./messages.ts";

const prefix = "crammd5-authenticator-session(";

/** Whether `id` has the format of an authentication session's libprocess ID. The session does not have to be open. */
export function isAuthenticationSession(id: string): boolean {
  return id.startsWith(prefix);
}

/** `pid` is the process to authenticate, and `from` is the process that runs the exchange on its behalf. */
export interface AuthenticationRequest {
  readonly pid: string;
  readonly number: number;
  readonly from: string;
}

export interface AuthenticationOutcome {
  readonly pid: string;
  readonly number: number;
  /** The authenticated principal. If absent, authentication failed and `problem` gives the reason. */
  readonly principal?: string;
  readonly problem?: string;
}

export interface AuthenticationServerOptions {
  readonly secrets: Secrets;
  /** Must return new, unpredictable bytes on every call. */
  readonly newChallenge: () => Uint8Array;
  /** @param from the libprocess ID of a session */
  readonly send: (from: string, to: string, message: AuthenticatorMessage) => void;
  readonly ended: (outcome: AuthenticationOutcome) => void;
}

interface Exchange {
  readonly pid: string;
  readonly peer: string;
  readonly session: AuthenticatorSession;
}

/**
 * Runs the server side of CRAM-MD5 exchanges, each identified by a number. The caller starts the exchanges and is responsible for
 * limiting their count and duration.
 */
export class AuthenticationServer {
  readonly #options: AuthenticationServerOptions;
  readonly #open = new Map<number, Exchange>();

  constructor(options: AuthenticationServerOptions) {
    this.#options = options;
  }

  begin({ pid, number, from: peer }: AuthenticationRequest): void {
    this.#proceed(number, { pid, peer }, openSession(this.#options.newChallenge()));
  }

  end(number: number): void {
    this.#open.delete(number);
  }

  /** Handles a message for the session `to`. Drops it if there is no such session or the sender is not the session's peer. */
  receive(from: string, to: string, message: AuthenticateeMessage): void {
    const number = Number(to.slice(prefix.length, -1));
    const open = this.#open.get(number);
    if (open?.peer === from) this.#proceed(number, open, stepSession(open.session, message, this.#options.secrets));
  }

  #proceed(number: number, { pid, peer }: Omit<Exchange, "session">, { session, reply }: AuthenticatorStep): void {
    const { send, ended } = this.#options;
    const outcome = outcomeOf(session);
    if (outcome) {
      this.#open.delete(number);
      // Report the outcome before replying, because the peer registers as soon as it receives the reply.
      ended({ pid, number, ...outcome });
    } else this.#open.set(number, { pid, peer, session });
    if (reply) send(`${prefix}${number})`, peer, reply);
  }
}

/** Returns undefined while the session is waiting for the peer. */
function outcomeOf(session: AuthenticatorSession): Pick<AuthenticationOutcome, "principal" | "problem"> | undefined {
  switch (session.phase) {
    case "offered":
    case "challenged":
      return undefined;
    case "completed":
      return { principal: session.principal };
    case "refused":
      return { problem: `unknown principal '${session.principal}' or wrong secret` };
    case "failed":
      return { problem: session.problem };
    default:
      return unreachable(session);
  }
}
