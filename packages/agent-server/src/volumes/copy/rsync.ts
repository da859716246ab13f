import { createReadStream } from "node:fs";
import type { Duplex, Readable, Writable } from "node:stream";
import { pipeStreams } from "@mesolite/net";
import { requireProgram, runConfined, volumeMount, volumeName } from "../run-confined.ts";
import { exitError, isDiskFull } from "../volume-scripts.ts";
import type { CopySource } from "./copy-source.ts";
import { forward } from "./tunnel.ts";

interface RsyncRun {
  readonly source: CopySource;
  readonly path: string;
  readonly args: readonly string[];
  /** A file with the paths to copy, separated by null bytes. */
  readonly filesFrom?: string;
  /** Whether the source has stopped changing, so that every error counts. */
  readonly isFinal: boolean;
  readonly signal: AbortSignal;
  readonly onProgress?: (bytes: number) => void;
}

interface RsyncResult {
  readonly hasCopiedFiles: boolean;
  /** Whether a live pass skipped files that it could not read. */
  readonly isPartial: boolean;
}

/** With `--inplace`, updating a large file needs no space for a second copy. Times are compared to the nanosecond. */
const commonArgs = ["--archive", "--acls", "--xattrs", "--numeric-ids", "--inplace", "--modify-window=-1"];
/** A "remote shell" that connects rsync to file descriptor 3. */
const bridge = ["--blocking-io", "--rsh=sh -c 'exec 4<&0; cat <&4 >&3 & exec cat <&3 4<&-'"];
const exitCodes = { partial: 23, vanished: 24 };
/** The exit codes for a lost connection or a signal. */
const retryableCodes: ReadonlySet<number | undefined> = new Set([undefined, 5, 10, 12, 20, 30, 35]);

/** Copies from the source into the directory `path`. */
export async function runRsync({ source, path, args, filesFrom, isFinal, signal, onProgress }: RsyncRun): Promise<RsyncResult> {
  const tunnel = "connect" in source ? await source.connect(signal) : undefined;
  try {
    const { child, exited } = runConfined({
      program: "rsync",
      args: [
        ...commonArgs,
        ...args,
        ...(filesFrom === undefined ? [] : ["--from0", "--files-from=-", "--no-implied-dirs"]),
        ...(onProgress ? ["--info=progress2", "--no-human-readable"] : ["--out-format=%i"]),
        ...(tunnel ? [...bridge, "source::volume/"] : ["/volumes/source/"]),
        `${volumeMount}/`,
      ],
      volumes: [
        { name: volumeName, path, isWritable: true },
        ...("path" in source ? [{ name: "source", path: source.path }] : []),
      ],
      hasChannel: tunnel !== undefined,
      signal,
    });
    if (tunnel) {
      forward(tunnel, child.stdio[3] as Duplex);
      forward(child.stdio[3] as Duplex, tunnel);
    }
    const listError = new Promise<Error | null>((resolve) =>
      filesFrom === undefined ? resolve(null) : pipeStreams([createReadStream(filesFrom), child.stdin], resolve),
    );
    let hasCopiedFiles = false;
    child.stdout.setEncoding("latin1").on("data", (text: string) => {
      hasCopiedFiles ||= text.includes(">");
      const bytes = [...text.matchAll(/\r *(\d+) +\d+%/g)].at(-1)?.[1];
      if (bytes !== undefined) onProgress?.(Number(bytes));
    });
    const exit = await exited;
    const isPartial = exit.code === exitCodes.partial;
    const isTolerated = !isFinal && (isPartial || exit.code === exitCodes.vanished) && !isDiskFull(exit);
    if (exit.code !== 0 && !isTolerated) {
      const isLost = tunnel !== undefined && retryableCodes.has(exit.code);
      throw exitError(
        isLost ? "copy the volume, because the connection to the source agent was lost" : "copy the volume",
        exit,
        isLost,
      );
    }
    const error = await listError;
    if (error) throw error;
    return { hasCopiedFiles, isPartial };
  } finally {
    tunnel?.destroy();
  }
}

/** Serves a volume to one client. Unlike a plain `rsync --server`, the daemon mode does not trust the client's arguments. */
export async function serveRsync(path: string, input: Readable, output: Writable, signal: AbortSignal): Promise<void> {
  const config = [
    "log file = /dev/null",
    "reverse lookup = no",
    "[volume]",
    `path = ${volumeMount}`,
    "read only = yes",
    "numeric ids = yes",
    "munge symlinks = no",
    ...(process.getuid?.() === 0 ? ["use chroot = yes", "uid = 0", "gid = 0"] : ["use chroot = no"]),
  ];
  const script = 'echo "$1" > /rsyncd.conf; exec "$0" --server --daemon --config=/rsyncd.conf .';
  const args = ["-ec", script, requireProgram("rsync"), config.join("\n")];
  const { child, exited } = runConfined({ program: "sh", args, volumes: [{ name: volumeName, path }], signal });
  forward(input, child.stdin);
  forward(child.stdout, output);
  await exited; // rsync reports its errors to the client.
}
