/** Reads the JSON or YAML input of `apply`, `plan` and `diff` from files, directories and standard input. */
import { posix } from "node:path";
import { foreignFormatLines, type Objection } from "@mesolite/api";
import type { ConvertedProject, ComposeFile, ProjectPath } from "@mesolite/compose";
import { projectFlagIn, type ProjectOptions } from "../compose/project-options.ts";
import type { NetworkTarget, ProjectFiles } from "../compose/read-compose.ts";
import type { ImageOptions } from "../image/image-options.ts";
import { CommandError } from "../report.ts";
import { checkJson } from "./check-json.ts";
import { isDirectoryPath, textOf } from "./definition-files.ts";
import { formatOf } from "./file-format.ts";
import { kindOf, type Route, routeOf } from "./route-of.ts";

/** An app, a pod, a group, a job or a list of apps. */
export interface Definition {
  /** The source of the definition, as shown in messages. */
  readonly file: string;
  /** The definition as JSON. */
  readonly text: string;
  /** For a release: returns the text with the facts that answer these objections and all earlier ones. */
  readonly textWith?: (objections: readonly Objection[]) => string;
  /** Undefined if the text has no ID or is not valid JSON. Marathon then reports the error. */
  readonly route: Route | undefined;
  /** Present if the definition is the group of a Compose project. */
  readonly project?: ConvertedProject;
  /** The local paths that the definition mounts. */
  readonly paths?: readonly ProjectPath[] | undefined;
  /** The result of `uploadIndexes`. */
  readonly uploadIndex?: readonly string[];
}

/** Help text for the file argument of commands that take definitions. */
export const filesHelp =
  "JSON or YAML files that define apps, pods, groups or jobs, Compose files, or directories of such files; - reads standard input. The default is the Compose project of the current directory, with the files that it was released with";

