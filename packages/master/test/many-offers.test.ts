import { must } from "@mesolite/base";
import type { MasterFlags } from "@mesolite/master";
import { describe, expect, test } from "vitest";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

describe("many offers", () => {
  /** Using fewer offers and slices of 20 instead of 200 tests the same ten times faster. */
  function offered(agents = 45, flags: Partial<MasterFlags> = { mostPerSlice: 20 }) {
    const world = new World(flags);
    world.inBulk(() => {
      for (let i = 0; i < agents; i++) world.newAgent("cpus:2;mem:64").register();
    });
    const framework = world.newScheduler({ roles: ["web", "idle"] }).subscribe({ suppressed_roles: ["idle"] });
    world.settle();
    expect(framework.offers).toHaveLength(agents);
    return { world, framework };
  }

  const free = (world: World): number => [...world.state.agents.values()].filter((agent) => agent.offered.length === 0).length;

  test("are declined in slices and cannot be accepted in the meantime", () => {
    const { world, framework } = offered(450, {});
    const offers = framework.offers;
    framework.call({
      type: "DECLINE",
      decline: { offer_ids: offers.map((offer) => offer.id), filters: { refuse_seconds: 3600 } },
    });
    expect(free(world)).toBe(200);
    const last = must(offers.at(-1), "an offer");
    framework.launch(last, taskOn(last, "t1"));
    expect(framework.lastStatus).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_INVALID_OFFERS" });
    framework.decline(last);
    expect(world.log.at(-1)).toContain("which is not one of its outstanding offers");
    world.settle();
    expect([free(world), world.state.offers.size, world.state.returningOffers.size]).toEqual([450, 0, 0]);
    expect(framework.eventTypes.filter((type) => type === "RESCIND")).toEqual([]);
    expect(world.state.frameworks.get(framework.id ?? "")?.metrics.offersDeclined).toBe(450);
    world.advance(10_000);
    expect(world.state.offers.size).toBe(0); // Every offer was declined for an hour.
  });

  type Offered = ReturnType<typeof offered>;

  function declineAll({ framework }: Offered): void {
    const offer_ids = framework.offers.map((offer) => offer.id);
    framework.call({ type: "DECLINE", decline: { offer_ids, filters: { refuse_seconds: 3600 } } });
  }

  function updateInfo({ framework }: Offered, change: object): void {
    const framework_info = { ...framework.info, id: { value: framework.id ?? "" } };
    framework.call({ type: "UPDATE_FRAMEWORK", update_framework: { framework_info, ...change } });
  }

  test.each([
    ["revives", ({ framework }: Offered) => void framework.call({ type: "REVIVE", revive: { roles: ["web"] } })],
    [
      "disconnects and subscribes again",
      ({ framework }: Offered) => {
        framework.disconnect();
        framework.subscribe({ suppressed_roles: ["idle"] });
      },
    ],
    ["resubscribes", ({ framework }: Offered) => void framework.subscribe({ suppressed_roles: ["idle"] })],
    [
      "suppresses and unsuppresses with UPDATE_FRAMEWORK",
      (all: Offered) => {
        all.framework.call({ type: "SUPPRESS", suppress: { roles: ["web"] } });
        updateInfo(all, { suppressed_roles: ["idle"] });
      },
    ],
  ])("that were declined are all made again when the framework then %s", (_, forget) => {
    const all = offered();
    declineAll(all);
    forget(all);
    all.world.advance(5_000);
    expect(all.world.state.offers.size).toBe(45);
  });

  test("stay declined when the framework revives another role", () => {
    const all = offered();
    declineAll(all);
    all.framework.call({ type: "REVIVE", revive: { roles: ["idle"] } });
    all.framework.call({ type: "SUPPRESS", suppress: { roles: ["idle"] } });
    all.world.advance(5_000);
    expect(all.world.state.offers.size).toBe(0);
  });

  test("being recovered from another framework do not delay a framework's decline and revive", () => {
    const { world, framework } = offered();
    framework.call({ type: "SUPPRESS" });
    world.newAgent().register();
    const other = world.newScheduler({ name: "other", roles: ["other"] }).subscribe();
    world.settle();
    const { agent_id } = other.lastOffer;
    framework.disconnect();
    other.decline(other.lastOffer, 3600);
    other.call({ type: "REVIVE" });
    world.advance(5_000);
    expect(other.offers.filter((offer) => offer.agent_id.value === agent_id.value)).toHaveLength(2);
  });

  test("that were declined are made again when the agent's attributes change", () => {
    const all = offered();
    declineAll(all);
    const last = must([...all.world.agents.values()].at(-1), "an agent");
    const attributes = [{ name: "rack", type: "TEXT" as const, text: { value: "r1" } }];
    last.reregister({ agent: { ...last.info, id: { value: last.id ?? "" }, attributes } });
    all.world.advance(5_000);
    expect([...all.world.state.offers.values()].map((offer) => offer.agentId)).toEqual([last.id]);
  });

  test("stay declined and are not rescinded if the agent is deactivated while they are queued", () => {
    const { world, framework } = offered();
    const last = must(framework.offers.at(-1), "an offer");
    const offer_ids = framework.offers.map((offer) => offer.id);
    framework.call({ type: "DECLINE", decline: { offer_ids, filters: { refuse_seconds: 3600 } } });
    world.operate({ type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: last.agent_id } });
    world.settle();
    world.operate({ type: "REACTIVATE_AGENT", reactivate_agent: { agent_id: last.agent_id } });
    world.advance(10_000);
    expect(framework.eventTypes.filter((type) => type === "RESCIND")).toEqual([]);
    expect(world.state.frameworks.get(framework.id ?? "")?.metrics.offersRescinded).toBe(0);
    expect(world.state.offers.size).toBe(0);
  });

  test("from several calls are recovered in order", () => {
    const { world, framework } = offered();
    const ids = framework.offers.map((offer) => offer.id);
    framework.call({ type: "DECLINE", decline: { offer_ids: ids.slice(0, 22), filters: { refuse_seconds: 3600 } } });
    framework.call({ type: "ACCEPT", accept: { offer_ids: ids.slice(22), filters: { refuse_seconds: 3600 } } });
    expect(free(world)).toBe(20);
    world.settle();
    expect([free(world), world.state.offers.size]).toEqual([45, 0]);
  });

  test("of an invalid ACCEPT are still consumed", () => {
    const { world, framework } = offered();
    const offers = framework.offers;
    framework.accept(offers, [{ type: "LAUNCH", launch: { task_infos: [taskOn(must(offers[0], "an offer"), "t1")] } }]);
    expect(framework.lastStatus.reason).toBe("REASON_INVALID_OFFERS");
    expect(free(world)).toBe(20);
    world.advance(3);
    expect(free(world)).toBe(45);
  });

  test("are rescinded in slices when a framework changes its roles", () => {
    const { world, framework } = offered();
    const framework_info = { ...framework.info, id: { value: framework.id ?? "" }, roles: ["idle"] };
    framework.call({ type: "UPDATE_FRAMEWORK", update_framework: { framework_info, suppressed_roles: ["idle"] } });
    expect(free(world)).toBe(20);
    world.settle();
    expect([free(world), framework.eventTypes.filter((type) => type === "RESCIND").length]).toEqual([45, 45]);
  });

  test("of a closed stream are recovered in slices without events on the next stream", () => {
    const { world, framework } = offered();
    framework.disconnect();
    expect(free(world)).toBe(20);
    framework.subscribe({ suppressed_roles: ["web", "idle"] });
    world.settle();
    expect([free(world), framework.eventTypes]).toEqual([45, ["SUBSCRIBED"]]);
  });

  test("are recovered in slices when a scheduler resubscribes", () => {
    const { world, framework } = offered();
    framework.subscribe({ suppressed_roles: ["web", "idle"] });
    expect(free(world)).toBe(20);
    world.settle();
    expect([free(world), framework.eventTypes]).toEqual([45, ["ERROR", "SUBSCRIBED"]]); // The error belongs to the old stream.
  });

  test("queued for recovery are released once when their agent is lost or their framework is removed", () => {
    const { world, framework } = offered();
    framework.call({ type: "DECLINE", decline: { offer_ids: framework.offers.map((offer) => offer.id) } });
    for (const agent of [...world.agents.values()].slice(-10)) agent.unregister();
    framework.call({ type: "TEARDOWN" });
    world.settle();
    expect([free(world), world.state.offers.size, world.state.returningOffers.size]).toEqual([35, 0, 0]);
  });
});
