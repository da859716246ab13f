import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

it("requests offers less often while a full queue of offers is matched slowly", () => {
  const c = cluster(1_100);
  c.http("POST", "/v2/apps", sleepApp("/a", 200));
  c.offerFree();
  const sent = (type: string) => c.calls.filter((call) => call.type === type);
  expect(sent("DECLINE").map(({ decline }) => decline?.filters)).toEqual([undefined]);
  // No timer fires, so the next batch is not matched.
  c.nowMs += 40_000;
  c.offerFree();
  expect(sent("DECLINE").at(-1)?.decline?.filters).toEqual({ refuse_seconds: 20 });
  c.http("POST", "/v2/apps", sleepApp("/b"));
  const revives = sent("REVIVE").length;
  c.nowMs += 6_000;
  c.http("POST", "/v2/apps", sleepApp("/c", 1, { constraints: [["hostname", "IS", c.agents.at(-1)?.hostname]] }));
  expect(sent("REVIVE")).toHaveLength(revives);
  c.advance(12_000);
  expect(["/a", "/b", "/c"].map((id) => c.running(id).length)).toEqual([200, 1, 1]);
});

it("revives the offers that it has paused when the queue runs empty", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/a", 3, { cpus: 1_000 }));
  c.advance(20_000);
  const offers = (count: number) => ({
    type: "OFFERS",
    offers: { offers: Array.from({ length: count }, (_, i) => offerOf(count, i)) },
  });
  const offerOf = (batch: number, i: number) => ({
    id: { value: `${batch}-${i}` },
    agent_id: { value: `s${i}` },
    hostname: "h",
    resources: [],
  });
  const before = c.calls.length;
  // A batch is pending, so the offers stay in the queue.
  c.marathon.state.matchProgress.awaitsNextBatch = true;
  c.dispatch({ kind: "schedulerEvent", event: offers(1_024) });
  c.nowMs += 40_000;
  c.dispatch({ kind: "schedulerEvent", event: offers(1) });
  const revives = () => c.calls.slice(before).filter(({ type }) => type === "REVIVE").length;
  expect(revives()).toBe(0);
  for (let i = 0; i < 3; i++) c.dispatch({ kind: "timer", timer: { kind: "matchOffers" } });
  expect([c.marathon.state.offers.size, revives()]).toEqual([0, 1]);
});
