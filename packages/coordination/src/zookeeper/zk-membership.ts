import { setTimeout as sleep } from "node:timers/promises";
import { isZooKeeperError, type ZooKeeper } from "@mesolite/zookeeper";
import type { Membership } from "../interfaces.ts";
import { GroupWatch } from "./group-watch.ts";
import type { Candidate } from "./rank-candidates.ts";
import { describeError, isSessionEnd, isTransient } from "./errors.ts";
import { withRetry } from "./retry.ts";
import type { ZkSessions } from "./zk-sessions.ts";

export interface ZkMembershipOptions {
  readonly sessions: ZkSessions;
  /** The group's node. Default: the path of the address. */
  readonly group?: string;
}

/** The retry delay after ZooKeeper rejects a request, which gives an operator time to fix the ACL. */
const rejectedRetryMs = 10_000;
const transientRetryMs = 1_000;

/** Watches the leader of a group in ZooKeeper, whether it is Mesolite, an Apache Mesos master or Marathon. */
export class ZkMembership implements Membership {
  readonly #sessions: ZkSessions;
  readonly #group: string;

  constructor(options: ZkMembershipOptions) {
    this.#sessions = options.sessions;
    this.#group = options.group ?? options.sessions.path;
  }

  /**
   * Calls `onChange(undefined)`, because no leader is known yet, and resolves immediately. While no server is reachable, the last
   * known leader stays in effect until the session ends.
   */
  async watchLeader(onChange: (data: Uint8Array | undefined) => void): Promise<{ stop(): void }> {
    const follower = new Follower(this.#sessions, this.#group, onChange);
    onChange(undefined);
    const stopListening = this.#sessions.onClient((client) => void follower.follow(client));
    return {
      stop: () => {
        stopListening();
        follower.stop();
      },
    };
  }
}

class Follower {
  readonly #sessions: ZkSessions;
  readonly #group: string;
  readonly #onChange: (data: Uint8Array | undefined) => void;
  #watch: GroupWatch | undefined;
  #leader: string | undefined;
  #stopped = false;

  constructor(sessions: ZkSessions, group: string, onChange: (data: Uint8Array | undefined) => void) {
    this.#sessions = sessions;
    this.#group = group;
    this.#onChange = onChange;
  }

  /** Watches the leader for the duration of one session. Never rejects. */
  async follow(client: ZooKeeper): Promise<void> {
    while (!this.#stopped && !this.#sessions.closed) {
      const watch = new GroupWatch(client, this.#group);
      this.#watch = watch;
      try {
        await watch.run((candidates) => this.#readLeader(client, watch, candidates));
        return;
      } catch (error) {
        if (this.#stopped || this.#sessions.closed) return;
        this.#notify(undefined, undefined);
        if (isSessionEnd(error)) return;
        this.#sessions.logThrottled(describeError(`cannot watch the leader in ${this.#group}`, error, this.#sessions.user));
        await sleep(isTransient(error) ? transientRetryMs : rejectedRetryMs, undefined, { ref: false });
      }
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#watch?.stop();
  }

  async #readLeader(client: ZooKeeper, watch: GroupWatch, [leader]: readonly Candidate[]): Promise<void> {
    if (!leader) return this.#notify(undefined, undefined);
    if (leader.name === this.#leader) return;
    const path = this.#group === "/" ? `/${leader.name}` : `${this.#group}/${leader.name}`;
    try {
      const { data } = await withRetry(() => client.getData(path));
      this.#notify(leader.name, data);
    } catch (error) {
      if (!isZooKeeperError(error, "NoNode")) throw error;
      watch.refresh(); // The node was deleted between the two requests.
    }
  }

  #notify(leader: string | undefined, data: Uint8Array | undefined): void {
    if (this.#stopped || leader === this.#leader) return;
    this.#leader = leader;
    this.#onChange(data);
  }
}
