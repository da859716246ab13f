import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { deploy, listed, mount, user } from "./named-app.ts";

test.each([mount("media"), { containerPath: "data", persistent: { size: 10 } }])(
  "an app does not wait for %j if only the master has created it",
  (volume) => {
    const c = cluster(1);
    const reject = (): void =>
      c.update([...c.tasks.keys()].at(-1)!, "TASK_DROPPED", { source: "SOURCE_AGENT", reason: "REASON_INVALID_OFFERS" });
    c.outcome = () => [];
    deploy(c, user("/shop/db", [volume]));
    reject();
    c.advance(12_000);
    reject();
    c.reservations.missed("agent-0", []);
    c.outcome = () => ["TASK_RUNNING"];
    c.advance(30_000);
    expect([listed(c), c.running().length]).toMatchObject([[{ state: "in-use" }], 1]);
  },
);

test("an app does not adopt the volume of a launch that never reached the agent", () => {
  const c = cluster(1);
  const drop = (): void =>
    c.update([...c.tasks.keys()].at(-1)!, "TASK_DROPPED", { source: "SOURCE_AGENT", reason: "REASON_RECONCILIATION" });
  c.outcome = () => [];
  deploy(c, user("/shop/db", [{ containerPath: "data", persistent: { size: 10 } }]));
  drop();
  c.advance(12_000);
  drop();
  c.reservations.missed("agent-0", []);
  c.outcome = () => ["TASK_RUNNING"];
  c.advance(30_000);
  expect([listed(c), c.running().length]).toMatchObject([[{ state: "in-use" }], 1]);
});

test("a late offer does not bring back a named volume that was never created", () => {
  const c = cluster(1);
  c.outcome = () => [];
  deploy(c, user("/shop/db"));
  const offer = { ...c.availableCapacity("shop").agents[0]!.offer, resources: [...c.reservations.of("agent-0")] };
  c.obeysKills = false;
  deploy(c, { id: "/shop/db", instances: 0 });
  c.reservations.missed("agent-0", []);
  c.update([...c.tasks.keys()][0]!, "TASK_DROPPED", { source: "SOURCE_AGENT", reason: "REASON_INVALID_OFFERS" });
  c.advance(12_000);
  expect(listed(c)).toEqual([]);
  c.dispatch({ kind: "schedulerEvent", event: { type: "OFFERS", offers: { offers: [offer] } } });
  c.outcome = () => ["TASK_RUNNING"];
  deploy(c, user("/shop/db"));
  expect([listed(c), c.running().length]).toMatchObject([[{ state: "in-use" }], 1]);
});
