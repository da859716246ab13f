/** Streams a volume to and from a local tar file. */
import { existsSync } from "node:fs";
import { open } from "node:fs/promises";
import { join, posix } from "node:path";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { VolumeOperation, VolumeOperationRequest } from "@mesolite/api";
import { must } from "@mesolite/base";
import { failOnFile } from "../artifact/artifacts-api.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { transferTimeoutMs, uploadStream } from "../cluster/upload.ts";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";
import { saveDownload } from "../terminal/save-download.ts";
import { backupText, followOperations, type OperationOptions, resultText, startOperations, volumeRequest } from "./operations.ts";

export async function exportVolume(target: string, given: string | undefined, options: OperationOptions): Promise<void> {
  const file = given ?? (process.stdout.isTTY ? "." : "-");
  if (file === "-" && process.stdout.isTTY) throw new CommandError("A tar file cannot be written to a terminal. Name a file");
  await download({ kind: "export", target }, file, options);
}

/** Saves the content of an export, or a file or directory of a backup. */
export async function download(request: VolumeOperationRequest, file: string, options: OperationOptions): Promise<void> {
  const operation = must((await startOperations(request, options))[0], "the operation");
  if (operation.backup) await print(`Reading ${backupText(operation.backup)}\n`, process.stderr);
  await withContent(operation, options, async (path, finished) => {
    const { body, headers } = await marathonAt(options.marathon, transferTimeoutMs).connection.open("GET", path);
    // The file gets its name only after Marathon has confirmed that it is complete.
    async function* confirmed(): AsyncGenerator<Uint8Array> {
      yield* body;
      await finished;
    }
    process.umask(0o077);
    const base = posix.basename(request.path ?? "") || operation.target.replace(/^\//, "").replaceAll("/", "_");
    const name = headers["content-type"] === "application/octet-stream" ? base : `${base}.tar`;
    if (request.path !== undefined && existsSync(join(file, name)))
      throw new CommandError(`${join(file, name)} exists. To replace it, name it as the last argument`);
    await saveDownload(confirmed(), file, name);
  });
}

export async function importVolume(target: string, file: string, options: OperationOptions): Promise<void> {
  const content = await openArchive(file).catch(failOnFile);
  try {
    const [operation] = await startOperations({ kind: "import", target, skipMigrations: options.skipMigrations }, options);
    if (!operation) return;
    const headers = { "Content-Type": "application/x-tar" };
    const openBody = (): Readable => {
      if (content.readableDidRead) throw new Error("the upload was interrupted");
      return content;
    };
    const finished = await withContent(operation, options, (path) => uploadStream(options.marathon, path, openBody, { headers }));
    await print(`${finished.map(resultText).join("\n")}\n`);
  } finally {
    content.destroy();
  }
}

async function openArchive(file: string): Promise<Readable> {
  if (file === "-" && process.stdin.isTTY) throw new CommandError("Name a tar file, or send one to standard input");
  if (file === "-") return process.stdin;
  const handle = await open(file);
  if ((await handle.stat()).isDirectory())
    throw new CommandError(`${file} is a directory. Use: tar -C ${file} -cf - . | mesolite volumes import VOLUME - --yes`);
  return handle.createReadStream();
}

/** Waits until the operation accepts its content, transfers it, and waits for the result. */
async function withContent(
  operation: VolumeOperation,
  options: OperationOptions,
  transfer: (path: string, finished: Promise<unknown>) => Promise<void>,
): Promise<readonly VolumeOperation[]> {
  const { volumeOperations } = marathonAt(options.marathon);
  const cancel = (): Promise<unknown> => bestEffort(volumeOperations.cancel(operation.id));
  process.once("SIGINT", () => void cancel().finally(() => process.kill(process.pid, "SIGINT")));
  const finished = followOperations(await followOperations([operation], options, ({ step }) => step === "copying"), options);
  finished.catch(() => {});
  try {
    await volumeRequest(transfer(`/v2/volume-operations/${operation.id}/content`, finished)).catch(failOnFile);
  } catch (error) {
    // The agent knows why it closed the connection, and needs a moment to report it.
    await Promise.race([finished, sleep(2_000)]);
    await cancel();
    throw error;
  }
  return finished;
}
