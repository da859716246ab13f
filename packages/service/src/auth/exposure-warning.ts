import { isIP } from "node:net";

/** What a daemon that is not locked lets everybody do who reaches it. */
const risk = {
  master: "can run commands on the agents",
  agent: "can read task output and run commands in tasks",
  marathon: "can run commands on the agents",
} as const;

/**
 * The one line of a daemon that listens beyond this machine and lets strangers in, or read along; undefined where it does not. It is logged once
 * all flags are read: where one is wrong, that comes first.
 * @param address undefined: all addresses of the machine
 * @param open flags that would lock it, as far as they are not set
 * @param plain what would encrypt everything; undefined: it is
 */
export function openDoorsNote(
  program: keyof typeof risk,
  address: string | undefined,
  port: number,
  open: readonly string[],
  plain: string | undefined,
): string | undefined {
  if (address !== undefined && isOfThisMachine(address)) return undefined;
  const flags = open.map((name) => `--${name}`).join(", ");
  const where = `${address !== undefined && isIP(address) === 6 ? `[${address}]` : (address ?? "0.0.0.0")}:${port}`;
  const secrecy = plain && `TLS is disabled (${plain})`;
  if (open.length === 0) return secrecy && `Traffic to ${where}, including passwords, can be read on the network: ${secrecy}`;
  const reasons = [`authentication is disabled (${flags})`, secrecy].filter((reason) => reason !== undefined);
  return `Any client that can reach ${where} ${risk[program]}: ${reasons.join(", and ")}`;
}

/** Those of the flags that are off. */
export function unlocked<Name extends string>(
  flags: Readonly<Record<NoInfer<Name>, boolean>>,
  names: readonly Name[],
): readonly string[] {
  return names.filter((name) => !flags[name]);
}

function isOfThisMachine(address: string): boolean {
  return /^(127\.|::1$|localhost$)/.test(address);
}
