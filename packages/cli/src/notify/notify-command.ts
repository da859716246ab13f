import type { ChannelRequest } from "@mesolite/api";
import { spanText } from "@mesolite/base";
import { type Command, Option } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError, report } from "../report.ts";
import { readValue } from "../secret/read-value.ts";
import { columns } from "../terminal/columns.ts";
import { addListingOptions, showListing } from "../terminal/listing.ts";
import { cleanText, print } from "../terminal/print.ts";

const addHelp = `
A channel gets one message when a problem starts, and one when it ends. A deployer's channel belongs to its team.

Examples
  mesolite notify add https://example.com/hook                  # signed JSON
  mesolite notify add https://chat.example.com/hooks/KEY --format slack
  mesolite notify add 'smtp://USER:PASSWORD@mail.example.com:587?from=ops@example.com&to=ann@example.com'
  mesolite notify add https://example.com/ping --format heartbeat
`;

export function addNotifyCommand(program: Command): void {
  const notify = program
    .command("notify")
    .usage("[list] | add URL | test [NAME] | remove NAME")
    .description("Send the problems of a cluster from mesolite init to a webhook, Slack or e-mail");
  const subcommand = (name: string, description: string, run: (command: Command) => Promise<void>): Command => {
    const command = addAddresses(notify.command(name, { isDefault: name === "list" }).description(description));
    return command.action(() => report(() => run(command)));
  };
  addListingOptions(subcommand("list", "list your channels, and whether they work", listChannels));
  subcommand("add <url>", "add a channel; - reads the URL from standard input", addChannel)
    .addOption(
      new Option("--format <format>", "default: mail for an smtp URL, slack for Slack, and else json").choices([
        "json",
        "slack",
        "mail",
        "heartbeat",
      ]),
    )
    .option("--team <name>", "send only the problems of this team")
    .option("--releases", "also send a message about each successful release")
    .option("--name <name>", "name of the channel")
    .option("--json", "print the result as JSON")
    .addHelpText("after", addHelp);
  subcommand("test [name]", "send a test message; without a name, to all your channels", testChannels);
  subcommand("remove <name>", "remove a channel", async (command) => {
    const [name = ""] = command.args;
    await clusterRequest(clusterClientOf(command).call("DELETE /channels/{name}", { params: { name } }));
    await print(`Removed the channel ${name}.\n`);
  });
}

const noChannel = 'You have no channel. Add one with "mesolite notify add URL".';

function listChannels(command: Command): Promise<void> {
  return showListing(command.opts(), async () => {
    const { channels } = await clusterRequest(clusterClientOf(command).call("GET /channels"));
    const rows = channels.map(({ name, format, team = "-", target, createdBy, failure }) =>
      [
        ...[name, format, team, target, createdBy],
        failure ? `failing for ${spanText(Math.max(0, Date.now() - failure.sinceMs))}: ${failure.error}` : "ok",
      ].map(cleanText),
    );
    return {
      json: channels,
      empty: noChannel,
      text: () => (rows.length === 0 ? "" : columns([["NAME", "FORMAT", "TEAM", "TARGET", "ADDED BY", "STATE"], ...rows])),
    };
  });
}

async function addChannel(command: Command): Promise<void> {
  const { format, team, name, releases, json } = command.opts<Omit<ChannelRequest, "url"> & { json?: true }>();
  const url = command.args[0] === "-" ? (await readValue("the URL", undefined)).toString().trim() : (command.args[0] ?? "");
  const channel = await clusterRequest(
    clusterClientOf(command).call("POST /channels", { body: { url, format, team, name, releases } }),
  );
  if (json) return print(`${JSON.stringify(channel)}\n`);
  const scope = channel.team === undefined ? "all problems of the cluster" : `the problems of the team ${channel.team}`;
  await print(
    `Added the channel ${channel.name}, which gets ${channel.format === "heartbeat" ? "a request every minute" : scope + (channel.releases ? ", and successful releases" : "")}.\n`,
  );
  if (channel.secret !== undefined) await print(`Signing secret, shown only once: ${channel.secret}\n`);
  await print(`Try it with "mesolite notify test ${channel.name}".\n`);
}

async function testChannels(command: Command): Promise<void> {
  const client = clusterClientOf(command);
  const names =
    command.args.length > 0
      ? command.args
      : (await clusterRequest(client.call("GET /channels"))).channels.map(({ name }) => name);
  const failures = names.length === 0 ? [noChannel] : [];
  for (const name of names) {
    const { error } = await clusterRequest(client.call("POST /channels/{name}/test", { params: { name } }));
    if (error === undefined) await print(`Delivered a test message to ${name}.\n`);
    else failures.push(`Cannot deliver to ${name}: ${cleanText(error)}`);
  }
  if (failures.length > 0) throw new CommandError(failures.join("\n"));
}
