import type { Command } from "commander";
import { print } from "../terminal/print.ts";
import { report } from "../report.ts";
import { makeToken, type TokenOptions } from "./make-token.ts";
import { addNamedTokenCommands } from "./named-tokens.ts";

export function addTokenCommand(program: Command): void {
  const token = program.command("token");
  // With --key, the argument is a principal, which may have the name of a subcommand.
  const isSigning = process.argv.some((word) => /^--key(=|$)/.test(word)) && !/ token sign [^-]/.test(process.argv.join(" "));
  if (!isSigning)
    addNamedTokenCommands(
      token
        .usage("create NAME | list | revoke NAME | resume NAME | PRINCIPAL --key FILE")
        .description("Manage expiring tokens, which replace a password in CI"),
    );
  (isSigning ? token : token.command("sign", { isDefault: true }))
    .argument("<principal>", "the principal that the token authenticates")
    .description("sign a token for daemons that you configured by hand; the word sign is optional")
    .requiredOption(
      "--key <file>",
      "file with the signing key: either the shared secret that the daemons have in --http_token_keys, or the private key of a key pair",
    )
    .option("--expires <time>", "lifetime of the token, such as 8h or 30d", "8h")
    .option("--audience <name>", "audience of the token; must match --http_token_audience", "mesolite")
    .addHelpText(
      "after",
      `
Masters, agents and Marathon accept the token if they run with --http_token_keys=FILE. This command does not contact a
cluster. A token cannot be revoked: it is valid until it expires or the key is changed.

Examples
  head -c 32 /dev/urandom > key              # a secret that the daemons and this command share
  export MESOLITE_TOKEN=$(mesolite token ann --expires 8h --key key)
  mesolite ps
  curl -H "Authorization: Bearer $MESOLITE_TOKEN" http://10.0.0.5:5050/state`,
    )
    .action((principal: string, options: TokenOptions) => report(() => print(`${makeToken(principal, options, Date.now())}\n`)));
}
