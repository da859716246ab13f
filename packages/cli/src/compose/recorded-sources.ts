/** Describes the files of a project for its record, and finds the recorded files in another checkout. */
import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import type { ProjectSources } from "@mesolite/api";
import { composeFileSpellings } from "@mesolite/base";
import type { ComposeInput } from "@mesolite/compose";
import { textOf } from "../apply/definition-files.ts";
import { CommandError } from "../report.ts";
import { cleanText, writeErr } from "../terminal/print.ts";
import { gitIn } from "./git.ts";

/** @param directory the absolute path of the project directory */
export function sourcesOf(
  { files, envFiles = [] }: ComposeInput,
  directory: string,
  profiles: readonly string[],
): ProjectSources {
  const root = checkoutOf(directory);
  const recorded = (file: string): string =>
    file === "-" || (isAbsolute(file) && ![root ?? directory, directory].some((one) => isWithin(file, one)))
      ? "-"
      : pathFrom(directory, file);
  const named = envFiles.filter((file) => file !== "/dev/null").map(recorded);
  return {
    directory:
      root === undefined ? (isWithin(directory, ".") ? pathFrom(".", directory) : "") : pathFrom(root, realpathSync(directory)),
    files: files.map(({ file }) => recorded(file)),
    profiles: [...new Set(profiles)].filter((profile) => profile !== "").sort(),
    envFiles: named.join() === ".env" ? [] : named,
  };
}

/**
 * Replaces the defaults of a command with what the project was released with. A missing file is left out, and Marathon then objects.
 * @param defaultFiles absent if the command or a variable names the Compose files
 * @throws CommandError
 */
export function withRecordedSources(
  input: ComposeInput,
  defaultFiles: "found" | "none" | undefined,
  id: string,
  recorded: ProjectSources,
): ComposeInput {
  const { result, used } = located(input, defaultFiles, id, recorded, (problem) => writeErr(`${problem}\n`));
  if (used.length > 0) writeErr(`Using the recorded files of ${id}: ${cleanText(used.join(", "))}\n`);
  return result;
}

/**
 * Gives a new project the Compose files and profiles of the project whose data or images it gets. The env files hold the values of
 * that project, so they are not used.
 * @throws CommandError if a file is missing, because Marathon has no record of the new project to object with
 */
export function withSourcesOfOther(
  input: ComposeInput,
  defaultFiles: "found" | "none" | undefined,
  id: string,
  otherId: string,
  recorded: ProjectSources,
): ComposeInput {
  const { result } = located(input, defaultFiles, otherId, { ...recorded, envFiles: [] }, (problem) => {
    throw new CommandError(`${problem}. Name the files of ${id} with -f`);
  });
  const files = result.files.map(({ file }) => file).join(", ");
  const profiles = recorded.profiles.length > 0 && !input.profiles ? `. Default profiles: ${recorded.profiles.join(", ")}` : "";
  writeErr(`${id} is new, so it gets the files of ${otherId}: ${cleanText(files + profiles)}\n`);
  return result;
}

/** @returns the input with the recorded files, and those of them that the command would not have used by itself */
function located(
  input: ComposeInput,
  defaultFiles: "found" | "none" | undefined,
  id: string,
  recorded: ProjectSources,
  reportMissing: (problem: string) => void,
): { readonly result: ComposeInput; readonly used: readonly string[] } {
  const start = input.projectDirectory ?? dirname(input.files[0].file);
  const directory = defaultFiles && input.projectDirectory === undefined ? directoryOf(recorded, start, defaultFiles) : start;
  const find = (names: readonly string[]): string[] =>
    names.flatMap((name) => {
      const path = locate(directory, name);
      if (path !== undefined) return path;
      const which = name === "-" ? "a file from outside the checkout, which the command must name" : `${name}, which is missing`;
      reportMissing(`${id} is released with ${cleanText(which)}`);
      return [];
    });
  const [first, ...rest] = find(defaultFiles ? recorded.files : []).map((file) => ({ file, text: textOf(file) }));
  const envFiles = input.envFiles?.length ? [] : find(recorded.envFiles);
  const files = first ? ([first, ...rest] as const) : input.files;
  const isSame = files.length === input.files.length && files.every(({ file }, i) => !relative(file, input.files[i]!.file));
  const used = [...(isSame ? [] : files.map(({ file }) => file)), ...envFiles];
  const result = {
    ...input,
    files,
    ...(first && { projectDirectory: directory, searchDirectory: directory === start ? input.searchDirectory : undefined }),
    ...(envFiles.length > 0 && { envFiles }),
    defaultProfiles: recorded.profiles,
  };
  return { result, used };
}

/** A directory with Compose files of its own stands only for itself and the directories below it. */
function directoryOf({ directory, files: [base = "-"] }: ProjectSources, start: string, defaultFiles: "found" | "none"): string {
  const [root, real] = [checkoutOf(start), realpathSync(start)];
  const path = join(root ?? real, directory);
  const isUsable = locate(path, base) !== undefined && (defaultFiles === "none" || isWithin(path, real));
  return isUsable && relative(real, path) !== "" ? relative(".", path) || "." : start;
}

function locate(directory: string, name: string): string | undefined {
  return (name === "-" ? [] : [name, ...composeFileSpellings(name)])
    .map((one) => join(directory, one))
    .find((path) => existsSync(path));
}

/** Returns the top directory of the Git checkout. */
function checkoutOf(directory: string): string | undefined {
  return gitIn(directory)("rev-parse", "--show-toplevel");
}

function pathFrom(directory: string, path: string): string {
  return relative(resolve(directory), path).replaceAll(sep, "/");
}

function isWithin(path: string, directory: string): boolean {
  return !/^(\.\.(\/|$)|\w:)/.test(pathFrom(directory, path));
}
