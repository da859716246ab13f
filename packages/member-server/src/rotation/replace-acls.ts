import { isDeepStrictEqual } from "node:util";
import { assert } from "@mesolite/base";
import { type Acl, digestAcl, isZooKeeperError, parseZooKeeperAddress, ZooKeeper } from "@mesolite/zookeeper";
import { forEachLimited } from "../loops.ts";
import { acceptedKeys } from "../machine/key-generations.ts";
import type { ClusterKeys, RootKeys } from "../machine/machine-config.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { isFrameworkUser, passwordOf, superuserLogins } from "../zookeeper/logins.ts";

const maxConcurrentRequests = 64;

/**
 * Replaces the logins of earlier generations in the ACLs of ZooKeeper's nodes. Frameworks keep theirs as long as the old keys are
 * accepted. A node is changed before its children are listed, so an old login cannot add a child unnoticed.
 * @param subtree a path below the cluster's root, or ""
 */
export async function replaceAcls(context: MasterContext, subtree: string, signal: AbortSignal): Promise<void> {
  const { keys, ensemble } = context;
  if (keys.externalZooKeeperLogin !== undefined) return;
  const { master, security } = context.zookeeper();
  const address = parseZooKeeperAddress(master);
  assert(address.ok, "the ZooKeeper address was validated");
  const login = ensemble && { digests: () => superuserLogins(keys) };
  const client = new ZooKeeper({ ...address.value, path: "/" }, { ...security, ...login });
  const replace = replacer({ ...keys }, ensemble !== undefined);
  const visit = async (path: string): Promise<readonly string[]> => {
    signal.throwIfAborted();
    try {
      const { acl, stat } = await client.getAcl(path || "/");
      const wanted = [
        ...new Map(acl.flatMap(replace).map((entry) => [`${entry.permissions} ${entry.scheme} ${entry.id}`, entry])).values(),
      ];
      const { numChildren } = isDeepStrictEqual(acl, wanted) ? stat : await client.setAcl(path || "/", wanted, stat.aversion);
      return numChildren === 0 ? [] : await client.getChildren(path || "/");
    } catch (error) {
      // An existing ensemble also has the nodes of others.
      if (isZooKeeperError(error, "NoNode") || (!ensemble && isZooKeeperError(error, "NoAuth"))) return [];
      throw error;
    }
  };
  try {
    await client.sync();
    for (let level = [address.value.path.replace(/\/mesos$/, subtree)]; level.length > 0;) {
      const below: string[] = [];
      await forEachLimited(level, maxConcurrentRequests, async (path) => {
        for (const name of await visit(path)) below.push(`${path}/${name}`);
      });
      level = below;
    }
  } finally {
    await client.close();
  }
}

function replacer(keys: ClusterKeys, includesFrameworks: boolean): (entry: Acl) => Acl[] {
  const idsFor = (id: string): readonly string[] => {
    const [user = ""] = id.split(":");
    const idOf = (generation: RootKeys): string => digestAcl(user, passwordOf(generation, user)).id;
    if (!keys.retired?.some((generation) => idOf(generation) === id)) return [id];
    if (!isFrameworkUser(user)) return [idOf(keys)];
    return includesFrameworks ? acceptedKeys(keys).map(idOf) : [id];
  };
  const known = new Map<string, readonly string[]>();
  return (entry) => {
    if (entry.scheme !== "digest") return [entry];
    const ids = known.get(entry.id) ?? idsFor(entry.id);
    known.set(entry.id, ids);
    return ids.map((id) => ({ ...entry, id }));
  };
}
