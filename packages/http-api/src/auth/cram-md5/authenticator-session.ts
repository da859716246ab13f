import { unreachable } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import { type Credentials, plainSecretsOf } from "../credentials.ts";
import { type AuthenticateeMessage, type AuthenticatorMessage, cramMd5, excerpt, type HmacMd5 } from "./messages.ts";

/**
 * The server's state in one CRAM-MD5 exchange.
 * - `offered`: it has sent the mechanisms and waits for the peer to choose one.
 * - `challenged`: it has sent the challenge.
 * - `completed`: the peer knows the secret of `principal`.
 * - `refused`: the secret is wrong, or the principal is unknown.
 * - `failed`: the peer violated the protocol.
 */
export type AuthenticatorSession =
  | { readonly phase: "offered"; readonly challenge: Uint8Array }
  | { readonly phase: "challenged"; readonly challenge: Uint8Array }
  | { readonly phase: "completed"; readonly principal: string }
  | { readonly phase: "refused"; readonly principal: string }
  | { readonly phase: "failed"; readonly problem: string };

export interface AuthenticatorStep {
  readonly session: AuthenticatorSession;
  /** The message to send to the peer. Absent if the exchange had already finished. */
  readonly reply?: AuthenticatorMessage;
}

/** The inputs for verifying the peer's response. */
export interface Secrets {
  readonly credentials: Pick<Credentials, "get">;
  readonly hmacMd5: HmacMd5;
}

/** @param challenge must be new and unpredictable, because an eavesdropper could replay the response to a repeated challenge */
export function openSession(challenge: Uint8Array): AuthenticatorStep {
  return {
    session: { phase: "offered", challenge },
    reply: { name: "mesos.internal.AuthenticationMechanismsMessage", body: { mechanisms: [cramMd5] } },
  };
}

export function stepSession(session: AuthenticatorSession, message: AuthenticateeMessage, secrets: Secrets): AuthenticatorStep {
  switch (session.phase) {
    case "offered":
      return message.name === "mesos.internal.AuthenticationStartMessage"
        ? challenge(session.challenge, message.body.mechanism)
        : fail("Unexpected authentication 'step' received");
    case "challenged":
      return message.name === "mesos.internal.AuthenticationStepMessage"
        ? verify(session.challenge, message.body.data, secrets)
        : fail("Unexpected authentication 'start' received");
    case "completed":
    case "refused":
    case "failed":
      return { session };
    default:
      return unreachable(session);
  }
}

function challenge(bytes: Uint8Array, mechanism: string): AuthenticatorStep {
  if (mechanism !== cramMd5) return fail(`Mechanism '${excerpt(mechanism)}' is not ${cramMd5}`);
  return {
    session: { phase: "challenged", challenge: bytes },
    reply: { name: "mesos.internal.AuthenticationStepMessage", body: { data: bytes } },
  };
}

/**
 * The size limit for the client's response to a challenge. It is larger than any principal plus its digest. Larger responses are
 * rejected without being parsed.
 */
const maxResponseBytes = 4_096;

/** The response has the form `PRINCIPAL DIGEST`. The principal may contain spaces. */
function verify(given: Uint8Array, response: Uint8Array, { credentials, hmacMd5 }: Secrets): AuthenticatorStep {
  const text = response.length <= maxResponseBytes ? decodeUtf8(response) : "";
  const end = text.lastIndexOf(" ");
  if (end < 0) return fail("The response does not consist of a principal and a digest");
  const principal = text.slice(0, end);
  const secrets = plainSecretsOf(credentials.get(principal)); // A hash cannot verify the digest.
  // Compute the digest even for an unknown principal, so that timing does not reveal which principals exist.
  const matches = (secrets.length > 0 ? secrets : [""]).some((secret) => sameDigest(hmacMd5(secret, given), text.slice(end + 1)));
  if (secrets.length === 0 || !matches) {
    return {
      session: { phase: "refused", principal: excerpt(principal) },
      reply: { name: "mesos.internal.AuthenticationFailedMessage", body: {} },
    };
  }
  return {
    session: { phase: "completed", principal },
    reply: { name: "mesos.internal.AuthenticationCompletedMessage", body: {} },
  };
}

/** Compares two digests in constant time. */
function sameDigest(expected: string, given: string): boolean {
  let difference = expected.length ^ given.length;
  for (let i = 0; i < expected.length; i++) difference |= expected.charCodeAt(i) ^ given.charCodeAt(i);
  return difference === 0;
}

function fail(problem: string): AuthenticatorStep {
  return {
    session: { phase: "failed", problem },
    reply: { name: "mesos.internal.AuthenticationErrorMessage", body: { error: problem } },
  };
}
