/**
 * CRAM-MD5 cannot be verified with a hash, and the cluster document holds no secret. The masters therefore derive each user's
 * framework secret from the cluster's root key. It changes with the user's password, and when a session that has
 * fetched it is revoked.
 */
import { randomBytes } from "node:crypto";
import type { PasswordVerifiers, UserRecord } from "@mesolite/membership";
import { clusterPassword } from "@mesolite/net";
import { sha256 } from "../machine/certificates.ts";
import { derivedKey } from "../machine/derived-secrets.ts";
import { acceptedKeys, knownKeys } from "../machine/key-generations.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";
import { verifiersOf } from "../machine/passwords.ts";

type RootKey = Pick<ClusterKeys, "rootKey">;

/** @param generation during a key rotation, a user has a secret for each of two */
export function frameworkSecret(
  keys: ClusterKeys,
  user: PasswordVerifiers & Pick<UserRecord, "secretSalt">,
  generation: RootKey = keys,
): string {
  // The salt counts only if the current password was derived from it.
  return secretOf(generation, saltUnder(knownKeys(keys), user) ?? user.passwordSha256 + (user.secretSalt ?? ""));
}

/** Replaces the password of a framework account if it can be derived from keys that a rotation has retired. */
export function withoutRetiredPassword(keys: ClusterKeys, user: UserRecord): UserRecord {
  const salt = saltUnder(acceptedKeys(keys), user) === undefined ? saltUnder(knownKeys(keys), user) : undefined;
  return salt === undefined ? user : { ...user, ...verifiersOf(secretOf(keys, salt)), sessions: undefined };
}

/** Returns the user's salt if the password is derived from it and one of the generations. */
function saltUnder(generations: readonly RootKey[], { passwordSalt, passwordSha256 }: PasswordVerifiers): string | undefined {
  return passwordSalt && generations.some((one) => sha256(secretOf(one, passwordSalt)) === passwordSha256)
    ? passwordSalt
    : undefined;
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
