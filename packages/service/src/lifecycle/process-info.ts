import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** Of a command line: enough to know it again. */
const longest = 100;

/** ` (process 77: python3 -m http.server)`, or as much of it as can be known. For messages. */
export function processText(pid: number): string {
  const command = textOf(`/proc/${pid}/cmdline`).replaceAll("\0", " ").trim();
  const shown = command.length > longest ? `${command.slice(0, longest)}…` : command;
  return ` (process ${pid}${shown === "" ? "" : `: ${shown}`})`;
}

/** Who listens on a TCP port of this machine, as text for a message; "" when that can't be known: only root sees the sockets of others. */
export function portHolderText(port: number): string {
  const sockets = new Set(["/proc/net/tcp", "/proc/net/tcp6"].flatMap((table) => listeningSockets(textOf(table), port)));
  const holder = sockets.size === 0 ? undefined : namesIn("/proc").find((pid) => /^\d+$/.test(pid) && holdsOneOf(pid, sockets));
  return holder === undefined ? "" : processText(Number(holder));
}

/** Columns of the kernel's table: 1 is the local address, `0100007F:1F90`, 3 the state (0A listens), 9 the socket's number. */
function listeningSockets(table: string, port: number): string[] {
  const ending = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  return table
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[1]?.endsWith(ending) && columns[3] === "0A")
    .map((columns) => `socket:[${columns[9]}]`);
}

function holdsOneOf(pid: string, sockets: ReadonlySet<string>): boolean {
  return namesIn(`/proc/${pid}/fd`).some((descriptor) => {
    try {
      return sockets.has(readlinkSync(`/proc/${pid}/fd/${descriptor}`));
    } catch {
      return false; // Closed meanwhile.
    }
  });
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return []; // Another user's process, or one that has ended.
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
