/**
 * CRAM-MD5 cannot be verified with a hash, and the cluster document holds no secret. The masters therefore derive each user's
 * framework secret from the cluster's root key. It changes with the user's password.
 */
import { randomBytes } from "node:crypto";
import { clusterPassword } from "@mesolite/net";
import { sha256 } from "../machine/certificates.ts";
import { derivedKey } from "../machine/derived-secrets.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";

type RootKey = Pick<ClusterKeys, "rootKey">;

export function frameworkSecret(
  keys: RootKey,
  user: { readonly passwordSha256: string; readonly passwordSalt?: string | undefined },
): string {
  // A master of an earlier release keeps the old salt when it resets a password.
  const password = user.passwordSalt && secretOf(keys, user.passwordSalt);
  return password && sha256(password) === user.passwordSha256 ? password : secretOf(keys, user.passwordSha256);
}

/** The password of an account with the role `framework` is its framework secret. Store the salt with the account. */
export function newPassword(
  keys: RootKey,
  role: string | undefined,
): { readonly password: string; readonly passwordSalt?: string } {
  if (role !== "framework") return { password: clusterPassword() };
  const passwordSalt = randomBytes(16).toString("hex");
  return { password: secretOf(keys, passwordSalt), passwordSalt };
}

function secretOf(keys: RootKey, salt: string): string {
  return clusterPassword(derivedKey(keys, `framework/secret/${salt}`).subarray(0, 16));
}
