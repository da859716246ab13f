import { type Command, Option } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { commaList } from "../team/team-options.ts";
import { addListingOptions } from "../terminal/listing.ts";
import { addUser, listUsers, printAgentPassword, printIdentity, removeUser, resetPassword, resumeUsers } from "./users.ts";

const rolesHelp = `
Roles
  admin     may do everything
  viewer    may read apps, tasks, events and metrics, but no logs or secrets
  deployer  may change the apps, pods, jobs and secrets of its groups, use logs and exec on their tasks, and run frameworks
  framework may only run frameworks in its team's role, and use the team's files; without --group, it gets its own team

A top-level group is a team. A missing one is created only while no team has a limit. "mesolite team" sets its quota and what its tasks may use.

Examples
  mesolite user add vera --role viewer
  mesolite user add ann --role deployer --group /shop
  mesolite user add spark --role framework --group /data
`;

/** Adds `user` with its subcommands. */
export function addUserCommand(program: Command): void {
  const user = program
    .command("user")
    .usage("[list] | add NAME --role ROLE | remove NAME | reset [NAME] | resume NAME... | whoami | agent-password IP")
    .description("Manage the user accounts of a cluster from mesolite init. Changes apply without a restart");
  const subcommand = (name: string, description: string, run: (command: Command) => Promise<void>): Command => {
    const command = addAddresses(user.command(name).description(description));
    return command.option("--json", "print the result as JSON").action(() => report(() => run(command)));
  };

  addListingOptions(addAddresses(user.command("list", { isDefault: true })))
    .description("list all users with their roles")
    .action((_options: unknown, command: Command) => report(() => listUsers(command)));
  subcommand("add <name>", "add a user, and print its generated password", addUser)
    .addOption(
      new Option("--role <role>", "the user's role; with --group, the default is deployer").choices([
        "admin",
        "deployer",
        "viewer",
        "framework",
      ]),
    )
    .option("--group <ids>", "the groups of a deployer or framework account, separated by commas", commaList)
    .option(
      "--run-as <users>",
      "the Unix users of the tasks in those groups, separated by commas (default: the team's, or nobody)",
      commaList,
    )
    .addHelpText("after", rolesHelp);
  subcommand("remove <name>", "remove a user, and revoke its sessions, tokens and join tokens", removeUser);
  subcommand("reset [name]", "replace a user's password, and suspend its tokens; without a name, your own", resetPassword);
  subcommand("resume [names...]", "let suspended users in again, with their old passwords", resumeUsers).option(
    "--all",
    "resume all users, tokens and rules of single sign-on that a rebuild has suspended",
  );
  subcommand("whoami", "print your user name, role, groups and teams", printIdentity);
  subcommand(
    "agent-password <ip>",
    "print your password for the agent at an IP address, for curl or Prometheus",
    printAgentPassword,
  );
}
