/**
 * Copies between a container's files and a tar stream on stdin or stdout, with the credentials of a session in that container. It
 * writes a `CopyReport` to stderr. Descriptor 3 is the container's root directory, and 4 its `cgroup.procs`.
 */
import { readSync, writeFileSync } from "node:fs";
import {
  byteString,
  copiedName,
  fileErrorText,
  type FileNode,
  packTree,
  readTar,
  type TarEntry,
  unpackTree,
  writeTar,
} from "@mesolite/net/archive";
import { containerNode, resolveIn } from "./container-node.ts";
import type { CopyJob } from "./start-copy.ts";

/** The report must fit into an HTTP trailer. */
const maxListed = 5;
const maxMessageLength = 200;
/** Left free for the task and for this process. */
const spareMemoryBytes = 4 * 2 ** 20;
/** An inode, and the rest of the last page. */
const fileOverheadBytes = 5 * 1024;

const job = JSON.parse(process.env["MESOLITE_COPY"] ?? "") as CopyJob;
const skipped: string[] = [];
const counts = { skipped: 0, errors: 0 };
let needsCgroup = job.freeMemoryBytes !== undefined;
let freeMemoryBytes = job.freeMemoryBytes ?? Infinity;
let problem: string | undefined;
try {
  await copy(job);
  if (counts.errors > 0) problem = `${counts.errors} of the files could not be read`;
} catch (error) {
  problem = fileErrorText(error).slice(-maxMessageLength);
}
if (counts.skipped > maxListed) skipped.push(`${counts.skipped - maxListed} more files`);
writeFileSync(2, `\n${JSON.stringify({ error: problem, skipped })}`);

async function copy({ direction, path, paths, keepsOwners, user }: CopyJob): Promise<void> {
  // If an upload fills the container's memory, the kernel should kill this process rather than the task.
  if (needsCgroup) writeFileSync("/proc/self/oom_score_adj", "1000");
  // This happens only now, because the user may be unable to read Node.js and this program.
  if (user) {
    process.setgroups!([...user.groups]);
    process.setgid!(user.gid);
    process.setuid!(user.uid);
  }
  process.umask(0);
  if (direction === "in") {
    const { directory, name } = resolveIn(containerNode(3, chargeMemory), byteString(path));
    return unpackTree(readTar(input()), directory, { name, keepsOwners, needsDirectory: /\/\.?$/.test(path) });
  }
  const entries = paths ? entriesOf(paths) : packTree(nodeAt(path), copiedName(byteString(path)), onSkip);
  for await (const chunk of writeTar(entries)) writeFileSync(1, chunk);
}

function nodeAt(path: string): FileNode {
  const { directory, name } = resolveIn(containerNode(3, chargeMemory), byteString(path));
  return name === undefined ? directory : directory.child(name);
}

function* entriesOf(paths: readonly string[]): Generator<TarEntry> {
  for (const path of paths) yield* packTree(nodeAt(`/${path}`), byteString(path), onSkip);
}

function onSkip(message: string, isError: boolean): void {
  if (isError) counts.errors++;
  if (counts.skipped++ < maxListed) skipped.push(message.slice(-maxMessageLength));
}

/** Files in a tmpfs count against the memory limit of their writer. The memory that this process already has is not moved. */
function chargeMemory(bytes: number): void {
  freeMemoryBytes -= bytes + fileOverheadBytes;
  if (freeMemoryBytes < spareMemoryBytes)
    throw new Error("the destination is a tmpfs, and the file does not fit into the container's memory limit");
  if (needsCgroup) writeFileSync(4, "0");
  needsCgroup = false;
}

function* input(): Generator<Uint8Array> {
  const buffer = Buffer.alloc(256 * 1024);
  for (let length = readSync(0, buffer); length > 0; length = readSync(0, buffer)) yield buffer.subarray(0, length);
}
