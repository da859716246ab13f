import type { EndedSession } from "@mesolite/api";
import { spanText } from "@mesolite/base";
import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { report } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { addListingOptions, showListing } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";

export function addSessionCommand(program: Command): void {
  const session = program
    .command("session")
    .usage("[list] | revoke ID")
    .description("List and end the logins of the web UI and of single sign-on");
  addListingOptions(addAddresses(session.command("list", { isDefault: true })))
    .description("list your sessions; an administrator sees those of all users")
    .action((_options: unknown, command: Command) => report(() => listSessions(command)));
  addAddresses(session.command("revoke <id>"))
    .description("end a session, revoke the tokens that it created, and close its open streams and terminals")
    .action((id: string, _options: unknown, command: Command) =>
      report(async () => {
        const ended = await clusterRequest(clusterClientOf(command).call("DELETE /sessions/{id}", { params: { id } }));
        await print(`Ended the session ${id}.\n${accessText(ended)}`);
      }),
    );
}

const accessKinds = {
  token: { noun: "token", remedy: "token revoke" },
  joinToken: { noun: "join token", remedy: "join-token revoke" },
  user: { noun: "password of", remedy: "user reset" },
  channel: { noun: "channel", remedy: "notify remove" },
  frameworkSecret: { noun: "framework secret of", remedy: "user reset" },
};

/** Lists access that outlasts a session or a password, with the commands that end it. */
export function remainingText(introduction: string, remaining: EndedSession["remaining"]): string {
  const rows = remaining.map(({ kind, name }) => [
    `  ${accessKinds[kind].noun} ${name}`,
    `mesolite ${accessKinds[kind].remedy} ${name}`,
  ]);
  return rows.length > 0 ? `${introduction} the following, which still work:\n${columns(rows)}` : "";
}

function accessText({ revoked, remaining }: EndedSession): string {
  return [
    ...revoked.map(({ kind, name }) => `Revoked the ${accessKinds[kind].noun} ${name}, which the session obtained.\n`),
    remainingText("Its user also created", remaining),
    "If the session was stolen, check the audit log for changed apps and settings, joined machines, and downloaded credentials.\n",
  ].join("");
}

function listSessions(command: Command): Promise<void> {
  return showListing(command.opts(), async () => {
    const { sessions } = await clusterRequest(clusterClientOf(command).call("GET /sessions"));
    const rows = sessions.map(({ id, user, client, from, expiresAtMs }) => [
      id,
      user,
      client,
      from,
      `in ${spanText(Math.max(0, expiresAtMs - Date.now()))}`,
    ]);
    return {
      json: sessions,
      empty: "There is no session.",
      text: () => (rows.length === 0 ? "" : columns([["ID", "USER", "CLIENT", "FROM", "EXPIRES"], ...rows])),
    };
  });
}
