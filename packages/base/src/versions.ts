/** The oldest release that may run beside this one, and to which a cluster may roll back. */
export const oldestVersion = "0.5.0";

/** Whether a version must be upgraded to {@link oldestVersion} before it meets this one. */
export function isTooOld(version: string): boolean {
  return isOlderVersion(version, oldestVersion);
}

/** Compares semantic versions. A prerelease is older than its release. */
export function isOlderVersion(version: string, other: string): boolean {
  return sortKey(version) < sortKey(other);
}

function sortKey(version: string): string {
  const padded = version.replace(/\+.*/, "").replace(/\d+/g, (digits) => digits.padStart(16, "0"));
  return padded.includes("-") ? padded : `${padded}~`;
}
