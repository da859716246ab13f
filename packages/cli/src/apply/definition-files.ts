/** Lists and reads the files that may contain definitions. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorMessage } from "@mesolite/base/error-message";
import { readTextFile } from "@mesolite/runtime";
import { CommandError } from "../report.ts";

export function isDirectoryPath(path: string): boolean {
  return path !== "-" && existsSync(path) && statSync(path).isDirectory();
}

/** Returns the subdirectories and the JSON and YAML files, sorted by name. Hidden entries are skipped. */
export function entriesIn(directory: string): { readonly path: string; readonly isDirectory: boolean }[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => !entry.name.startsWith("."))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map((entry) => ({ path: join(directory, entry.name), isDirectory: entry.isDirectory() }))
    .filter(({ path, isDirectory }) => isDirectory || (/\.(json|ya?ml)$/i.test(path) && !isDirectoryPath(path)));
}

/** @throws CommandError */
export function textOf(file: string): string {
  try {
    return readTextFile(file === "-" ? 0 : file);
  } catch (error) {
    throw new CommandError(`Cannot read ${file}: ${errorMessage(error)}`);
  }
}
