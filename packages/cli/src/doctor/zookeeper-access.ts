import type { Findings } from "./unauthenticated-access.ts";
import { writeErr } from "../terminal/print.ts";

const remedy = "zk://NAME:PASSWORD@… in --zk, or ZooKeeper's setAcl";

/**
 * Checks what a ZooKeeper client without credentials can do to a daemon's nodes.
 * @param address the value of `--zk` that the daemon reports
 * @param ca the CA of an ensemble with TLS. By default, the MESOS_ZK_SSL_… variables apply
 */
export async function checkZooKeeper(
  daemon: "master" | "marathon" | "cluster",
  address: unknown,
  ca?: string,
): Promise<Findings> {
  if (typeof address !== "string" || !address.startsWith("zk://")) return {};
  const shown = address.replace(/\/\/.*@/, "//");
  const { findPublicNodes, StartError, zookeeperSecurityOfTools } = await import("@mesolite/cluster/zookeeper");
  const unchecked = (reason: string): Findings => ({
    unchecked: [`The ZooKeeper nodes at ${shown} were not checked: ${reason}`],
  });
  try {
    const security = zookeeperSecurityOfTools("mesolite doctor", { warn: (line) => writeErr(`${line}\n`) });
    const nodes = await findPublicNodes(daemon, shown, ca === undefined ? security : { tls: () => ({ ca }) });
    if (!nodes.ok) return unchecked(nodes.error);
    const access = [
      { verb: "read", path: nodes.value.readable[0] },
      { verb: "change", path: nodes.value.writable[0] },
    ].filter(({ path }) => path !== undefined);
    return { risks: access.map(({ verb, path }) => ({ risk: `${verb} its ZooKeeper nodes, such as ${path}`, remedy })) };
  } catch (error) {
    if (error instanceof StartError) return unchecked(error.message);
    throw error;
  }
}
