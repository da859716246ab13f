/** Converts the Compose files among the arguments of a command, with the files and variables that they refer to. */
import { readFileSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { err, ok, type Result } from "@mesolite/base";
import { convertCompose, type ConvertedProject, type ComposeFile, type ComposeInput, problemLine } from "@mesolite/compose";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";

/** The largest env file, secret or extended file that is read. */
const maxFileBytes = 4 * 2 ** 20;

/** With `undecided`, `fitToCluster` converts the project again and prints the warnings, which depend on the network. */
export type NetworkTarget = "cluster" | "bridge" | "undecided";

interface NamedProject {
  /** The names of the project's files, for messages. */
  readonly file: string;
  readonly project: ConvertedProject;
}

/**
 * Converts the files of each directory to one project.
 * @param names the arguments of the command. A file that is not among them was found in a directory.
 * @throws CommandError
 */
export function readCompose(
  files: readonly ComposeFile[],
  names: readonly string[],
  target: NetworkTarget,
): readonly NamedProject[] {
  const projects: NamedProject[] = [];
  for (const ofProject of byDirectory(files, names)) {
    const [file, project] = [ofProject.map((one) => one.file).join(" + "), convert(ofProject, target)];
    const other = projects.find((one) => one.project.group.id === project.group.id);
    if (other)
      throw new CommandError(
        `${other.file} and ${file} are both the project ${project.group.id}. Set another "name" in one of them`,
      );
    projects.push({ file, project });
  }
  return projects;
}

function byDirectory(files: readonly ComposeFile[], names: readonly string[]): Iterable<ComposeInput["files"]> {
  const directories = new Map<string, ComposeInput["files"]>();
  for (const next of files) {
    const { file } = next;
    const directory = resolve(dirname(file));
    const earlier = directories.get(directory);
    const isNamed = names.includes(file);
    if (earlier && !isNamed)
      throw new CommandError(
        `${earlier[0].file} and ${file} are both Compose files. Name the files to use, with the base file first`,
      );
    // Such a file is probably meant as an override, and must not be deployed as a second project.
    if (!earlier && isNamed && directories.size > 0 && !/^(docker-)?compose\.ya?ml$/.test(basename(file)))
      throw new CommandError(
        `${file}: An override file must be in the directory of its base file. If this is a separate project, use a separate command for it`,
      );
    directories.set(directory, earlier ? [...earlier, next] : [next]);
  }
  return directories.values();
}

function convert(files: ComposeInput["files"], target: NetworkTarget): ConvertedProject {
  // Every file that is valid without the cluster network is also valid with it.
  const network = target === "bridge" ? undefined : {};
  const input = { files, workingDirectory: process.cwd(), environment: process.env, readFile, network };
  return convertReporting(input, target === "undecided");
}

/** @param isQuiet print the warnings only if there is also an error @throws CommandError */
export function convertReporting(input: ComposeInput, isQuiet: boolean): ConvertedProject {
  const { project, problems } = convertCompose(input);
  if (!project || !isQuiet)
    for (const problem of problems) if (problem.severity === "warning") writeErr(`${problemLine(problem)}\n`);
  if (project) return project;
  throw new CommandError(problems.flatMap((problem) => (problem.severity === "error" ? problemLine(problem) : [])).join("\n"));
}

function readFile(path: string): Result<Uint8Array> | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    // A directory named .env is usually a Python virtual environment.
    if (!stats || (stats.isDirectory() && basename(path) === ".env")) return undefined;
    if (!stats.isFile()) return err("it is not a regular file");
    return stats.size > maxFileBytes ? err(`it is larger than ${maxFileBytes / 2 ** 20} MiB`) : ok(readFileSync(path));
  } catch (error) {
    return err((error as Error).message);
  }
}
