import { leaseMs, readTimeoutMs, propagationMs } from "./lease.ts";

/**
 * Tracks a session's timing: the time of the server's last response, the pings that the server has answered, and the time until
 * which the session is guaranteed to be alive.
 */
export class Heartbeat {
  #timeoutMs: number;
  #receivedAtMs = 0;
  /** When the outstanding ping was sent. There is at most one. */
  #pingSentAtMs: number | undefined;
  /** The last answered ping. A handshake counts as a ping. */
  #lastPing = { sentAtMs: 0, answeredAtMs: 0 };
  #safeUntilMs: number | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** The requested timeout, or the negotiated one once a server has confirmed the session. */
  get timeoutMs(): number {
    return this.#timeoutMs;
  }

  /** Undefined until a server has confirmed the session. */
  get safeUntilMs(): number | undefined {
    return this.#safeUntilMs;
  }

  /** The time at which the connection counts as dead if nothing more is received. */
  get silentAtMs(): number {
    return this.#receivedAtMs + readTimeoutMs(this.#timeoutMs);
  }

  /**
   * The earliest time at which the response to a ping confirms the previous ping (see lease.ts). Pings are sent regardless of other
   * traffic, because only they renew the lease. At this rate, the lease survives any pause of up to 45% of the session timeout.
   */
  get pingDueMs(): number {
    if (this.#pingSentAtMs !== undefined) return Infinity;
    return this.#lastPing.answeredAtMs + propagationMs(this.#timeoutMs);
  }

  /** Records a successful handshake, which always involves the ensemble's leader. */
  greeted(handshakeSentAtMs: number, timeoutMs: number, nowMs: number): void {
    this.#timeoutMs = timeoutMs;
    this.#receivedAtMs = nowMs;
    this.#pingSentAtMs = undefined;
    this.#lastPing = { sentAtMs: handshakeSentAtMs, answeredAtMs: nowMs };
    this.#prove(handshakeSentAtMs);
  }

  frameReceived(nowMs: number): void {
    this.#receivedAtMs = nowMs;
  }

  pingSent(nowMs: number): void {
    this.#pingSentAtMs = nowMs;
  }

  pingAnswered(nowMs: number): void {
    const sentAtMs = this.#pingSentAtMs;
    this.#pingSentAtMs = undefined;
    if (sentAtMs === undefined) return;
    const before = this.#lastPing;
    if (sentAtMs >= before.answeredAtMs + propagationMs(this.#timeoutMs)) this.#prove(before.sentAtMs);
    this.#lastPing = { sentAtMs, answeredAtMs: nowMs };
  }

  /**
   * Extends the lease. Call this only if the ensemble's leader is known to have received traffic from this session at `sentAtMs`
   * or later.
   */
  #prove(sentAtMs: number): void {
    this.#safeUntilMs = Math.max(this.#safeUntilMs ?? 0, sentAtMs + leaseMs(this.#timeoutMs));
  }
}
