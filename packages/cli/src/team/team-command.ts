import type { TeamStatus } from "@mesolite/api";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { required } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, showListing } from "../terminal/listing.ts";
import { cleanText } from "../terminal/print.ts";
import { networkWarnings } from "./network-warnings.ts";
import { addTeamOptions, teamChangeOf } from "./team-options.ts";
import { teamDetails, teamTable } from "./team-text.ts";

const optionsHelp = `
A quota option changes only the resources that it names. "cpus=none" removes one resource, and "none" removes all.
An option of the policy can be repeated, and replaces its list. "none" allows nothing, "%" anything, and "default" resets the list.
A new team has --container-root.

Examples
  mesolite team add data --guarantee cpus=8 --limit cpus=32,mem=64GB --preemptible
  mesolite team set data --read-only-host-path /srv/datasets --host %.data.example.com
`;

/** Adds `team` with its subcommands. */
export function addTeamCommand(program: Command): void {
  const team = program
    .command("team")
    .usage("[list [NAME]] | add NAME [options] | set NAME [options] | remove NAME")
    .description(
      "Manage the teams of a cluster from mesolite init: a top-level group with a role, a quota, a weight and a policy",
    );
  const subcommand = (verb: string, description: string, run: (command: Command, name: string) => Promise<void>): Command => {
    const command = addAddresses(team.command(`${verb} <name>`).description(description));
    return command
      .option("--json", "print the result as JSON")
      .action((name: string) => report(() => run(command, teamName(name))));
  };

  addListingOptions(addAddresses(team.command("list [name]", { isDefault: true })))
    .description("list the teams with their usage and quota, or show one team with its policy")
    .action((name: string | undefined, _options: unknown, command: Command) => report(() => listTeams(command, name)));
  addTeamOptions(subcommand("add", "add a team", addTeam)).addHelpText("after", optionsHelp);
  addTeamOptions(subcommand("set", "change a team; running tasks are not restarted", setTeam)).addHelpText("after", optionsHelp);
  subcommand("remove", "remove a team that has no members, apps, jobs, frameworks or volumes", removeTeam);
}

function listTeams(command: Command, name: string | undefined): Promise<void> {
  return showListing(command.opts(), async () => {
    if (name !== undefined) {
      const team = await readTeam(command, teamName(name));
      return { json: team, text: () => teamDetails(team), warnings: warningsOf(team) };
    }
    const teams = await readTeams(command);
    const empty = 'There are no teams. Add one with "mesolite team add NAME".';
    return { json: teams, text: (width) => teamTable(teams, width), empty, warnings: teams.flatMap(warningsOf) };
  });
}

async function addTeam(command: Command, name: string): Promise<void> {
  const team = await teamRequest(clusterClientOf(command).call("POST /teams", { body: { name, ...teamChangeOf(command) } }));
  const next = `Add a member with: mesolite user add NAME --role deployer --group /${name}`;
  await printResult(
    command,
    team,
    `Added the team ${name}.\n${teamDetails(team)}\n${next}\n`,
    await changeWarnings(command, team),
  );
}

async function setTeam(command: Command, name: string): Promise<void> {
  const given = teamChangeOf(command);
  if (Object.values(given).every((value) => value === undefined))
    throw new CommandError('Name a setting to change, as in --limit cpus=32. See "mesolite team set --help"');
  const body =
    (given.guarantee ?? given.limit ?? given.policy?.networks) ? teamChangeOf(command, await readTeam(command, name)) : given;
  const team = await teamRequest(clusterClientOf(command).call("POST /teams/{name}", { params: { name }, body }));
  await printResult(command, team, `Changed the team ${name}.\n${teamDetails(team)}`, await changeWarnings(command, team));
}

async function removeTeam(command: Command, name: string): Promise<void> {
  await teamRequest(clusterClientOf(command).call("DELETE /teams/{name}", { params: { name } }));
  const kept = `Secrets and files below /${name} are kept, and a new team of this name could use them.`;
  await printResult(command, { removed: name }, `Removed the team ${name} with its quota and policy.\n${kept}\n`);
}

/** Accepts the team's group too. */
function teamName(argument: string): string {
  const name = argument.replace(/^\/|\/$/g, "");
  if (/^\.*$/.test(name)) throw new CommandError(`"${argument}" is not a valid team name. Use a name such as data`);
  return name;
}

async function readTeams(command: Command): Promise<readonly TeamStatus[]> {
  return (await teamRequest(clusterClientOf(command).call("GET /teams"))).teams;
}

async function readTeam(command: Command, name: string): Promise<TeamStatus> {
  const team = (await readTeams(command)).find((one) => one.name === name);
  if (!team)
    throw new CommandError(`The team "${cleanText(name)}" does not exist, or you may not see it. Run "mesolite team list"`);
  return team;
}

function warningsOf({ name, warnings }: TeamStatus): string[] {
  return warnings.map((warning) => `Team ${name}: ${warning}.`);
}

async function changeWarnings(command: Command, team: TeamStatus): Promise<string[]> {
  const { network, marathon } = command.opts<Addresses & { readonly network?: readonly string[] }>();
  return [...warningsOf(team), ...(network ? await networkWarnings(team, marathon) : [])];
}

function printResult(command: Command, json: unknown, text: string, warnings?: readonly string[]): Promise<void> {
  return showListing(command.opts(), async () => ({ json, text: () => text, warnings, isCompact: true }));
}

function teamRequest<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, server, message }) =>
    code === "routeNotFound"
      ? `${server} does not support teams. This command needs a cluster from "mesolite init"`
      : cleanText(message),
  );
}
