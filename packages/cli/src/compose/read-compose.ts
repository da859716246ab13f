/** Converts the Compose files among the arguments of a command, with the files and variables that they refer to. */
import { basename, dirname, resolve } from "node:path";
import {
  convertCompose,
  type ConvertedProject,
  type ComposeFile,
  type ComposeInput,
  defaultFilesIn,
  problemLine,
} from "@mesolite/compose";
import { diskFiles } from "../files/disk-files.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import type { ProjectOptions } from "./project-options.ts";
import { readFile, variableSourcesOf } from "./variable-sources.ts";

/** The most errors, and the most warnings, that are printed. */
const maxProblems = 200;

export interface ProjectFiles extends Pick<ComposeInput, "files" | "searchDirectory"> {
  /** The result of the search for the default names. Absent if the command or a variable names the files. */
  readonly defaultFiles?: "found" | "none" | undefined;
}

/** With `undecided`, `fitToCluster` converts the project again and prints the warnings, which depend on the network. */
export type NetworkTarget = "cluster" | "bridge" | "undecided";

interface NamedProject {
  /** The names of the project's files, for messages. */
  readonly file: string;
  readonly project: ConvertedProject;
}

/** @throws CommandError */
export async function readCompose(
  all: readonly ProjectFiles[],
  options: ProjectOptions,
  target: NetworkTarget,
): Promise<readonly NamedProject[]> {
  const { marathon } = options;
  const projects: NamedProject[] = [];
  for (const found of all) {
    const local = inputOf(found, options, target);
    const read = (input: ComposeInput): ConvertedProject => {
      if (found.defaultFiles !== "none" || input.files !== local.files) return convert(input, target);
      throw new CommandError(
        `There is no Compose file in ${resolve(dirname(local.files[0].file))} or its parent directories. Specify a file or directory, or - to read standard input.`,
      );
    };
    const input =
      marathon === undefined
        ? local
        : await (
            await import("./with-stored.ts")
          ).withStored(local, found.defaultFiles, { ...options, marathon }, () => read(local));
    const [file, project] = [input.files.map((one) => one.file).join(" + "), read(input)];
    const other = projects.find((one) => one.project.group.id === project.group.id);
    if (other)
      throw new CommandError(
        `${other.file} and ${file} are both the project ${project.group.id}. Set another "name" in one of them`,
      );
    projects.push({ file, project });
  }
  return projects;
}

/**
 * Decides which files are overrides, and which start a project.
 * @param found the projects that were found in directories
 * @param names the arguments of the command. A file that is not among them was found in a directory.
 * @throws CommandError
 */
export function groupedByProject(
  found: readonly ProjectFiles[],
  files: readonly ComposeFile[],
  names: readonly string[],
  { projectName, projectDirectory }: ProjectOptions,
): readonly ProjectFiles[] {
  const projects = [...found];
  const isOneProject = Boolean(projectName || process.env["COMPOSE_PROJECT_NAME"] || projectDirectory);
  const directoryOf = ({ file }: ComposeFile): string => resolve(dirname(file));
  for (const next of files) {
    const isNamed = names.includes(next.file);
    const beside = projects.find((project) => directoryOf(project.files[0]) === directoryOf(next));
    if (beside && !isNamed)
      throw new CommandError(
        `${beside.files[0].file} and ${next.file} are both Compose files. Name the files to use, with the base file first`,
      );
    // The files of */compose.yaml are separate projects, unless an option shows that the command is about one project.
    const isBase = /^(docker-)?compose\.ya?ml$/.test(basename(next.file)) && !isOneProject;
    const base = beside ?? (isNamed && !isBase ? projects.at(-1) : undefined);
    if (base) projects[projects.indexOf(base)] = { ...base, files: [...base.files, next], defaultFiles: undefined };
    else projects.push({ files: [next] });
  }
  for (const project of projects.slice(found.length)) reportUnreadOverride(project.files);
  return projects;
}

function reportUnreadOverride(files: ComposeInput["files"]): void {
  const [base, override] = defaultFilesIn(dirname(files[0].file), readFile).files;
  const isRead = (path: string): boolean => files.some(({ file }) => resolve(file) === resolve(path));
  if (base !== undefined && override !== undefined && isRead(base) && !isRead(override))
    writeErr(`${override} is not read, because the command names its files. To use it, name it too\n`);
}

function inputOf({ files, searchDirectory }: ProjectFiles, options: ProjectOptions, target: NetworkTarget): ComposeInput {
  return {
    files,
    searchDirectory,
    ...variableSourcesOf(options),
    workingDirectory: process.cwd(),
    projectDirectory: options.projectDirectory,
    projectName: options.projectName,
    parentGroup: options.group,
    localFiles: target === "undecided" ? "deferred" : diskFiles,
    profiles: options.profile,
    // Every file that is valid without the cluster network is also valid with it.
    network: target === "bridge" ? undefined : {},
  };
}

function convert(input: ComposeInput, target: NetworkTarget): ConvertedProject {
  // The default output of `convert` must run on any cluster, so it uses uploads only if secrets cannot hold the files.
  const portable = { ...input, localFiles: undefined };
  if (target === "bridge" && convertCompose(portable).project) return convertReporting(portable, false);
  return convertReporting(input, target === "undecided");
}

/** @param isQuiet print the warnings only if there is also an error @throws CommandError */
export function convertReporting(input: ComposeInput, isQuiet: boolean): ConvertedProject {
  const { project, problems } = convertCompose(input);
  const linesOf = (severity: "error" | "warning"): string[] => {
    const all = problems.filter((problem) => problem.severity === severity);
    const rest = all.length > maxProblems ? [`${all.length - maxProblems} more ${severity}s are not shown`] : [];
    return [...all.slice(0, maxProblems).map(problemLine), ...rest];
  };
  if (!project || !isQuiet) for (const line of linesOf("warning")) writeErr(`${line}\n`);
  if (project) return project;
  throw new CommandError(linesOf("error").join("\n"));
}
