// Detects whether the sources changed since the last build. The stamp file contains the start time of that build, in ms since the
// epoch. Its modification time would not do: a source saved during the build may have been read before the change.
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** @param startedMs the value of Date.now() at the start of the build */
export function writeBuildStamp(stamp, startedMs) {
  writeFileSync(stamp, `${startedMs}\n`);
}

/** Whether every file under `packages` is older than the start of the build that wrote the stamp. */
export function isBuilt(packages, stamp) {
  return newestMs(packages, 0) < startOfBuild(stamp);
}

/** Returns 0 if the stamp is missing or empty. */
function startOfBuild(stamp) {
  try {
    return Number(readFileSync(stamp, "utf8"));
  } catch {
    return 0;
  }
}

/**
 * Directory times are included to detect deleted and renamed files. A package's top directory is not, because the build creates
 * `dist` in it.
 */
function newestMs(directory, depth) {
  let newest = depth >= 2 ? statSync(directory).mtimeMs : 0;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.name === "dist" || entry.name === "node_modules" || entry.name.endsWith(".tsbuildinfo")) continue;
    const path = join(directory, entry.name);
    newest = Math.max(newest, entry.isDirectory() ? newestMs(path, depth + 1) : statSync(path).mtimeMs);
  }
  return newest;
}
