/** Finds the files of a project when the command names none, in the same order as Docker Compose. */
import { delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { err, ok, type Result } from "@mesolite/base";
import { baseNames, overrideNames } from "./file-names.ts";
import { problemLine, Problems } from "./problems.ts";
import { projectVariables, type VariableSources } from "./project-variables.ts";
import type { ReadFile } from "./read-file.ts";

export interface FoundFiles {
  /** The base file and its overrides. Empty if there is no project. */
  readonly files: readonly string[];
  /** Files with a default name that has a lower precedence. */
  readonly unread: readonly string[];
  /** Whether `COMPOSE_FILE` names the files. */
  readonly isListed?: true;
}

interface Search extends VariableSources {
  readonly workingDirectory: string;
  readonly searchesParents: boolean;
}

/** Returns the files in `COMPOSE_FILE`, or else those with a default name. */
export function findProject(start: string, search: Search): Result<FoundFiles> {
  const problems = new Problems();
  const variables = problems.conclude(() => projectVariables(search, [start], problems));
  if (!variables) return err(problems.sorted().map(problemLine).join("\n"));
  const listed = variables("COMPOSE_FILE")?.split(variables("COMPOSE_PATH_SEPARATOR") || delimiter) ?? [];
  const files = [...new Set(listed)].filter((file) => file !== "").map((file) => (isAbsolute(file) ? file : join(start, file)));
  if (files.length > 0) return ok({ files, unread: [], isListed: true });
  for (let directory = start; ; directory = join(directory, "..")) {
    const found = defaultFilesIn(directory, search.readFile);
    const absolute = resolve(search.workingDirectory, directory);
    if (found.files.length > 0 || !search.searchesParents || absolute === dirname(absolute)) return ok(found);
  }
}

export function defaultFilesIn(directory: string, readFile: ReadFile): FoundFiles {
  const existing = (names: readonly string[]): string[] =>
    names.map((name) => join(directory, name)).filter((path) => readFile(path) !== undefined);
  const bases = existing(baseNames);
  const kinds = bases.length === 0 ? [] : [bases, existing(overrideNames)];
  return { files: kinds.flatMap((paths) => paths.slice(0, 1)), unread: kinds.flatMap((paths) => paths.slice(1)) };
}
