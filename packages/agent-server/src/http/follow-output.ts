import { setTimeout as sleep } from "node:timers/promises";
import { deletedText, type LogStream, logStreams } from "@mesolite/base";
import type { SessionOutput } from "@mesolite/containers";
import { attachedFiles, type ContinuousFile, maxReadBytes } from "@mesolite/net";

const pollIntervalMs = 100;
/** The number of bytes to read from one stream before switching to the other. */
const maxTurnBytes = 16 * maxReadBytes;

/**
 * Yields what a container writes to its log files from now on, across log rotations. A slow reader does not slow the container
 * down. If output is rotated away before it is read, the reader gets a line on stderr that reports the missed bytes.
 * @param ended a signal that is aborted when the container has exited. Output written before the exit is still yielded
 */
export async function* followOutput(sandboxDir: string, ended: AbortSignal): AsyncGenerator<SessionOutput> {
  const files = attachedFiles();
  files.attach("/", sandboxDir);
  const offsets: Partial<Record<LogStream, number>> = {};
  for (let isLast = false; !isLast;) {
    isLast = ended.aborted;
    let hasMore = false;
    const opened: Partial<Record<LogStream, ContinuousFile | undefined>> = {};
    try {
      // Open stderr before stdout. Each file is read only up to the size that it had when it was opened. This order therefore
      // ensures that a stderr line is never sent before a stdout line that was written earlier.
      for (const stream of logStreams.toReversed()) opened[stream] = await files.openContinuous(`/${stream}`);
      for (const stream of logStreams) {
        let at = (offsets[stream] ??= opened[stream]?.size ?? 0);
        for await (const { offset, bytes } of opened[stream]?.chunks(at, maxTurnBytes) ?? []) {
          if (offset > at) yield { stream: "stderr", bytes: Buffer.from(`mesolite: ${deletedText(offset - at, stream)}\n`) };
          yield { stream, bytes };
          at = offsets[stream] = offset + bytes.length;
          hasMore = true;
        }
      }
    } finally {
      for (const file of Object.values(opened)) await file?.close();
    }
    if (hasMore) isLast = false;
    else if (!isLast) await sleep(pollIntervalMs, undefined, { signal: ended, ref: false }).catch(() => undefined);
  }
}
