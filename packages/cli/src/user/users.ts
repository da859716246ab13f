import { isIPv4 } from "node:net";
import type { NewUser, User } from "@mesolite/api";
import { agentPassword, isClusterPassword } from "@mesolite/net";
import type { Command } from "commander";
import { targetOf } from "../cluster/addresses.ts";
import { splitLogin } from "../cluster/credentials.ts";
import { ifAvailable } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { updateContextFile, withContext } from "../contexts/context-file.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { showListing } from "../terminal/listing.ts";
import { cleanText, print, writeErr } from "../terminal/print.ts";
import { resume, withSuspensions } from "./resume.ts";
import { remainingText } from "./session-command.ts";

interface UserOptions {
  readonly json?: true;
  readonly all?: true;
  readonly role?: User["role"];
  readonly group?: readonly string[];
  readonly runAs?: readonly string[];
}

function printResult(command: Command, result: unknown, text: string): Promise<void> {
  return print(command.opts<UserOptions>().json ? `${JSON.stringify(result)}\n` : text);
}

export function listUsers(command: Command): Promise<void> {
  return showListing(command.opts(), async () => {
    const users = await clusterRequest(clusterClientOf(command).users());
    const rows = users.map(({ name, role, groups, runAs, createdBy = "-" }) => [
      name,
      role,
      groups.join(",") || "-",
      runAs.join(",") || "-",
      createdBy,
    ]);
    const table = withSuspensions([["NAME", "ROLE", "GROUPS", "RUN AS", "ADDED BY"], ...rows], users);
    return { json: users, isCompact: true, text: () => columns(table) };
  });
}

export async function addUser(command: Command): Promise<void> {
  const [name = ""] = command.args;
  const { group: groups, runAs, role = groups && "deployer" } = command.opts<UserOptions>();
  if (role === undefined)
    throw new CommandError("The role is missing: add --role admin, --role viewer, or --group ID for a deployer");
  if (role === "deployer" && !groups) throw new CommandError("A deployer needs a group: add --group ID, as in --group /shop");
  const user = await clusterRequest(clusterClientOf(command).addUser({ name, role, groups, runAs }));
  const kind = role === "framework" ? "framework account" : role;
  await printResult(command, user, `Added the ${kind} ${name}.\n${passwordText(user)}${policyText(user)}`);
}

export async function printIdentity(command: Command): Promise<void> {
  const caller = await clusterRequest(clusterClientOf(command).whoami());
  const row = [caller.principal, caller.role, caller.groups.join(",") || "-", caller.teams?.join(",") || "-"];
  await printResult(command, caller, columns([["NAME", "ROLE", "GROUPS", "TEAMS"], row]));
}

export async function removeUser(command: Command): Promise<void> {
  const [name = ""] = command.args;
  const users = (await ifAvailable(clusterClientOf(command).users())) ?? [];
  await clusterRequest(clusterClientOf(command).removeUser(name));
  await printResult(
    command,
    { removed: name },
    `Removed the user ${name}, with its sessions, tokens and join tokens. The apps that it deployed keep running.\n`,
  );
  const added = users.flatMap((user) => (user.createdBy === name ? [user.name] : []));
  if (added.length > 0)
    writeErr(`Warning: ${name} added these users, and may know their passwords: ${cleanText(added.join(", "))}.\n`);
  if (users.some((user) => user.name === name && user.role === "admin"))
    writeErr(`An administrator may have kept the cluster's keys. To replace them, run "mesolite cluster rotate-keys".\n`);
  // Removing a channel unasked could leave a team without notifications.
  const { channels = [] } = (await ifAvailable(clusterClientOf(command).call("GET /channels"))) ?? {};
  for (const { name: channel, target } of channels.filter(({ createdBy }) => createdBy === name))
    writeErr(
      `Warning: a channel that ${name} added still sends to ${cleanText(target)}. To stop that, run "mesolite notify remove ${channel}".\n`,
    );
}

export async function resetPassword(command: Command): Promise<void> {
  const client = clusterClientOf(command);
  const name = command.args[0] ?? (await clusterRequest(client.whoami())).principal;
  const user = await clusterRequest(client.resetPassword(name));
  await printResult(command, user, `Reset the password of ${user.name}.\n${passwordText(user)}`);
  storePassword(command, user);
  for (const token of user.suspended ?? [])
    writeErr(
      `Suspended the token ${token.name}. If it is still wanted, an administrator runs "mesolite token resume ${token.name}".\n`,
    );
  for (const token of user.revoked ?? []) writeErr(`Revoked the join token ${token.name}.\n`);
  writeErr(remainingText(`If the old password has leaked, check that ${user.name} created`, user.remaining ?? []));
}

export async function resumeUsers(command: Command): Promise<void> {
  const [principals, { all = false }] = [command.args, command.opts<UserOptions>()];
  if (all === principals.length > 0) throw new CommandError("Give either the names of users or --all");
  await resume(command, { principals, all });
}

/** Contacts no server, because the result is derived from the caller's own password. */
export async function printAgentPassword(command: Command): Promise<void> {
  const [ip = ""] = command.args;
  if (!isIPv4(ip))
    throw new CommandError(`"${ip}" is not an IPv4 address. "mesolite cluster status" shows each machine's address`);
  const { login } = splitLogin(targetOf(command).clusterApi);
  if (!login || !isClusterPassword(login.secret))
    throw new CommandError(
      'Agent passwords are derived from the password of a cluster from "mesolite init". Run "mesolite login URL" first',
    );
  const password = agentPassword(login.secret, ip);
  await printResult(command, { principal: login.principal, password }, `${password}\n`);
}

/** Keeps the current context working if it belongs to this user. */
function storePassword(command: Command, { name: principal, password }: NewUser): void {
  const { selected } = targetOf(command);
  if (!selected || selected.machineDir !== undefined || selected.context.principal !== principal) return;
  updateContextFile((file) => {
    const stored = file.contexts.get(selected.name);
    return stored && "secret" in stored ? withContext(file, selected.name, { ...stored, secret: password }) : file;
  });
  writeErr(`The context ${selected.name} now uses the new password.\n`);
}

function passwordText({ password }: NewUser): string {
  return `Password: ${password}\nThe password is shown only once. Use it with "mesolite login" and in the web UI.\n`;
}

function policyText({ groups }: User): string {
  const lines = groups.map((group) => {
    const [, team] = group.split("/");
    return `${group} has the quota and policy of the team ${team}. See "mesolite team list ${team}".\n`;
  });
  const scope = "A policy also applies to changes by administrators. Running tasks are not affected.";
  return lines.length === 0 ? "" : `\n${lines.join("")}${scope}\n`;
}
