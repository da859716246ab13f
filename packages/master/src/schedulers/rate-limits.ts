import type { RateLimits } from "@mesolite/wire";
import type { MessageReceived } from "../protocol/inbound.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { FromDriver, Limit, Throttle } from "../state/peers.ts";
import { logPeer, send, setTimer, type Turn } from "../turn.ts";

// --rate_limits: how many messages a second scheduler drivers may send, by principal. What comes faster waits. Schedulers on the v1 API are not
// limited, as in the original.

/** Mesolite's own bound where the flag has no capacity: who is so far behind will not catch up. */
const usualCapacity = 10_000;

/** So many are handled in one step: a few milliseconds' worth. */
const mostAtOnce = 100;

/** @returns true for an event that waits from now on, or is refused; false: it is to be handled at once */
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
  if (event.kind === "messageReceived" && throttled.waiting.length >= limit.capacity) refuse(turn, event, limit);
  else if (throttled.waiting.push(event) === 1) wake(turn, throttled);
  return true;
}

/** The events whose turn has come. */
export function takeThrottled(turn: Turn, key: string): readonly FromDriver[] {
  const throttled = turn.state.throttles.get(key);
  if (!throttled) return [];
  let count = 0;
  for (; count < Math.min(mostAtOnce, throttled.waiting.length) && throttled.freeAtMs <= turn.nowMs; count++)
    spend(turn, throttled);
  const due = throttled.waiting.splice(0, count);
  if (throttled.waiting.length > 0) wake(turn, throttled);
  return due;
}

/** The limit that holds for a framework's driver, with what waits under it; undefined when none does. */
export function throttleOfFramework(
  throttles: ReadonlyMap<string, Throttle>,
  rateLimits: RateLimits,
  framework: FrameworkRecord,
): Throttle | undefined {
  const limit = framework.connection.kind === "driver" ? limitOf(rateLimits, framework) : undefined;
  return limit && throttles.get(keyOf(limit));
}

/** One who is named without a number has no limit. */
function limitOf(rateLimits: RateLimits, { info: { principal } }: FrameworkRecord): Limit | undefined {
  const { limits = [], aggregate_default_qps, aggregate_default_capacity = usualCapacity } = rateLimits;
  const own = limits.find((limit) => limit.principal === principal);
  if (own) return own.qps === undefined ? undefined : { ...own, perSecond: own.qps, capacity: own.capacity ?? usualCapacity };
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

/** Time comes in whole milliseconds: several messages may share one. */
function spend({ nowMs }: Turn, throttled: Throttle): void {
  throttled.freeAtMs = Math.max(throttled.freeAtMs, nowMs - 1) + 1_000 / throttled.limit.perSecond;
}

function wake(turn: Turn, { limit, freeAtMs }: Throttle): void {
  setTimer(turn, Math.max(0, Math.ceil(freeAtMs - turn.nowMs)), { kind: "throttleDue", key: keyOf(limit) });
}

/** On this the driver aborts. */
function refuse(turn: Turn, { from, message: { name } }: MessageReceived, { capacity }: Limit): void {
  const message = `Message ${name} dropped: capacity(${capacity}) exceeded`;
  logPeer(turn, from, `${message} by ${from} (--rate_limits)`);
  send(turn, from, { name: "mesos.internal.FrameworkErrorMessage", body: { message } });
}
