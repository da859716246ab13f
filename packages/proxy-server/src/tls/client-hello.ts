/**
 * Finds out before a handshake which server name (SNI) the client sends. Node.js adds the certificate from `SNICallback` to the
 * server's default certificate instead of replacing it. If their key types differ, OpenSSL may then choose the default certificate.
 * A server that handles SNI must therefore have no default certificate, and clients without SNI need another server.
 */
import type { Socket } from "node:net";

const recordHeaderBytes = 5;
const handshakeRecord = 22;
const serverNameExtension = 0;

/** Each chunk costs far more memory than its bytes, so the chunks of a record that arrives byte by byte are joined. */
const maxChunks = 64;

/**
 * Waits for the first TLS record, and leaves it in the socket's buffer. The socket is destroyed if the record does not arrive in
 * time. A record has at most 64 KiB.
 */
export function peekServerName(
  socket: Socket,
  timeoutMs: number,
  onResult: (result: "named" | "unnamed" | "failed", name?: string) => void,
): void {
  const timer = setTimeout(() => socket.destroy(), timeoutMs);
  const onEnd = (): void => void socket.destroy();
  const onClose = (): void => {
    clearTimeout(timer);
    onResult("failed");
  };
  const chunks: Buffer[] = [];
  let missingBytes = recordHeaderBytes;
  const onData = (chunk: Buffer): void => {
    if (chunks.push(chunk) > maxChunks) chunks.push(Buffer.concat(chunks.splice(0)));
    missingBytes -= chunk.length;
    if (missingBytes > 0) return;
    const bytes = Buffer.concat(chunks);
    missingBytes = bytes[0] === handshakeRecord ? recordHeaderBytes + bytes.readUInt16BE(3) - bytes.length : 0;
    if (missingBytes > 0) return;
    clearTimeout(timer);
    socket.pause().off("data", onData).off("end", onEnd).off("close", onClose).unshift(bytes);
    const name = serverNameOf(bytes);
    onResult(name === "" ? "unnamed" : "named", name);
  };
  socket.on("data", onData).on("end", onEnd).on("close", onClose).resume();
}

/** Returns the name in a ClientHello (RFC 8446, section 4.1.2), "" if it has none, or undefined if this record does not show that. */
function serverNameOf(bytes: Buffer): string | undefined {
  try {
    if (bytes[0] !== handshakeRecord) return "";
    const record = bytes.subarray(0, recordHeaderBytes + bytes.readUInt16BE(3));
    const end = recordHeaderBytes + 4 + record.readUIntBE(recordHeaderBytes + 1, 3);
    let at = recordHeaderBytes + 4 + 2 + 32; // The message header, the version and the random value.
    at += 1 + record.readUInt8(at); // The session ID.
    at += 2 + record.readUInt16BE(at); // The cipher suites.
    at += 1 + record.readUInt8(at); // The compression methods.
    for (at += 2; at < end; at += 4 + record.readUInt16BE(at + 2)) {
      if (record.readUInt16BE(at) !== serverNameExtension) continue;
      const nameEnd = at + 9 + record.readUInt16BE(at + 7);
      return nameEnd > record.length
        ? undefined
        : record
            .toString("latin1", at + 9, nameEnd)
            .toLowerCase()
            .replace(/\.$/, "");
    }
    return "";
  } catch {
    return undefined; // The message is malformed, or continues in another record.
  }
}
