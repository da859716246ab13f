import { setTimeout as sleep } from "node:timers/promises";
import { type Election, StoreError } from "../interfaces.ts";
import { Candidacy } from "./candidacy.ts";
import type { ZkSessions } from "./zk-sessions.ts";

export interface ZkElectionOptions {
  readonly sessions: ZkSessions;
  /** The group's node, which is created if necessary. Defaults to the path of the address. */
  readonly group?: string;
  /**
   * The prefix of the candidate's node name: "json.info_" for masters (whose data is MasterInfo as JSON), "member_" for Marathon.
   */
  readonly label: string;
}

/**
 * How long `contend` and `resign` wait for ZooKeeper before they continue in the background. This lets a daemon start and stop
 * while ZooKeeper is down.
 */
const waitTimeoutMs = 2_000;

/** Leader election in a ZooKeeper group. Competes with candidates of any label, including those of Apache Mesos and Marathon. */
export class ZkElection implements Election {
  readonly #options: { readonly sessions: ZkSessions; readonly group: string; readonly label: string };
  #candidacy: Candidacy | undefined;
  /**
   * Resolves when the previous candidacy's node is deleted. The next candidacy waits for this promise before it creates its own
   * node.
   */
  #leaving: Promise<void> = Promise.resolve();

  /** @throws StoreError "io" if the group is ZooKeeper's root node. The fix is to add a path to the zk:// address. */
  constructor(options: ZkElectionOptions) {
    const { sessions, label, group = sessions.path } = options;
    if (group === "/")
      throw new StoreError("io", "leader election needs its own ZooKeeper node: add a path to the zk:// URL, for example /mesos");
    this.#options = { sessions, label, group };
  }

  /**
   * Joins the election. Resolves when the candidate's node exists. If ZooKeeper is unreachable, resolves after 2 s and keeps
   * retrying in the background. If ZooKeeper denies the request (because of an ACL or the credentials), the promise rejects with
   * a {@link StoreError}, and the caller may call `contend` again. If the request is denied after the promise has resolved, it is
   * retried every 10 s and the error is logged once a minute. `onChange(false)` is final: call `resign` and `contend` to rejoin.
   */
  async contend(data: Uint8Array, onChange: (leading: boolean) => void): Promise<void> {
    if (this.#candidacy) throw new Error("already a candidate in this election: resign first");
    const candidacy = new Candidacy(this.#options, data, onChange);
    this.#candidacy = candidacy;
    try {
      await candidacy.begin(this.#leaving, waitTimeoutMs);
    } catch (error) {
      if (this.#candidacy === candidacy) await this.resign();
      throw error;
    }
  }

  mayAct(): boolean {
    return this.#candidacy?.mayAct() ?? false;
  }

  /**
   * Returns the path of this process's election node while the process is the leader. Every store write checks that this node
   * exists, which fences off former leaders.
   */
  electionNode(): string | undefined {
    return this.#candidacy?.leadingNode();
  }

  /**
   * Resolves when the candidate's node is deleted. If ZooKeeper is unreachable, resolves after 2 s, and the node is deleted
   * later, as soon as possible.
   */
  async resign(): Promise<void> {
    const gone = this.#candidacy;
    if (!gone) return;
    this.#candidacy = undefined;
    this.#leaving = gone.end();
    await within(waitTimeoutMs, this.#leaving);
  }
}

async function within(timeoutMs: number, work: Promise<void>): Promise<void> {
  const cancel = new AbortController();
  const timeout = sleep(timeoutMs, undefined, { signal: cancel.signal }).catch(() => {});
  try {
    await Promise.race([work, timeout]);
  } finally {
    cancel.abort();
  }
}
