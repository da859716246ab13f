import { isZooKeeperError, type ZooKeeper } from "@mesolite/zookeeper";
import { rankCandidates } from "./rank-candidates.ts";
import { isSessionEnd } from "./errors.ts";
import { withRetry, retryIdempotent } from "./retry.ts";
import type { ZkSessions } from "./zk-sessions.ts";

/** A candidate's registration. Its ephemeral node lasts as long as this client's session. */
export interface Registration {
  readonly client: ZooKeeper;
  /** The name of the node within the group. */
  readonly name: string;
}

export interface RegistrationOptions {
  readonly sessions: ZkSessions;
  readonly group: string;
  readonly label: string;
}

/**
 * Creates exactly one node for the candidate, even if the connection is lost. Rejects if the session ends or ZooKeeper rejects
 * the request.
 */
export async function register(options: RegistrationOptions, client: ZooKeeper, data: Uint8Array): Promise<Registration> {
  const { sessions, group, label } = options;
  const { acl } = sessions;
  await retryIdempotent(() => client.ensurePath(group, { acl }));
  for (;;) {
    try {
      const path = await withRetry(() => client.create(`${group}/${label}`, data, { mode: "ephemeralSequential", acl }));
      return { client, name: path.slice(path.lastIndexOf("/") + 1) };
    } catch (error) {
      if (!isZooKeeperError(error, "OutcomeUnknown")) throw error;
    }
    const [name] = await ownCandidates(options, client);
    if (name !== undefined) return { client, name };
  }
}

/**
 * Deletes all of this session's nodes in the group. Never rejects. Resolves once the nodes are known to be gone, which is at the
 * latest when the session ends. While no server is reachable, the promise stays pending.
 */
export async function withdraw(options: RegistrationOptions, client: ZooKeeper): Promise<void> {
  try {
    for (const name of await ownCandidates(options, client)) {
      await retryIdempotent(() => client.delete(`${options.group}/${name}`)).catch((error: unknown) => {
        if (!isZooKeeperError(error, "NoNode")) throw error;
      });
    }
  } catch (error) {
    if (isSessionEnd(error) || isZooKeeperError(error, "NoNode")) return;
    await client.close(); // The ACL may allow create but not delete. Closing the session removes the ephemeral node.
  }
}

/**
 * Returns the names of the candidate nodes that have the given label and belong to this client's session. Ownership is determined
 * by the session ID, not by the node's data.
 */
async function ownCandidates({ group, label }: RegistrationOptions, client: ZooKeeper): Promise<string[]> {
  // Sync first, so that this server has all writes that the client sent through another server.
  await withRetry(() => client.sync(group));
  const candidates = rankCandidates(await withRetry(() => client.getChildren(group)));
  const own: string[] = [];
  for (const { name } of candidates.filter((candidate) => candidate.name.startsWith(label))) {
    const stat = await withRetry(() => client.exists(`${group}/${name}`));
    if (stat && stat.ephemeralOwner === client.session?.id) own.push(name);
  }
  return own;
}
