/** What the proxy needs to know about its machine, and only root may be able to read. */
import { execFile } from "node:child_process";

export interface HostFacts {
  readonly sshPorts: readonly number[];
  /** The result of `readFirewallRules`. */
  readonly firewallRules: string;
}

/** Names a JSON file with the `HostFacts`, which the member daemon keeps up to date for a proxy without root. */
export const hostFactsVariable = "MESOLITE_HOST_FACTS";

/** Returns the output of `iptables -S`. It is empty if inbound packets are accepted by default, or if iptables cannot be run. */
export async function readFirewallRules(): Promise<string> {
  const options = { env: { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` }, timeout: 2_000 };
  const list = (...chain: readonly string[]): Promise<string> =>
    new Promise<string>((resolve) =>
      execFile("iptables", ["-w", "-S", ...chain], options, (error, text) => resolve(error ? "" : text)),
    ).catch(() => "");
  return (await list("INPUT")).includes("-P INPUT DROP") ? list() : "";
}
