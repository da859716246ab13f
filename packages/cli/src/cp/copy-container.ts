/** Copies to and from the container of a running task. */
import { realpathSync, statSync } from "node:fs";
import { constants } from "node:os";
import { basename, dirname } from "node:path";
import { Readable } from "node:stream";
import type { CopyReport } from "@mesolite/net";
import {
  byteString,
  copiedName,
  fileErrorText,
  type FileNode,
  linuxPath,
  localNode,
  type OnSkip,
  packTree,
  readTar,
  type TarEntry,
  unpackTree,
  writeTar,
} from "@mesolite/net/archive";
import type { Addresses } from "../cluster/addresses.ts";
import type { Task } from "../cluster/task.ts";
import { accessProblemText, remoteTask } from "../exec/remote-task.ts";
import { note } from "../logs/note.ts";
import { CommandError } from "../report.ts";
import { cleanText, print } from "../terminal/print.ts";
import { saveDownload } from "../terminal/save-download.ts";

export interface CopyOptions extends Addresses {
  readonly archive?: true;
}

/** @throws CommandError */
export async function copyToContainer(source: string, task: Task, path: string, options: CopyOptions): Promise<void> {
  const remote = remoteTask(task, options);
  const action = `copy ${source} to ${task.app}:${path}`;
  let errors = 0;
  const onSkip: OnSkip = (message, isError) => {
    note(`skipped ${cleanText(message)}`);
    if (isError) errors++;
  };
  const archive = source === "-" ? process.stdin : Readable.from(pack(source, onSkip), { objectMode: false });
  const outcome = await remote.upload(path, archive, options.archive === true).catch((error: unknown) => {
    throw new CommandError(`Cannot read ${source}: ${fileErrorText(error)}`);
  });
  if (!outcome.ok) throw new CommandError(accessProblemText(task, action, outcome.error));
  if (errors > 0) throw new CommandError(`Cannot ${action}: ${errors} of the files could not be read`);
  await print(`Uploaded ${source === "-" ? "the archive" : source} to ${task.app}:${path}\n`);
}

async function* pack(source: string, onSkip: OnSkip): AsyncGenerator<Buffer> {
  for await (const chunk of writeTar(packTree(nodeAt(source), byteString(copiedName(linuxPath(source))), onSkip)))
    yield Buffer.from(chunk);
}

/** @throws CommandError */
export async function copyFromContainer(task: Task, path: string, destination: string, options: CopyOptions): Promise<void> {
  const action = `copy ${task.app}:${path} to ${destination}`;
  const opened = await remoteTask(task, options).download(path);
  if (!opened.ok) throw new CommandError(accessProblemText(task, `copy ${task.app}:${path}`, opened.error));
  const { chunks, report } = opened.value;
  const check = ({ error, skipped }: CopyReport): void => {
    for (const message of skipped) note(`skipped ${cleanText(message)}`);
    if (error !== undefined) throw new Error(error);
  };
  async function* received(): AsyncGenerator<Uint8Array> {
    try {
      yield* chunks;
    } finally {
      check(await report()); // A complete archive is not read this far, and the report says why this one has ended early.
    }
  }
  // Exiting removes the incomplete file.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  try {
    const saved = await saveEntries(readTar(received()), destination, copiedName(path), options.archive === true);
    check(await report());
    if (saved !== undefined) await print(`Downloaded ${saved}\n`);
  } catch (error) {
    throw new CommandError(`Cannot ${action}: ${cleanText(fileErrorText(error))}`);
  }
}

/** The user chooses the name of the copy, never the archive. Returns its path, unless the destination is a stream. */
export async function saveEntries(
  entries: AsyncGenerator<TarEntry, void>,
  destination: string,
  name: string,
  keepsOwners: boolean,
): Promise<string | undefined> {
  const existing = destination === "-" ? undefined : statSync(destination, { throwIfNoEntry: false });
  if (existing?.isDirectory()) {
    await unpackTree(entries, nodeAt(destination), { name: byteString(name), keepsOwners });
    return name === "." ? destination : `${destination.replace(/\/$/, "")}/${name}`;
  }
  if (destination === "-" || existing?.isFile() === false) {
    await saveDownload(streamOf(entries), destination, name);
    return undefined;
  }
  const real = existing ? realpathSync(destination) : destination;
  const needsDirectory = linuxPath(destination).endsWith("/");
  await unpackTree(entries, nodeAt(dirname(real)), { name: byteString(basename(real)), keepsOwners, needsDirectory });
  return destination;
}

/** Yields the content of a file, or the archive of a directory. */
async function* streamOf(entries: AsyncGenerator<TarEntry, void>): AsyncGenerator<Uint8Array> {
  const { value: first } = await entries.next();
  async function* all(): AsyncGenerator<TarEntry> {
    if (first) yield first;
    yield* entries;
  }
  yield* first && first.type === "file" ? first.content : writeTar(all());
}

function nodeAt(path: string): FileNode {
  return localNode(realpathSync.native(path, "latin1"));
}
