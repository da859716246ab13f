/** What people hand to `apply`, `plan` and `diff`: files, folders of them, and the standard input, in JSON or YAML. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { readTextFile } from "@mesolite/runtime";
import { CommandError } from "../report.ts";
import { checkJson } from "./check-json.ts";
import { kindOf, type Route, routeOf } from "./route-of.ts";

/** An app, a group or a list of apps. */
export interface Definition {
  /** Where it stands, for people. */
  readonly file: string;
  /** In JSON. */
  readonly text: string;
  /** Undefined for what has no id, or is no JSON: Marathon knows best what is wrong with it. */
  readonly route: Route | undefined;
}

/** How the commands that take definitions describe their argument. */
export const filesHelp =
  "JSON or YAML files that define apps, pods, groups or jobs, or directories of such files; - reads standard input";

/** @throws CommandError when there are none, or one can't be read: then nothing has been sent yet */
export async function readDefinitions(names: readonly string[]): Promise<readonly Definition[]> {
  if (names.length === 0)
    throw new CommandError("Specify a file or directory that defines apps, pods, groups or jobs, or - to read standard input.");
  const definitions: Definition[] = [];
  for (const file of names.flatMap(filesOf)) definitions.push(...(await definitionsIn(file)));
  return definitions;
}

const endings = /\.(json|ya?ml)$/i;

/** A folder stands for all definitions in and below it, by name; hidden ones are somebody else's. */
function filesOf(name: string): readonly string[] {
  if (name === "-" || !isFolder(name)) return [name];
  const found = (folder: string): string[] =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => !entry.name.startsWith("."))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap((entry) => {
        const path = join(folder, entry.name);
        if (entry.isDirectory()) return found(path);
        return endings.test(entry.name) && !isFolder(path) ? [path] : [];
      });
  const files = found(name);
  if (files.length === 0) throw new CommandError(`${name} contains no .json, .yaml or .yml files`);
  return files;
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

async function definitionsIn(file: string): Promise<readonly Definition[]> {
  const text = textOf(file);
  // Everything that Marathon takes in JSON begins so, and hardly any YAML does.
  if (text.trim() === "") throw new CommandError(`${file} is empty`);
  if (/^\s*[[{]/.test(text)) {
    const value = parsed(text);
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
  // Without a route the definition is sent as an app, and Marathon's errors would be about the wrong kind.
  if (!route && kind !== "app") throw new CommandError(`${file}: a ${kind} needs an "id" that is a string`);
  // An app's id has slashes, a job's dots.
  const { id } = value as { readonly id: string };
  if (kind === "job" && id.includes("/")) throw new CommandError(`${file}: ${id} is not a valid job ID; use ${dotted(id)}`);
  return { file, text, route };
}

function dotted(id: string): string {
  return id.replace(/^\/+|\/+$/g, "").replaceAll("/", ".");
}

function textOf(file: string): string {
  try {
    return readTextFile(file === "-" ? 0 : file);
  } catch (error) {
    throw new CommandError(`Cannot read ${file}: ${(error as Error).message}`);
  }
}

/** Undefined for what is no JSON: Marathon says on which line. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** @throws CommandError for what is no YAML, and for text that is nothing else either */
async function documentsIn(file: string, text: string): Promise<readonly object[]> {
  const { readYaml } = await import("./read-yaml.ts"); // Most files are JSON, and every command would wait for it.
  const values: object[] = [];
  for (const value of readYaml(file, text)) {
    if (value === null || value === undefined) continue;
    if (typeof value !== "object") throw new CommandError(`${file}: expected a definition, got ${JSON.stringify(value)}`);
    values.push(value);
  }
  if (values.length === 0) throw new CommandError(`${file} contains no definitions`);
  return values;
}
