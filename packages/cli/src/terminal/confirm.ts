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
 * Asks before a command deletes the very data that its arguments name. In a script, those arguments are the consent.
 * @throws CommandError if the operator declines
 */
export async function confirmDeletion(options: ConfirmOptions): Promise<void> {
  if (isInteractive()) await requireConfirmation("Delete this data permanently?", "Nothing was deleted.", options);
}

/**
 * Asks before an effect that the arguments do not name. A script must pass `--yes`.
 * @param outcome the message if there is no consent
 * @throws CommandError
 */
export async function requireConfirmation(question: string, outcome: string, { yes }: ConfirmOptions): Promise<void> {
  if (yes) return;
  if (!isInteractive()) throw new CommandError(`${outcome} To confirm without a terminal, add --yes`);
  if (!/^y(es)?$/i.test(await ask(`${question} [y/N] `))) throw new CommandError(`Cancelled. ${outcome}`);
}
