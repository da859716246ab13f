import { registryHostOf, registryLoginOf, registrySecretName, registrySecretValue } from "@mesolite/base";
import type { Addresses } from "../cluster/addresses.ts";
import { change, fromMarathon, marathonAt, required } from "../cluster/request.ts";
import { checkedInfo } from "../cluster/version-check.ts";
import { CommandError } from "../report.ts";
import { readHidden, readValue } from "../secret/read-value.ts";
import { type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { verifyLogin } from "./verify-login.ts";

export interface LoginOptions extends Addresses {
  readonly username?: string;
  readonly passwordStdin?: true;
  readonly verify: boolean;
}

export function listLogins(options: Addresses & ListingOptions): Promise<void> {
  return showListing(options, async () => {
    const secrets = await fromMarathon(options.marathon, marathonAt(options.marathon).secrets.list());
    const logins = secrets.flatMap(({ name, changedAt, problem }) => {
      const login = registryLoginOf(name);
      return login ? { ...login, changedAt, problem } : [];
    });
    const rows = logins.map(({ registry, group, changedAt, problem }) => [
      registry,
      problem ?? scopeText(group),
      changedAt.slice(0, 16).replace("T", " "),
    ]);
    return {
      json: logins,
      text: (width) => table(["REGISTRY", "USED FOR", "SET (UTC)"], rows, width),
      empty: 'There are no registry logins. Add one with "mesolite registry login HOST"',
    };
  });
}

export async function logIn(address: string, group: string, options: LoginOptions): Promise<void> {
  const registry = hostOf(address);
  await fromMarathon(options.marathon, checkedInfo(options.marathon));
  const [username, password] = await readLogin(options);
  if (username === "" || password === "") throw new CommandError("The user name and the password must not be empty");
  const verdict = options.verify ? await verifyLogin(registry, username, password) : undefined;
  if (verdict?.kind === "rejected")
    throw new CommandError(
      `${registry} rejected the user name or the password${verdict.reason ? ` (${verdict.reason})` : ""}. Nothing was stored`,
    );
  if (verdict?.kind === "unknown") writeErr(`Warning: cannot check the password with ${registry}: ${verdict.reason}\n`);
  const value = registrySecretValue(registry, username, password);
  await change(registry, marathonAt(options.marathon).secrets.set(registrySecretName({ group, registry }), { value }));
  await print(`Login to ${registry} stored for ${scopeText(group)}\n`);
}

export async function logOut(address: string, group: string, { marathon }: Addresses): Promise<void> {
  const registry = hostOf(address);
  await required(marathonAt(marathon).secrets.remove(registrySecretName({ group, registry })), ({ code, message }) =>
    code === "secretNotFound"
      ? `There is no login to ${registry} for ${scopeText(group)}. See "mesolite registry list"`
      : message,
  );
  await print(`Login to ${registry} removed for ${scopeText(group)}\n`);
}

async function readLogin({ username, passwordStdin }: LoginOptions): Promise<readonly [string, string]> {
  if (!process.stdin.isTTY) {
    if (username === undefined || !passwordStdin)
      throw new CommandError("Without a terminal, use --username and --password-stdin");
    return [username, (await readValue("the password", undefined)).toString()];
  }
  const name = username ?? (await ask("User name: "));
  return [name, (await readHidden("Password or access token: ", process.stdin, "Cancelled. Nothing was stored.")).toString()];
}

/** `readline` would pause the terminal when it is closed, and the password could then not be read. */
async function ask(prompt: string): Promise<string> {
  writeErr(prompt);
  for await (const line of process.stdin.iterator({ destroyOnReturn: false })) return String(line).trim();
  throw new CommandError("Cancelled. Nothing was stored.", 130);
}

function hostOf(address: string): string {
  const host = registryHostOf(address);
  if (host !== undefined) return host;
  throw new CommandError("Specify the registry as it appears in image names, such as registry.example.com:5000 or docker.io");
}

function scopeText(group: string): string {
  return group === "/" ? "the apps outside all teams" : group;
}
