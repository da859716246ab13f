import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { expect, test } from "vitest";
import { FakeCluster } from "../test/fake-cluster.ts";

test("fills in defaults for fields that an older release did not store", () => {
  const cluster = new FakeCluster([{ id: "a1", hostname: "node-1", cpus: 4, mem: 1024 }]).start();
  cluster.http("POST", "/v2/apps", { id: "/a", cmd: "x" });
  cluster.advance(10_000);
  for (const [key, value] of cluster.store)
    cluster.store.set(key, encodeUtf8(decodeUtf8(value).replaceAll('"killSelection":"YOUNGEST_FIRST",', "")));
  cluster.restart();
  const { root, versions, rootVersions } = cluster.marathon.state;
  const kept = [root.apps.get("/a"), ...(versions.get("/a")?.values() ?? []), rootVersions[0]?.change.apps["/a"]?.after];
  expect(kept.map((app) => app?.killSelection)).toEqual(["YOUNGEST_FIRST", "YOUNGEST_FIRST", "YOUNGEST_FIRST"]);
  cluster.http("PUT", "/v2/apps//a", { cmd: "x" });
  cluster.advance(10_000);
  expect(cluster.tasks.size).toBe(1);
});
