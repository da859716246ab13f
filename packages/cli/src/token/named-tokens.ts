import { spanText } from "@mesolite/base";
import type { Command } from "commander";
import { addAddresses, type Addresses } from "../cluster/addresses.ts";
import { fromMarathon } from "../cluster/request.ts";
import { checkedInfo } from "../cluster/version-check.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError, report } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { addListingOptions, showListing } from "../terminal/listing.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { print, writeErr } from "../terminal/print.ts";
import { resume, withSuspensions } from "../user/resume.ts";

/** Adds the subcommands of `token` for a cluster from `mesolite init`. */
export function addNamedTokenCommands(token: Command): void {
  addAddresses(token.command("create <name>"))
    .alias("add")
    .description("create a token with the permissions of a team's deployer, and print it")
    .option("--team <name>", "the team; default: your own")
    .option("--projects <names>", "limit it to these projects, separated by commas; a name may end with *, as in 'shop-pr-*'")
    .option("--expires <time>", "lifetime of the token, at most 366d", "90d")
    .option("--json", "print the result as JSON")
    .action((name: string, _options: unknown, command: Command) => report(() => createToken(name, command)));
  addListingOptions(addAddresses(token.command("list")))
    .description("list the tokens of your teams, with their expiry and last use")
    .action((_options: unknown, command: Command) => report(() => listTokens(command)));
  addAddresses(token.command("revoke <name>"))
    .alias("remove")
    .description("revoke a token")
    .option("--team <name>", "the team, if several of yours have a token of this name")
    .action((name: string, { team }: { team?: string }, command: Command) =>
      report(async () => {
        await clusterRequest(clusterClientOf(command).call("DELETE /tokens/{name}", { params: { name }, query: { team } }));
        await print(`Revoked the token ${name}.\n`);
      }),
    );
  addAddresses(token.command("resume <name>"))
    .description("make a suspended token work again; only for administrators")
    .option("--team <name>", "the team, if several have a token of this name")
    .option("--json", "print the result as JSON")
    .action((name: string, { team }: { team?: string }, command: Command) => report(() => resumeToken(name, team, command)));
}

async function resumeToken(name: string, team: string | undefined, command: Command): Promise<void> {
  const { tokens } = await clusterRequest(clusterClientOf(command).call("GET /tokens"));
  const found = tokens.filter((one) => one.name === name && one.team === (team ?? one.team));
  if (found.length === 0) throw new CommandError(`There is no token named ${name}. "mesolite token list" shows all`);
  if (found.length > 1)
    throw new CommandError(
      `Several teams have a token named ${name}. Name one with --team: ${found.map((one) => one.team).join(", ")}`,
    );
  await resume(command, { principals: found.flatMap(({ principal }) => principal ?? []) });
}

async function createToken(name: string, command: Command): Promise<void> {
  const { team, projects, expires, json, marathon } = command.opts<
    Addresses & { team?: string; projects?: string; expires: string; json?: true }
  >();
  const lifetime = typedDurationMs(expires);
  if (!lifetime.ok || lifetime.value < 1_000 || lifetime.value > 366 * 86_400_000)
    throw new CommandError(`--expires: expected a time from 1s to 366d, got "${expires}"`);
  const body = {
    name,
    team,
    projects: projects?.split(",").map((one) => one.trim()),
    lifetimeSeconds: Math.round(lifetime.value / 1_000),
  };
  // A server that ignores `projects` would create a token for the whole team.
  if (body.projects) await fromMarathon(marathon, checkedInfo(marathon));
  const created = await clusterRequest(clusterClientOf(command).call("POST /tokens", { body }));
  if (!json)
    writeErr(
      `The token for the team ${created.team} expires in ${spanText(lifetime.value)}, and is shown only once. Use it as MESOLITE_TOKEN.\n`,
    );
  await print(`${json ? JSON.stringify(created) : created.token}\n`);
}

function listTokens(command: Command): Promise<void> {
  return showListing(command.opts(), async () => {
    const { tokens } = await clusterRequest(clusterClientOf(command).call("GET /tokens"));
    const nowMs = Date.now();
    const rows = tokens.map(({ name, team, projects, createdBy, expiresAtMs, lastUsedAtMs }) => [
      ...[name, projects ? `${team}/${projects.join()}` : team, createdBy],
      expiresAtMs > nowMs ? `in ${spanText(expiresAtMs - nowMs)}` : "expired",
      lastUsedAtMs === undefined ? "never" : `${spanText(Math.max(0, nowMs - lastUsedAtMs))} ago`,
    ]);
    const text = (): string =>
      rows.length === 0
        ? ""
        : columns(withSuspensions([["NAME", "TEAM", "CREATED BY", "EXPIRES", "LAST USED"], ...rows], tokens));
    return { json: tokens, empty: 'You have no token. Create one with "mesolite token create NAME".', text };
  });
}
