const chunkBytes = 2 ** 20;

/** Joins the chunks of a body for writing to a file. TLS delivers 16 KiB at a time, and each write waits for the thread pool. */
export async function* largeChunks(body: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let [buffer, filled] = [Buffer.allocUnsafe(chunkBytes), 0];
  for await (const chunk of body) {
    for (let at = 0; at < chunk.length;) {
      const part = chunk.subarray(at, at + chunkBytes - filled);
      buffer.set(part, filled);
      [at, filled] = [at + part.length, filled + part.length];
      if (filled < chunkBytes) continue;
      yield buffer;
      [buffer, filled] = [Buffer.allocUnsafe(chunkBytes), 0];
    }
  }
  if (filled > 0) yield buffer.subarray(0, filled);
}
