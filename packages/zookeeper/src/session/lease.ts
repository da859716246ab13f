/**
 * The lease tells a client, by its own monotonic clock, when it must stop relying on its session, especially for leadership.
 * The ensemble's leader keeps a session for its timeout T after it last heard from it. A handshake always reaches the leader. A
 * ping only does when the follower that received it responds to the leader's own ping, which is up to half a tick later, or never
 * if the follower dies first. An answered ping therefore proves nothing by itself. It does confirm the previous ping if that was
 * answered at least half a tick earlier, because the follower then lived long enough to report it. By default the shortest
 * session is two ticks, so half a tick is at most T/4, which this function returns.
 */
export function propagationMs(sessionTimeoutMs: number): number {
  return sessionTimeoutMs / 4;
}

/** A safety margin for clock drift, late timers and the time that stepping down takes. */
const marginShare = 1 / 20;
const minMarginMs = 100;

/**
 * How long the session is guaranteed to be alive after sending a handshake or a ping that is known to have reached the leader.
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
