import { askUrl, shownUrl } from "@mesolite/net";
import { problemText } from "../cluster/error-text.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { noAnswer, wantsLogin } from "../cluster/request.ts";
import { columns } from "../terminal/columns.ts";
import { print, writeErr } from "../terminal/print.ts";
import { CommandError } from "../report.ts";
import { readValue } from "./read-value.ts";

interface Secret {
  readonly name: string;
  readonly changedAt: string;
  readonly apps: readonly string[];
  readonly jobs: readonly string[];
  /** Why tasks can't be given it. */
  readonly problem?: string;
}

export async function listSecrets(addresses: Addresses): Promise<void> {
  const { secrets } = JSON.parse((await askSecrets(addresses, "")).text) as { readonly secrets: readonly Secret[] };
  if (secrets.length === 0) {
    writeErr('There are no secrets. Create one with "mesolite secret set NAME"\n');
    return;
  }
  const rows = secrets.map(({ name, changedAt, apps, jobs, problem }) => {
    return [name, changedAt.slice(0, 16).replace("T", " "), problem ?? ([...apps, ...jobs].join(", ") || "-")];
  });
  await print(columns([["SECRET", "SET (UTC)", "USED BY"], ...rows], process.stdout.isTTY ? process.stdout.columns : undefined));
}

export async function setSecret(name: string, file: string | undefined, addresses: Addresses): Promise<void> {
  const value = await readValue(name, file);
  const { status, text } = await askSecrets(addresses, pathOf(name), { method: "PUT", json: JSON.stringify(bodyOf(value)) });
  const { apps } = JSON.parse(text) as Secret;
  await print(`Secret ${name} ${status === 201 ? "created" : "updated"}\n`);
  if (status === 201 || apps.length === 0) return;
  const restarts = apps.map((id) => `  curl -X POST ${shownUrl(addresses.marathon)}/v2/apps${id}/restart\n`).join("");
  await print(
    `Running tasks keep the old value, and new tasks get the new one. To update all tasks of an app, restart it:\n${restarts}`,
  );
}

export async function removeSecret(name: string, { force, ...addresses }: Addresses & { readonly force?: true }): Promise<void> {
  await askSecrets(addresses, `${pathOf(name)}${force ? "?force=true" : ""}`, { method: "DELETE" });
  await print(`Secret ${name} removed\n`);
}

function bodyOf(value: Buffer): object {
  return value.equals(Buffer.from(value.toString("utf8")))
    ? { value: value.toString("utf8") }
    : { base64: value.toString("base64") };
}

function pathOf(name: string): string {
  return `/${name.replace(/^\/+/, "").split("/").map(encodeURIComponent).join("/")}`;
}

/** @throws CommandError with what Marathon says against it */
async function askSecrets(
  { marathon }: Addresses,
  path: string,
  asked: { readonly method?: "PUT" | "DELETE"; readonly json?: string } = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const where = shownUrl(marathon);
  const answer = await askUrl(`${marathon}/v2/secrets${path}`, { ...asked, trustsRedirects: true }).catch((error: unknown) => {
    throw new CommandError(noAnswer(error, where, "--marathon"));
  });
  const { status, text } = answer;
  if (status === 401) throw new CommandError(wantsLogin(where, "--marathon", text));
  if (status === 404 && !text.includes("does not exist"))
    throw new CommandError(`${where} does not support secrets: it is Apache Marathon, or an older release of Mesolite`);
  if (status < 200 || status > 299) throw new CommandError(problemText(text).replace("with '?force=true'", "with --force"));
  return answer;
}
