/**
 * Several projects can read a secret from the same file of one checkout. A change of that file is a rotation for the projects that
 * have had the same value. For the others, the file now has the key of another environment.
 */
import type { ProjectOrigin } from "@mesolite/api";
import { encodeBase64 } from "@mesolite/wire";
import type { SealedValue, SecretSeal } from "../model/stored-secret.ts";
import { type Caller, forbidden, secretPath } from "../permissions/permissions.ts";
import { parentId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** A secret of another project that the same checkout supplies, and that has or has had the value of a request. */
export interface SecretCopy {
  readonly name: string;
  /** Whether it has also had the value that the request would replace. */
  readonly hasHadCurrent: boolean;
}

/** This decrypts values, so it runs outside the core. */
export function findCopies(
  state: MarathonState,
  origins: Readonly<Record<string, ProjectOrigin>>,
  name: string,
  value: SealedValue,
  seal: SecretSeal | undefined,
): readonly SecretCopy[] {
  const [id, stored] = [parentId(`/${name}`), state.secrets.get(name)];
  const origin = origins[id];
  if (!origin || !stored || value.sameAs !== undefined) return [];
  if (origin.committedSecrets?.includes(name) || origin.secretsFromVariables?.includes(name)) return [];
  const valuesOf = (secret: string, ciphertexts: readonly (string | undefined)[]): readonly string[] =>
    ciphertexts.flatMap((sealed) => {
      const bytes = sealed === undefined ? undefined : seal?.decrypt?.(sealed, secret);
      return bytes ? encodeBase64(bytes) : [];
    });
  const [sent, current] = valuesOf(name, [value.sealed, stored.sealed]);
  if (sent === undefined || current === undefined) return [];
  return state.projects.all().flatMap((project) => {
    const other = `${project.id.slice(1)}/${name.slice(id.length)}`;
    const [secret, suppliers] = [state.secrets.get(other), project.suppliers?.secrets[other]?.ids];
    if (other === name || !secret || !origin.checkout.some((one) => suppliers?.includes(one))) return [];
    const earlier = state.earlierValues.of(other).map(({ sealed }) => sealed);
    const values = valuesOf(other, [secret.sealed, secret.pending?.sealed, ...(secret.rotatedOut ?? []), ...earlier]);
    return values.includes(sent) ? { name: other, hasHadCurrent: values.includes(current) } : [];
  });
}

/** Returns the secret that a value was meant for. Only those that the caller may change count, because the result confirms a guess. */
export function ownerAmong(state: MarathonState, caller: Caller, copies: readonly SecretCopy[] = []): string | undefined {
  const known = copies.filter(({ name }) => !forbidden(state, caller, "update_apps", secretPath(name)));
  return known.some(({ hasHadCurrent }) => hasHadCurrent) ? undefined : known[0]?.name;
}
