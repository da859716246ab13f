import { readFileSync } from "node:fs";
import { FromFiles } from "@mesolite/net";
import { type Log, silentLog } from "@mesolite/runtime";
import { type HostFacts, hostFactsVariable, readFirewallRules, SshPorts } from "@mesolite/service";

export interface HostReader {
  sshPorts(): Promise<readonly number[]>;
  firewallRules(): Promise<string>;
  /** Whether `firewallRules` starts a process. */
  readonly isExpensive: boolean;
}

/** Uses the member daemon's file if there is one, and otherwise inspects the machine. */
export function openHostReader(log: Log): HostReader {
  const path = process.env[hostFactsVariable];
  if (path === undefined) {
    const ssh = new SshPorts();
    return { sshPorts: () => ssh.read(), firewallRules: readFirewallRules, isExpensive: true };
  }
  const facts = new FromFiles({
    files: [path],
    make: () => JSON.parse(readFileSync(path, "utf8")) as HostFacts,
    log: { ...silentLog, warn: (line) => log.warn(line) },
  });
  return {
    sshPorts: async () => facts.current.sshPorts,
    firewallRules: async () => facts.current.firewallRules,
    isExpensive: false,
  };
}
