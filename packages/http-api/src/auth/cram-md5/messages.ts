import type { authentication, NamedMessage } from "@mesolite/wire";

// CRAM-MD5 over libprocess. The client proves that it knows a secret by returning a digest of the server's challenge, without
// sending the secret.

/** The messages that the client sends after the server has responded to its AuthenticateMessage. */
export type AuthenticateeMessage =
  | NamedMessage<"AuthenticationStartMessage", authentication.AuthenticationStartMessage>
  | NamedMessage<"AuthenticationStepMessage", authentication.AuthenticationStepMessage>;

export const authenticateeMessageNames = [
  "mesos.internal.AuthenticationStartMessage",
  "mesos.internal.AuthenticationStepMessage",
] as const satisfies readonly AuthenticateeMessage["name"][];

/** The messages that the server sends. */
export type AuthenticatorMessage =
  | NamedMessage<"AuthenticationMechanismsMessage", authentication.AuthenticationMechanismsMessage>
  | NamedMessage<"AuthenticationStepMessage", authentication.AuthenticationStepMessage>
  | NamedMessage<"AuthenticationCompletedMessage", authentication.AuthenticationCompletedMessage>
  | NamedMessage<"AuthenticationFailedMessage", authentication.AuthenticationFailedMessage>
  | NamedMessage<"AuthenticationErrorMessage", authentication.AuthenticationErrorMessage>;

export const authenticatorMessageNames = [
  "mesos.internal.AuthenticationMechanismsMessage",
  "mesos.internal.AuthenticationStepMessage",
  "mesos.internal.AuthenticationCompletedMessage",
  "mesos.internal.AuthenticationFailedMessage",
  "mesos.internal.AuthenticationErrorMessage",
] as const satisfies readonly AuthenticatorMessage["name"][];

export const cramMd5 = "CRAM-MD5";

/** Returns the HMAC-MD5 of `data` under `key` as 32 lowercase hex digits. The caller supplies the implementation. */
export type HmacMd5 = (key: string, data: Uint8Array) => string;

/** Truncates text from a peer so that it fits into a log line. */
export function excerpt(text: string): string {
  return text.length <= maxExcerptChars ? text : `${text.slice(0, maxExcerptChars)}…`;
}

const maxExcerptChars = 100;
