import { CommandError } from "../report.ts";
import { type Context, localName, machineName } from "./context.ts";
import { type ContextFile, readContextFile } from "./context-file.ts";
import { findMachineContext, machineDirOf, readMachineContext } from "./machine-context.ts";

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
 * Returns the context that a command uses, or undefined for the built-in local context.
 * @throws CommandError
 */
export function selectContext({ context: name, dir }: ContextOptions): SelectedContext | undefined {
  if (name) return contextNamed(name, dir);
  if (dir !== undefined) return contextNamed(machineName, dir);
  const file = readContextFile();
  if (file.current !== undefined) return contextNamed(file.current, undefined, file);
  const machineDir = machineDirOf();
  const context = findMachineContext(machineDir);
  return context && { name: machineName, context, machineDir };
}

function contextNamed(name: string, dir: string | undefined, file?: ContextFile): SelectedContext | undefined {
  if (name === localName) return undefined;
  const stored = name === machineName ? { machineDir: machineDirOf(dir) } : (file ?? readContextFile()).contexts.get(name);
  if (stored === undefined) throw unknownContext(name);
  if (!("machineDir" in stored)) return { name, context: stored };
  return { name, context: readMachineContext(stored.machineDir), machineDir: stored.machineDir };
}

export function unknownContext(name: string): CommandError {
  return new CommandError(`There is no context "${name}". See "mesolite context list", or add one with "mesolite login URL"`);
}

/** @param hasAddress whether a flag or variable gives an address. A broken current context must not fail such a command */
export function selectContextOrNone(options: ContextOptions, hasAddress: boolean): SelectedContext | undefined {
  try {
    return selectContext(options);
  } catch (error) {
    if (error instanceof CommandError && hasAddress && !options.context && options.dir === undefined) return undefined;
    throw error;
  }
}
