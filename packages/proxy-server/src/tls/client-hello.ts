/**
 * Finds out before a handshake which server name (SNI) the client sends. Node.js adds the certificate from `SNICallback` to the
 * server's default certificate instead of replacing it. If their key types differ, OpenSSL may then choose the default certificate.
 * A server that handles SNI must therefore have no default certificate, and clients without SNI need another server.
 */
import type { Socket } from "node:net";
import { peek } from "../peek.ts";

const recordHeaderBytes = 5;
const handshakeRecord = 22;
const serverNameExtension = 0;

/**
 * Waits for the first TLS record, and leaves it in the socket's buffer. The socket is destroyed if the record does not arrive in
 * time. A record has at most 64 KiB.
 */
export function peekServerName(
  socket: Socket,
  timeoutMs: number,
  onResult: (result: "named" | "unnamed" | "failed", name?: string) => void,
): void {
  peek(socket, timeoutMs, recordBytes, (bytes) => {
    if (!bytes) return onResult("failed");
    const name = serverNameOf(bytes);
    onResult(name === "" ? "unnamed" : "named", name);
  });
}

function recordBytes(bytes: Buffer): number {
  return recordHeaderBytes + (bytes.length >= recordHeaderBytes && bytes[0] === handshakeRecord ? bytes.readUInt16BE(3) : 0);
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
