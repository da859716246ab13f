import type { Machine } from "@mesolite/api";
import { clusterApiPath } from "@mesolite/client";
import { machineUrl } from "@mesolite/membership";
import { clusterTransport } from "../machine/cluster-transport.ts";
import { BackupError } from "./backup-error.ts";
import type { RestoredCluster } from "./seed.ts";

const timeoutMs = 3_000;

/**
 * Checks that no master of the backup is running. The rebuilt cluster would take the agents away from such a master, and kill the
 * tasks that were launched since the backup. Only a server with a master's certificate from the same CA counts.
 * @throws BackupError `conflict`
 */
export async function checkMastersLost({ keys, lostMasters }: Pick<RestoredCluster, "keys" | "lostMasters">): Promise<void> {
  const transport = clusterTransport({ ca: keys.ca.certificate });
  const describeIfRunning = async (machine: Machine): Promise<string[]> => {
    const finished = new AbortController();
    const timer = setTimeout(() => finished.abort(), timeoutMs);
    try {
      const url = `${machineUrl(machine, "cluster")}${clusterApiPath}/ca`;
      await transport({ method: "GET", url, headers: {}, body: undefined, signal: finished.signal, timeoutMs });
      return [`${machine.name} at ${machine.ip}`];
    } catch {
      return [];
    } finally {
      clearTimeout(timer);
      finished.abort();
    }
  };
  const running = (await Promise.all(lostMasters.map(describeIfRunning))).flat();
  if (running.length === 0) return;
  throw new BackupError(
    "conflict",
    `The cluster still has a running master: ${running.join(", ")}. Use \`mesolite restore\`, or \`mesolite cluster recover\` if it has no quorum. To rebuild the cluster anyway, shut down all its masters first. Nothing was changed`,
  );
}
