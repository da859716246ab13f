import { createReadStream } from "node:fs";
import { SocketAddress } from "node:net";
import { endianness } from "node:os";

export interface TcpListener {
  /** `0.0.0.0` or `::` for all addresses. */
  readonly address: string;
  readonly port: number;
  readonly inode: string;
}

/** More listeners in one table are ignored, because a task can open any number of them. */
const maxListeners = 20_000;

/** Returns the listening sockets in the network namespace of a process, IPv4 first. There are none if the process has exited. */
export function tcpListeners(pid: number): Promise<readonly TcpListener[]> {
  return readTables(pid, "tcp");
}

/** Returns the UDP sockets that are bound but not connected. */
export function udpListeners(pid: number): Promise<readonly TcpListener[]> {
  return readTables(pid, "udp");
}

const listeningState = { tcp: "0A", udp: "07" } as const;

async function readTables(pid: number, protocol: "tcp" | "udp"): Promise<readonly TcpListener[]> {
  const tables = ["", "6"].map((suffix) => readTable(`/proc/${pid}/net/${protocol}${suffix}`, protocol).catch(() => []));
  return (await Promise.all(tables)).flat();
}

async function readTable(path: string, protocol: "tcp" | "udp"): Promise<readonly TcpListener[]> {
  const found: TcpListener[] = [];
  let rest = "";
  for await (const chunk of createReadStream(path, { encoding: "latin1", highWaterMark: 4096 })) {
    const lines = `${rest}${chunk as string}`.split("\n");
    rest = lines.pop() ?? "";
    for (const fields of lines.map((line) => line.trim().split(/\s+/))) {
      const isListening = fields[3] === listeningState[protocol];
      if (fields[0] === "sl" || (protocol === "udp" && !isListening)) continue;
      // The kernel lists all TCP listeners before the connections, of which there may be millions.
      if (!isListening || found.length >= maxListeners) return found;
      const [address = "", port = ""] = fields[1]?.split(":") ?? [];
      found.push({ address: addressOf(address), port: Number.parseInt(port, 16), inode: fields[9] ?? "" });
    }
  }
  return found;
}

function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, "hex");
  if (endianness() === "LE") bytes.swap32();
  if (bytes.length === 4) return bytes.join(".");
  const address = bytes.toString("hex").replaceAll(/.{4}(?!$)/g, "$&:");
  return new SocketAddress({ address, family: "ipv6" }).address.replace(/^::ffff:(?=.*\.)/, "");
}
