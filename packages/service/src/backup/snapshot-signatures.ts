/**
 * An agent that cannot delete snapshots can still add some, with any tags and times, and so make the real ones expire. The masters
 * therefore sign the tags and the time of each backup. An agent can copy a signature, but all snapshots with one signature count as one.
 */
import { createHmac } from "node:crypto";
import type { RepositorySettings } from "./open-repository.ts";

type Secrets = Pick<RepositorySettings, "signingKeys">;

export interface Signature {
  readonly tag: string;
  readonly timeMs: number;
}

export function signedTags({ signingKeys: [key] }: Secrets, tags: readonly string[], nowMs: number): readonly string[] {
  return key === undefined ? tags : [...tags, signatureTag(key, tags, nowMs)];
}

/** Returns undefined unless the tags have a valid signature. */
export function signatureOf({ signingKeys }: Secrets, tags: readonly string[]): Signature | undefined {
  const tag = tags.find((one) => one.startsWith("signed="));
  if (tag === undefined) return undefined;
  const [timeMs, others] = [Number(/\d+/.exec(tag)?.[0]), tags.filter((one) => one !== tag)];
  return signingKeys.some((key) => signatureTag(key, others, timeMs) === tag) ? { tag, timeMs } : undefined;
}

function signatureTag(key: string, tags: readonly string[], timeMs: number): string {
  const mac = createHmac("sha256", key).update(JSON.stringify([timeMs, ...tags.toSorted()]));
  return `signed=${timeMs}:${mac.digest("base64url").slice(0, 22)}`;
}
