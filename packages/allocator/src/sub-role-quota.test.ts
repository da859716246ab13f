import { Random } from "@mesolite/base";
import { limitsFromNumbers, quantitiesFromNumbers, quantitiesOf } from "@mesolite/resources";
import { describe, expect, it } from "vitest";
import { agent, framework } from "../test/fixtures.ts";
import { Allocator } from "./allocator.ts";

/** Returns the CPUs that one round offers to each role, on two agents with 4 CPUs each. */
function offeredCpus(roles: readonly string[], quota: { guarantee?: number; limit?: number }, extra = "") {
  const allocator = new Allocator();
  allocator.addAgent(agent("a", `cpus:4${extra}`), 0);
  allocator.addAgent(agent("b", "cpus:4"), 0);
  allocator.updateQuota("data", {
    guarantees: quantitiesFromNumbers({ cpus: quota.guarantee ?? 0 }),
    limits: limitsFromNumbers(quota.limit === undefined ? {} : { cpus: quota.limit }),
  });
  for (const role of roles) allocator.addFramework(role, framework([role]), true, 0);
  const offers = allocator.allocate({ nowMs: 0, random: new Random(1), scope: "all" });
  const resourcesOf = (role: string) => offers.filter((offer) => offer.role === role).flatMap((offer) => offer.resources);
  return roles.map((role) => (quantitiesOf(resourcesOf(role)).get("cpus") ?? 0) / 1000);
}

describe("the quota of a role", () => {
  it("limits its sub-roles together", () => {
    expect(offeredCpus(["data/mpi", "data/spark/etl"], { limit: 5 })).toEqual([4, 1]);
  });

  it("does not limit a role whose name only starts with its name", () => {
    expect(offeredCpus(["database"], { limit: 1 })).toEqual([8]);
  });

  it("counts the unused reservation of one sub-role against another", () => {
    expect(offeredCpus(["data/spark"], { limit: 3 }, ";cpus(data/db):2")).toEqual([1]);
  });

  it("guarantees resources to its sub-roles", () => {
    expect(offeredCpus(["batch", "data/spark"], { guarantee: 8 })).toEqual([0, 8]);
  });
});
