import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import { errorMessage } from "@mesolite/base/error-message";
import { summarizeArchive, maxArchiveBytes } from "@mesolite/member-server";
import { CommandError } from "../report.ts";

/** Reads and verifies a backup. The file may be a pipe, so its size is not known in advance. @throws CommandError */
export async function readArchive(file: string): Promise<Buffer> {
  try {
    const archive = await buffer(createReadStream(file, { end: maxArchiveBytes, highWaterMark: 2 ** 20 }));
    if (archive.length > maxArchiveBytes) throw new Error("The file is too large to be a backup");
    await summarizeArchive(archive);
    return archive;
  } catch (error) {
    throw new CommandError(`Cannot read the backup ${file}: ${errorMessage(error)}. Nothing was changed`);
  }
}
