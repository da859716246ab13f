import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { report } from "../report.ts";
import { listSecrets, removeSecret, setSecret } from "./secrets.ts";

/** Adds `secret` with its own commands. */
export function addSecretCommand(program: Command): void {
  const secret = program
    .command("secret")
    .usage("[list] | set NAME [FILE] | remove NAME")
    .description("Passwords and keys that Marathon keeps for apps, pods and jobs. Nobody is shown a value");

  command(secret, "list", "the names of all secrets, and what uses them", { isDefault: true }).action((addresses: Addresses) =>
    act(() => listSecrets(addresses)),
  );
  command(secret, "set <name> [file]", "set a secret to what is typed, comes by a pipe, or stands in a file")
    .addHelpText(
      "after",
      "\nA single line is taken without its line break. No option takes a value: others see the words of a command.\n",
    )
    .action((name: string, file: string | undefined, addresses: Addresses) => act(() => setSecret(name, file, addresses)));
  command(secret, "remove <name>", "remove a secret")
    .option("--force", "also while apps or jobs use it: their next tasks wait until it is set again")
    .action((name: string, options: Addresses & { readonly force?: true }) => act(() => removeSecret(name, options)));
}

function command(secret: Command, name: string, description: string, options = {}): Command {
  return addAddresses(secret.command(name, options).description(description));
}

function act(run: () => Promise<void>): Promise<void> {
  endWithReader();
  return report(run);
}
