import { setTimeout as sleep } from "node:timers/promises";
import { isZooKeeperError, type ZooKeeper } from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { register, type Registration, type RegistrationOptions, withdraw } from "./registration.ts";
import { GroupWatch } from "./group-watch.ts";
import { describeError, isSessionEnd } from "./errors.ts";
import { withRetry, retryIdempotent } from "./retry.ts";

/** The retry delay after ZooKeeper rejects a request, which gives an operator time to fix the ACL. */
const rejectedRetryMs = 10_000;
const transientRetryMs = 1_000;

/**
 * One attempt to become the leader. The attempt continues across session expirations until it wins the election, and ends when
 * leadership is lost.
 */
export class Candidacy {
  readonly #options: RegistrationOptions;
  readonly #data: Uint8Array;
  readonly #onChange: (leading: boolean) => void;
  readonly #stopped = new AbortController();
  #registration: Registration | undefined;
  #leading = false;
  #watch: GroupWatch | undefined;
  #work: Promise<void> = Promise.resolve();
  #client: ZooKeeper | undefined;

  constructor(options: RegistrationOptions, data: Uint8Array, onChange: (leading: boolean) => void) {
    this.#options = options;
    this.#data = data;
    this.#onChange = onChange;
  }

  /**
   * Resolves when the candidate's node has been created, or after `timeoutMs` while retries continue in the background. If
   * ZooKeeper rejects the candidate before then, the promise rejects and the candidacy stops.
   */
  begin(after: Promise<void>, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      let isAwaited = true;
      const settle = (): void => {
        isAwaited = false;
        clearTimeout(timer);
        resolve();
      };
      const timer = setTimeout(settle, timeoutMs);
      const refused = (error: Error): boolean => {
        if (!isAwaited) return false;
        this.#stepDown();
        reject(error);
        return true;
      };
      this.#work = after.then(() => this.#run(settle, refused)).finally(settle);
    });
  }

  mayAct(): boolean {
    return this.#leading && !this.#options.sessions.closed && (this.#registration?.client.safeForMs() ?? 0) > 0;
  }

  leadingNode(): string | undefined {
    return this.#leading && this.#registration ? `${this.#options.group}/${this.#registration.name}` : undefined;
  }

  /** Steps down and withdraws. Resolves when the candidate's nodes are deleted, and never rejects. */
  async end(): Promise<void> {
    this.#stepDown();
    await this.#work;
    if (this.#client) await withdraw(this.#options, this.#client);
  }

  /**
   * Registers the candidate and competes for leadership. Repeats this in each new ZooKeeper session until the candidate steps down.
   */
  async #run(onRegistered: () => void, refused: (error: Error) => boolean): Promise<void> {
    const { sessions, group } = this.#options;
    while (!this.#isStopped && !sessions.closed) {
      const client = sessions.client;
      this.#client = client;
      try {
        const registration = await register(this.#options, client, this.#data);
        onRegistered();
        await this.#compete(registration);
      } catch (error) {
        if (this.#leading) this.#stepDown();
        if (isSessionEnd(error)) await this.#nextSession(client);
        else {
          const message = describeError(`cannot join the leader election in ${group}`, error, sessions.user);
          if (!sessions.mayRecoverFrom(error) && refused(new StoreError("io", message, { cause: error }))) return;
          sessions.logThrottled(message);
          await this.#pause(sessions.mayRecoverFrom(error) ? transientRetryMs : rejectedRetryMs);
        }
      }
    }
  }

  get #isStopped(): boolean {
    return this.#stopped.signal.aborted;
  }

  /**
   * Competes for leadership with one node. Resolves when the candidacy stops. Also resolves if the node disappears before the
   * candidate has become the leader, in which case the caller creates a new node. Rejects when the session ends.
   */
  async #compete(registration: Registration): Promise<void> {
    const { client, name } = registration;
    const watch = new GroupWatch(client, this.#options.group);
    this.#watch = watch;
    if (this.#isStopped) return;
    this.#registration = registration;
    const stopRisk = client.onSessionAtRisk(() => this.#leading && this.#stepDown());
    // Check the candidates again after reconnecting. A candidate that becomes first in line while it is disconnected does not take
    // over, because its session could have expired. It must get another chance once it is connected again.
    const stopState = client.onState((state) => state.kind === "connected" && watch.refresh());
    try {
      await watch.run(async (candidates) => {
        const leader = candidates[0];
        if (!candidates.some((candidate) => candidate.name === name)) {
          if (this.#leading) this.#stepDown();
          else watch.stop();
        } else if (leader?.name === name) this.#lead(client);
        else await this.#deleteDuplicate(client, leader?.name);
      });
    } finally {
      stopRisk();
      stopState();
      this.#watch = undefined;
    }
  }

  #lead(client: ZooKeeper): void {
    if (this.#leading || this.#isStopped || client.safeForMs() === 0) return;
    this.#leading = true;
    this.#onChange(true);
  }

  /**
   * Deletes the first node in the election if it is a duplicate that this client's own session created. The duplicate would
   * otherwise block the election until the session ends.
   */
  async #deleteDuplicate(client: ZooKeeper, leader: string | undefined): Promise<void> {
    if (leader === undefined || !leader.startsWith(this.#options.label)) return;
    const path = `${this.#options.group}/${leader}`;
    const stat = await withRetry(() => client.exists(path));
    if (!stat || stat.ephemeralOwner !== client.session?.id) return;
    await retryIdempotent(() => client.delete(path)).catch((error: unknown) => {
      if (!isZooKeeperError(error, "NoNode")) throw error;
    });
  }

  /** Stops this candidacy permanently. */
  #stepDown(): void {
    const led = this.#leading;
    this.#leading = false;
    this.#stopped.abort();
    this.#watch?.stop();
    if (led) this.#onChange(false);
  }

  #nextSession(client: ZooKeeper): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isStopped || this.#options.sessions.closed) return resolve();
      let stop = (): void => {};
      const done = (): void => {
        stop();
        resolve();
      };
      this.#stopped.signal.addEventListener("abort", done, { once: true });
      stop = this.#options.sessions.onClient((next) => next !== client && done());
      if (this.#options.sessions.client !== client) done();
    });
  }

  #pause(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.#stopped.signal, ref: false }).catch(() => {});
  }
}
