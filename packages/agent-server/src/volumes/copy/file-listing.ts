/**
 * Finds the files that may have changed between two passes of a copy. rsync compares only size and modification time, which a program
 * can keep. A listing has each file's inode and ctime, which it cannot keep. Every record ends with a null byte.
 */
import { randomBytes } from "node:crypto";
import { open } from "node:fs/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { releaseBuffers } from "../release-buffers.ts";
import { runConfined, volumeMount, volumeName } from "../run-confined.ts";
import { TransferError } from "../transfer-context.ts";
import { exitError } from "../volume-scripts.ts";
import { recentSeconds, tracksMappedWrites } from "./change-tracking.ts";

export interface ListingTotals {
  diskBytes: number;
  fileBytes: number;
  holeBytes: number;
}

const maxRecordLength = 65_536;

/** Lists a volume. The last record is `end`, or `error MESSAGE`. */
export async function* listFiles(path: string, isFinal: boolean, signal: AbortSignal): AsyncGenerator<Buffer> {
  try {
    const isTracked = await tracksMappedWrites(path);
    const isUncertain = isTracked ? `-newerct @${(Date.now() / 1000 - recentSeconds).toFixed(3)}` : "-true";
    const record = (version: string): string => `-printf '%b %n %s ${version} %p\\0'`;
    const find = `find . ! -type f -printf '%b 1 0 \\0' -o ${isUncertain} ${record(randomBytes(8).toString("hex"))} -o ${record("%i:%C@")}`;
    // A write to a mapped page that is already dirty leaves no trace, so a live pass cleans all pages before it reads them. Files
    // that vanish make find fail, which is harmless then: a file that is not listed counts as changed in the next pass.
    const script = `cd ${volumeMount} && ${isFinal ? find : `{ ${find} 2> /dev/null; sync -f .; }`}`;
    const { child, exited } = runConfined({ program: "sh", args: ["-c", script], volumes: [{ name: volumeName, path }], signal });
    yield* child.stdout;
    const exit = await exited;
    if (exit.code !== 0) throw exitError("read the volume", exit);
    yield Buffer.from("end\0");
  } catch (error) {
    signal.throwIfAborted();
    yield Buffer.from(`\0error ${errorMessage(error)}\0`);
  }
}

/** Saves the regular files of a listing as `SIZE VERSION PATH`. */
export async function saveListing(listing: AsyncIterable<Buffer>, file: string): Promise<ListingTotals> {
  const totals = { diskBytes: 0, fileBytes: 0, holeBytes: 0 };
  const handle = await open(file, "w");
  let rest = "";
  try {
    for await (const chunk of listing) {
      // Latin-1 preserves names that are not valid UTF-8.
      const records = (rest + chunk.toString("latin1")).split("\0");
      releaseBuffers(chunk);
      rest = records.pop() ?? "";
      if (rest.length > maxRecordLength) throw new TransferError("Cannot copy the volume: it contains a path that is too long");
      await handle.appendFile(records.map((record) => addRecord(record, totals)).join(""), "latin1");
      if (records.at(-1) === "end") return totals;
    }
  } finally {
    await handle.close();
  }
  throw new TransferError("The connection to the source agent was lost", true);
}

function addRecord(record: string, totals: ListingTotals): string {
  if (record.startsWith("error ")) throw new TransferError(Buffer.from(record.slice(6, 1000), "latin1").toString());
  const [, blocks = 0, links = 1, size = 0, file] = /^(\d{1,19}) ([1-9]\d*) (\d{1,19}) (.*)$/s.exec(record) ?? [];
  const diskBytes = Number(blocks) * 512;
  totals.diskBytes += diskBytes / Number(links);
  totals.fileBytes += Number(size) / Number(links);
  totals.holeBytes += Math.max(0, Number(size) - diskBytes);
  return file ? `${size} ${file}\0` : "";
}
