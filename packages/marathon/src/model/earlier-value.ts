import type { EarlierValue } from "@mesolite/api";
import type { StoredSecret } from "./stored-secret.ts";

/** A value that a secret or variable no longer has. Only an explicit request returns to it. */
export interface StoredEarlierValue extends Pick<StoredSecret, "name" | "keyId" | "changedBy"> {
  /** When the value was set. It is unique among the values of one name. */
  readonly version: string;
  /** Absent if a client has destroyed the value. The record stays, so that restoring a backup does not add the value again. */
  readonly sealed?: string | undefined;
  readonly reason: EarlierValue["reason"];
  /** By the wall clock. */
  readonly endedAtMs: number;
  readonly endedBy?: string | undefined;
}

export const earlierValueLifetimeMs = 7 * 86_400_000;

/** Setting the same value again does not change its version. */
export function versionOf({ changedAt, valueSince }: StoredSecret): string {
  return valueSince ?? changedAt;
}

export function earlierValueOf(
  secret: StoredSecret,
  end: Pick<StoredEarlierValue, "reason" | "endedAtMs" | "endedBy">,
): StoredEarlierValue {
  const { name, sealed, keyId, changedBy } = secret;
  return { name, version: versionOf(secret), sealed, keyId, changedBy, ...end };
}
