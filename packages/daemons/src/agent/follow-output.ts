import { setTimeout as sleep } from "node:timers/promises";
import { deletedText, type LogStream, logStreams } from "@mesolite/base";
import type { SessionOutput } from "@mesolite/containers";
import { attachedFiles, maxReadBytes } from "@mesolite/net";

const pollIntervalMs = 100;
/** After this many bytes of one stream, the other stream gets its turn. */
const maxTurnBytes = 16 * maxReadBytes;

/**
 * Yields what a container writes to its log files from now on, across rotations. A slow reader does not slow the container down. If it
 * falls behind by more than the files keep, it gets a line on stderr about the bytes it missed.
 * @param ended aborted when the container has exited: its output until then is still yielded
 */
export async function* followOutput(sandboxDir: string, ended: AbortSignal): AsyncGenerator<SessionOutput> {
  const files = attachedFiles();
  files.attach("/", sandboxDir);
  const offsets: Partial<Record<LogStream, number>> = {};
  for (let isLast = false; !isLast;) {
    isLast = ended.aborted;
    let hasMore = false;
    for (const stream of logStreams) {
      const file = await files.openContinuous(`/${stream}`);
      try {
        let at = (offsets[stream] ??= file?.size ?? 0);
        for await (const { offset, bytes } of file?.chunks(at, maxTurnBytes) ?? []) {
          if (offset > at) yield { stream: "stderr", bytes: Buffer.from(`mesolite: ${deletedText(offset - at, stream)}\n`) };
          yield { stream, bytes };
          at = offsets[stream] = offset + bytes.length;
          hasMore = true;
        }
      } finally {
        await file?.close();
      }
    }
    if (hasMore) isLast = false;
    else if (!isLast) await sleep(pollIntervalMs, undefined, { signal: ended, ref: false }).catch(() => undefined);
  }
}
