import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterClient } from "@mesolite/client";
import type { MachineConfig } from "@mesolite/member-server";
import { unreachableText } from "@mesolite/membership";

const pollIntervalMs = 300;
/** The member daemon takes 20 seconds to give up on a machine. */
const timeoutMs = 30_000;

/**
 * Waits until the machine is on the cluster network, and returns the warnings for the output of `init` and `join`.
 * @param isJoining whether to wait for the test of the link too. A restart must not wait for machines that are down
 */
export async function awaitNetwork(member: ClusterClient, config: MachineConfig, isJoining: boolean): Promise<string[]> {
  for (const deadlineMs = performance.now() + timeoutMs; performance.now() < deadlineMs; await sleep(pollIntervalMs)) {
    const { network, warnings = [] } = (await member.machine().catch(() => undefined)) ?? {};
    if (!network || network.state === "starting" || (network.state === "up" && isJoining && !network.isTested)) continue;
    const texts = warnings.filter(({ code }) => code.startsWith("network")).map(({ text }) => text);
    if (isJoining && network.unreachable.length > 0)
      texts.push(`${unreachableText(config.name, network.unreachable, String(config.ports.cluster))}, unless they are down`);
    return texts.map((text) => `Warning: ${text}.\n`);
  }
  return ['Warning: the cluster network has not started on this machine yet. See "mesolite cluster status".\n'];
}
