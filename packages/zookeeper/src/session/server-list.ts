import { Random } from "@mesolite/base";

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** The backoff after a round in which every server failed. It doubles with each round, up to the maximum. */
const firstWaitMs = 100;
const maxWaitMs = 1000;

/**
 * The timeout of a connection attempt may grow to this value even if the session timeout is short, because a handshake is a write
 * and can be slow on a loaded ensemble.
 */
const slowAttemptMs = 5000;

/**
 * Decides which server to try next, and when. The list is shuffled once, so that clients spread over the ensemble, and is then
 * used round robin. There is no delay within a round. Between rounds there is a growing backoff, randomized to between 50% and
 * 100% of its value.
 */
export class ServerList {
  #servers: readonly ServerAddress[];
  readonly #random: Random;
  #next = 0;
  #failures = 0;
  #timeouts = 0;

  constructor(servers: readonly ServerAddress[], seed: number) {
    this.#random = new Random(seed);
    this.#servers = this.#random.shuffle([...servers]);
  }

  /** Starts a new round with other servers. */
  replace(servers: readonly ServerAddress[]): void {
    this.#servers = this.#random.shuffle([...servers]);
    this.#next = 0;
    this.worked();
  }

  next(): ServerAddress {
    const server = this.#servers[this.#next % this.#servers.length];
    this.#next += 1;
    return server as ServerAddress;
  }

  /** Resets the failure counts after a connection has been stable for a while. */
  worked(): void {
    this.#failures = 0;
    this.#timeouts = 0;
  }

  /** An attempt got no response in time. Call `failed` as well. */
  timedOut(): void {
    this.#timeouts += 1;
  }

  /** @returns milliseconds to wait before the next attempt */
  failed(): number {
    this.#failures += 1;
    if (this.#failures % this.#servers.length !== 0) return 0;
    const backoffMs = Math.min(firstWaitMs * 2 ** (this.#rounds() - 1), maxWaitMs);
    return Math.round(backoffMs * (0.5 + this.#random.unit() / 2));
  }

  /**
   * Returns the timeout for one attempt, covering both connection and handshake. When a silent connection is dropped, a third of
   * the session timeout remains, so the first round of attempts divides that time among all servers. After each round in which
   * the attempts time out, the timeout grows, in case the servers are slow rather than dead.
   *  Refused connections do not increase the timeout. A restarting server may first refuse connections, and then accept one and
   * never respond. With a longer timeout, the session could expire during that attempt.
   */
  attemptTimeoutMs(sessionTimeoutMs: number): number {
    const share = (sessionTimeoutMs * (Math.floor(this.#timeouts / this.#servers.length) + 1)) / (3 * this.#servers.length);
    return Math.min(share, Math.max(sessionTimeoutMs, slowAttemptMs));
  }

  #rounds(): number {
    return Math.floor(this.#failures / this.#servers.length);
  }
}
