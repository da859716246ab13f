import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** A file or folder of `dist/`, where the build puts what is released. The released programs lie there too; this module's own files do not. */
export function releasedFile(name: string): string {
  const beside = fileURLToPath(new URL(name, import.meta.url));
  return existsSync(beside) ? beside : fileURLToPath(new URL(`../../../../dist/${name}`, import.meta.url));
}
