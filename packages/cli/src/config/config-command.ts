import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { addListingOptions } from "../terminal/listing.ts";
import { setSettings, unsetSettings } from "./change-settings.ts";
import { getSetting, listChanges, listSettings } from "./show-settings.ts";

const setHelp = `
A key is a daemon (master, agent, marathon, dns, proxy or member) and one of its flags. That daemon restarts on one machine at a
time, and tasks keep running. If it fails, the change is rolled back and the command exits with status 1. After Ctrl-C, the change
continues. The value "-" is read from standard input, which keeps a secret out of the shell's history.
The keys backup.* configure the backup repository, and restart Marathon.

Examples
  mesolite config set backup.repository=s3:https://HOST/BUCKET backup.s3_access_key=ID backup.s3_secret_key=-
  mesolite config set marathon.max_running_deployments 200
  mesolite config set marathon.acme_directory=letsencrypt marathon.acme_email=ops@example.com
  mesolite config set agent.attributes rack:b --machine d
  mesolite config set agent.docker_config - < config.json
`;

/** Adds `config` with its subcommands. */
export function addConfigCommand(program: Command): void {
  const config = program
    .command("config")
    .usage("[list] | get KEY | set KEY VALUE | unset KEY | history")
    .description("Show and change the daemons' settings in a cluster from mesolite init");
  const subcommand = (name: string, description: string, run: (command: Command) => Promise<void>): Command => {
    const command = addAddresses(config.command(name, { isDefault: name === "list" }).description(description));
    return command.action(() => report(() => run(command)));
  };
  const addChangeOptions = (command: Command): Command =>
    command
      .option("--machine <name>", "change the override of this machine instead of the cluster's value")
      .option("--no-wait", "return when the change has started")
      .option("--json", "print the result as JSON");

  addListingOptions(subcommand("list", "list the settings that have a value, and the overrides of machines", listSettings))
    .option("--all", "list every key, with its default and description")
    .option("--machine <name>", "show the values that apply on this machine");
  addListingOptions(subcommand("get <key>", "print the value of a setting, or its default", getSetting)).option(
    "--machine <name>",
    "print the value that applies on this machine",
  );
  addChangeOptions(subcommand("set <settings...>", "change settings, and wait until all machines have applied them", setSettings))
    .usage("[options] KEY VALUE | KEY=VALUE...")
    .addHelpText("after", setHelp);
  addChangeOptions(
    subcommand("unset <keys...>", "return settings to their defaults, or with --machine to the cluster's values", unsetSettings),
  );
  addListingOptions(subcommand("history", "list the recent changes with their progress or result", listChanges));
}
