import { Readable } from "node:stream";
import type { SessionOutput } from "./session.ts";

/** The number of chunks buffered for the reader. Each is at most 64 KiB, the size of one read in Node. */
const maxBufferedChunks = 4;

/**
 * Merges stdout and stderr into one stream of labelled chunks, in order of arrival. The merged stream ends when both sources have
 * ended. The sources are paused while the merged stream is not being read.
 */
export function mergedOutput(streams: Readonly<Partial<Record<SessionOutput["stream"], Readable>>>): Readable {
  const sources = Object.values(streams);
  let open = sources.length;
  const merged = new Readable({
    objectMode: true,
    highWaterMark: maxBufferedChunks,
    read: () => {
      for (const source of sources) source.resume();
    },
    destroy: (error, done) => {
      for (const source of sources) source.destroy();
      done(error);
    },
  });
  for (const [stream, source] of Object.entries(streams)) {
    source.on("data", (bytes: Buffer) => {
      if (merged.push({ stream, bytes })) return;
      for (const one of sources) one.pause();
    });
    source.on("error", () => undefined); // A "close" event follows.
    source.on("close", () => {
      if (--open === 0) merged.push(null);
    });
    source.pause();
  }
  return merged;
}
