import { unreachable } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import type { Credentials } from "../credentials.ts";
import { type AuthenticateeMessage, type AuthenticatorMessage, cramMd5, excerpt, type HmacMd5 } from "./messages.ts";

/**
 * One exchange, as the side sees it that wants a proof.
 * offered - the mechanisms were named, and the peer has to choose one;
 * challenged - it was given the challenge;
 * completed - it knows the secret of `principal`;
 * refused - it does not, or there is no such principal;
 * failed - it does not keep to the protocol.
 */
export type AuthenticatorSession =
  | { readonly phase: "offered"; readonly challenge: Uint8Array }
  | { readonly phase: "challenged"; readonly challenge: Uint8Array }
  | { readonly phase: "completed"; readonly principal: string }
  | { readonly phase: "refused"; readonly principal: string }
  | { readonly phase: "failed"; readonly problem: string };

export interface AuthenticatorStep {
  readonly session: AuthenticatorSession;
  /** To be sent to the peer. Absent: it has had its last answer. */
  readonly reply?: AuthenticatorMessage;
}

/** What the peer's answer is compared with. */
export interface Secrets {
  readonly credentials: Credentials;
  readonly hmacMd5: HmacMd5;
}

/** @param challenge fresh and unguessable: who could ask for the same one again could repeat an answer that he has overheard */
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
        ? judge(session.challenge, message.body.data, secrets)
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

/** Longer than any principal with its digest: what is more is not looked at. */
const mostAnswerBytes = 4_096;

/** The answer is `PRINCIPAL DIGEST`; a principal may have blanks. */
function judge(given: Uint8Array, answer: Uint8Array, { credentials, hmacMd5 }: Secrets): AuthenticatorStep {
  const text = answer.length <= mostAnswerBytes ? decodeUtf8(answer) : "";
  const end = text.lastIndexOf(" ");
  if (end < 0) return fail("The response does not consist of a principal and a digest");
  const principal = text.slice(0, end);
  const secret = credentials.get(principal);
  // Also without a secret, so that the time does not tell which principals there are.
  const isRight = sameDigest(hmacMd5(secret ?? "", given), text.slice(end + 1));
  if (secret === undefined || !isRight) {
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

/** Takes as long for a digest that is wrong at its beginning as for one that is wrong at its end. */
function sameDigest(right: string, given: string): boolean {
  let difference = right.length ^ given.length;
  for (let i = 0; i < right.length; i++) difference |= right.charCodeAt(i) ^ given.charCodeAt(i);
  return difference === 0;
}

function fail(problem: string): AuthenticatorStep {
  return {
    session: { phase: "failed", problem },
    reply: { name: "mesos.internal.AuthenticationErrorMessage", body: { error: problem } },
  };
}
