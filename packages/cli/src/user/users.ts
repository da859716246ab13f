import { isIPv4 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { NewUser, User } from "@mesolite/api";
import { agentPassword, isClusterPassword } from "@mesolite/net";
import type { Command } from "commander";
import { targetOf } from "../cluster/addresses.ts";
import { splitLogin } from "../cluster/credentials.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { updateContextFile, withContext } from "../contexts/context-file.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { showListing } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";

interface UserOptions {
  readonly json?: true;
  readonly role?: User["role"];
  readonly group?: readonly string[];
  readonly runAs?: readonly string[];
}

/** The daemons reload their credentials within this time. The commands wait for it, so that a script can use the change next. */
const reloadMs = 1_000;

function printResult(command: Command, result: unknown, text: string): Promise<void> {
  return print(command.opts<UserOptions>().json ? `${JSON.stringify(result)}\n` : text);
}

export function listUsers(command: Command): Promise<void> {
  return showListing(command.opts(), async () => {
    const users = await clusterRequest(clusterClientOf(command).users());
    const rows = users.map(({ name, role, groups, runAs }) => [name, role, groups.join(",") || "-", runAs.join(",") || "-"]);
    return { json: users, isCompact: true, text: () => columns([["NAME", "ROLE", "GROUPS", "RUN AS"], ...rows]) };
  });
}

export async function addUser(command: Command): Promise<void> {
  const [name = ""] = command.args;
  const { group: groups, runAs, role = groups && "deployer" } = command.opts<UserOptions>();
  if (role === undefined)
    throw new CommandError("The role is missing: add --role admin, --role viewer, or --group ID for a deployer");
  if (role === "deployer" && !groups) throw new CommandError("A deployer needs a group: add --group ID, as in --group /shop");
  const client = clusterClientOf(command);
  const others = role === "deployer" ? await clusterRequest(client.users()) : [];
  const user = await clusterRequest(client.addUser({ name, role, groups, runAs }));
  const text = `Added the ${role} ${name}.\n${passwordText(user)}${role === "deployer" ? policyText(user, others) : ""}`;
  await printResult(command, user, text);
  await sleep(reloadMs);
}

export async function removeUser(command: Command): Promise<void> {
  const [name = ""] = command.args;
  await clusterRequest(clusterClientOf(command).removeUser(name));
  await printResult(command, { removed: name }, `Removed the user ${name}. The apps that it deployed keep running.\n`);
  await sleep(reloadMs);
}

export async function resetPassword(command: Command): Promise<void> {
  const client = clusterClientOf(command);
  const name = command.args[0] ?? (await clusterRequest(client.whoami())).principal;
  const user = await clusterRequest(client.resetPassword(name));
  await printResult(command, user, `Reset the password of ${user.name}.\n${passwordText(user)}`);
  storePassword(command, user);
  await sleep(reloadMs);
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

function policyText({ name, groups, runAs }: User, others: readonly User[]): string {
  const sharing = others.filter((other) => other.runAs.some((unixUser) => runAs.includes(unixUser)));
  const unrelated = sharing.filter((other) => other.groups.some((group) => !groups.includes(group)));
  const overlaps = (a: string): boolean => groups.some((b) => `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`));
  const neighbours = others
    .filter((other) => other.groups.some(overlaps) && other.runAs.toSorted().join() !== runAs.toSorted().join())
    .map((other) => other.name);
  const lines = [
    "",
    `Apps, pods and jobs in ${groups.join(", ")} must now set "user", as in "user": "${runAs[0]}", and cannot use host paths or`,
    "privileged containers. This also applies to changes by administrators. Running tasks are not affected.",
    `${name} can use logs and exec on every task that runs as ${runAs.join(" or ")}, in any group.`,
    ...(neighbours.length > 0
      ? [`Where a group is shared with ${neighbours.join(", ")}, only the Unix users that all its deployers have are allowed.`]
      : []),
    ...(unrelated.length > 0
      ? [`These deployers of other groups have the same Unix user: ${unrelated.map((other) => other.name).join(", ")}.`]
      : []),
    ...(runAs.includes("nobody") || unrelated.length > 0
      ? ["To separate teams, give each its own Unix user with --run-as."]
      : []),
  ];
  return `${lines.join("\n")}\n`;
}
