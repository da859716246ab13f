/** Reports whether containers reach the DNS server and virtual IPs. Each machine runs the test itself. */
import type { ContainerCheck } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import { ClientError, type ClusterClient } from "@mesolite/client";
import { queryAgents } from "../cluster/query-agents.ts";
import { headOf } from "./unauthenticated-access.ts";

export interface ContainerFindings {
  readonly text: string;
  readonly hasFailures: boolean;
}

/** Tests all machines through a master. Machines with the same result are listed together. */
export async function checkContainerNetworks(client: ClusterClient, machines: readonly string[]): Promise<ContainerFindings> {
  const checks = await queryAgents(machines, (name) =>
    client.call("POST /machines/{name}/container-check", { params: { name } }).catch(asSkipped),
  );
  const groups = new Map<string, { readonly check: ContainerCheck; readonly names: string[] }>();
  for (const [index, name] of machines.entries()) {
    const check = checks[index] ?? skipped("the time limit was reached");
    const key = JSON.stringify(check);
    groups.set(key, { check, names: [...(groups.get(key)?.names ?? []), name] });
  }
  const parts = [...groups.values()].map(({ check, names }) => {
    if (check.outcome === "failed") return `\n${names.join(", ")}: ${failureText(check)}`;
    if (check.outcome === "skipped") return `Containers were not tested on ${headOf(names)}: ${sentence(check.text)}\n`;
    return `Containers reach DNS and virtual IPs on ${names.length === 1 ? "1 machine" : `${names.length} machines`}.\n`;
  });
  const isFailure = (part: string): number => Number(part.startsWith("\n"));
  return {
    text: parts.toSorted((a, b) => isFailure(a) - isFailure(b)).join(""),
    hasFailures: checks.some((check) => check?.outcome === "failed"),
  };
}

/** Tests the machine of a member daemon, for the output of `init` and `join`. */
export async function containerNetworkWarnings(member: ClusterClient): Promise<readonly string[]> {
  const check = await member.call("POST /machine/container-check").catch(asSkipped);
  return check.outcome === "failed" ? [`Warning: ${failureText(check)}`] : [];
}

function failureText({ text, commands }: ContainerCheck): string {
  if (commands.length === 0) return `${sentence(text)}\n`;
  const lines = commands.map((command) => `  sudo ${oneLine(command, 500)}\n`).join("");
  const isTemporary = commands.some((command) => /^(iptables|nft) /.test(command));
  const save = isTemporary ? "Add the rules to the firewall's configuration too, or a reboot removes them. " : "";
  return `${sentence(text)} To allow it, run this on the machine:\n\n${lines}\n${save}"mesolite doctor" repeats the test.\n`;
}

function sentence(text: string): string {
  return oneLine(text, 500).replace(/\.?$/, ".");
}

function asSkipped(error: unknown): ContainerCheck {
  if (!(error instanceof ClientError)) throw error;
  return skipped(error.status === 404 ? "the master does not know the machine" : error.message);
}

function skipped(text: string): ContainerCheck {
  return { outcome: "skipped", text, commands: [] };
}
