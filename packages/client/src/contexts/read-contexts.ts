import { readFileSync, statSync } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import { Migrations } from "@mesolite/base/migrations";
import { type Context, contextProblem, isObject, localName, machineName, type StoredContext } from "./context.ts";

/** A context is missing, unreadable or invalid. The message says what to do. */
export class ContextError extends Error {
  override readonly name = "ContextError";
}

export interface ContextFile {
  /** The name of a context in `contexts`, or of a built-in one. */
  readonly current?: string | undefined;
  readonly contexts: ReadonlyMap<string, StoredContext>;
}

type Document = Readonly<Record<string, unknown>>;
const migrations = new Migrations<(file: Document) => Document>("The file", []);
export const contextFileFormat = migrations.format;

/** Returns undefined if the environment names no directory, as in a system service. */
export function contextFilePath({ XDG_CONFIG_HOME: config, HOME, USERPROFILE } = process.env): string | undefined {
  // On Windows, only some shells set HOME, and all of them must find the same file.
  const home = (process.platform === "win32" && USERPROFILE) || HOME;
  const directory = config && isAbsolute(config) ? config : home && join(home, ".config");
  return directory ? join(directory, "mesolite", "contexts.json") : undefined;
}

/** @throws ContextError if the file exists but is unreadable or invalid */
export function readContexts(): ContextFile {
  const path = contextFilePath();
  if (path === undefined) return { contexts: new Map() };
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // After `su` or `sudo -u`, HOME may be another user's directory, which this user cannot search.
    if (code === "ENOENT" || code === "ENOTDIR" || (code === "EACCES" && !isVisible(path))) return { contexts: new Map() };
    throw new ContextError(`Cannot read the contexts in ${path}: ${message}`);
  }
  return parse(text, path);
}

function isVisible(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function parse(text: string, path: string): ContextFile {
  const invalid = (problem: string): ContextError =>
    new ContextError(`${path} is invalid: ${problem}. Fix the file, or delete it and run "mesolite login" again`);
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch {
    throw invalid("it is not valid JSON"); // The parser's message could quote a password.
  }
  const { format = 1, ...stored } = isObject(file) ? file : {};
  if (typeof format !== "number" || migrations.problemWith(format) !== undefined)
    throw new ContextError(`${path} was written by a newer release of Mesolite. Upgrade this installation`);
  const { current, contexts } = migrations.dueAt(format).reduce<Document>((before, apply) => apply(before), stored);
  if (!isObject(contexts)) throw invalid('expected an object with the field "contexts"');
  if (current !== undefined && typeof current !== "string") throw invalid('"current" must be a string');
  for (const [name, context] of Object.entries(contexts)) {
    const isReference = isObject(context) && typeof context["machineDir"] === "string";
    const problem = isReference ? undefined : contextProblem(context);
    if (problem !== undefined) throw invalid(`context "${name}": ${problem}`);
  }
  return { current, contexts: new Map(Object.entries(contexts as Record<string, StoredContext>)) };
}

/** @param typed the value of `--dir` */
export function machineDirOf(typed?: string): string {
  return resolve(typed ?? (process.env["MESOLITE_DIR"] || "/var/lib/mesolite/machine"));
}

/** The directory has no context that this user can read. */
class NoMachineContextError extends ContextError {}

/** @throws ContextError */
export function readMachineContext(dir: string): Context {
  const path = join(dir, "private", "context.json");
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EACCES")
      throw new NoMachineContextError(`Cannot read ${path}: permission denied. Use sudo, or run "mesolite login URL"`);
    if (code !== undefined)
      throw new NoMachineContextError(
        `${dir} is not the directory of a machine that "mesolite init" or "mesolite join" has set up. Select another cluster with "mesolite context use NAME"`,
      );
  }
  const problem = value === undefined ? "it is not valid JSON" : contextProblem(value);
  if (problem !== undefined) throw new ContextError(`${path} is invalid: ${problem}. Restart the member daemon to rewrite it`);
  return value as Context;
}

/** Returns undefined instead of throwing `NoMachineContextError`. */
export function findMachineContext(dir: string): Context | undefined {
  try {
    return readMachineContext(dir);
  } catch (error) {
    if (error instanceof NoMachineContextError) return undefined;
    throw error;
  }
}

export interface SelectedContext {
  readonly name: string;
  readonly context: Context;
  /** Set if a member daemon maintains the context. Commands then never write it. */
  readonly machineDir?: string | undefined;
}

export interface ContextOptions {
  /** The value of `--context` or MESOLITE_CONTEXT. */
  readonly context?: string | undefined;
  /** The value of `--dir`. */
  readonly dir?: string | undefined;
}

/**
 * Returns the context that a program uses, or undefined for the built-in local context.
 * @throws ContextError
 */
export function chooseContext({ context: name, dir }: ContextOptions, read = readContexts): SelectedContext | undefined {
  if (name) return contextNamed(name, dir, read);
  if (dir !== undefined) return contextNamed(machineName, dir, read);
  const file = read();
  if (file.current !== undefined) return contextNamed(file.current, undefined, () => file);
  const machineDir = machineDirOf();
  const context = findMachineContext(machineDir);
  return context && { name: machineName, context, machineDir };
}

function contextNamed(name: string, dir: string | undefined, read: () => ContextFile): SelectedContext | undefined {
  if (name === localName) return undefined;
  const stored = name === machineName ? { machineDir: machineDirOf(dir) } : read().contexts.get(name);
  if (stored === undefined) throw new ContextError(unknownContextText(name));
  if (!("machineDir" in stored)) return { name, context: stored };
  return { name, context: readMachineContext(stored.machineDir), machineDir: stored.machineDir };
}

export function unknownContextText(name: string): string {
  return `There is no context "${name}". See "mesolite context list", or add one with "mesolite login URL"`;
}
