import { readdirSync } from "node:fs";
import { join } from "node:path";

/** Returns the relative paths of the files below a directory, with forward slashes. It follows no symlink. */
export function filesBelow(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(directory, entry.name)).map((path) => `${entry.name}/${path}`) : [entry.name],
  );
}
