/**
 * Keeps old masters and Marathons from leading, on all machines and in all releases. Their elections rank nodes by the number after
 * the last underscore, so a permanent node with a negative number always wins. Each write to a store checks the leader's own node,
 * so deleting that node also stops a leader that has not noticed yet.
 */
import { posix } from "node:path";
import { rankCandidates, type ZkSecurity } from "@mesolite/coordination";
import { StartError } from "@mesolite/runtime";
import { withoutCredentials } from "@mesolite/service";
import { isZooKeeperError, parseZooKeeperAddress, readAcl, ZooKeeper } from "@mesolite/zookeeper";

export interface Election {
  /** The zk:// address of the candidates' parent node. */
  readonly address: string;
  readonly security?: ZkSecurity;
}

const fenceName = "adopted_-1";
const connectTimeoutMs = 10_000;
/** An attempt fails only if a candidate leaves at the same moment. */
const maxAttempts = 20;

/** Returns the data of the fence, and that of the candidates with the leader first. @throws StartError */
export function readElection(election: Election): Promise<{ readonly fence?: string; readonly candidates: readonly string[] }> {
  return withElection(election, async (client, group) => {
    const data = await Promise.all((await candidatesOf(client, group)).map((path) => textOf(client, path)));
    return { fence: await textOf(client, posix.join(group, fenceName)), candidates: data.flatMap((text) => text ?? []) };
  });
}

/** @returns the data of the fence, which differs from `data` if another one was there first. @throws StartError */
export function placeFence(election: Election, data: string): Promise<string> {
  return withElection(election, async (client, group) => {
    const path = posix.join(group, fenceName);
    await client.ensurePath(group);
    for (let attempt = 1; ; attempt++) {
      const existing = await textOf(client, path);
      if (existing !== undefined && existing !== data) return existing;
      const deletions = (await candidatesOf(client, group)).map((candidate) => ({ kind: "delete", path: candidate }) as const);
      const creation = { kind: "create", path, data: Buffer.from(data), acl: readAcl } as const;
      try {
        await client.multi([existing === undefined ? creation : { kind: "check", path }, ...deletions]);
        // A second round removes a candidate that was elected between the listing and the creation.
        if (existing !== undefined) return data;
      } catch (error) {
        if (attempt >= maxAttempts || !isZooKeeperError(error, "NoNode", "NodeExists")) throw error;
      }
    }
  });
}

/** @throws StartError */
export function removeFence(election: Election): Promise<void> {
  return withElection(election, (client, group) => client.delete(posix.join(group, fenceName)).catch(ifMissing));
}

async function candidatesOf(client: ZooKeeper, group: string): Promise<string[]> {
  const names = (await client.getChildren(group).catch(ifMissing)) ?? [];
  return rankCandidates(names.filter((name) => name !== fenceName)).map(({ name }) => posix.join(group, name));
}

function textOf(client: ZooKeeper, path: string): Promise<string | undefined> {
  return client.getData(path).then(({ data }) => Buffer.from(data).toString(), ifMissing);
}

function ifMissing(error: unknown): undefined {
  if (isZooKeeperError(error, "NoNode")) return undefined;
  throw error;
}

async function withElection<T>(
  { address, security }: Election,
  work: (client: ZooKeeper, group: string) => Promise<T>,
): Promise<T> {
  const failure = (reason: string): StartError =>
    new StartError(
      `Cannot use the old ZooKeeper at ${withoutCredentials(address)}: ${reason}. Fix this, and run the command again`,
    );
  const parsed = parseZooKeeperAddress(address);
  if (!parsed.ok) throw failure(parsed.error);
  const client = new ZooKeeper({ ...parsed.value, path: "/" }, security);
  try {
    await client.connected(connectTimeoutMs);
    await client.sync();
    return await work(client, parsed.value.path);
  } catch (error) {
    throw isZooKeeperError(error) ? failure(error.message) : error;
  } finally {
    await client.close();
  }
}
