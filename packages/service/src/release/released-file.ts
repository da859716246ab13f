import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/**
 * Returns the path of a file or directory in `dist/`, the build output. Bundled programs are in that directory too, but this
 * source module is not.
 */
export function releasedFile(name: string): string {
  const beside = fileURLToPath(new URL(name, import.meta.url));
  return existsSync(beside) ? beside : fileURLToPath(new URL(`../../../../dist/${name}`, import.meta.url));
}
