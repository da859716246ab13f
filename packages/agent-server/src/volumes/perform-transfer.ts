import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage, type Transfer, type TransferRequest, unreachable, type VolumeLocation } from "@mesolite/base";
import type { HttpRequest } from "@mesolite/net";
import { exportArchive } from "./archive/export-archive.ts";
import { importArchive } from "./archive/import-archive.ts";
import { restorableBackup } from "./backup/restorable-backup.ts";
import { sendFromBackup, verifyBackup } from "./backup/read-backup.ts";
import { restoreInto, restoreVolumes } from "./backup/restore-volumes.ts";
import { withStableView } from "./backup/stable-view.ts";
import { copyVolumes } from "./copy/copy-volumes.ts";
import { requireSpace } from "./free-space.ts";
import { restoreHostPath } from "./host-restore.ts";
import { type LocalVolume, type TransferContext, TransferError } from "./transfer-context.ts";
import type { VolumeGuard } from "./volume-guard.ts";
import { emptyVolume, syncVolume } from "./volume-scripts.ts";

interface TransferParts {
  readonly guard: VolumeGuard;
  readonly agentId: string | undefined;
  /** The request that carries the archive of an import or export. */
  readonly content: Promise<HttpRequest>;
  readonly abort: AbortController;
}

const spacePollIntervalMs = 100;
const creationPollIntervalMs = 20;
const creationTimeoutMs = 10_000;

/** Returns the volumes that a transfer writes to. */
export function targetsOf(transfer: Transfer): readonly VolumeLocation[] {
  if (transfer.kind === "import") return [transfer.to];
  if (transfer.kind === "hostRestore") return [{ role: "", persistenceId: transfer.path }];
  return transfer.kind === "copy" || transfer.kind === "restore" ? transfer.volumes.map(({ to }) => to) : [];
}

/** @returns the snapshot ID of a backup */
export async function performTransfer(
  { transfer, repository, source, pullConfig }: TransferRequest,
  context: TransferContext,
  parts: TransferParts,
): Promise<string | undefined> {
  const fill = (write: () => Promise<void>): Promise<undefined> => fillTargets(transfer, context, parts, write);
  switch (transfer.kind) {
    case "copy": {
      const isLocal = transfer.sourceAgentId === parts.agentId;
      if (!isLocal && !source) throw new TransferError("The request has no address and no grant for the source agent");
      return fill(() => copyVolumes(transfer, isLocal ? undefined : source, parts.guard, context));
    }
    case "backup":
      return restorableBackup(transfer, repository!, context);
    case "restore":
      return fill(() => restoreVolumes(transfer, repository!, context));
    case "import":
      return fill(async () =>
        importArchive((await parts.content).raw, context.volume(transfer.to).path, transfer.maxBytes, context),
      );
    case "export": {
      const { hooks, maxPauseMs } = transfer;
      const volumes = [context.volume(transfer.from)];
      const { response } = await parts.content;
      const tail = await withStableView(context, { volumes, hooks, maxPauseMs }, ([path]) =>
        exportArchive(path!, response, maxPauseMs === 0, context),
      );
      response.write(tail);
      return undefined;
    }
    case "hostRestore":
      await restoreHostPath(transfer, context, (path) =>
        watchingSpace([path], context, parts, () => restoreInto([{ ...transfer, path }], repository!, context)),
      );
      return undefined;
    case "verify":
      return watchingSpace([await context.scratch()], context, parts, () => verifyBackup(transfer, repository!, context));
    case "download": {
      const { response } = await parts.content;
      return watchingSpace([await context.scratch()], context, parts, () =>
        sendFromBackup(transfer, repository!, response, context),
      );
    }
    case "pull": {
      const image = await context.containerizer.prepareImage?.({ ...transfer, pullConfig }, context.signal);
      if (image?.ok === false)
        throw new TransferError(`${hostname()} cannot get the image, so no task was stopped: ${image.error}`);
      return undefined;
    }
    default:
      return unreachable(transfer);
  }
}

async function fillTargets(
  transfer: Transfer,
  context: TransferContext,
  { guard, abort }: TransferParts,
  write: () => Promise<void>,
): Promise<undefined> {
  const volumes = await waitForVolumes(targetsOf(transfer), context);
  if (new Set(volumes.map(({ path }) => path)).size < volumes.length) throw new TransferError("The request fills a volume twice");
  const isCopy = transfer.kind === "copy";
  await guard.fill(volumes, contentOf(transfer), isCopy && transfer.isFinal, async () => {
    // A copy continues where the previous pass ended, and synchronizes the volumes itself.
    for (const { path } of isCopy ? [] : volumes) await emptyVolume(path, context.signal);
    await watchingSpace(
      volumes.map(({ path }) => path),
      context,
      { abort },
      write,
    );
    for (const { path } of isCopy ? [] : volumes) await syncVolume(path, context.signal);
    return !isCopy || transfer.isFinal;
  });
  return undefined;
}

/** Aborts the transfer before `write` has filled a disk. */
async function watchingSpace(
  paths: readonly string[],
  context: TransferContext,
  { abort }: Pick<TransferParts, "abort">,
  write: () => Promise<void>,
): Promise<undefined> {
  const checkSpace = (): Promise<unknown> => Promise.all(paths.map((path) => requireSpace(path, 0, context)));
  const timer = setInterval(() => void checkSpace().catch((error: unknown) => abort.abort(error)), spacePollIntervalMs);
  await write().finally(() => clearInterval(timer));
  return undefined;
}

/** The request may overtake the operation that creates a volume, or the commit after which its directory is made. */
async function waitForVolumes(locations: readonly VolumeLocation[], context: TransferContext): Promise<readonly LocalVolume[]> {
  for (let waitedMs = 0; ; waitedMs += creationPollIntervalMs) {
    try {
      return locations.map((location) => context.volume(location));
    } catch (error) {
      if (waitedMs >= creationTimeoutMs) throw new TransferError(errorMessage(error), true);
    }
    await sleep(creationPollIntervalMs, undefined, { signal: context.signal });
  }
}

function contentOf(transfer: Transfer): string {
  if (transfer.kind === "copy") return `copy ${transfer.volumes.map(({ from }) => from.persistenceId).join()}`;
  if (transfer.kind === "restore")
    return `restore ${transfer.volumes.map(({ snapshotId, name }) => `${snapshotId}/${name}`).join()}`;
  return transfer.kind;
}
