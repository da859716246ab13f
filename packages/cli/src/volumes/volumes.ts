import { setTimeout as sleep } from "node:timers/promises";
import type { Addresses } from "../cluster/addresses.ts";
import { change, marathonAt, optional } from "../cluster/request.ts";
import { confirmDeletion, type ConfirmOptions } from "../terminal/confirm.ts";
import { type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { CommandError } from "../report.ts";
import { sizeText, type Volume, volumeText } from "./volume.ts";

/** Returns undefined if this Marathon has no such route. @param scope an app, a pod or a group */
export function findVolumes(marathon: string, scope = "/"): Promise<readonly Volume[] | undefined> {
  return optional(marathonAt(marathon).volumes.list({ app: scope }));
}

async function requireVolumes(marathon: string, scope?: string): Promise<readonly Volume[]> {
  const volumes = await findVolumes(marathon, scope);
  if (!volumes)
    throw new CommandError("This Marathon cannot list volumes: it is Apache Marathon, or an older release of Mesolite.");
  return volumes;
}

export function listVolumes(scope: string | undefined, options: Addresses & ListingOptions): Promise<void> {
  return showListing(options, async () => {
    const volumes = await requireVolumes(options.marathon, scope);
    const rows = volumes.map((one) => [one.id, one.appId, one.containerPath, one.host, sizeText(one), one.state]);
    return {
      json: volumes,
      isCompact: true,
      text: () => table(["VOLUME", "OWNER", "PATH", "AGENT", "SIZE", "STATE"], rows),
      empty: `There are no persistent volumes${scope === undefined ? "" : ` of ${scope}`}.`,
    };
  });
}

/** How long the command waits for the volumes to be destroyed. An agent that is connected needs a few seconds. */
const waitMs = 20_000;
const pollIntervalMs = 500;
/** The minimum length of a volume ID prefix. A shorter prefix is more likely to be a typo. */
const minPrefixLength = 4;

/** Deletes nothing unless all of the volumes can be deleted. */
export async function deleteVolumes(
  names: readonly string[],
  options: Addresses & ConfirmOptions & { readonly wait: boolean },
): Promise<void> {
  const { marathon } = options;
  const all = await requireVolumes(marathon);
  const volumes = [...new Set(names.map((name) => volumeNamed(name, all)))];
  const request = ({ id, appId }: Volume, dryRun?: true): Promise<unknown> =>
    change(appId, marathonAt(marathon).volumes.remove(id, { dryRun }));
  for (const volume of volumes) await request(volume, true);
  for (const volume of volumes) await print(`${volume.appId}: deleting ${volumeText(volume)}\n`, process.stderr);
  await confirmDeletion(options);
  for (const volume of volumes) await request(volume);
  const untilMs = performance.now() + (options.wait ? waitMs : 0);
  let pending = await requireVolumes(marathon);
  const isPending = ({ id }: Volume): boolean => pending.some((one) => one.id === id);
  await withProgress("Waiting for the agents to delete the data", async () => {
    while (volumes.some(isPending) && performance.now() < untilMs) {
      await sleep(pollIntervalMs);
      pending = await requireVolumes(marathon);
    }
  });
  for (const volume of volumes)
    await print(`Volume ${volume.id} ${isPending(volume) ? `will be deleted when ${volume.host} offers it` : "is deleted"}\n`);
}

function volumeNamed(name: string, volumes: readonly Volume[]): Volume {
  const isPrefix = (id: string): boolean => name.length >= minPrefixLength && id.startsWith(name);
  const [found, ...others] = volumes.filter(({ id, persistenceId }) => persistenceId === name || id === name || isPrefix(id));
  if (!found) throw new CommandError(`Volume ${name} not found. Run "mesolite volumes" to list volume IDs.`);
  if (others.length > 0) throw new CommandError(`${others.length + 1} volume IDs begin with ${name}. Specify the full ID.`);
  return found;
}
