/**
 * CRAM-MD5 cannot be verified with a hash, and the cluster document holds no secret. The masters therefore derive each user's
 * framework secret from the cluster's root key. It changes with the user's password.
 */
import { randomBytes } from "node:crypto";
import { clusterPassword } from "@mesolite/net";
import { derivedKey } from "../machine/derived-secrets.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";

type RootKey = Pick<ClusterKeys, "rootKey">;

export function frameworkSecret(
  keys: RootKey,
  user: { readonly passwordSha256: string; readonly passwordSalt?: string | undefined },
): string {
  return secretOf(keys, user.passwordSalt ?? user.passwordSha256);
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
