/**
 * Returns the maximum time from when a follower answers a client's ping until the ensemble's leader learns about that ping.
 *
 * This delay affects the lease. The lease is the time for which a client can rely on its session, especially for leadership. The
 * client measures it with its own monotonic clock.
 *
 * The ensemble's leader keeps a session alive for the session timeout T after it last learns of activity on that session. A
 * handshake always reaches the leader, but a client's ping may not. The follower reports the ping only when it next responds to
 * the leader's own ping. That happens up to half a server tick later, or never if the follower dies first.
 *
 * A single answered ping therefore proves nothing. But if two pings are answered at least half a tick apart, the follower has
 * lived long enough to report the first one to the leader. By default the shortest session timeout is two ticks, so half a tick
 * is at most T/4.
 */
export function propagationMs(sessionTimeoutMs: number): number {
  return sessionTimeoutMs / 4;
}

/** A safety margin for clock drift, late timers and the time that stepping down takes. */
const marginShare = 1 / 20;
const minMarginMs = 100;

/**
 * Returns the length of the lease: how long the session is guaranteed to stay alive after the client sent a handshake or ping.
 * The guarantee holds only if that message is known to have reached the ensemble's leader.
 */
export function leaseMs(sessionTimeoutMs: number): number {
  return Math.max(0, sessionTimeoutMs - Math.max(sessionTimeoutMs * marginShare, minMarginMs));
}

/** The connection is dropped after this much silence, which leaves a third of the session timeout to find another server. */
export function readTimeoutMs(sessionTimeoutMs: number): number {
  return (sessionTimeoutMs * 2) / 3;
}
