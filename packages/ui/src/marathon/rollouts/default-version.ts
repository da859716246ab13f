import type { StoredVersion } from "../api.ts";

/**
 * The version that the versions tab preselects: the newest earlier version that was healthy or, if there is none, any version
 * other than the current one.
 * @param versions newest first; after a rollback, the versions that were rolled back are newer than `current`
 */
export function defaultVersion(versions: readonly StoredVersion[], current: string): StoredVersion | undefined {
  const earlier = versions.filter(({ version }) => version < current);
  return (
    earlier.find(({ health }) => health === "healthy") ??
    earlier.find(({ health }) => health === "unknown") ??
    earlier[0] ??
    versions.find(({ version }) => version !== current)
  );
}
