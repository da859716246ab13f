import { expect, test } from "vitest";
import type { App } from "../runspec/app/app.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
import type { FitChange } from "../matching/smallest-fit.ts";
import { patchForAll } from "./patch-for-all.ts";

const upgradeStrategy = { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
const app = { id: "/x", cpus: 1, mem: 4096, instances: 6, upgradeStrategy } as App;

function lacking(agentId: string, offered: number, ...others: FitChange[]) {
  const memory: FitChange = { kind: "scalar", resource: "mem", by: app.mem - offered, wanted: app.mem, offered };
  return { agentId, changes: [memory, ...others], patch: offered > 0 ? { mem: offered } : undefined };
}

function on(agentId: string, count: number): PlacedInstance[] {
  return Array.from({ length: count }, () => ({ agent: { agentId, host: agentId, attributes: [] } }));
}

/** Returns the patch for the first agent. */
function patchOf(of: App, agents: ReturnType<typeof lacking>[], placed: PlacedInstance[]) {
  return patchForAll(of, agents[0]!, agents, placed);
}

test("lowers a resource just enough for every instance to fit", () => {
  expect(patchOf(app, [lacking("a", 3600), lacking("b", 3584), lacking("d", 3584)], on("c", 4))).toEqual({ mem: 3584 });
});

test("counts the resources of old instances only when the upgrade strategy allows stopping them", () => {
  const free = [lacking("a", 3600), lacking("b", 3584)];
  expect(patchOf(app, free, on("c", 4))).toEqual({ instances: 4 });
  const patient = { ...app, upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 } };
  expect(patchOf(patient, free, on("c", 4))).toEqual({ mem: 3584 });
});

test("suggests fewer instances instead of less than half of a resource, unless no instance is running", () => {
  expect(patchOf(app, [lacking("a", 100)], on("a", 4))).toEqual({ instances: 4 });
  expect(patchOf({ ...app, instances: 1 }, [lacking("a", 100)], [])).toEqual({ mem: 100 });
});

test("keeps the non-resource changes of the agent's patch", () => {
  const agent = lacking("a", 4000, { kind: "role", to: "ops" });
  const patch = { mem: 4000, role: "ops" };
  expect(patchOf({ ...app, instances: 2 }, [{ ...agent, patch }], [])).toEqual({ mem: 2000, role: "ops" });
});

test("suggests no patch if only the agent can change, or if the amount would be zero", () => {
  const ports: FitChange = { kind: "ports", missing: [80], more: 0 };
  expect(patchOf(app, [{ ...lacking("a", 3000, ports), patch: undefined }], on("b", 2))).toBeUndefined();
  expect(patchOf(app, [lacking("a", 0)], [])).toBeUndefined();
});
