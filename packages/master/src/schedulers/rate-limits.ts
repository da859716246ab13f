import type { RateLimits } from "@mesolite/wire";
import type { MessageReceived } from "../protocol/inbound.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { FromDriver, Limit, Throttle } from "../state/peers.ts";
import { logPeer, send, setTimer, type Turn } from "../turn.ts";

// Implements --rate_limits: the messages per second that scheduler drivers may send, by principal. Excess messages are queued. As
// in Mesos, schedulers on the v1 API are not limited.

/**
 * The maximum number of queued messages if --rate_limits sets no capacity (specific to Mesolite). A scheduler that is this far
 * behind will not catch up.
 */
const defaultCapacity = 10_000;

/** The maximum number of queued messages that are handled in one go, which takes a few milliseconds. */
const maxPerStep = 100;

/** @returns true if the event was queued or rejected, and false if the caller should handle it now */
export function throttle(turn: Turn, event: FromDriver): boolean {
  const { rateLimits } = turn.state.flags;
  if (rateLimits === undefined) return false;
  const pid = event.kind === "linkBroken" ? event.pid : event.from;
  const framework = turn.state.frameworks.get(turn.state.frameworksByPid.get(pid) ?? "");
  const limit = framework && limitOf(rateLimits, framework);
  if (!limit) return false;
  const throttled = throttleOf(turn, limit);
  if (throttled.waiting.length === 0 && throttled.freeAtMs <= turn.nowMs) {
    spend(turn, throttled);
    return false;
  }
  if (event.kind === "messageReceived" && throttled.waiting.length >= limit.capacity) reject(turn, event, limit);
  else if (throttled.waiting.push(event) === 1) wake(turn, throttled);
  return true;
}

/** Dequeues the events that the rate limit now allows. */
export function takeThrottled(turn: Turn, key: string): readonly FromDriver[] {
  const throttled = turn.state.throttles.get(key);
  if (!throttled) return [];
  let count = 0;
  for (; count < Math.min(maxPerStep, throttled.waiting.length) && throttled.freeAtMs <= turn.nowMs; count++)
    spend(turn, throttled);
  const due = throttled.waiting.splice(0, count);
  if (throttled.waiting.length > 0) wake(turn, throttled);
  return due;
}

/** Returns the throttle that applies to a framework's driver, if any. */
export function throttleOfFramework(
  throttles: ReadonlyMap<string, Throttle>,
  rateLimits: RateLimits,
  framework: FrameworkRecord,
): Throttle | undefined {
  const limit = framework.connection.kind === "driver" ? limitOf(rateLimits, framework) : undefined;
  return limit && throttles.get(keyOf(limit));
}

/**
 * Returns the rate limit of the framework's principal, or undefined if it is unlimited. A principal that --rate_limits lists
 * without `qps` is unlimited.
 */
function limitOf(rateLimits: RateLimits, { info: { principal } }: FrameworkRecord): Limit | undefined {
  const { limits = [], aggregate_default_qps, aggregate_default_capacity = defaultCapacity } = rateLimits;
  const own = limits.find((limit) => limit.principal === principal);
  if (own) return own.qps === undefined ? undefined : { ...own, perSecond: own.qps, capacity: own.capacity ?? defaultCapacity };
  if (aggregate_default_qps === undefined) return undefined;
  return { perSecond: aggregate_default_qps, capacity: aggregate_default_capacity };
}

function keyOf({ principal }: Limit): string {
  return principal === undefined ? "default" : `principal/${principal}`;
}

function throttleOf({ state }: Turn, limit: Limit): Throttle {
  const key = keyOf(limit);
  const known = state.throttles.get(key);
  if (known) return known;
  const fresh = { limit, waiting: [], freeAtMs: 0 };
  state.throttles.set(key, fresh);
  return fresh;
}

/**
 * Charges one message to the rate limit. The clock has millisecond resolution, so several messages may be allowed in the same
 * millisecond.
 */
function spend({ nowMs }: Turn, throttled: Throttle): void {
  throttled.freeAtMs = Math.max(throttled.freeAtMs, nowMs - 1) + 1_000 / throttled.limit.perSecond;
}

function wake(turn: Turn, { limit, freeAtMs }: Throttle): void {
  setTimer(turn, Math.max(0, Math.ceil(freeAtMs - turn.nowMs)), { kind: "throttleDue", key: keyOf(limit) });
}

/** Drops a message because the queue is full, and sends an error to the driver. The driver aborts when it receives the error. */
function reject(turn: Turn, { from, message: { name } }: MessageReceived, { capacity }: Limit): void {
  const message = `Message ${name} dropped: capacity(${capacity}) exceeded`;
  logPeer(turn, from, `${message}; the sender is ${from} (--rate_limits)`);
  send(turn, from, { name: "mesos.internal.FrameworkErrorMessage", body: { message } });
}
