/** Copies the output of a process container from its two FIFOs. The supervisor keeps them open (launch-script.ts). */
import { closeSync, constants, existsSync, openSync, readSync } from "node:fs";
import { type OnReadOpts, Socket, type SocketConstructorOpts } from "node:net";
import { type LogStream, logStreams } from "@mesolite/base";
import type { LogFiles, OutputSource } from "./output-source.ts";
import type { RotatingFile } from "./rotating-file.ts";

/** The read buffer. All pipes can share it, because the data of each read is written out before the next read starts. */
const buffer = Buffer.allocUnsafe(64 * 1024);
/**
 * The maximum number of reads in one flush, so that a flush finishes even if a process keeps writing. It is enough to empty a
 * pipe, which holds at most 1 MiB by default.
 */
const maxFlushReads = 32;
/**
 * If writing one chunk of a pipe's output takes longer than this, reading from that pipe pauses so that the other pipes are served.
 * A log rotation or a slow disk can make a write this slow.
 */
const maxTurnMs = 1;

/** Returns undefined if no process has the FIFOs open: the container has not started yet, or it has exited. */
export function openPipeOutput(pathOf: (stream: LogStream) => string, files: LogFiles): OutputSource | undefined {
  if (!logStreams.every((stream) => existsSync(pathOf(stream)))) return undefined;
  const open = (stream: LogStream): number => openSync(pathOf(stream), constants.O_RDONLY | constants.O_NONBLOCK);
  const stdout = open("stdout");
  let stderr: number | undefined;
  try {
    // Open stderr last, because the supervisor may exit as soon as stderr has a reader.
    if (copyOnce(stdout, files.stdout) !== "closed") stderr = open("stderr");
  } finally {
    if (stderr === undefined) closeSync(stdout);
  }
  return stderr === undefined ? undefined : copyPipes({ stdout, stderr }, files);
}

function copyPipes(fds: Readonly<Record<LogStream, number>>, files: LogFiles): OutputSource {
  const sockets = { stdout: follow(fds.stdout, files.stdout), stderr: follow(fds.stderr, files.stderr) };
  const drain = (): void => {
    for (const stream of logStreams) {
      if (sockets[stream].destroyed) continue;
      for (let reads = 0; reads < maxFlushReads; reads++) if (copyOnce(fds[stream], files[stream]) !== "copied") break;
    }
  };
  const close = (): void => {
    drain();
    for (const stream of logStreams) sockets[stream].destroy();
  };
  // Only stdout is watched for EOF. The stderr FIFO may have had no writer left when it was opened, and the kernel never reports
  // EOF in that case.
  const ended = new Promise<void>((resolve) => sockets.stdout.once("close", () => resolve())).then(close);
  return { ready: Promise.resolve(), ended, flush: async () => drain(), close };
}

function follow(fd: number, file: RotatingFile): Socket {
  const callback = (length: number): boolean => {
    const startMs = performance.now();
    file.write(buffer.subarray(0, length));
    if (performance.now() - startMs <= maxTurnMs) return true;
    setImmediate(() => socket.resume());
    return false;
  };
  const options: SocketConstructorOpts & { onread: OnReadOpts } = { fd, writable: false, onread: { buffer, callback } };
  const socket = new Socket(options);
  return socket.on("error", () => undefined); // A "close" event follows.
}

function copyOnce(fd: number, file: RotatingFile): "copied" | "empty" | "closed" {
  let length: number;
  try {
    length = readSync(fd, buffer);
  } catch {
    return "empty"; // The read failed with EAGAIN.
  }
  if (length === 0) return "closed";
  file.write(buffer.subarray(0, length));
  return "copied";
}
