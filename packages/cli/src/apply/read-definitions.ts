/** What people hand to `apply`, `plan` and `diff`: files, folders of them, and the standard input, in JSON or YAML. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { readTextFile } from "@mesolite/runtime";
import { CommandError } from "../report.ts";
import { checkJson } from "./check-json.ts";
import { type Route, routeOf } from "./route-of.ts";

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
export const filesHelp = "files or folders with apps, groups, lists of apps or jobs, in JSON or YAML; - for the standard input";

/** @throws CommandError when there are none, or one can't be read: then nothing has been sent yet */
export async function readDefinitions(names: readonly string[]): Promise<readonly Definition[]> {
  if (names.length === 0)
    throw new CommandError("Name a file or folder with an app, a group or a list of apps; - is the standard input.");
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
  if (files.length === 0) throw new CommandError(`${name} has no .json, .yaml or .yml file`);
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
    if (!isYamlInFlowStyle) return jobsIn(file, value) ?? [{ file, text, route: routeOf(value) }];
  }
  const values = await documentsIn(file, text);
  return values.flatMap((value, index) => {
    const where = values.length === 1 ? file : `${file}, document ${index + 1}`;
    return jobsIn(where, value) ?? [{ file: where, text: JSON.stringify(value), route: routeOf(value) }];
  });
}

/** Marathon takes lists of apps, and jobs one by one. @returns undefined for what is neither a job nor a list of them */
function jobsIn(file: string, value: unknown): readonly Definition[] | undefined {
  const jobs = Array.isArray(value) ? value : [value];
  if (jobs.length === 0 || !jobs.every(isJob)) return undefined;
  return jobs.map((job, index) => {
    // An app's id has slashes, a job's dots.
    if (job.id.includes("/")) throw new CommandError(`${file}: ${job.id} is no id of a job: write ${dotted(job.id)}`);
    return { file: jobs.length === 1 ? file : `${file}, job ${index + 1}`, text: JSON.stringify(job), route: routeOf(job) };
  });
}

function isJob(value: unknown): value is { readonly id: string } {
  const { id, run } = (value ?? {}) as { readonly id?: unknown; readonly run?: unknown };
  return typeof id === "string" && typeof run === "object" && run !== null;
}

function dotted(id: string): string {
  return id.replace(/^\/+|\/+$/g, "").replaceAll("/", ".");
}

function textOf(file: string): string {
  try {
    return readTextFile(file === "-" ? 0 : file);
  } catch (error) {
    throw new CommandError(`${file} can't be read: ${(error as Error).message}`);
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
    if (typeof value !== "object") throw new CommandError(`${file} has ${JSON.stringify(value)} where an app should be`);
    values.push(value);
  }
  if (values.length === 0) throw new CommandError(`${file} has no definition`);
  return values;
}
