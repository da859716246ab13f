/** The checks of `init --zk`. They come before the machine's settings are written, because the address cannot be changed later. */
import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import { hostAndPort } from "@mesolite/membership";
import { silentLog } from "@mesolite/runtime";
import { creatorAcl, isZooKeeperError, parseZooKeeperAddress, ZooKeeper } from "@mesolite/zookeeper";
import { ClusterError, externalSecurity, type MachineConfig, peekState } from "@mesolite/member-server/parts";

export interface ExistingEnsemble {
  /** `zk://HOSTS/PATH`, without credentials. */
  readonly url: string;
  readonly hosts: string;
  readonly path: string;
  readonly login: string | undefined;
}

const connectTimeoutMs = 8_000;
/** The prefix of the masters' ephemeral nodes in their election. */
const candidatePrefix = "json.info_";

/** @throws ClusterError `invalidField` */
export function parseEnsemble(zk: string): ExistingEnsemble {
  const address = parseZooKeeperAddress(zk);
  if (!address.ok) throw new ClusterError("invalidField", `--zk: ${address.error}`);
  const { servers, path, credentials } = address.value;
  if (path === "/" || path.includes("@"))
    throw new ClusterError("invalidField", "--zk: expected a path for this cluster, as in zk://host1:2181,host2:2181/mesolite");
  const hosts = servers.map(({ host, port }) => hostAndPort(host, port)).join(",");
  return { url: `zk://${hosts}${path}`, hosts, path, login: credentials };
}

/**
 * Checks that the path is unused, or belongs to this cluster and has no running master, and that the login may write to it.
 * @throws ClusterError
 */
export async function checkEnsemble(
  { url, hosts, path, login }: ExistingEnsemble & { readonly login: string },
  clusterId: string,
  flags: MachineConfig["flags"],
): Promise<void> {
  const conflict = (problem: string): ClusterError => new ClusterError("conflict", `--zk=${url} ${problem}`);
  const inUse = conflict("is in use by another cluster, or needs another USER:PASSWORD. Choose another path");
  const security = externalSecurity(flags, silentLog);
  const client = new ZooKeeper(`zk://${login}@${hosts}/`, security);
  try {
    const found = await peekState(`zk://${login}@${hosts}${path}/cluster`, security);
    if (found && found.clusterId !== clusterId) throw inUse;
    await client.connected(connectTimeoutMs);
    const [election, marathon] = [`${path}/mesos`, `${path}/marathon`];
    for (const node of found ? [] : [election, marathon])
      if (await client.exists(node)) throw conflict(`is in use: ${node} already exists. Choose another path`);
    const candidates = (await client.exists(election)) ? await client.getChildren(election) : [];
    if (candidates.some((name) => name.startsWith(candidatePrefix)))
      throw conflict("has a master that is still running. Join the cluster instead, or stop its masters and retry in a minute");
    let parent = path;
    while (parent !== "/" && !(await client.exists(parent))) parent = posix.dirname(parent);
    const probe = posix.join(parent, `mesolite-probe-${randomUUID()}`);
    await client.create(probe, undefined, { mode: "ephemeral", acl: creatorAcl }).catch((error: unknown) => {
      if (!isZooKeeperError(error, "NoAuth")) throw error;
      throw conflict(
        `has no permission to create nodes in ${parent}. Add USER:PASSWORD@ before the hosts, or choose another path`,
      );
    });
  } catch (error) {
    if (isZooKeeperError(error, "NoAuth")) throw inUse;
    throw isZooKeeperError(error) ? new ClusterError("unavailable", `--zk=${url}: ${error.message}`) : error;
  } finally {
    await client.close();
  }
}
