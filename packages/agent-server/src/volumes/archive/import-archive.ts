/**
 * Extracts an untrusted tar file as root. The files first go to a directory that only the agent can enter, because a task could
 * otherwise run a set-user-ID program from the archive before its mode is corrected.
 */
import { randomUUID } from "node:crypto";
import { chown, stat } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { addAbortSignal, PassThrough, pipeline, Readable, type Writable } from "node:stream";
import { createGunzip } from "node:zlib";
import { bytesText, errorMessage, oneLine } from "@mesolite/base";
import { isAccessGroup, restrictVolume } from "@mesolite/containers";
import { requireSpace } from "../free-space.ts";
import { releaseBuffers } from "../release-buffers.ts";
import { requireProgram, runConfined, volumeMount, volumeName } from "../run-confined.ts";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { exitError, runScript } from "../volume-scripts.ts";

/** Other extended attributes grant privileges, such as file capabilities. */
const tarArgs = "--extract --file=- --block-number --numeric-owner --same-permissions --acls --xattrs '--xattrs-include=user.*'";
/** tar reads each extended header into memory, and remembers directories and links until the end. */
const maxTarMemoryKiB = 2 ** 20;
const otherFormats = { zstd: /^28b52ffd/, xz: /^fd377a585a00/, bzip2: /^425a683.3141/, zip: /^504b0304/ };
/** Allows for headers while the archive arrives. The exact size is checked after the extraction. */
const overheadBytes = 64 * 2 ** 20;
const truncated = "The archive is incomplete: it ends before its end-of-archive marker. Create or download it again";

export async function importArchive(
  request: IncomingMessage,
  path: string,
  maxBytes: number | undefined,
  context: TransferContext,
): Promise<void> {
  const { signal } = context;
  const limit = maxBytes ?? Infinity;
  const totalBytes = Number(request.headers["content-length"]) || undefined;
  await requireSpace(path, totalBytes ?? 0, context);
  const staging = `.import-${randomUUID()}`;
  // A failure must not destroy the request, whose response carries the error message.
  const body = addAbortSignal(signal, request.pipe(new PassThrough())).on("error", () => {});
  let doneBytes = 0;
  const onData = (chunk: Buffer): void => context.progress((doneBytes += chunk.length), totalBytes);
  request.on("data", onData);
  await extract(body, path, staging, limit, signal).finally(() => request.off("data", onData).unpipe(body));

  const inspect = `cd ${staging}/files; du -sB1 .; find . '(' -type b -o -type c ')' -print -quit`;
  const [size = "", device] = (await runScript("check the archive", inspect, path, signal)).split("\n");
  if (device)
    throw new TransferError(`The archive contains the device file ${oneLine(device, 200)}. Create it again without device files`);
  if (Number.parseInt(size) > limit) throw tooLarge(limit);
  // The links put the files in place without a copy, and `cp` also gives the volume the attributes of the archive's root.
  const install = `find ${staging} -type f -perm /6000 -execdir chmod ug-s {} +
    cp --archive --link --no-target-directory ${staging}/files .
    touch --reference=. /time
    find ${staging} -type d ! -writable -exec chmod u+rwx {} ';'
    rm -rf ${staging}
    touch --reference=/time .`;
  await runScript("import the archive", install, path, signal);
  // Containers join the access group of their volume, so an archive must not be able to name that of another volume.
  if (isAccessGroup((await stat(path)).gid)) await chown(path, -1, 0);
  restrictVolume(path);
}

async function extract(body: Readable, path: string, staging: string, maxBytes: number, signal: AbortSignal): Promise<void> {
  const script = `cd ${volumeMount}; mkdir -m 700 ${staging} ${staging}/files; ulimit -v ${maxTarMemoryKiB}
    exec "$0" ${tarArgs} --delay-directory-restore --warning=no-unknown-keyword --warning=no-timestamp --directory=${staging}/files`;
  const volumes = [{ name: volumeName, path, isWritable: true }];
  const { child, exited } = runConfined({ program: "sh", args: ["-ec", script, requireProgram("tar")], volumes, signal });
  let output = "";
  child.stdout.setEncoding("latin1").on("data", (text: string) => (output = (output + text).slice(-200)));
  const finish = async (): Promise<void> => {
    const exit = await exited;
    if (exit.stderr.includes("Unexpected EOF")) throw new TransferError(truncated);
    if (exit.code !== 0) throw exitError("import the archive", exit);
    // tar reports no error if the archive is cut off between two files.
    if (!output.includes("** Block of NULs **")) throw new TransferError(truncated);
  };
  let [bytes, trailingBytes] = [0, 0];
  try {
    for await (const chunk of decompress(body)) {
      if ((bytes += chunk.length) > maxBytes * 1.5 + overheadBytes) throw tooLarge(maxBytes);
      releaseBuffers(chunk);
      if (await write(child.stdin, chunk)) continue;
      await finish();
      // The rest is padding. It is read because gzip has its checksum at the end.
      if ((trailingBytes += chunk.length) > overheadBytes)
        throw new TransferError("The file continues after the end of the archive");
    }
  } finally {
    child.stdin.end();
    await exited;
  }
  await finish();
}

/** @returns false if the program has stopped reading */
function write(stream: Writable, chunk: Buffer): Promise<boolean> {
  return new Promise((resolve) => stream.write(chunk, (error) => resolve(!error)));
}

async function* decompress(body: Readable): AsyncGenerator<Buffer> {
  let head = Buffer.alloc(0);
  for await (const chunk of body.iterator({ destroyOnReturn: false })) {
    head = Buffer.concat([head, chunk as Buffer]);
    if (head.length >= 6) break;
  }
  if (head.length === 0) throw new TransferError("The archive is empty");
  const magic = head.toString("hex", 0, 6);
  for (const [format, pattern] of Object.entries(otherFormats))
    if (pattern.test(magic))
      throw new TransferError(`The file is compressed with ${format}. Import a plain or gzip-compressed tar file`);
  const whole = (async function* (): AsyncGenerator<Buffer> {
    yield head;
    yield* body;
  })();
  if (!magic.startsWith("1f8b")) return yield* whole;
  try {
    yield* pipeline(Readable.from(whole), createGunzip({ chunkSize: 65_536 }), () => {});
  } catch (error) {
    throw new TransferError(`The gzip file is incomplete or damaged: ${errorMessage(error)}`);
  }
}

function tooLarge(maxBytes: number): TransferError {
  return new TransferError(
    `The archive does not fit in the volume's ${bytesText(maxBytes)}. Enlarge the volume with: mesolite volumes resize`,
  );
}
