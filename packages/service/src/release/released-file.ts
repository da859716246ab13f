import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/**
 * Returns the path of a file or directory in `dist/`, the build output. Works both in a bundled program, which is itself in
 * `dist/`, and when this module runs from source.
 */
export function releasedFile(name: string): string {
  const beside = fileURLToPath(new URL(name, import.meta.url));
  return existsSync(beside) ? beside : fileURLToPath(new URL(`../../../../dist/${name}`, import.meta.url));
}
