import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { releaseBuffers } from "../release-buffers.ts";
import { runConfined, volumeMount, volumeName } from "../run-confined.ts";
import type { TransferContext } from "../transfer-context.ts";
import { exitError, runScript } from "../volume-scripts.ts";

const tarArgs = ["--create", "--file=-", "--format=posix", "--numeric-owner", "--sparse", "--acls", "--xattrs"];
/** More than the end-of-archive marker and the padding of its record. */
const tailBytes = 12 * 1024;

/**
 * Sends a directory as a tar file, except for its end. tar writes an end-of-archive marker even after an error, and the client must
 * get it only if everything has succeeded.
 * @param allowsChanges whether files may change while they are read
 * @returns the end of the file
 */
export async function exportArchive(
  path: string,
  response: ServerResponse,
  allowsChanges: boolean,
  { signal, progress }: Pick<TransferContext, "signal" | "progress">,
): Promise<Buffer> {
  const estimatedBytes = Number.parseInt(await runScript("measure the volume", "du -sB1 . || :", path, signal)) || 0;
  const args = [...tarArgs, `--directory=${volumeMount}`, "."];
  const { child, exited } = runConfined({ program: "tar", args, volumes: [{ name: volumeName, path }], signal });
  const writeHead = (): unknown => response.headersSent || response.writeHead(200, { "Content-Type": "application/x-tar" });
  let held = Buffer.alloc(0);
  let doneBytes = 0;
  try {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
      doneBytes += chunk.length;
      progress(doneBytes, Math.max(doneBytes, estimatedBytes));
      held = Buffer.concat([held, chunk]);
      releaseBuffers(held);
      if (held.length <= tailBytes) continue;
      writeHead();
      if (!response.write(held.subarray(0, -tailBytes))) await once(response, "drain", { signal });
      held = held.subarray(-tailBytes);
    }
  } finally {
    await exited;
  }
  const exit = await exited;
  if (exit.code !== 0 && !(allowsChanges && exit.code === 1)) throw exitError("export the volume", exit);
  progress(doneBytes, doneBytes);
  writeHead();
  return held;
}
