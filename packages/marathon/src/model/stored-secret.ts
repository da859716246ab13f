import type { Cause, WithoutText } from "@mesolite/api";
import type { MarathonConfig } from "../config.ts";
import type { App } from "../runspec/app/app.ts";
import { namedSecrets } from "../runspec/secret-uses.ts";

/** An encrypted secret. Neither the store nor the core's state reveals its value. */
export interface StoredSecret {
  readonly name: string;
  /** The ciphertext in Base64. The server process encrypts the value outside the core. */
  readonly sealed: string;
  /** Identifies the key that decrypts the value. */
  readonly keyId: string;
  /** A Marathon timestamp. */
  readonly changedAt: string;
  /** When the value last changed, if the same value has been set again since. */
  readonly valueSince?: string | undefined;
  readonly changedBy?: string | undefined;
  /**
   * The ciphertexts that were replaced, oldest first. A release with one of these values comes from an outdated file, and must not
   * undo the rotation. Unlike earlier values, they do not expire, and no request returns to them.
   */
  readonly rotatedOut?: readonly string[] | undefined;
  /** The `release` that the value had while it was pending. */
  readonly release?: string | undefined;
  readonly pending?: PendingValue | undefined;
}

const maxRotatedOut = 4;

/** Returns the replaced values that a secret remembers: the first, which most checkouts have, and the latest. */
export function remembered(replaced: readonly string[]): readonly string[] {
  return replaced.toSpliced(1, replaced.length - maxRotatedOut);
}

/** The value of a release in progress. It replaces the stored value if the release succeeds, and is discarded otherwise. */
export interface PendingValue extends Pick<StoredSecret, "sealed" | "keyId" | "changedBy"> {
  /** The version of the release that first sent the value. */
  readonly release: string;
  /** The apps of the release that use the secret. */
  readonly apps: readonly string[];
  /** The deployments that have yet to finish. Never empty in the store. */
  readonly awaits: readonly string[];
  /** A forced change that did not send the value has replaced one of the deployments. */
  readonly isTakenOver?: true | undefined;
}

/** A value in a request, as the core receives it. */
export interface SealedValue extends Pick<StoredSecret, "sealed" | "keyId"> {
  /** The stored ciphertext that has the same value. */
  readonly sameAs?: string | undefined;
  /** The version of an earlier value that is the same, and that was in effect. */
  readonly earlierVersion?: string | undefined;
}

/** New ciphertexts for the unchanged values of a stored record. */
export interface Reencryption {
  readonly kind: "secret" | "earlierValue" | "acmeHost" | "acmeAccount";
  /** The name of the secret, or the host. */
  readonly name: string;
  readonly keyId: string;
  readonly ciphertexts: readonly { readonly before: string; readonly after: string }[];
}

/** Returns the ciphertext that replaces this one, or else the same. */
export function reencrypted<T extends string | undefined>(change: Reencryption | undefined, sealed: T): T | string {
  return change?.ciphertexts.find(({ before }) => before === sealed)?.after ?? sealed;
}

/** Encrypts secret values. The server process implements this, because the core has no key. */
export interface SecretSeal {
  readonly keyId: string;
  /** @param name the name of the secret. The ciphertext can be decrypted only with the same name. */
  readonly encrypt: (value: Uint8Array, name: string) => Uint8Array;
  /** Only to return a variable, to compare secrets, and to check an earlier value before it is restored. */
  readonly decrypt?: ((sealed: string, name: string) => Uint8Array | undefined) | undefined;
  /** Whether a ciphertext has this value. Not needed if equal values have equal ciphertexts. */
  readonly matches?: ((sealed: string, value: Uint8Array, name: string) => boolean) | undefined;
  /** Returns the number of stored records that are still to be converted to this key. */
  readonly countPending?: (() => number) | undefined;
  /** Returns an error message if routes use the secret as a certificate and the value cannot serve them. */
  readonly certificateProblem?: ((value: Uint8Array, name: string) => string | undefined) | undefined;
}

export type UnavailableSecrets = WithoutText<Extract<Cause, { kind: "waitsForSecrets" }>>;

interface SecretsView {
  readonly config: Pick<MarathonConfig, "secretKeyId" | "otherSecretKeyIds">;
  readonly secrets: ReadonlyMap<string, StoredSecret>;
  readonly earlierValues: { of(name: string): readonly { readonly sealed?: string | undefined }[] };
}

export function canDecrypt({ config }: Pick<SecretsView, "config">, { keyId }: Pick<StoredSecret, "keyId">): boolean {
  return keyId === config.secretKeyId || config.otherSecretKeyIds?.includes(keyId) === true;
}

/** Returns the secrets that block an app's launch because they are missing or cannot be decrypted. */
export function unavailableSecrets(state: SecretsView, app: App): UnavailableSecrets | undefined {
  const names = namedSecrets(app);
  if (names.length === 0) return undefined;
  const missing = names.filter((name) => !state.secrets.has(name));
  const closed = names.filter((name) => {
    const secret = state.secrets.get(name);
    return secret && !canDecrypt(state, secret);
  });
  if (missing.length + closed.length === 0) return undefined;
  const deleted = missing.filter((name) => state.earlierValues.of(name)[0]?.sealed !== undefined);
  return { kind: "waitsForSecrets", missing, closed, ...(deleted.length > 0 && { deleted }) };
}
