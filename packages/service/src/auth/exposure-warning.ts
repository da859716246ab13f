import { isIP } from "node:net";

/** The actions that any client can take on a daemon that does not require authentication. */
const risk = {
  master: "can run commands on the agents",
  agent: "can read task output and run commands in tasks",
  marathon: "can run commands on the agents",
} as const;

/**
 * Returns the warning for a daemon that listens on a non-loopback address without authentication or without TLS, and undefined
 * otherwise. Log it after all flags are parsed, so that flag errors come first.
 * @param address undefined means all addresses of the host
 * @param disabledFlags the authentication flags that are not enabled
 * @param tlsSetting the setting that would enable TLS, or undefined if TLS is enabled
 */
export function exposureWarning(
  program: keyof typeof risk,
  address: string | undefined,
  port: number,
  disabledFlags: readonly string[],
  tlsSetting: string | undefined,
): string | undefined {
  if (address !== undefined && isLoopback(address)) return undefined;
  const flags = disabledFlags.map((name) => `--${name}`).join(", ");
  const where = `${address !== undefined && isIP(address) === 6 ? `[${address}]` : (address ?? "0.0.0.0")}:${port}`;
  const tlsProblem = tlsSetting && `TLS is disabled (${tlsSetting})`;
  if (disabledFlags.length === 0)
    return tlsProblem && `Traffic to ${where}, including passwords, can be read on the network: ${tlsProblem}`;
  const reasons = [`authentication is disabled (${flags})`, tlsProblem].filter((reason) => reason !== undefined);
  return `Any private address that can reach ${where} ${risk[program]}: ${reasons.join(", and ")}. Public addresses need --trusted_clients`;
}

/** Returns the flags among `names` that are disabled. */
export function disabledAuthFlags<Name extends string>(
  flags: Readonly<Record<NoInfer<Name>, boolean>>,
  names: readonly Name[],
): readonly string[] {
  return names.filter((name) => !flags[name]);
}

function isLoopback(address: string): boolean {
  return /^(127\.|::1$|localhost$)/.test(address);
}
