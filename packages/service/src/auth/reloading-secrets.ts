import { createHash } from "node:crypto";
import { type Credentials, type Secrets, secretsOf } from "@mesolite/http-api";
import { verifyAgentPassword } from "@mesolite/net";
import { derivedFrom, type Reloading } from "./reloading.ts";

const sha256 = (secret: Uint8Array): string => createHash("sha256").update(secret).digest("hex");

/** Checks passwords against the current content of a credentials file. */
export function reloadingSecrets(credentials: Reloading<Credentials>): Secrets {
  const secrets = derivedFrom(credentials, (current) => secretsOf(current, sha256, verifyAgentPassword));
  return {
    accepts: (principal, secret) => secrets.current.accepts(principal, secret),
    suspensionOf: (principal, secret) => secrets.current.suspensionOf?.(principal, secret),
  };
}
