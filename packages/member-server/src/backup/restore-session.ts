import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { createGzip } from "node:zlib";
import type { Leader } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { ClientError, type MarathonClient } from "@mesolite/client";
import { ZkSessions } from "@mesolite/coordination";
import { backupText, maxRestoreBytes, stagedBackupsNode } from "@mesolite/marathon";
import { isZooKeeperError, type ZooKeeper } from "@mesolite/zookeeper";
import type { MemberContext } from "../member-context.ts";
import type { Contents } from "./archive.ts";
import { BackupError } from "./backup-error.ts";

/** The size of a staged node, below ZooKeeper's limit of 1 MB. */
const partBytes = 800_000;
/** How long the next leader may take to be elected and to store the backup. */
const outcomeTimeoutMs = 120_000;
const pollIntervalMs = 250;

/**
 * The ZooKeeper session of one restore. It holds the lock that admits one restore in the cluster, and passes the backup to
 * Marathon's leader, which may be on another machine. Its nodes are ephemeral, so a crash leaves nothing behind.
 */
export class RestoreSession {
  readonly #context: MemberContext;
  readonly #sessions: ZkSessions;
  /** The client of the session that holds the lock. `#sessions` would replace it after an expiry. */
  readonly #client: ZooKeeper;
  readonly #parent: string;

  private constructor(context: MemberContext) {
    const { marathon: address, security } = context.zookeeper();
    this.#context = context;
    this.#sessions = new ZkSessions({ address, security, log: (line) => context.log.warn(line) });
    this.#client = this.#sessions.client;
    this.#parent = `${this.#sessions.path}/${stagedBackupsNode}`;
  }

  /** @throws BackupError `conflict` or `noQuorum` */
  static async open(context: MemberContext): Promise<RestoreSession> {
    const session = new RestoreSession(context);
    try {
      await session.#client.ensurePath(session.#parent, { acl: session.#sessions.storeAcl });
      await session.#create("lock", new Uint8Array());
      return session;
    } catch (error) {
      await session.close();
      if (isZooKeeperError(error, "NodeExists"))
        throw new BackupError("conflict", "Another restore is in progress. Nothing was changed");
      throw new BackupError("noQuorum", `Cannot write to ZooKeeper: ${errorMessage(error)}. Nothing was changed`);
    }
  }

  close(): Promise<void> {
    return this.#sessions.close();
  }

  /** @throws an error if the lock is lost, in which case another restore may be in progress */
  async checkLock(): Promise<void> {
    await this.#client.getData(`${this.#parent}/lock`).catch((error: Error) => {
      throw new Error(`the lock of this restore in ZooKeeper was lost (${error.message})`);
    });
  }

  /** Resolves when a Marathon leads with the restored state. @throws an error with the reason */
  async restoreMarathon(contents: Contents): Promise<void> {
    const id = randomBytes(16).toString("hex");
    const compressed = await pipeline(backupText(contents), createGzip(), buffer);
    if (compressed.length > maxRestoreBytes)
      throw new Error(
        `it is larger than ${maxRestoreBytes / 2 ** 20} MiB after compression, so only \`mesolite init --restore\` can restore it`,
      );
    for (let i = 0; i * partBytes < compressed.length; i++)
      await this.#create(`${id}-${i}`, compressed.subarray(i * partBytes, (i + 1) * partBytes));
    const marathon = this.#context.marathon(60_000);
    const location = `zk:${id}`;
    const doubt = await requestRestore(marathon, location);
    for (const deadlineMs = performance.now() + outcomeTimeoutMs; performance.now() < deadlineMs; await sleep(pollIntervalMs)) {
      const request = marathon.connection.get<Leader>("/v2/leader", { query: { embed: "outcome" } });
      const result = (await request.catch(() => undefined))?.outcome?.restore;
      if (result?.location !== location) continue;
      if (result.succeeded) return;
      throw new Error(result.error);
    }
    const problem = doubt?.message ?? `no Marathon has become the leader within ${outcomeTimeoutMs / 1000} s`;
    throw new Error(`${problem}. The next leader may still restore the backup; see Marathon's log`);
  }

  async #create(name: string, data: Uint8Array): Promise<void> {
    await this.#client.create(`${this.#parent}/${name}`, data, { mode: "ephemeral", acl: this.#sessions.storeAcl });
  }
}

/**
 * Retries for a few seconds, because the leader's ZooKeeper server may not have the staged nodes yet, or an election may be in
 * progress.
 * @returns the error of a request that the leader may have accepted nevertheless
 */
async function requestRestore(marathon: MarathonClient, location: string): Promise<ClientError | undefined> {
  for (let attempt = 1; ; attempt++) {
    try {
      await marathon.connection.request("DELETE", "/v2/leader", { query: { restore: location } });
      return undefined;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const isRejected = error.isUnsent || error.code === "diskFull" || (error.status >= 400 && error.status < 500);
      if (!isRejected) return error;
      if (attempt === 5) throw error;
    }
    await sleep(attempt * pollIntervalMs);
  }
}
