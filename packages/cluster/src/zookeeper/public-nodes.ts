import { err, ok, type Result } from "@mesolite/base";
import type { ZkSecurity } from "@mesolite/coordination";
import { marathonPaths } from "@mesolite/marathon-server/coordination-paths";
import { masterPaths } from "@mesolite/master-server/coordination-paths";
import { isZooKeeperError, parseZooKeeperAddress, permission, ZooKeeper } from "@mesolite/zookeeper";

/** The paths of the nodes that a ZooKeeper client can access without credentials. */
export interface PublicNodes {
  /**
   * The publicly readable state nodes. Election nodes are not listed, because clients must be able to read them to find the
   * leader.
   */
  readonly readable: readonly string[];
  readonly writable: readonly string[];
}

const timeoutMs = 5_000;

/**
 * Reads the ACLs of a daemon's election nodes and top-level state nodes, without changing anything.
 * @param address the daemon's `--zk`. Credentials in it are not used
 * @returns an error message if the nodes cannot be checked
 */
export async function findPublicNodes(
  daemon: "master" | "marathon" | "cluster",
  address: string,
  security: ZkSecurity,
): Promise<Result<PublicNodes>> {
  const parsed = parseZooKeeperAddress(address);
  if (!parsed.ok) return parsed;
  const { servers, path: base } = parsed.value;
  const { election, state } = pathsOf(daemon, base);
  const client = new ZooKeeper({ servers, path: "/", credentials: undefined }, { ...security, requestTimeoutMs: timeoutMs });
  try {
    await client.connected();
    const nodes = await Promise.all(
      [...election, ...state].map(async (path) => ({ path, granted: await publicPermissions(client, path) })),
    );
    if (nodes[0]?.granted === undefined) return err(`the node ${base} does not exist`);
    const having = (wanted: number): string[] => nodes.filter(({ granted = 0 }) => granted & wanted).map(({ path }) => path);
    return ok({
      readable: having(permission.read).filter((path) => state.includes(path)),
      writable: having(permission.all & ~permission.read),
    });
  } catch (error) {
    if (!isZooKeeperError(error)) throw error;
    return err(error.message);
  } finally {
    await client.close();
  }
}

function pathsOf(daemon: "master" | "marathon" | "cluster", base: string): Record<"election" | "state", readonly string[]> {
  // The member daemons have no election. A client that can write to the root of a managed ensemble could fill its disk.
  if (daemon === "cluster") return { election: base === "/cluster" ? [base, "/"] : [base], state: [base] };
  const places = daemon === "master" ? masterPaths : marathonPaths;
  const election = places.group === "" ? [base] : [base, `${base}/${places.group}`];
  // ZooKeeper ACLs are not inherited, so also check two of the child nodes. `writes` is a sample of Mesolite's nodes, and `apps` is
  // a sample of the nodes that the original Marathon created.
  const state = ["", "/writes", "/apps"].map((below) => `${base}/${places.state}${below}`);
  return { election, state };
}

/** Returns the permission bits of `world:anyone`, or undefined if the node does not exist. */
async function publicPermissions(client: ZooKeeper, path: string): Promise<number | undefined> {
  try {
    const { acl } = await client.getAcl(path);
    return acl.filter(({ scheme }) => scheme === "world").reduce((bits, entry) => bits | entry.permissions, 0);
  } catch (error) {
    if (isZooKeeperError(error, "NoAuth")) return 0;
    if (isZooKeeperError(error, "NoNode")) return undefined;
    throw error;
  }
}
