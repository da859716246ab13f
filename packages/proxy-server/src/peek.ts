import type { Socket } from "node:net";

/** Each chunk costs far more memory than its bytes, so data that arrives byte by byte is joined. */
const maxChunks = 64;

/**
 * Waits for the first bytes of a connection, and leaves them in the buffer of the paused socket. If they do not arrive in time, the
 * socket is destroyed.
 * @param neededBytes returns how many bytes are needed in total, as far as the received ones show
 * @param onResult receives undefined if the connection has closed
 */
export function peek(
  socket: Socket,
  timeoutMs: number,
  neededBytes: (bytes: Buffer) => number,
  onResult: (bytes: Buffer | undefined) => void,
): void {
  const destroy = (): void => void socket.destroy();
  const timer = setTimeout(destroy, timeoutMs);
  const onClose = (): void => {
    clearTimeout(timer);
    onResult(undefined);
  };
  const chunks: Buffer[] = [];
  let missingBytes = 1;
  const onData = (chunk: Buffer): void => {
    if (chunks.push(chunk) > maxChunks) chunks.push(Buffer.concat(chunks.splice(0)));
    missingBytes -= chunk.length;
    if (missingBytes > 0) return;
    const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    missingBytes = neededBytes(bytes) - bytes.length;
    if (missingBytes > 0) return;
    clearTimeout(timer);
    socket.pause().off("data", onData).off("end", destroy).off("close", onClose).unshift(bytes);
    onResult(bytes);
  };
  socket.on("data", onData).on("end", destroy).on("close", onClose).resume();
}
