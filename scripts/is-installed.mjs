import { readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Whether the installed packages match the lock file, according to npm's own record. Optional packages are ignored, because they
 * may be for other platforms.
 */
export function isInstalled(root) {
  const read = (path) => JSON.parse(readFileSync(join(root, path), "utf8")).packages;
  try {
    const found = read("node_modules/.package-lock.json");
    return Object.entries(read("package-lock.json")).every(
      ([path, { version, optional }]) => path === "" || optional || found[path]?.version === version,
    );
  } catch {
    return false; // Nothing is installed.
  }
}
