import type { Result } from "@mesolite/base";
import { type Log, readTextFile } from "@mesolite/runtime";
import { type Reloading, reloadingFile } from "../auth/reloading.ts";
import { StartError } from "../lifecycle/daemon.ts";

export interface FileFlags<Name extends string> {
  fileOf(name: Name): string | undefined;
}

/**
 * Follows the file of a flag that was given as `file://PATH`. Returns undefined if the value was given directly.
 * @param parse its errors are logged, so they must not quote the text, which may contain a password
 */
export function reloadingFlag<Name extends string, T>(
  flags: FileFlags<Name>,
  name: NoInfer<Name>,
  parse: (text: string) => Result<T>,
  log: Log,
): Reloading<T> | undefined {
  const path = flags.fileOf(name);
  if (path === undefined) return undefined;
  const read = (): T => {
    const parsed = parse(readTextFile(path).trim());
    if (!parsed.ok) throw new StartError(`--${name}=file://${path}: ${parsed.error}`);
    return parsed.value;
  };
  return reloadingFile(path, read, log);
}
