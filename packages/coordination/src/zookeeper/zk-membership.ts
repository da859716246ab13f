import { setTimeout as sleep } from "node:timers/promises";
import { isZooKeeperError, type ZooKeeper } from "@mesolite/zookeeper";
import type { Membership } from "../interfaces.ts";
import { GroupWatch } from "./group-watch.ts";
import type { Candidate } from "./rank-candidates.ts";
import { describeError, isSessionEnd } from "./errors.ts";
import { withRetry } from "./retry.ts";
import type { ZkSessions } from "./zk-sessions.ts";

export interface ZkMembershipOptions {
  readonly sessions: ZkSessions;
  /** The group's node. Default: the path of the address. */
  readonly group?: string;
}

type CandidatesListener = (data: readonly Uint8Array[]) => void;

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
   * @param onCandidates receives the data of all candidates, leader first, after every change of the group
   */
  async watchLeader(
    onChange: (data: Uint8Array | undefined) => void,
    onCandidates?: CandidatesListener,
  ): Promise<{ stop(): void }> {
    const follower = new Follower(this.#sessions, this.#group, onChange, onCandidates);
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
  readonly #onCandidates: CandidatesListener | undefined;
  #watch: GroupWatch | undefined;
  #leader: string | undefined;
  #stopped = false;

  constructor(
    sessions: ZkSessions,
    group: string,
    onChange: (data: Uint8Array | undefined) => void,
    onCandidates?: CandidatesListener,
  ) {
    this.#onCandidates = onCandidates;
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
        await watch.run(async (candidates) => {
          await this.#readLeader(client, watch, candidates);
          if (!this.#onCandidates) return;
          const data = await Promise.all(candidates.map((candidate) => this.#read(client, watch, candidate)));
          if (!this.#stopped) this.#onCandidates(data.filter((each) => each !== undefined));
        });
        return;
      } catch (error) {
        if (this.#stopped || this.#sessions.closed) return;
        this.#notify(undefined, undefined);
        if (isSessionEnd(error)) return;
        this.#sessions.logThrottled(describeError(`cannot watch the leader in ${this.#group}`, error, this.#sessions.user));
        await sleep(this.#sessions.mayRecoverFrom(error) ? transientRetryMs : rejectedRetryMs, undefined, { ref: false });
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
    const data = await this.#read(client, watch, leader);
    if (data) this.#notify(leader.name, data);
  }

  async #read(client: ZooKeeper, watch: GroupWatch, { name }: Candidate): Promise<Uint8Array | undefined> {
    const path = this.#group === "/" ? `/${name}` : `${this.#group}/${name}`;
    try {
      return (await withRetry(() => client.getData(path))).data;
    } catch (error) {
      if (!isZooKeeperError(error, "NoNode")) throw error;
      watch.refresh(); // The node was deleted between the two requests.
      return undefined;
    }
  }

  #notify(leader: string | undefined, data: Uint8Array | undefined): void {
    if (this.#stopped || leader === this.#leader) return;
    this.#leader = leader;
    this.#onChange(data);
  }
}
