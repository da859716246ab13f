/** One deployment takes a named volume from one writer, and gives it to another. */
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { deploy, hostsOf, mount, taskOf, user } from "./named-app.ts";

const afterB = { dependencies: ["/shop/b"] };
const own = { containerPath: "data", persistent: { size: 10 } };

function writers(c: FakeCluster): string[] {
  const writing = c.running().filter(({ info }) => info.resources?.some((one) => one.shared && one.disk?.volume?.mode === "RW"));
  return writing.map(({ info }) => info.task_id.value.replace(/\..*/, "")).sort();
}

function deployments(c: FakeCluster): unknown[] {
  return c.http("GET", "/v2/deployments").json;
}

test.each([
  ["drops the volume", [], user("/shop/a", [], afterB)],
  ["keeps only its own volume", [own], user("/shop/a", [own], afterB)],
  ["becomes a reader", [], user("/shop/a", [mount("media", {}, { mode: "RO" })], afterB)],
  ["is suspended", [], user("/shop/a", undefined, { ...afterB, instances: 0 })],
])("an app that %s and depends on the new writer stops first", (_change, others, changed) => {
  const c = cluster(1);
  deploy(c, user("/shop/a", [mount("media"), ...others]));
  c.obeysKills = false;
  deploy(c, changed, user("/shop/b"));
  expect(writers(c)).toEqual(["shop_a"]);
  c.obeysKills = true;
  c.restart();
  c.advance(60_000);
  expect([deployments(c), writers(c), c.tasks.size]).toEqual([[], ["shop_b"], 2 + Number(changed["instances"])]);
});

test("the old writer is not restarted while its update waits for the new one", () => {
  const c = cluster(1);
  deploy(c, user("/shop/a"));
  c.obeysKills = false;
  const healthChecks = [{ protocol: "COMMAND", command: { value: "false" } }];
  deploy(c, user("/shop/a", [], afterB), user("/shop/b", undefined, { healthChecks }));
  c.update(taskOf(c, "/shop/a"), "TASK_FAILED");
  c.advance(30_000);
  expect([deployments(c).length, writers(c)]).toEqual([1, ["shop_b"]]);
});

test("apps that already wrote together do not wait for each other", () => {
  const c = cluster(1);
  deploy(c, user("/shop/a"), user("/shop/b"));
  const old = taskOf(c, "/shop/a");
  const healthChecks = [{ protocol: "COMMAND", command: { value: "false" } }];
  deploy(c, user("/shop/a", [], afterB), user("/shop/b", undefined, { healthChecks }));
  expect([writers(c), taskOf(c, "/shop/a")]).toEqual([["shop_a", "shop_b"], old]);
});

test("two apps with rolling updates exchange their volumes", () => {
  const c = cluster(1);
  const rolling = { upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 } };
  deploy(c, user("/shop/a", [mount("x")], rolling), user("/shop/b", [mount("y")], rolling));
  deploy(c, user("/shop/a", [mount("y")], rolling), user("/shop/b", [mount("x")], rolling));
  c.advance(60_000);
  expect([deployments(c), hostsOf(c).length]).toEqual([[], 2]);
});
