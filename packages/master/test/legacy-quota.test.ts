import type { master, Resource } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { resources } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

function set(world: World, role: string, guarantee: readonly Resource[], force?: boolean): ReturnType<World["operate"]> {
  const quota_request = { role, guarantee, ...(force === undefined ? {} : { force }) };
  return world.operate({ type: "SET_QUOTA", set_quota: { quota_request } });
}

function remove(world: World, role: string): ReturnType<World["operate"]> {
  const call: master.Call = { type: "REMOVE_QUOTA", remove_quota: { role } };
  return world.operate(call);
}

describe("SET_QUOTA and REMOVE_QUOTA", () => {
  test("set a guarantee and an equal limit that survive a failover until removed", () => {
    const world = new World();
    world.newAgent().register();
    expect(set(world, "db", resources("cpus:2;mem:64")).status).toBe(200);
    const amounts = { cpus: { value: 2 }, mem: { value: 64 } };
    expect(world.state.quotas.get("db")).toEqual({ role: "db", guarantees: amounts, limits: amounts });
    world.elect();
    expect(world.state.quotas.get("db")?.guarantees).toEqual(amounts);
    expect(remove(world, "db").status).toBe(200);
    expect([world.state.quotas.size, remove(world, "db").status]).toEqual([0, 400]);
  });

  test("return 409 for a guarantee beyond the cluster's capacity, unless forced", () => {
    const world = new World();
    world.newAgent().register();
    expect(set(world, "db", resources("cpus:9"))).toMatchObject({
      status: 409,
      body: expect.stringContaining("exceed the cluster's capacity"),
    });
    expect(set(world, "db", resources("cpus:9"), true).status).toBe(200);
  });

  const cpus = resources("cpus:1");
  const [cpu] = cpus;
  test.each([
    ["a role that has quota already", "old", cpus, /already has quota/],
    ["no guarantee", "db", [], /empty 'guarantee'/],
    ["a non-scalar resource", "db", resources("ports:[1-2]"), /non-scalar/],
    ["a duplicate resource", "db", [...cpus, ...cpus], /duplicate resource name 'cpus'/],
    ["a reserved resource", "db", [{ ...cpu!, reservations: [{ type: "DYNAMIC", role: "db" }] }], /ReservationInfo/],
    ["a nested role", "a/b", cpus, /nested/],
  ] as const)("reject %s with 400", (_, role, guarantee, message) => {
    const world = new World();
    world.newAgent().register();
    set(world, "old", cpus);
    const { status, body } = set(world, role, guarantee);
    expect([status, body]).toEqual([400, expect.stringMatching(message)]);
    expect(world.state.quotas.size).toBe(1);
  });
});
