/**
 * An agent generates a new resource version whenever it must reject the launches that are still in flight. Messages on different
 * connections can arrive out of order, so a Mesolite agent generates versions that show which one is newer. Each version is a
 * UUID that consists of a timestamp in milliseconds, followed by random bits that stay the same until the agent restarts.
 * The UUID's own version field is set to 1, because a Mesos 1.5 master aborts if that field is above 5. Apache
 * Mesos agents send random (version 4) UUIDs, which have no order.
 */
import type { Random } from "@mesolite/base";

const timeChars = 12;

export function firstResourceVersion(random: Random, nowMs: number): string {
  return versionAt(Math.floor(nowMs), hexOf(random.uuid()).slice(timeChars));
}

/** Returns a version later than `version`, even within the same millisecond or if the clock goes back. */
export function nextResourceVersion(version: string, nowMs: number): string {
  const hex = hexOf(version);
  return versionAt(Math.max(Math.floor(nowMs), Number.parseInt(hex.slice(0, timeChars), 16) + 1), hex.slice(timeChars));
}

/** Returns whether `version` precedes `other`. Returns false if either is unordered. */
export function isEarlierVersion(version: Uint8Array, other: Uint8Array): boolean {
  return isOrdered(version) && isOrdered(other) && timeOf(version) < timeOf(other);
}

/**
 * Returns whether both versions come from the same run of an agent process. Returns false if either is unordered. Timestamps from
 * different runs are not reliable, because the clock may have been set back in between.
 */
export function isOfSameRun(version: Uint8Array, other: Uint8Array): boolean {
  return isOrdered(version) && isOrdered(other) && version.every((byte, i) => i < timeChars / 2 || byte === other[i]);
}

function versionAt(timeMs: number, rest: string): string {
  const hex = `${timeMs.toString(16).padStart(timeChars, "0")}1${rest.slice(1)}`;
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}

function hexOf(version: string): string {
  return version.replaceAll("-", "");
}

function isOrdered(version: Uint8Array): boolean {
  return version.length === 16 && (version[6] ?? 0) >> 4 === 1;
}

function timeOf(version: Uint8Array): number {
  return version.subarray(0, timeChars / 2).reduce((time, byte) => time * 256 + byte, 0);
}
