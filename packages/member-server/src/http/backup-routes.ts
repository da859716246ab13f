import { setImmediate } from "node:timers/promises";
import { type BackupList, backupRequestSchema } from "@mesolite/api";
import { confirmRebuild } from "@mesolite/membership";
import { type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { booleanParameter, readJsonBody, type Routes } from "./route.ts";
import type { MemberContext } from "../member-context.ts";
import type { Daemons } from "../sync/daemons.ts";
import { archivePrefix, maxArchiveBytes } from "../backup/archive.ts";
import { BackupError } from "../backup/backup-error.ts";
import { recoveryPassphrase, signedArchive } from "../backup/encrypted-keys.ts";
import { checkBackup, openBackup, previewRestore, restore } from "../backup/restore.ts";
import { listBackups, readSavedBackup } from "../backup/saved-backups.ts";
import { takeSnapshot } from "../backup/stores.ts";

interface BackupContext extends MemberContext {
  readonly daemons?: Daemons;
  readonly audit?: AuditLog;
}

export const backupRoutes = {
  async createBackup(request, { principal }, context) {
    const { passphrase, from } = await readJsonBody(request, backupRequestSchema);
    const encryptsAll = booleanParameter(request, "encrypt");
    return limited(context, async () => {
      const saved = from === undefined ? undefined : await openBackup(context, await readSavedBackup(context, from));
      if (saved) checkBackup(context, saved);
      context.log.info(`${principal} is downloading a backup with the cluster's keys`);
      return download(await signedArchive(saved ?? (await takeSnapshot(context)), context.keys, passphrase, encryptsAll));
    });
  },
  listBackups: async (_request, _caller, { config, layout }) =>
    jsonResponse({ machine: config.name, directory: layout.backups, backups: await listBackups(layout) } satisfies BackupList),
  async getBackup({ raw, path, params }, _caller, context) {
    context.audit?.recordAction(raw, `GET ${path}`);
    return download(await readSavedBackup(context, params["name"] ?? ""));
  },
  getBackupPassphrase({ raw, path }, { principal }, { keys, log, audit }) {
    audit?.recordAction(raw, `GET ${path}`);
    log.info(`${principal} is reading the recovery passphrase`);
    return jsonResponse({ passphrase: recoveryPassphrase(keys) });
  },
  restoreBackup(request, { principal }, context) {
    const dryRun = booleanParameter(request, "dryRun");
    const planId = request.query.get("planId") ?? undefined;
    return limited(context, async () => {
      const backup = await openBackup(context, await readArchive(request));
      const { daemons } = context;
      const recovery = daemons?.lossRecovery;
      if (!recovery || !(await recovery.hasLoss()))
        return jsonResponse(
          await (dryRun ? previewRestore(context, backup, principal) : restore(context, backup, principal, planId)),
        );
      const report = await recovery.previewRestore(backup);
      if (!dryRun) {
        await daemons.withZooKeeperStopped(() => recovery.restore(backup));
        await recovery.waitForMarathon();
      }
      return jsonResponse(report);
    });
  },
  async confirmRebuild(_request, { principal }, { store, log }) {
    const { rebuilds = [] } = await store.change(confirmRebuild);
    log.info(`${principal} confirmed that this cluster replaces the one from which it was rebuilt`);
    return jsonResponse(rebuilds.at(-1));
  },
} satisfies Routes<BackupContext>;

/** Each of these requests holds a copy of the cluster's state in memory. */
const maxConcurrent = 3;
const inProgress = new WeakMap<MemberContext, number>();

async function limited(context: MemberContext, work: () => Promise<HttpResponse>): Promise<HttpResponse> {
  const add = (count: number): void => void inProgress.set(context, (inProgress.get(context) ?? 0) + count);
  if (inProgress.get(context) === maxConcurrent)
    throw new BackupError("tooManyRequests", `${maxConcurrent} backups or restores are in progress on this master. Retry later`);
  add(1);
  try {
    return await work();
  } finally {
    add(-1);
  }
}

/** The body is the archive, either as it is or in Base64 without line breaks. */
async function readArchive(request: HttpRequest): Promise<Uint8Array> {
  const { buffer, byteOffset, length } = await request.readBody(Math.ceil(maxArchiveBytes / 3) * 4);
  const body = Buffer.from(buffer, byteOffset, length);
  if (body.toString("latin1", 0, archivePrefix.length) === archivePrefix) return body;
  let decodedBytes = 0;
  for (let at = 0; at < length; at += 2 ** 20) {
    decodedBytes += body.write(body.toString("latin1", at, at + 2 ** 20), decodedBytes, "base64");
    await setImmediate();
  }
  return body.subarray(0, decodedBytes);
}

function download(body: Uint8Array): HttpResponse {
  return { status: 200, contentType: "application/octet-stream", body };
}
