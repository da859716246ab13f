import { err, ok, type Result } from "@mesolite/base";
import type { LeaderWatch } from "@mesolite/net";

const sessionTimeoutMs = 10_000;

/**
 * Follows the leading master of a `zk://` address. Whoever names the master itself need not wait until the code for that is loaded.
 * @param program and `flag`: how the error names what was typed
 * @param tell one line for a person about what ZooKeeper does
 */
export async function watchMasters(
  program: string,
  flag: string,
  url: string,
  tell: (line: string) => void,
): Promise<Result<LeaderWatch>> {
  const masters = await import("@mesolite/cluster/zookeeper");
  try {
    const security = masters.zookeeperSecurityOfTools(program, { warn: tell });
    return ok(
      masters.watchMasters({ address: masters.coordinationAddress(program, flag, url), sessionTimeoutMs, security }, tell),
    );
  } catch (error) {
    if (error instanceof masters.StartError) return err(error.message);
    throw error;
  }
}
