import { migrateStore } from "@mesolite/base";
import { expect, test } from "vitest";
import { cluster } from "../../test/cluster.ts";
import { sleepApp } from "../../test/fake-cluster.ts";
import { migrations } from "./migrations.ts";

test("a release whose deployment has ended without a record is cancelled, and the result is stored", () => {
  const c = cluster(1);
  c.outcome = () => [];
  c.http("POST", "/v2/releases", { definitions: [{ id: "/shop", apps: [sleepApp("web", 1)] }] });
  for (const key of c.store.keys()) if (key === "format" || key.startsWith("deployments/")) c.store.delete(key);
  expect(c.storedJson("group-releases/shop/R1").outcome).toBe("deploying");
  c.restart();
  expect([c.storedJson("group-releases/shop/R1").outcome, c.storedJson("format")]).toEqual(["cancelled", migrations.format]);
  expect(migrateStore(migrations, c.store).puts).toEqual([]);
});

test("the store of a later release is not opened", () => {
  const c = cluster(1);
  c.store.set("format", Buffer.from("999"));
  expect(() => c.restart()).toThrow("Marathon's state has format 999");
});
