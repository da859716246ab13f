import { isInUse, oldFrameworkId, storeKeys } from "@mesolite/marathon";
import { type ReadNodes, StartError, withoutCredentials } from "@mesolite/service";
import { decodeUtf8 } from "@mesolite/wire";
import type { Log } from "@mesolite/runtime";
import { marathonPaths } from "../coordination-paths.ts";

/**
 * Detects an Apache Marathon that uses the same ZooKeeper path. Apache Marathon does not take part in Mesolite's election, so
 * both could be active at the same time. If they have the same framework ID, each would kill the other's tasks.
 * @param recovered the contents of Mesolite's store
 * @throws StartError if Apache Marathon is running with the same framework ID
 */
export async function detectOldMarathon(
  address: string,
  read: ReadNodes,
  recovered: ReadonlyMap<string, Uint8Array>,
  log: Log,
): Promise<void> {
  const frameworkId = oldFrameworkId([...(await read(`${marathonPaths.state}/framework-id`)).values()]);
  if (frameworkId === undefined) return;
  const zk = withoutCredentials(address);
  const own = recovered.get(storeKeys.frameworkId);
  const [running] = [...(await read("leader-curator")).values()].map((data) => decodeUtf8(data));
  if (running !== undefined && own && JSON.parse(decodeUtf8(own)) === frameworkId) {
    const why = "both use the same framework ID and would kill each other's tasks";
    throw new StartError(`Apache Marathon is also running at ${running} with --zk=${zk}: ${why}. Stop one of them`);
  }
  if (!isInUse(recovered.keys()))
    log.warn(
      `${zk} contains the state of Apache Marathon, which is ignored. To import its apps and tasks, stop both Marathons and run: mesolite import marathon --zk=${zk}`,
    );
}
