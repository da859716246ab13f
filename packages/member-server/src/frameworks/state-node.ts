import { assert } from "@mesolite/base";
import { creatorAcl, digestAcl, isZooKeeperError, parseZooKeeperAddress, permission, ZooKeeper } from "@mesolite/zookeeper";
import { ClusterError } from "../cluster-error.ts";
import { derivedPassword } from "../machine/derived-secrets.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { passwordOf, superuserLogins } from "../zookeeper/logins.ts";

/** Far more than a team needs. It stops a script that uses a new name for each run from filling ZooKeeper. */
const maxFrameworksPerTeam = 200;
/** In ZooKeeper's notation. The state shares the servers' heap with the cluster's own data. */
const teamQuota = `count=-1,bytes=-1=;byteHardLimit=${16 * 2 ** 20};countHardLimit=10000`;
const timeoutMs = 8_000;

/**
 * Creates the ZooKeeper node for a framework's state, unless it exists. Children do not inherit its ACL, and libmesos makes them
 * readable by all. The path therefore contains a secret, below a node that only the masters can list.
 * @param team undefined for the administrators
 * @throws ClusterError
 */
export async function ensureStateNode(
  context: Pick<MasterContext, "ensemble" | "keys" | "zookeeper">,
  team: string | undefined,
  name: string,
): Promise<{ readonly path: string; readonly auth: string }> {
  const { master, security } = context.zookeeper();
  const address = parseZooKeeperAddress(master);
  assert(address.ok, "the ZooKeeper address was validated");
  const user = team === undefined ? "administrators" : `team-${team}`;
  const { keys, ensemble } = context;
  // A key rotation cannot move the nodes, and can change their ACLs only as the superuser.
  const firstKeys = keys.retired?.[0] ?? keys;
  const password = passwordOf(ensemble ? keys : firstKeys, user);
  const root = address.value.path.replace(/mesos$/, "frameworks");
  const parent = `${root}/${user}-${derivedPassword(firstKeys, `framework/path/${user}`).slice(0, 32)}`;
  const path = `${parent}/${name}`;
  const acl = [...creatorAcl, digestAcl(user, password, permission.all & ~permission.admin)];
  // Only the superuser can set a quota.
  const login = ensemble && { digests: () => superuserLogins(keys) };
  const client = new ZooKeeper({ ...address.value, path: "/" }, { ...security, ...login, sessionTimeoutMs: timeoutMs });
  try {
    await client.ensurePath(root, { acl: creatorAcl, timeoutMs });
    await client.ensurePath(parent, { acl, timeoutMs });
    if (ensemble) await ensureQuota(client, parent);
    const names = await client.getChildren(parent, { timeoutMs });
    if (!names.includes(name)) {
      if (names.length >= maxFrameworksPerTeam)
        throw new ClusterError(
          "limitReached",
          `A team can configure at most ${maxFrameworksPerTeam} frameworks. Reuse a name, or delete the ZooKeeper node of an unused one`,
        );
      await client.ensurePath(path, { acl, timeoutMs });
    }
    return { path, auth: `${user}:${password}` };
  } catch (error) {
    if (!isZooKeeperError(error)) throw error;
    throw new ClusterError("unavailable", `Cannot create the framework's node in ZooKeeper (${error.code}). Retry later`);
  } finally {
    await client.close();
  }
}

async function ensureQuota(client: ZooKeeper, path: string): Promise<void> {
  const options = { acl: creatorAcl, timeoutMs };
  const quota = `/zookeeper/quota${path}`;
  await client.ensurePath(quota, options);
  for (const [name, text] of Object.entries({ zookeeper_limits: teamQuota, zookeeper_stats: "count=0,bytes=0" }))
    await client.create(`${quota}/${name}`, Buffer.from(text), options).catch((error: unknown) => {
      if (!isZooKeeperError(error) || error.code !== "NodeExists") throw error;
    });
}
