/**
 * Returns the maximum time until a ping that a follower has answered reaches the ensemble's leader.
 *
 * This matters for the lease, which tells a client by its own monotonic clock when it must stop relying on its session,
 * especially for leadership. The ensemble's leader keeps a session alive for the session timeout T after the last sign of life. A
 * handshake always reaches the leader. A ping reaches the leader only when the follower that received it next responds to the
 * leader's own ping. That happens up to half a tick later, or never if the follower dies first.
 *
 * An answered ping therefore proves nothing by itself. But if the previous ping was answered at least half a tick earlier, the
 * follower has lived long enough to report that previous ping to the leader. By default the shortest session timeout is two
 * ticks, so half a tick is at most T/4.
 */
export function propagationMs(sessionTimeoutMs: number): number {
  return sessionTimeoutMs / 4;
}

/** A safety margin for clock drift, late timers and the time that stepping down takes. */
const marginShare = 1 / 20;
const minMarginMs = 100;

/**
 * How long the session is guaranteed to be alive, counted from the time of sending a handshake or ping that is known to have
 * reached the ensemble's leader.
 */
export function leaseMs(sessionTimeoutMs: number): number {
  return Math.max(0, sessionTimeoutMs - Math.max(sessionTimeoutMs * marginShare, minMarginMs));
}

/** The ping interval. Pings are sent regardless of other traffic, because only they renew the lease. */
export function pingAfterMs(sessionTimeoutMs: number): number {
  return sessionTimeoutMs / 3;
}

/** The connection is dropped after this much silence, which leaves a third of the session timeout to find another server. */
export function readTimeoutMs(sessionTimeoutMs: number): number {
  return (sessionTimeoutMs * 2) / 3;
}
