/** A private network namespace that has only a loopback interface. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";

export interface Netns {
  readonly name: string;
  /** The prefix that runs a command in the namespace: `[...prefix, program, ...args]`. */
  readonly prefix: readonly string[];
  remove(): void;
}

/** Needs root. */
export function addNetns(): Netns {
  const name = `mlt-${randomBytes(4).toString("hex")}`;
  execFileSync("ip", ["netns", "add", name]);
  execFileSync("ip", ["-n", name, "link", "set", "lo", "up"]);
  return { name, prefix: netnsPrefix(name), remove: () => execFileSync("ip", ["netns", "delete", name]) };
}

/** Uses nsenter because `ip netns exec` mounts a new /sys, in which Docker Engine finds no cgroups. */
export function netnsPrefix(name: string): readonly string[] {
  return ["nsenter", `--net=/run/netns/${name}`];
}
