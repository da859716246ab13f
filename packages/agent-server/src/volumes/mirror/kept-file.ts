/** The copy of a file that is updated in place from pass to pass. */
import { execFile } from "node:child_process";
import { generateKeySync } from "node:crypto";
import { once } from "node:events";
import { closeSync, constants, fchmodSync, ftruncateSync, openSync, readlinkSync } from "node:fs";
import { copyFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { programBeside } from "@mesolite/base";
import { copySegment, type Segment, segmentBytes } from "./copy-segment.ts";

/** Twice the CPUs, because some threads wait for the disk. Each takes about 10 MB. */
export const maxThreads: number = Math.min(2 * availableParallelism(), 4);
/** Less data does not repay the start of a thread. */
const inlineBytes = 2 ** 20;
const maxCloneRanges = 256;
const key = generateKeySync("aes", { length: 128 });
const idle: Worker[] = [];
const waiting: ((thread: Worker) => void)[] = [];
let threadCount = 0;

export class KeptFile {
  readonly path: string;
  /** The version of the source that was copied last. */
  version: string | undefined;
  /** The last pass that found the file. */
  pass = 0;
  hasAttributes = false;
  readonly #digests: Uint8Array[] = [];
  #size = 0;

  constructor(path: string) {
    this.path = path;
    closeSync(openSync(path, "wx", 0o600));
  }

  /** @param from the open source */
  async update(from: number, size: number, clones: boolean): Promise<void> {
    const to = openSync(this.path, "r+");
    try {
      await (clones ? clone(from, to, size) : this.#copy(from, to, size));
    } finally {
      closeSync(to);
    }
  }

  async #copy(from: number, to: number, size: number): Promise<void> {
    if (size < this.#size) {
      this.#digests.length = Math.floor(size / segmentBytes);
      ftruncateSync(to, this.#digests.length * segmentBytes);
    }
    if (size !== this.#size) ftruncateSync(to, size);
    this.#size = size;
    let next = 0;
    const copyRemaining = async (): Promise<void> => {
      for (let index = next++; index * segmentBytes < size; index = next++) {
        const start = index * segmentBytes;
        const segment = { from, to, start, length: Math.min(segmentBytes, size - start), digests: this.#digests[index], key };
        this.#digests[index] = size <= inlineBytes ? copySegment(segment) : await inThread(segment);
      }
    };
    await Promise.all(Array.from({ length: maxThreads }, copyRemaining));
  }
}

async function inThread(segment: Segment): Promise<Uint8Array> {
  if (idle.length === 0 && threadCount++ < maxThreads)
    idle.push(new Worker(new URL(programBeside(import.meta.url, "segment-program"))));
  const thread = idle.pop() ?? (await new Promise<Worker>((resolve) => waiting.push(resolve)));
  thread.postMessage(segment, []);
  const [digests] = (await once(thread, "message")) as [Uint8Array];
  const successor = waiting.shift();
  if (successor) successor(thread);
  else idle.push(thread);
  return digests;
}

/**
 * Cloning takes time for each extent, and a database has many. XFS skips those that the files already share, but Node.js and cp
 * empty the copy first. xfs_io does not. It clones in ranges, because each call blocks the writers of the file.
 */
async function clone(from: number, to: number, size: number): Promise<void> {
  const [source, target] = [from, to].map((file) => `/proc/${readlinkSync("/proc/self")}/fd/${file}`) as [string, string];
  if (size > segmentBytes) {
    ftruncateSync(to, size);
    const step = Math.ceil(size / maxCloneRanges / segmentBytes) * segmentBytes;
    const args = [];
    // The length 0 stands for the rest of the file.
    for (let at = 0; at < size; at += step) args.push("-c", `reflink -q ${source} ${at} ${at} ${at + step < size ? step : 0}`);
    // Older versions report an error only in their output.
    const output = await promisify(execFile)("xfs_io", [...args, target]).catch(() => undefined);
    if (output?.stderr === "" && output.stdout === "") return;
  }
  await copyFile(source, target, constants.COPYFILE_FICLONE);
  fchmodSync(to, 0o600);
}
