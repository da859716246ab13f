import { statSync } from "node:fs";
import { FromFiles } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { pollAfterChanges } from "./poll-after-changes.ts";

/** A setting that can change while the daemon runs. `current` is the same object until the setting changes. */
export interface Reloading<T> {
  readonly current: T;
  /** Set if the setting changes only with this file. */
  readonly file?: string | undefined;
}

/** Short, because a new machine or user authenticates right after it has been added to a file. */
const checkIntervalMs = 200;

/**
 * Reads a file now, and again whenever it has changed. While the file is invalid, its previous content stays in use.
 * @param read throws an error that names the file if the file is invalid
 */
export function reloadingFile<T>(path: string, read: () => T, log: Log): Reloading<T> {
  if (!isRegularFile(path)) return { current: read() }; // Reading a pipe again would block.
  const fileLog = { info: (line: string) => log.info(line), warn: (line: string) => log.error(line) };
  return Object.assign(new FromFiles({ files: [path], make: read, log: fileLog, checkIntervalMs }), { file: path });
}

export function isRegularFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Returns a setting that is computed from another one, once for each of its values. */
export function derivedFrom<S, T>(source: Reloading<S>, derive: (value: S) => T): Reloading<T> {
  let input = source.current;
  let output = derive(input);
  return {
    file: source.file,
    get current() {
      const latest = source.current;
      if (latest !== input) [input, output] = [latest, derive(latest)];
      return output;
    },
  };
}

/** Calls `onChange` after each change of a setting. @returns a function that stops watching */
export function watchSetting<T>(setting: Reloading<T>, onChange: (value: T, previous: T) => void): () => void {
  let value = setting.current;
  return pollAfterChanges(setting.file, () => {
    const previous = value;
    value = setting.current;
    if (value !== previous) onChange(value, previous);
  });
}
