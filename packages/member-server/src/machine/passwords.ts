import { type ClusterState, marathonPrincipal, mastersOf, type PasswordVerifiers, rootPrincipal } from "@mesolite/membership";
import { publicKeyOf } from "@mesolite/net";
import { sha256 } from "./certificates.ts";
import { derivedPassword } from "./derived-secrets.ts";
import type { RootKeys } from "./machine-config.ts";

export function verifiersOf(password: string): PasswordVerifiers {
  return { passwordSha256: sha256(password), publicKey: publicKeyOf(password) };
}

/** Applies `verifierOf` to the passwords of Marathon and of the masters' local administrators. Returns the results by principal. */
export function serviceVerifiers(
  state: ClusterState,
  keys: RootKeys,
  verifierOf: (password: string) => string,
): Readonly<Record<string, string>> {
  return Object.fromEntries([
    [marathonPrincipal, verifierOf(derivedPassword(keys, "marathon"))] as const,
    ...mastersOf(state).map(({ id, name }) => [rootPrincipal(name), verifierOf(derivedPassword(keys, `root/${id}`))] as const),
  ]);
}
