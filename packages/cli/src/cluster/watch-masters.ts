import { err, ok, type Result } from "@mesolite/base";
import type { LeaderWatch } from "@mesolite/net";

const sessionTimeoutMs = 10_000;

/**
 * Watches the leading master of a `zk://` address. The ZooKeeper client is loaded on demand, so that direct addresses start
 * faster.
 * @param program identifies the address in error messages, together with `flag`
 * @param log receives one-line messages about ZooKeeper events
 */
export async function watchMasters(
  program: string,
  flag: string,
  url: string,
  log: (line: string) => void,
): Promise<Result<LeaderWatch & { close(): Promise<void> }>> {
  const masters = await import("@mesolite/cluster/zookeeper");
  try {
    const security = masters.zookeeperSecurityOfTools(program, { warn: log });
    return ok(
      masters.watchMasters({ address: masters.coordinationAddress(program, flag, url), sessionTimeoutMs, security }, log),
    );
  } catch (error) {
    if (error instanceof masters.StartError) return err(error.message);
    throw error;
  }
}
