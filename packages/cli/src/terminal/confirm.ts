import type { Command } from "commander";
import { CommandError } from "../report.ts";
import { ask, isInteractive } from "./ask.ts";

export interface ConfirmOptions {
  readonly yes?: true;
}

export function addYesOption(command: Command): Command {
  return command.option(
    "-y, --yes",
    "delete data without asking for confirmation (the command asks only when it runs in a terminal)",
  );
}

/**
 * Prompts for confirmation before data is deleted. There is no prompt without a terminal, as in a script.
 * @throws CommandError unless the operator confirms
 */
export function confirmDeletion(options: ConfirmOptions): Promise<void> {
  return confirm("Delete this data permanently?", "Nothing was deleted.", options);
}

/**
 * Like {@link confirm}, but a script must pass `--yes`. This is for commands that abandon data as a side effect.
 * @throws CommandError
 */
export async function requireConfirmation(question: string, outcome: string, options: ConfirmOptions): Promise<void> {
  if (!options.yes && !isInteractive()) throw new CommandError(`${outcome} To confirm without a terminal, add --yes`);
  await confirm(question, outcome, options);
}

/**
 * Like {@link confirmDeletion}, with another question.
 * @param outcome the message if the operator declines
 */
export async function confirm(question: string, outcome: string, { yes }: ConfirmOptions): Promise<void> {
  if (yes || !isInteractive()) return;
  if (!/^y(es)?$/i.test(await ask(`${question} [y/N] `))) throw new CommandError(`Cancelled. ${outcome}`);
}
