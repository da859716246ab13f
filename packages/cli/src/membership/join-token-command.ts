import type { MachineRole } from "@mesolite/api";
import { spanText } from "@mesolite/base";
import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { ifAvailable } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { cleanText, print } from "../terminal/print.ts";
import { clusterRequest } from "./cluster-request.ts";

interface Options {
  readonly expires: string;
  readonly quiet?: true;
  readonly json?: true;
}

const maxLifetimeMs = 365 * 86_400_000;

/** Adds `join-token` with its subcommands. */
export function addJoinTokenCommand(program: Command): void {
  const joinToken = program
    .command("join-token")
    .usage("master | agent | list | revoke ID")
    .description("Create, list and revoke the tokens with which machines join a cluster from mesolite init")
    .addHelpText(
      "after",
      `
A token admits any number of machines until it expires or is revoked. A master token gives access to the cluster's keys, so
protect it like an administrator's password.

Examples
  mesolite join-token agent --expires 1h
  ssh b sudo mesolite join "$(sudo mesolite join-token master --quiet)"`,
    );
  for (const role of ["master", "agent"] as const)
    addAddresses(joinToken.command(role))
      .description(`create a token that adds ${role} machines, and print the join command`)
      .option("--expires <time>", "lifetime of the token, such as 30m or 7d", "24h")
      .option("-q, --quiet", "print only the token")
      .option("--json", "print the token with its ID and expiry time as JSON")
      .action((options: Options, command: Command) => report(() => create(role, options, command)));
  addListingOptions(addAddresses(joinToken.command("list")))
    .description("list the valid tokens, without their secrets")
    .action((options: ListingOptions, command: Command) => report(() => showListing(options, () => tokenListing(command))));
  addAddresses(joinToken.command("revoke <id>"))
    .description("revoke a token, given by its ID or in full; machines that have joined with it stay")
    .action((id: string, _options: Options, command: Command) => report(() => revoke(id, command)));
}

async function create(role: MachineRole, { expires, quiet, json }: Options, command: Command): Promise<void> {
  const lifetime = typedDurationMs(expires);
  if (!lifetime.ok || lifetime.value < 1_000 || lifetime.value > maxLifetimeMs)
    throw new CommandError(`--expires=${expires}: expected a duration between 1s and 365d, such as 30m or 7d`);
  const lifetimeSeconds = Math.round(lifetime.value / 1_000);
  const client = clusterClientOf(command);
  const created = await clusterRequest(client.createJoinToken({ role, lifetimeSeconds }));
  if (json) return print(`${JSON.stringify(created)}\n`);
  const [id, token] = [cleanText(created.id), cleanText(created.token)];
  if (quiet) return print(`${token}\n`);
  // Only in an existing ensemble does the cluster have a path of its own, above the masters' node.
  const addresses = role === "master" ? await ifAvailable(client.addresses()) : undefined;
  const flag = addresses && !/^zk:\/\/[^/]+\/mesos$/.test(addresses.zookeeper) ? " --external-zk" : "";
  await print(
    `To add ${role === "master" ? "a master" : "an agent"}, run this command on the new machine:\n\n  sudo mesolite join ${token}${flag}\n\n` +
      `The token expires at ${timeText(created.expiresAtMs)}. To revoke it earlier, run "mesolite join-token revoke ${id}".\n`,
  );
}

async function tokenListing(command: Command): Promise<Listing> {
  const tokens = await clusterRequest(clusterClientOf(command).joinTokens());
  const rows = tokens.map(({ id, role, expiresAtMs, createdBy }) => [
    id,
    role,
    `${timeText(expiresAtMs)} (in ${spanText(expiresAtMs - Date.now())})`,
    createdBy,
  ]);
  return {
    json: tokens,
    isCompact: true,
    text: () => table(["ID", "ROLE", "EXPIRES", "CREATED BY"], rows),
    empty: "There are no valid join tokens.",
  };
}

async function revoke(typed: string, command: Command): Promise<void> {
  // Only the ID of a whole token is sent, because the request's path appears in the audit log.
  const id = /^mesolite\d+-\w+-([\da-f]+)-/.exec(typed)?.[1] ?? typed;
  await clusterRequest(clusterClientOf(command).revokeJoinToken(id));
  await print(`Revoked the join token ${cleanText(id)}.\n`);
}

function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
