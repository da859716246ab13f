import type { TaskInfo } from "@mesolite/wire";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";

/** @returns a cluster, and a list that records the instance number passed to each launched task */
function numbering(instances = 3): { readonly c: FakeCluster; readonly launched: string[] } {
  const c = cluster(3);
  const launched: string[] = [];
  c.outcome = ({ command }: TaskInfo) => {
    launched.push(command?.environment?.variables?.find(({ name }) => name === "MARATHON_APP_INSTANCE_NUMBER")?.value ?? "none");
    return ["TASK_RUNNING"];
  };
  c.http("POST", "/v2/apps", sleepApp("/db", instances, { instanceNumbers: true }));
  c.advance(20_000);
  return { c, launched };
}

const numbers = (c: FakeCluster): (number | undefined)[] =>
  [...c.marathon.state.instances.ofApp("/db")].map(({ number }) => number).toSorted();

test("instances are numbered from 0, and scaling down stops the highest numbers", () => {
  const { c, launched } = numbering();
  expect(launched.toSorted()).toEqual(["0", "1", "2"]);
  c.http("PUT", "/v2/apps//db", { instances: 1 });
  c.advance(20_000);
  expect(numbers(c)).toEqual([0]);
  c.http("PUT", "/v2/apps//db", { instances: 2 });
  c.advance(20_000);
  expect([numbers(c), launched.at(-1)]).toEqual([[0, 1], "1"]);
});

test("an upgrade gives each number to one new instance after the old one has stopped", () => {
  const { c, launched } = numbering();
  c.http("PUT", "/v2/apps//db", { cmd: "sleep 2000" });
  for (let second = 0; second < 200; second++) {
    c.advance(1000);
    const alive = numbers(c);
    expect(new Set(alive).size).toBe(alive.length);
  }
  expect([launched.slice(3).toSorted(), numbers(c)]).toEqual([
    ["0", "1", "2"],
    [0, 1, 2],
  ]);
});

test("the replacement of a wiped instance gets its number", () => {
  const c = cluster(3);
  c.http("POST", "/v2/apps", resident("/db", 2, { instanceNumbers: true }));
  c.advance(30_000);
  const wiped = [...c.marathon.state.instances.ofApp("/db")].find(({ number }) => number === 0);
  expect(c.http("DELETE", `/v2/apps//db/tasks/${wiped?.task?.id}?wipe=true`).status).toBe(200);
  c.advance(60_000);
  expect([numbers(c), c.running("/db").length]).toEqual([[0, 1], 2]);
  expect(c.marathon.state.instances.get(wiped?.id ?? "")).toBeUndefined();
});

test("scaling up waits for the numbers of instances that are still stopping", () => {
  const { c, launched } = numbering();
  const tasks = c.running("/db");
  c.obeysKills = false;
  c.http("PUT", "/v2/apps//db", { instances: 0 });
  c.advance(5_000);
  c.http("PUT", "/v2/apps//db?force=true", { instances: 4 });
  c.advance(20_000);
  expect(launched.slice(3)).toEqual(["3"]);
  for (const { info } of tasks) c.update(info.task_id.value, "TASK_KILLED");
  c.advance(20_000);
  expect([numbers(c), c.running("/db").length, c.http("GET", "/v2/deployments").json]).toEqual([[0, 1, 2, 3], 4, []]);
});

test("other apps get no instance number", () => {
  const { c, launched } = numbering(0);
  c.http("POST", "/v2/apps", sleepApp("/web"));
  c.advance(10_000);
  expect(launched).toEqual(["none"]);
});
