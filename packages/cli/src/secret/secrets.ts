import { listenersOf, type SecretInput } from "@mesolite/api";
import { registryLoginOf } from "@mesolite/base";
import { problemText } from "../cluster/error-text.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt, required } from "../cluster/request.ts";
import { type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { readValue } from "./read-value.ts";

export function listSecrets(options: Addresses & ListingOptions): Promise<void> {
  return showListing(options, async () => {
    const secrets = await secretRequest(marathonAt(options.marathon).secrets.list());
    const rows = secrets.map(({ name, changedAt, apps, jobs, problem }) => {
      return [
        name,
        changedAt.slice(0, 16).replace("T", " "),
        problem ?? ([...apps, ...jobs].join(", ") || (registryLoginOf(name) ? "image pulls" : "-")),
      ];
    });
    return {
      json: secrets,
      text: (width) => table(["SECRET", "SET (UTC)", "USED BY"], rows, width),
      empty: 'There are no secrets. Create one with "mesolite secret set NAME"',
    };
  });
}

const maxCheckedApps = 20;

export async function setSecret(name: string, file: string | undefined, addresses: Addresses): Promise<void> {
  const value = await readValue(name, file);
  const { status, body } = await secretRequest(marathonAt(addresses.marathon).secrets.set(name, bodyOf(value)));
  await print(`Secret ${name} ${status === 201 ? "created" : "updated"}\n`);
  if (status === 201 || body.apps.length === 0) return;
  const certificates = (await bestEffort(marathonAt(addresses.marathon).certificates.list())) ?? [];
  const exposed = new Set(certificates.flatMap(({ secret, services }) => (secret === body.name ? services : [])));
  if (exposed.size > 0)
    await print("The proxies serve the new certificate without a restart. Tasks that read the secret keep the old value.\n");
  const services = await Promise.all(
    body.apps
      .slice(0, maxCheckedApps)
      .map(async (app) => (await bestEffort(marathonAt(addresses.marathon).services.list({ app }))) ?? []),
  );
  const guarded = services
    .flat()
    .filter((one) => [...one.routes, ...listenersOf(one)].some(({ basicAuth }) => basicAuth?.secret === body.name));
  if (guarded.length > 0)
    await print("The proxies use the new passwords without a restart. Tasks that read the secret keep the old value.\n");
  const apps = body.apps.filter((id) => !exposed.has(id) && !guarded.some((one) => one.id === id));
  if (apps.length === 0) return;
  const restarts = apps.map((id) => `  mesolite restart ${id}\n`).join("");
  await print(
    `Running tasks keep the old value, and new tasks get the new one. To update all tasks of an app, restart it:\n${restarts}`,
  );
}

export async function removeSecret(name: string, { force, ...addresses }: Addresses & { readonly force?: true }): Promise<void> {
  await secretRequest(marathonAt(addresses.marathon).secrets.remove(name, { force }));
  await print(`Secret ${name} removed\n`);
  writeErr(`To undo this within a week: mesolite secret restore ${name}\n`);
}

function bodyOf(value: Buffer): SecretInput {
  return value.equals(Buffer.from(value.toString("utf8")))
    ? { value: value.toString("utf8") }
    : { base64: value.toString("base64") };
}

/** Waits for a request to the secrets API. @throws CommandError */
function secretRequest<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, server, body }) =>
    code === "routeNotFound"
      ? `${server} does not support secrets: it is Apache Marathon`
      : problemText(body).replace(/'?\?force=true'?/, "--force"),
  );
}
