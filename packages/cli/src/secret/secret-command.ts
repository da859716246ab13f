import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { addListingOptions, type ListingOptions } from "../terminal/listing.ts";
import { report } from "../report.ts";
import { addEarlierValueCommands } from "./earlier-values.ts";
import { listSecrets, removeSecret, setSecret } from "./secrets.ts";

/** Adds `secret` with its subcommands. */
export function addSecretCommand(program: Command): void {
  const secret = program
    .command("secret")
    .usage("[list] | set NAME [FILE] | remove NAME | history | restore NAME... | destroy NAME...")
    .description("Manage the passwords and keys that Marathon stores for apps, pods and jobs. Values cannot be read back");

  addListingOptions(command(secret, "list", "list all secrets and the apps and jobs that use them", { isDefault: true })).action(
    (options: Addresses & ListingOptions) => report(() => listSecrets(options)),
  );
  command(secret, "set <name> [file]", "set a secret from a prompt, standard input or a file")
    .addHelpText(
      "after",
      "\nThe line break after a single-line value is removed. The value cannot be passed as an argument, because other users can see command lines.\n",
    )
    .action((name: string, file: string | undefined, addresses: Addresses) => report(() => setSecret(name, file, addresses)));
  command(secret, "remove <name>", "remove a secret")
    .option("--force", "remove the secret even if apps or jobs use it; they cannot start new tasks until the secret is set again")
    .action((name: string, options: Addresses & { readonly force?: true }) => report(() => removeSecret(name, options)));
  addEarlierValueCommands((usage, description, run) =>
    command(secret, usage, description).action((names: string[], options: Addresses) =>
      report(() => run(undefined, names, options)),
    ),
  );
}

function command(secret: Command, name: string, description: string, options = {}): Command {
  return addAddresses(secret.command(name, options).description(description));
}
