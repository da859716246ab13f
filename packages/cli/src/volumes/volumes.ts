import { setTimeout as sleep } from "node:timers/promises";
import type { Plan, Volume } from "@mesolite/api";
import { bytesText } from "@mesolite/base";
import { machineName } from "@mesolite/client";
import { agoText } from "../apps/app-table.ts";
import { follow, type Options } from "../change/deploy-change.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { change, marathonAt, optional } from "../cluster/request.ts";
import { consentsOf, requireConsent } from "../plan/objections.ts";
import { planReport } from "../plan/plan-report.ts";
import { confirmDeletion, type ConfirmOptions } from "../terminal/confirm.ts";
import { type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { CommandError } from "../report.ts";
import { sizeText, volumeText } from "./volume.ts";

/** Returns undefined if this Marathon has no such route. @param scope an app, a pod or a group */
export function findVolumes(marathon: string, scope = "/", all?: true): Promise<readonly Volume[] | undefined> {
  return optional(marathonAt(marathon).volumes.list({ app: scope, all }));
}

async function requireVolumes(marathon: string, scope?: string, all?: true): Promise<readonly Volume[]> {
  const volumes = await findVolumes(marathon, scope, all);
  if (!volumes) throw new CommandError("This Marathon cannot list volumes: it is Apache Marathon.");
  return volumes;
}

export function listVolumes(
  scope: string | undefined,
  options: Addresses & ListingOptions & { readonly all?: true },
): Promise<void> {
  return showListing(options, async () => {
    const volumes = await requireVolumes(options.marathon, scope, true);
    const rows = volumes.map((one) => [
      one.id,
      one.usedBy?.join(",") || one.appId,
      one.name ?? one.containerPath,
      one.machine ?? (one.host || "-"),
      sizeText(one),
      one.state,
      one.usedMiB === undefined ? "-" : bytesText(one.usedMiB * 2 ** 20),
      one.lastBackupAt === undefined ? (one.isBackupUnknown ? "unknown" : "none") : agoText(one.lastBackupAt, Date.now()),
      noteOf(one),
    ]);
    return {
      json: volumes.filter(({ kind }) => options.all ?? !kind),
      isCompact: true,
      text: () => table(["VOLUME", "OWNER", "PATH", "AGENT", "SIZE", "STATE", "USED", "BACKUP", "NOTE"], rows),
      empty: `There are no persistent volumes${scope === undefined ? "" : ` of ${scope}`}.`,
    };
  });
}

const divergenceTexts = {
  unknown: "but its unreachable machine may still write to it",
  written: "but WRITTEN SINCE: it may have data that no other copy has",
};

function noteOf(volume: Volume): string {
  const { state, retainedBecause, retainedAt = "", operationId, isNearlyFull, lacksBackup, files } = volume;
  const { kind, divergence, isUnsaved, lastVerifiedAt } = volume;
  if (divergence) return `replaced at ${retainedAt.slice(0, 19)}Z, ${divergenceTexts[divergence]}`;
  const notes = [
    kind && { hostPath: "host path", external: "external volume" }[kind],
    isUnsaved && "not saved",
    retainedBecause === "unfinished" && "incomplete copy",
    state === "retained" && retainedBecause === "moved" && `old copy, moved at ${retainedAt.slice(0, 19)}Z`,
    state === "retained" && retainedBecause === "replaced" && `old copy, replaced at ${retainedAt.slice(0, 19)}Z`,
    operationId !== undefined && `operation ${operationId.slice(0, 8)} in progress`,
    files?.state === "uploaded" && "uploaded files",
    files?.state === "written" && "uploaded files, changed by a task",
    isNearlyFull && ((volume.usedMiB ?? 0) >= (volume.sizeMiB ?? Infinity) ? "full" : "nearly full"),
    lacksBackup && (volume.isBackupUnknown ? "cannot read the backup repository" : "no recent backup"),
    lastVerifiedAt && `verified ${agoText(lastVerifiedAt, Date.now())}`,
  ];
  return notes.filter(Boolean).join("; ");
}

export async function resizeVolume(target: string, size: string, options: Options): Promise<void> {
  const sizeMiB = /^(none|unlimited)$/i.test(size) ? undefined : parseSizeMiB(size);
  const all = await requireVolumes(options.marathon);
  const isTarget = (id: string | undefined): boolean => id === target || id === `/${target}`;
  const mounted = all.filter(
    (one) => ["in-use", "suspended"].includes(one.state) && [one.name ?? one.appId, ...(one.usedBy ?? [])].some(isTarget),
  );
  // The instances of an app share one definition.
  const choices = [...new Map(mounted.map((one) => [one.name ?? one.containerPath, one])).values()];
  if (choices.length > 1)
    throw new CommandError(
      `${target} has ${choices.length} volumes. Name one by its ID:\n  ${choices.map(volumeText).join("\n  ")}`,
    );
  const volume = choices[0] ?? volumeNamed(target, all);
  if (!options.force) {
    const dryRun = marathonAt(options.marathon).write<Plan>("PUT", `/v2/volumes/${volume.id}/size`, {
      query: { dryRun: true },
      body: { sizeMiB },
    });
    const plan = (await change(target, dryRun)).body;
    requireConsent(plan, options, planReport(plan));
  }
  const result = await change(
    target,
    marathonAt(options.marathon).volumes.resize(volume.id, sizeMiB, { force: options.force, accept: consentsOf(options) }),
  );
  const id = (volume.usedBy ?? [volume.appId]).find((user) => user.startsWith("/"));
  if (result.deploymentId !== undefined && id !== undefined) await follow(result.deploymentId, { id }, options);
  const after = (await requireVolumes(options.marathon)).find((one) => one.id === volume.id);
  if (options.wait && after?.state === "in-use" && (after.isUnlimited ? undefined : after.sizeMiB) !== sizeMiB)
    throw new CommandError(
      `The definition has the new size, but the volume still has ${sizeText(after)}. Run "mesolite explain ${id ?? target}" to see why`,
    );
  const limit = sizeMiB === undefined ? "no limit" : `${sizeMiB} MiB`;
  await print(`Set the size to ${limit}. Change it in your file too, because "mesolite apply" uses the file's size\n`);
}

/** A number without a unit means MiB, as in a definition. */
function parseSizeMiB(text: string): number {
  const [, amount, unit = "m"] = /^(\d{1,9}(?:\.\d+)?) ?(?:([mgt])i?b?)?$/.exec(text.toLowerCase()) ?? [];
  const sizeMiB = Math.ceil(Number(amount) * 1024 ** "mgt".indexOf(unit));
  if (!(sizeMiB > 0)) throw new CommandError(`Expected a size such as 500MB or 20GB, or "none", got "${text}"`);
  return sizeMiB;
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
  const all = await requireVolumes(marathon, "/", true);
  const volumes = [...new Set(names.map((name) => volumeNamed(name, all)))];
  const request = ({ id, appId }: Volume, dryRun?: true): Promise<unknown> =>
    change(appId, marathonAt(marathon).volumes.remove(id, { dryRun }));
  for (const volume of volumes) await request(volume, true);
  for (const volume of volumes)
    await print(
      `${volume.appId}: deleting ${volumeText(volume)}${volume.divergence ? `, ${noteOf(volume)}` : ""}\n`,
      process.stderr,
    );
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
    await print(
      volume.kind
        ? `${volume.appId} may start without the data of ${volume.containerPath}\n`
        : `Volume ${volume.id} ${isPending(volume) ? `will be deleted when ${machineName(volume.host)} offers it` : "is deleted"}\n`,
    );
}

function volumeNamed(name: string, volumes: readonly Volume[]): Volume {
  const isOldCopy = ({ retainedBecause }: Volume): boolean =>
    retainedBecause === "moved" || retainedBecause === "replaced" || retainedBecause === "unfinished";
  const named = volumes.find((one) => one.name === name && one.state !== "deleting" && !isOldCopy(one));
  if (named) return named;
  const isPrefix = (id: string): boolean => name.length >= minPrefixLength && id.startsWith(name);
  const [found, ...others] = volumes.filter(({ id, persistenceId }) => persistenceId === name || id === name || isPrefix(id));
  if (!found) throw new CommandError(`Volume ${name} not found. Run "mesolite volumes" to list volume IDs.`);
  if (others.length > 0) throw new CommandError(`${others.length + 1} volume IDs begin with ${name}. Specify the full ID.`);
  return found;
}
