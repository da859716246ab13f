// oxlint-disable-next-line no-restricted-imports -- This is its replacement.
import { pipeline, type Readable, type Writable } from "node:stream";

/**
 * A `pipeline` for destinations that may already be closed, such as the response to a client that has disconnected. Node.js then
 * throws, and leaves the other streams open.
 * @param onEnd called when all data is written, or when a failure has destroyed all streams
 */
export function pipeStreams(streams: readonly [Readable, ...Writable[]], onEnd: (error: Error | null) => void = () => {}): void {
  try {
    pipeline(streams, onEnd);
  } catch (error) {
    for (const stream of streams) stream.on("error", () => {}).destroy();
    process.nextTick(onEnd, error);
  }
}
