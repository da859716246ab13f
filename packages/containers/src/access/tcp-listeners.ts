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
export async function tcpListeners(pid: number): Promise<readonly TcpListener[]> {
  return (await Promise.all(["tcp", "tcp6"].map((table) => readTable(`/proc/${pid}/net/${table}`).catch(() => [])))).flat();
}

async function readTable(path: string): Promise<readonly TcpListener[]> {
  const found: TcpListener[] = [];
  let rest = "";
  for await (const chunk of createReadStream(path, { encoding: "latin1", highWaterMark: 4096 })) {
    const lines = `${rest}${chunk as string}`.split("\n");
    rest = lines.pop() ?? "";
    for (const fields of lines.map((line) => line.trim().split(/\s+/))) {
      if (fields[0] === "sl") continue;
      // The kernel lists all listeners before the connections, of which there may be millions.
      if (fields[3] !== "0A" || found.length >= maxListeners) return found;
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
