import type { StoredVersion } from "../api.ts";

/**
 * Returns the version that the versions tab preselects. Among the versions older than `current`, it prefers the newest healthy
 * one, then the newest one with unknown health, then the newest one. If no version is older, it returns any version other than
 * `current`.
 * @param versions sorted newest first. After a rollback, the versions that were rolled back are newer than `current`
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
