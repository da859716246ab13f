import { chooseContext, type ContextOptions, type SelectedContext, unknownContextText } from "@mesolite/client/contexts";
import { CommandError } from "../report.ts";
import { forCommand } from "./context.ts";
import { readContextFile } from "./context-file.ts";

export type { ContextOptions, SelectedContext };

/** Returns the context that a command uses, or undefined for the built-in local context. @throws CommandError */
export function selectContext(options: ContextOptions): SelectedContext | undefined {
  return forCommand(() => chooseContext(options, readContextFile));
}

export function unknownContext(name: string): CommandError {
  return new CommandError(unknownContextText(name));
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
