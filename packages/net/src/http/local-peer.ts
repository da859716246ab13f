/** Keeps the ports without authentication from the tasks on the machine's own network. */
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { endianness } from "node:os";

export const otherUserText = "This listing shows the apps of all teams, so only root can read it here. Use sudo";

/** Whether a connection over IPv4 loopback belongs to a user other than root and this process's user, or to an unknown one. */
export async function isFromOtherUser({
  localAddress = "",
  localPort,
  remoteAddress = "",
  remotePort,
}: Socket): Promise<boolean> {
  if (!localAddress.startsWith("127.")) return false;
  const ends = [endOf(remoteAddress, remotePort), endOf(localAddress, localPort)];
  // An IPv6 socket can connect to an IPv4 address. A socket that is already closed has the user 0, so it must be established (01).
  const row = new RegExp(`: (?:0{16}FFFF0000)?${ends.join(" (?:0{16}FFFF0000)?")} 01 \\S+ \\S+ \\S+ +(\\d+) `);
  for (const table of ["tcp", "tcp6"]) {
    const uid = row.exec(await readFile(`/proc/net/${table}`, "latin1").catch(() => ""))?.[1];
    if (uid !== undefined) return ![0, process.getuid?.()].includes(Number(uid));
  }
  return true;
}

/** Formats an address as the kernel's table does, for example `0100007F:1F90`. */
function endOf(address: string, port = 0): string {
  const bytes = Buffer.from(address.split(".").map(Number));
  return `${(endianness() === "LE" ? bytes.reverse() : bytes).toString("hex")}:${port.toString(16).padStart(4, "0")}`.toUpperCase();
}
