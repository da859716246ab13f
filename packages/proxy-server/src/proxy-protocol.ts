/** Reads versions 1 and 2 of the PROXY protocol, with which a TCP load balancer names the client of a connection. */
import { canonicalAddress } from "./access/addresses.ts";

const signature = Buffer.from("\r\n\r\n\0\r\nQUIT\n", "latin1");
const fixedBytes = 16;
const maxLineBytes = 107;

/** Empty for the load balancer's own connections, such as health checks. */
export interface ProxyHeader {
  readonly address?: string;
  /** The port that the client connected to. */
  readonly port?: number;
}

/** Returns the length of the header, or more than `bytes.length` if it is incomplete. */
export function proxyHeaderBytes(bytes: Buffer): number {
  if (bytes[0] === signature[0]) return fixedBytes + (bytes.length < fixedBytes ? 0 : bytes.readUInt16BE(14));
  return Math.min(bytes.indexOf("\n") + 1 || bytes.length + 1, maxLineBytes);
}

/** Returns undefined if the header is invalid. */
export function parseProxyHeader(header: Buffer): ProxyHeader | undefined {
  if (header.subarray(0, signature.length).equals(signature)) return parseBinary(header);
  const line = header.toString("latin1");
  if (/^PROXY UNKNOWN.*\r\n$/.test(line)) return {};
  const [, source = "", port] = /^PROXY TCP[46] (\S+) \S+ \d{1,5} (\d{1,5})\r\n$/.exec(line) ?? [];
  return named(source, Number(port));
}

function parseBinary(header: Buffer): ProxyHeader | undefined {
  const [command, family] = [header[12], header[13]! >> 4];
  if (command !== 0x21) return command === 0x20 ? {} : undefined;
  if (family !== 1 && family !== 2) return {};
  const addressBytes = family === 1 ? 4 : 16;
  const end = fixedBytes + 2 * addressBytes + 4;
  if (header.length < end) return undefined;
  const source = header.subarray(fixedBytes, fixedBytes + addressBytes);
  return named(
    family === 1 ? source.join(".") : source.toString("hex").replace(/.{4}(?=.)/g, "$&:"),
    header.readUInt16BE(end - 2),
  );
}

function named(source: string, port: number): ProxyHeader | undefined {
  const address = canonicalAddress(source);
  return address === undefined || port > 65_535 ? undefined : { address, port };
}
