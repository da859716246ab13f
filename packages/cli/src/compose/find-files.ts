/** Finds the Compose projects and definitions for a command that names a directory, or nothing. */
import { basename, dirname, join, resolve } from "node:path";
import { decodeText } from "@mesolite/base";
import { defaultFilesIn, findProject } from "@mesolite/compose";
import { parseAllDocuments } from "yaml";
import { entriesIn, isDirectoryPath, textOf } from "../apply/definition-files.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";
import type { ProjectOptions } from "./project-options.ts";
import type { ProjectFiles } from "./read-compose.ts";
import { readFile, variableSourcesOf } from "./variable-sources.ts";

/** Without Compose files, returns an empty one, because the project may have recorded files with other names. @throws CommandError */
export function currentProject(options: ProjectOptions): ProjectFiles {
  const { projectDirectory = "." } = options;
  if (!isDirectoryPath(projectDirectory)) throw new CommandError(`--project-directory: ${projectDirectory} is not a directory`);
  return projectIn(projectDirectory, options, false);
}

/** A named directory takes precedence over `COMPOSE_FILE` in the environment, as a named file does. */
function projectIn(directory: string, options: ProjectOptions, isNamed: boolean): ProjectFiles {
  const sources = variableSourcesOf(options);
  const environment = { ...sources.environment, ...(isNamed && { COMPOSE_FILE: undefined }) };
  const found = findProject(directory, { ...sources, environment, workingDirectory: process.cwd(), searchesParents: !isNamed });
  if (!found.ok) throw new CommandError(found.error);
  const [first, ...rest] = found.value.files.map((file) => ({ file, text: textOf(file) }));
  if (!first) return { files: [{ file: join(directory, "compose.yaml"), text: "" }], defaultFiles: "none" };
  for (const file of found.value.unread)
    writeErr(`${file} is not read, because the project is ${found.value.files.join(" + ")}\n`);
  return { files: [first, ...rest], searchDirectory: directory, defaultFiles: found.value.isListed ? undefined : "found" };
}

interface Contents {
  readonly projects: ProjectFiles[];
  /** The other files to read. */
  readonly files: string[];
}

/** Searches a directory recursively. @throws CommandError */
export function contentsOf(name: string, options: ProjectOptions): Contents {
  const contents: Contents = { projects: [], files: [] };

  function search(directory: string): void {
    if (isProject(directory)) return addProject(directory);
    for (const { path, isDirectory } of entriesIn(directory)) {
      if (isDirectory) search(path);
      else contents.files.push(path);
    }
  }

  /** Most JSON and YAML files of a project belong to its programs, but it may also have definitions, such as jobs. */
  function addProject(directory: string): void {
    const project = projectIn(directory, options, true);
    const own = new Set(project.files.map(({ file }) => resolve(file)));
    const all = filesUnder(directory).filter((file) => !own.has(resolve(file)));
    const definitions = new Set(all.filter(isDefinition));
    const others = all.filter((file) => !definitions.has(file));
    const nested = others.filter(
      (file) => resolve(dirname(file)) !== resolve(directory) && /^["']?services["']?:/m.test(textOrNothing(file)),
    );
    contents.projects.push(project);
    // In a source tree, a Compose file in a subdirectory is an example or a part of the project.
    const isSourceTree = nested.length < others.length || project.files.some(({ text }) => /\b(include|extends):/.test(text));
    contents.files.push(...(isSourceTree ? definitions : all));
    if (isSourceTree && nested.length > 0)
      writeErr(`${directory} is one Compose project. If ${nested[0]} or another file in it is a separate project, name it too\n`);
  }

  search(name);
  if (contents.projects.length + contents.files.length === 0)
    throw new CommandError(`${name} contains no .json, .yaml or .yml files`);
  return contents;
}

function isProject(directory: string): boolean {
  const [base] = defaultFilesIn(directory, readFile).files;
  return base !== undefined && !isDefinition(base);
}

function filesUnder(directory: string): string[] {
  if (basename(directory) === "node_modules") return [];
  try {
    return entriesIn(directory).flatMap(({ path, isDirectory }) => (isDirectory ? filesUnder(path) : path));
  } catch {
    return []; // A container has written this directory as another user.
  }
}

export function textOrNothing(file: string): string {
  const bytes = readFile(file);
  const text = bytes?.ok ? decodeText(bytes.value) : undefined;
  return text?.ok ? text.value : "";
}

const definingKeys = ["cmd", "args", "container", "containers", "run", "apps", "pods", "groups"];
const definingKey = new RegExp(`\\b(${definingKeys.join("|")})["']?\\s*:`);

/** A definition with a syntax error usually counts too, so that its error is reported. */
function isDefinition(file: string): boolean {
  const text = textOrNothing(file);
  if (!/\bid["']?\s*:/.test(text) || !definingKey.test(text)) return false;
  try {
    return parseAllDocuments(text, { uniqueKeys: false, logLevel: "silent" })
      .flatMap((document) => [document.toJS()].flat() as (Record<string, unknown> | null)[])
      .some((value) => typeof value?.["id"] === "string" && definingKeys.some((key) => key in value));
  } catch {
    return true;
  }
}
