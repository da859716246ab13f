/** Marathon's core of c00fe828 (0.4.0) wrote this store. The first line has its last request, and its responses afterwards. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { agents, FakeCluster } from "../../packages/marathon/test/fake-cluster.ts";

const [{ release, responses, nowMs }, ...records] = readFileSync(
  new URL("compose-project/c00fe828.jsonl", import.meta.url),
  "utf8",
)
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line));

function opened(): FakeCluster {
  const c = new FakeCluster(agents(1));
  for (const [key, value] of records) c.store.set(key, Buffer.from(JSON.stringify(value)));
  return Object.assign(c, { nowMs, hasMaster: false }).start();
}

test.each(Object.keys(responses))("%s has what 0.4.0 stored", (path) => {
  expect(opened().http("GET", path).json).toMatchObject(responses[path]);
});

test("the same release restarts nothing, and a rollback finds the earlier one", () => {
  const c = opened();
  expect(c.http("POST", "/v2/releases?dryRun=true", release).json).toMatchObject({ apps: [], objections: [] });
  expect(c.http("POST", "/v2/releases/shop/rollback?dryRun=true").json.apps).toMatchObject([
    { id: "/shop/queue", differences: [{ before: "queue:2", after: "queue:1" }] },
  ]);
});

test("its data is protected before any newer client has applied it", () => {
  const c = opened();
  const renamed = JSON.stringify(release).replace('"data"', '"other"').replace("/shop/queue", "/shop/jobs");
  const { objections } = c.http("POST", "/v2/releases?enforce=true&accept=downtime", renamed).json;
  expect(objections).toMatchObject(["/shop/db", "/shop/jobs"].map((id) => ({ code: "dataHidden", id })));
  expect(c.http("DELETE", "/v2/groups/shop").status).toBe(200);
  const states = c.http("GET", "/v2/volumes").json.volumes.map(({ state }: { state: string }) => state);
  expect(states).toEqual(Array(2).fill(expect.stringMatching(/in-use|retained/)));
});
