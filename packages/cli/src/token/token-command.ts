import type { Command } from "commander";
import { print } from "../terminal/print.ts";
import { report } from "../report.ts";
import { makeToken, type TokenOptions } from "./make-token.ts";

/** Adds `token`. */
export function addTokenCommand(program: Command): void {
  program
    .command("token")
    .argument("<principal>", "whom it lets in")
    .description("Make a token that somebody shows in place of a password, until it expires")
    .requiredOption("--key <file>", "what signs it: the secret of --http_token_keys, or the private key of a pair")
    .option("--expires <time>", "how long it is good, such as 8h or 30d", "8h")
    .option("--audience <name>", "for whom it is: what --http_token_audience says", "mesolite")
    .addHelpText(
      "after",
      `
Master, agents and Marathon with --http_token_keys=FILE take it. No cluster is asked, and none keeps a list: a token is good
until it expires, or the key is changed.

Examples
  head -c 32 /dev/urandom > key              # a secret, for daemons and for who makes tokens
  export MESOLITE_TOKEN=$(mesolite token ann --expires 8h --key key)
  mesolite ps
  curl -H "Authorization: Bearer $MESOLITE_TOKEN" http://10.0.0.5:5050/state`,
    )
    .action((principal: string, options: TokenOptions) => report(() => print(`${makeToken(principal, options, Date.now())}\n`)));
}
