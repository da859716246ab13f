import { buffer } from "node:stream/consumers";
import type { RestoreReport } from "@mesolite/api";
import { ClientError, type ClusterClient } from "@mesolite/client";
import { CommandError } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { requireConfirmation } from "../terminal/confirm.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import { timeText } from "./backup.ts";
import { readArchive } from "./read-archive.ts";

export interface RestoreOptions {
  readonly from?: string;
  readonly dryRun?: true;
  readonly yes?: true;
}

export async function restore(client: ClusterClient, file: string | undefined, options: RestoreOptions): Promise<void> {
  const body = (await loadArchive(client, file, options.from)).toString("base64");
  const send = (dryRun: boolean, planId?: string): Promise<RestoreReport> => {
    const request = { body, query: { dryRun, planId }, isReadOnly: dryRun };
    const post = () => client.call("POST /restore", request);
    return withProgress(dryRun ? "Comparing the backup with the cluster" : "Restoring the backup", post);
  };
  const preview = await send(true);
  await print(previewText(preview));
  if (options.dryRun || preview.changes.length === 0) return;
  await requireConfirmation("Restore this backup?", "Nothing was changed.", options);
  // The operator has confirmed only the listed changes, and the cluster may have changed while the question was open.
  const { previousState } = await send(false, options.yes ? undefined : preview.planId).catch((error: unknown) => {
    if (!(error instanceof ClientError) || error.status !== 0 || error.isUnsent) throw error;
    throw new CommandError(`${error.message}. The restore may be incomplete. Run the command again to check and to finish it`);
  });
  await print('Restored the backup. Marathon is starting and stopping tasks to match it; see "mesolite ps".\n');
  if (!previousState) return;
  const { machine, name } = previousState;
  await print(`The previous state is saved on ${machine}. To return to it: mesolite restore --from ${name}\n`);
}

async function loadArchive(client: ClusterClient, file: string | undefined, name: string | undefined): Promise<Buffer> {
  if (name !== undefined && file === undefined)
    return withProgress(`Downloading ${name}`, async () =>
      buffer(await client.download("GET /backups/{name}", { params: { name } })),
    );
  if (file === undefined || name !== undefined)
    throw new CommandError("Specify either FILE or --from NAME. See mesolite restore --help");
  return readArchive(file);
}

function previewText({ createdAtMs, changes, notes }: RestoreReport): string {
  const backup = `the backup of ${timeText(createdAtMs)}`;
  const rows = changes.map(({ action, kind, id, detail = "" }) => [`  ${action}`, kind, id, detail]);
  const summary =
    changes.length === 0
      ? `The cluster already matches ${backup}. There is nothing to restore.\n`
      : `Restoring ${backup} makes these changes:\n${columns(rows)}`;
  return summary + notes.map((note) => `${note}.\n`).join("");
}
