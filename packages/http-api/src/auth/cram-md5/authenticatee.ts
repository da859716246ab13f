import { unreachable } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import type { Credential } from "../credentials.ts";
import { type AuthenticateeMessage, type AuthenticatorMessage, cramMd5, excerpt, type HmacMd5 } from "./messages.ts";

/**
 * The client's state in one CRAM-MD5 exchange.
 * - `asked`: it has sent the AuthenticateMessage and waits for the mechanisms.
 * - `started`: it has chosen a mechanism and waits for the challenge.
 * - `answered`: it has sent the response to the challenge.
 * - `completed`: the response was accepted.
 * - `refused`: the response was rejected, so retrying with this credential is pointless.
 * - `failed`: the peer cannot authenticate clients, or violated the protocol.
 */
export type Authenticatee =
  | { readonly phase: "asked" }
  | { readonly phase: "started" }
  | { readonly phase: "answered" }
  | { readonly phase: "completed" }
  | { readonly phase: "refused" }
  | { readonly phase: "failed"; readonly problem: string };

export interface AuthenticateeStep {
  readonly authenticatee: Authenticatee;
  readonly reply?: AuthenticateeMessage;
}

/** The inputs for computing the response to a challenge. */
export interface Proof {
  readonly credential: Credential;
  readonly hmacMd5: HmacMd5;
}

export function stepAuthenticatee(authenticatee: Authenticatee, message: AuthenticatorMessage, proof: Proof): AuthenticateeStep {
  const { phase } = authenticatee;
  if (phase === "completed" || phase === "refused" || phase === "failed") return { authenticatee };
  switch (message.name) {
    case "mesos.internal.AuthenticationMechanismsMessage":
      return phase === "asked" ? start(message.body.mechanisms ?? []) : unexpected("mechanisms");
    case "mesos.internal.AuthenticationStepMessage":
      return phase === "started" ? respond(message.body.data, proof) : unexpected("step");
    case "mesos.internal.AuthenticationCompletedMessage":
      return phase === "answered" ? { authenticatee: { phase: "completed" } } : unexpected("completed");
    case "mesos.internal.AuthenticationFailedMessage":
      return { authenticatee: { phase: "refused" } };
    case "mesos.internal.AuthenticationErrorMessage":
      return fail(excerpt(message.body.error ?? "no reason given"));
    default:
      return unreachable(message);
  }
}

function start(mechanisms: readonly string[]): AuthenticateeStep {
  if (!mechanisms.includes(cramMd5))
    return fail(`the master does not support ${cramMd5}, only: ${excerpt(mechanisms.join(", "))}`);
  return {
    authenticatee: { phase: "started" },
    reply: { name: "mesos.internal.AuthenticationStartMessage", body: { mechanism: cramMd5 } },
  };
}

function respond(challenge: Uint8Array, { credential: { principal, secret }, hmacMd5 }: Proof): AuthenticateeStep {
  const data = encodeUtf8(`${principal} ${hmacMd5(secret, challenge)}`);
  return {
    authenticatee: { phase: "answered" },
    reply: { name: "mesos.internal.AuthenticationStepMessage", body: { data } },
  };
}

function unexpected(what: string): AuthenticateeStep {
  return fail(`Unexpected authentication '${what}' received`);
}

function fail(problem: string): AuthenticateeStep {
  return { authenticatee: { phase: "failed", problem } };
}
