import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { addTeamOption, chosenGroup } from "../image/chosen-group.ts";
import { report } from "../report.ts";
import { addListingOptions, type ListingOptions } from "../terminal/listing.ts";
import { listLogins, logIn, type LoginOptions, logOut } from "./registry-logins.ts";

export function addRegistryCommand(program: Command): void {
  const registry = program
    .command("registry")
    .usage("[list] | login HOST | logout HOST")
    .description("Store the passwords with which the machines pull a team's images from private registries");
  const command = (name: string, description: string, options = {}): Command =>
    addAddresses(registry.command(name, options).description(description));

  addListingOptions(command("list", "list the logins, without their passwords", { isDefault: true })).action(
    (options: Addresses & ListingOptions) => report(() => listLogins(options)),
  );
  addTeamOption(command("login <host>", "store a password for all apps, pods and jobs of a team; Docker Hub is docker.io"))
    .option("-u, --username <name>", "user name at the registry")
    .option("--password-stdin", "read the password or access token from standard input")
    .option("--no-verify", "do not check the password with the registry")
    .action((host: string, options: LoginOptions, own: Command) =>
      report(async () => logIn(host, await chosenGroup(own), options)),
    );
  addTeamOption(command("logout <host>", "remove a password; running tasks are not affected")).action(
    (host: string, options: Addresses, own: Command) => report(async () => logOut(host, await chosenGroup(own), options)),
  );
}
