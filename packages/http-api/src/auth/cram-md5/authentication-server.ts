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

/** Whether a libprocess id is that of a session, open or not. */
export function isAuthenticationSession(id: string): boolean {
  return id.startsWith(prefix);
}

/** Who wants to be authenticated, and by which process he speaks. */
export interface AuthenticationRequest {
  readonly pid: string;
  readonly number: number;
  readonly from: string;
}

export interface AuthenticationOutcome {
  readonly pid: string;
  readonly number: number;
  /** Whose secret is known there. Absent: nobody's, and `problem` says why. */
  readonly principal?: string;
  readonly problem?: string;
}

export interface AuthenticationServerParts {
  readonly secrets: Secrets;
  /** Fresh and unguessable bytes. */
  readonly newChallenge: () => Uint8Array;
  /** @param from the id of a session */
  readonly send: (from: string, to: string, message: AuthenticatorMessage) => void;
  readonly ended: (outcome: AuthenticationOutcome) => void;
}

interface Exchange {
  readonly pid: string;
  readonly peer: string;
  readonly session: AuthenticatorSession;
}

/** The exchanges that somebody has asked for, by their numbers. He bounds how many there are, and how long they take. */
export class AuthenticationServer {
  readonly #parts: AuthenticationServerParts;
  readonly #open = new Map<number, Exchange>();

  constructor(parts: AuthenticationServerParts) {
    this.#parts = parts;
  }

  begin({ pid, number, from: peer }: AuthenticationRequest): void {
    this.#proceed(number, { pid, peer }, openSession(this.#parts.newChallenge()));
  }

  end(number: number): void {
    this.#open.delete(number);
  }

  /** A message for the session `to`. What is for none, or not from its peer, is dropped. */
  hear(from: string, to: string, message: AuthenticateeMessage): void {
    const number = Number(to.slice(prefix.length, -1));
    const open = this.#open.get(number);
    if (open?.peer === from) this.#proceed(number, open, stepSession(open.session, message, this.#parts.secrets));
  }

  #proceed(number: number, { pid, peer }: Omit<Exchange, "session">, { session, reply }: AuthenticatorStep): void {
    const { send, ended } = this.#parts;
    const outcome = outcomeOf(session);
    if (outcome) {
      this.#open.delete(number);
      ended({ pid, number, ...outcome }); // Before the peer hears of it, who registers at once.
    } else this.#open.set(number, { pid, peer, session });
    if (reply) send(`${prefix}${number})`, peer, reply);
  }
}

/** Undefined while an answer is awaited. */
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
