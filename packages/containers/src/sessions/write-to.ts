import type { Writable } from "node:stream";

/** Resolves when more data can be written, or when the stream has closed. */
export async function writeTo(stream: Writable, bytes: Uint8Array): Promise<void> {
  if (stream.writableEnded || stream.destroyed) return;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      stream.off("close", done);
      resolve();
    };
    stream.once("close", done);
    stream.write(bytes, done);
  });
}
