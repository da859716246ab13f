/** Reads the host's network interfaces from /proc and /sys. */
import { readFileSync } from "node:fs";
import { err, ok, type Result } from "@mesolite/base";
import type { Link } from "./rules.ts";
import { bytesPerMbit } from "./guarantees.ts";

export interface LinkFlags {
  /** `--eth0_name`. The default is the interface of the default route. */
  readonly name?: string | undefined;
  /** `--network_link_speed`, in bytes per second. */
  readonly speed?: number | undefined;
}

/** @param read reads a kernel file. Returns undefined if the file does not exist or the interface has no value for it. */
export function findLink(flags: LinkFlags, read: (path: string) => string | undefined = readKernelFile): Result<Link> {
  const all = interfacesIn(read("/proc/net/dev") ?? "");
  const name = flags.name ?? defaultInterface(read("/proc/net/route") ?? "");
  if (name === undefined) return err("cannot determine the public interface, because there is no default route: set --eth0_name");
  if (!all.has(name) || /["\\\s]/.test(name))
    return err(`--eth0_name=${name}: no such interface; the available interfaces are ${[...all.keys()].join(", ")}`);
  if (flags.speed !== undefined && flags.speed > 0) return ok({ name, speed: flags.speed });
  const mbits = Number(read(`/sys/class/net/${name}/speed`) ?? -1);
  if (mbits > 0) return ok({ name, speed: mbits * bytesPerMbit });
  return err(
    `interface ${name} does not report its speed: set it in bytes per second, such as --network_link_speed=125000000B for 1 Gbit/s`,
  );
}

export interface Traffic {
  readonly received: number;
  readonly sent: number;
}

/**
 * Returns the total bytes received and sent per interface.
 * @param text the content of /proc/net/dev, which has eight receive columns followed by the transmit columns
 */
export function interfacesIn(text: string): ReadonlyMap<string, Traffic> {
  const rows = text
    .split("\n")
    .slice(2)
    .map((line) => /^\s*(.+):\s*(\d+)(?:\s+\d+){7}\s+(\d+)/.exec(line));
  return new Map(
    rows
      .filter((row) => row !== null)
      .map(([, name = "", received, sent]) => [name, { received: Number(received), sent: Number(sent) }]),
  );
}

/** @param text the content of /proc/net/route. The second column is the destination, which is 0 for a default route. */
function defaultInterface(text: string): string | undefined {
  const rows = text
    .split("\n")
    .slice(1)
    .map((line) => line.split(/\s+/));
  const [best] = rows
    .filter(([, destination, , , , , , mask]) => destination === "00000000" && mask === "00000000")
    .toSorted((a, b) => Number(a[6]) - Number(b[6]));
  return best?.[0];
}

export function readKernelFile(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined; // Reading fails with EINVAL if the interface is down or has no speed.
  }
}