/** @throws CommandError if there are no definitions or one cannot be read. Nothing has been sent at that point. */
export async function readDefinitions(
  names: readonly string[],
  options: ProjectOptions = {},
  target: NetworkTarget = "undecided",
): Promise<readonly Definition[]> {
  const definitions: Definition[] = [];
  const composeFiles: ComposeFile[] = [];
  const projects: ProjectFiles[] = [];
  const files: string[] = [];
  if (names.length === 0) projects.push((await import("../compose/find-files.ts")).currentProject(options));
  for (const name of names) {
    const found = isDirectoryPath(name) ? (await import("../compose/find-files.ts")).contentsOf(name, options) : undefined;
    projects.push(...(found?.projects ?? []));
    files.push(...(found?.files ?? [name]));
  }
  for (const file of files) {
    const text = textOf(file);
    if (text.trim() === "") throw new CommandError(`${file} is empty`);
    const json = /^\s*[[{]/.test(text) ? parsed(text) : undefined;
    const format = await formatOf(file, text, json, composeFiles.length > 0);
    if (format === "definition") definitions.push(...(await definitionsIn(file, text, json)));
    else if (format === "compose") composeFiles.push({ file, text });
    else throw new CommandError(foreignFormatLines(file, format).join("\n"));
  }
  if (composeFiles.length + projects.length === 0) {
    const flag = projectFlagIn(options);
    if (flag) throw new CommandError(`${flag} applies only to Compose projects, but none of the files is a Compose file`);
    return definitions;
  }
  const { groupedByProject, readCompose } = await import("../compose/read-compose.ts");
  for (const { file, project } of await readCompose(groupedByProject(projects, composeFiles, names, options), options, target))
    definitions.push(projectDefinitionOf(file, project));
  return definitions;
}

/** Completes the Compose projects with the state of the cluster. Agents may pull images for that. @throws CommandError */
export async function forCluster(
  definitions: readonly Definition[],
  marathon: string,
  timeoutMs?: number,
  options: ImageOptions = {},
): Promise<readonly Definition[]> {
  const completed: Definition[] = [];
  for (const definition of definitions) {
    const { file, project: read } = definition;
    if (read) {
      const { fitToCluster } = await import("../compose/fit-to-cluster.ts");
      const project = await fitToCluster(file, read, marathon, timeoutMs, options);
      completed.push({ ...projectDefinitionOf(file, project), paths: project.paths });
    } else completed.push(definition.route ? await withHashes(definition, marathon) : definition);
  }
  return completed;
}

/** The subgroups of a project are other projects. */
function projectDefinitionOf(file: string, project: ConvertedProject): Definition {
  const { route, ...definition } = definitionOf(file, project.group);
  const isOurs = (id: string): boolean => id === project.group.id || posix.dirname(id) === project.group.id;
  return { ...definition, route: route && { ...route, isOurs }, project };
}

/** Fixes the pushed images and the local files of a definition that is not a project. */
async function withHashes({ file, text: given, route }: Definition, marathon: string): Promise<Definition> {
  let text = given;
  if (text.includes('"image"')) text = await (await import("../image/with-pushed-images.ts")).withPushedImages(text, marathon);
  if (text.includes('"compose"')) await (await import("../compose/choose-network.ts")).checkConverted(file, text, marathon);
  const definition = { file, text, route };
  return text.includes('"files"') ? (await import("../files/defined-files.ts")).withHashedFiles(definition) : definition;
}

/** @param value the parsed text, or undefined if the text is not JSON */
async function definitionsIn(file: string, text: string, value: unknown): Promise<readonly Definition[]> {
  // Treat the text as JSON if it starts with a bracket or a brace. All JSON that Marathon accepts starts that way, and YAML
  // rarely does.
  if (/^\s*[[{]/.test(text)) {
    if (value !== undefined) checkJson(file, text);
    const isYamlInFlowStyle = value === undefined && /\.ya?ml$/i.test(file);
    if (!isYamlInFlowStyle)
      return value === undefined ? [{ file, text, route: undefined }] : definitionsOf(file, value as object, text);
  }
  const values = await documentsIn(file, text);
  return values.flatMap((value, index) => {
    const where = values.length === 1 ? file : `${file}, document ${index + 1}`;
    return definitionsOf(where, value);
  });
}

/** Marathon accepts a list of apps in one request. Any other list is split into its items. */
function definitionsOf(file: string, value: object, text = JSON.stringify(value)): readonly Definition[] {
  if (!Array.isArray(value)) return [definitionOf(file, value, text)];
  const items = value.map((item: unknown, index) => requireObject(`${file}: item ${index + 1}`, item));
  if (items.every((item) => kindOf(item) === "app")) return [{ file, text, route: routeOf(value) }];
  return items.map((item, index) => definitionOf(items.length === 1 ? file : `${file}, ${kindOf(item)} ${index + 1}`, item));
}

function requireObject(place: string, item: unknown): object {
  if (item === null) throw new CommandError(`${place} is empty; remove it or complete it`);
  if (typeof item === "object" && !Array.isArray(item)) return item;
  throw new CommandError(`${place} must be an app, pod, group or job, not a ${Array.isArray(item) ? "list" : typeof item}`);
}

function definitionOf(file: string, value: object, text = JSON.stringify(value)): Definition {
  const [kind, route] = [kindOf(value), routeOf(value)];
  // Without an ID there is no route, and a definition without a route is sent as an app. Reject a pod, group or job here, because
  // Marathon would report misleading errors about an invalid app.
  if (!route && kind !== "app") throw new CommandError(`${file}: a ${kind} needs an "id" that is a string`);
  // The segments of an app ID are separated by slashes, but those of a job ID are separated by dots.
  const { id } = value as { readonly id: string };
  if (kind === "job" && id.includes("/")) throw new CommandError(`${file}: ${id} is not a valid job ID; use ${dotted(id)}`);
  return { file, text, route };
}

function dotted(id: string): string {
  return id.replace(/^\/+|\/+$/g, "").replaceAll("/", ".");
}

/** Returns undefined for invalid JSON. Marathon then reports the line of the error. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** @throws CommandError if the text is not valid YAML or contains no definitions */
async function documentsIn(file: string, text: string): Promise<readonly object[]> {
  const { readYaml } = await import("./read-yaml.ts"); // Loaded on demand, because most files are JSON.
  const values: object[] = [];
  for (const value of readYaml(file, text)) {
    if (value === null || value === undefined) continue;
    if (typeof value !== "object") throw new CommandError(`${file}: expected a definition, got ${JSON.stringify(value)}`);
    values.push(value);
  }
  if (values.length === 0) throw new CommandError(`${file} contains no definitions`);
  return values;
}
