import { describe, expect, test } from "vitest";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import type { FakeDriver } from "./kit/fake-driver.ts";
import { World } from "./kit/world.ts";

/** Returns the number of REVIVE calls that the master has handled. */
function revived({ state }: World): number {
  return state.counters.byName.messages_revive_offers;
}

function revive(driver: FakeDriver, times: number): void {
  for (let i = 0; i < times; i++) driver.call({ type: "REVIVE" });
}

describe("--rate_limits", () => {
  test("limits a principal's messages per second and queues the rest in order", () => {
    const world = new World({ rateLimits: { limits: [{ principal: "slow", qps: 2 }, { principal: "free" }] } });
    const slow = world.newDriver({ principal: "slow" }).subscribe();
    const free = world.newDriver({ principal: "free" }).subscribe();
    revive(slow, 4);
    expect(revived(world)).toBe(1);
    world.advance(1_000);
    expect(revived(world)).toBe(3);
    slow.exit();
    expect(world.state.frameworks.get(slow.id ?? "")?.phase).toBe("active"); // The queued messages are handled before the link break.
    world.advance(1_000);
    expect(revived(world)).toBe(4);
    expect(world.state.frameworks.get(slow.id ?? "")?.connection).toMatchObject({ mendedAtMs: expect.any(Number) });
    revive(free, 10);
    expect(revived(world)).toBe(14);
  });

  test("rejects messages beyond the capacity, which aborts the driver", () => {
    const world = new World({ rateLimits: { aggregate_default_qps: 1, aggregate_default_capacity: 2 } });
    const driver = world.newDriver().subscribe();
    revive(driver, 4);
    expect(driver.messages("mesos.internal.FrameworkErrorMessage")).toEqual([
      { message: "Message mesos.scheduler.Call dropped: capacity(2) exceeded" },
    ]);
    world.advance(10_000);
    expect(revived(world)).toBe(3);
  });

  test("enforces high rates too, and does not apply to v1 API schedulers", () => {
    const world = new World({ rateLimits: { aggregate_default_qps: 4_000 } });
    const driver = world.newDriver().subscribe();
    revive(driver, 1_000);
    world.advance(100);
    expect(revived(world)).toBeGreaterThan(390);
    expect(revived(world)).toBeLessThan(410);
    const before = revived(world);
    const scheduler = world.newScheduler().subscribe();
    for (let i = 0; i < 5; i++) scheduler.call({ type: "REVIVE" });
    expect(revived(world)).toBe(before + 5);
  });

  test("is reported in /explain and in the metrics", () => {
    const world = new World({ rateLimits: { limits: [{ principal: "slow", qps: 1 }] } });
    const driver = world.newDriver({ principal: "slow", role: "web" }).subscribe();
    revive(driver, 3);
    const context = contextOf(world.state, { nowMs: world.nowMs, allocator: world.master.allocator });
    const { frameworks } = JSON.parse(textOf(replyOf(requestOf("GET /explain?role=web"), context).body));
    expect(frameworks[0].held).toEqual({
      messages: 2,
      perSecond: 1,
      principal: "slow",
      text: "2 messages are throttled: --rate_limits allows 1 per second for principal slow",
    });
    const metrics = JSON.parse(textOf(replyOf(requestOf("GET /metrics/snapshot"), context).body));
    expect(metrics["frameworks/slow/messages_received"]).toBe(3);
    expect(metrics["frameworks/slow/messages_processed"]).toBe(1);
    driver.call({ type: "TEARDOWN" });
    world.advance(5_000);
    expect(world.state.messagesByPrincipal.size).toBe(0);
  });
});
