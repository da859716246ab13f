import type { Cause, WithoutText } from "@mesolite/api";
import type { MarathonConfig } from "../config.ts";
import type { App } from "../runspec/app/app.ts";
import { namedSecrets } from "../runspec/secret-uses.ts";

/** A secret as Marathon has it: whoever reads its store, or the whole of its state, does not learn the value. */
export interface StoredSecret {
  readonly name: string;
  /** Base64 of what the shell has made of the value. */
  readonly sealed: string;
  /** Names the key that opens it. */
  readonly keyId: string;
  /** A timestamp of Marathon's. */
  readonly changedAt: string;
}

/** Closes and opens values. Only the shell can: the core has no key. */
export interface SecretSeal {
  readonly keyId: string;
  /** @param name belongs to it: under another one it is not opened */
  readonly close: (value: Uint8Array, name: string) => Uint8Array;
}

export type LackingSecrets = WithoutText<Extract<Cause, { kind: "waitsForSecrets" }>>;

interface Known {
  readonly config: Pick<MarathonConfig, "secretKeyId">;
  readonly secrets: ReadonlyMap<string, StoredSecret>;
}

export function canOpen({ config }: Pick<Known, "config">, { keyId }: StoredSecret): boolean {
  return keyId === config.secretKeyId;
}

/** What keeps an app from being launched because its tasks would be without it. */
export function lackingSecrets(state: Known, app: App): LackingSecrets | undefined {
  const names = namedSecrets(app);
  if (names.length === 0) return undefined;
  const missing = names.filter((name) => !state.secrets.has(name));
  const closed = names.filter((name) => {
    const secret = state.secrets.get(name);
    return secret && !canOpen(state, secret);
  });
  return missing.length + closed.length === 0 ? undefined : { kind: "waitsForSecrets", missing, closed };
}
