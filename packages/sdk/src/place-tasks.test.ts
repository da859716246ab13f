import { formatResources, parseResources, type Resources } from "@mesolite/resources";
import type { ExecutorInfo, Offer } from "@mesolite/wire";
import { expect, test } from "vitest";
import { describeShortfalls, placeTasks } from "./place-tasks.ts";
import { task } from "./task.ts";

function resources(text: string): Resources {
  const parsed = parseResources(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

function offer(text: string, agentId = "S1"): Offer {
  return {
    id: { value: "O" },
    framework_id: { value: "F" },
    agent_id: { value: agentId },
    hostname: "h",
    resources: resources(text),
  };
}

const small = task({ name: "small", id: "small", cpus: 1, memMiB: 64 });

test("several tasks share several offers of one agent", () => {
  const placed = placeTasks(
    [offer("cpus:1;mem:64"), offer("cpus:1;mem:100;disk:5")],
    [small, { ...small, task_id: { value: "second" } }],
  );
  if (!placed.ok) throw new Error("does not fit");
  expect(placed.value.tasks.map(({ agent_id, task_id }) => `${task_id.value}@${agent_id.value}`)).toEqual([
    "small@S1",
    "second@S1",
  ]);
  expect(formatResources(placed.value.rest)).toBe("mem:36; disk:5");
});

test("the resources of a shared executor count once", () => {
  const executor: ExecutorInfo = {
    executor_id: { value: "e" },
    command: { value: "run" },
    resources: resources("cpus:0.5;mem:10"),
  };
  const two = [
    { ...small, executor },
    { ...small, executor, task_id: { value: "second" } },
  ];
  const placed = placeTasks([offer("cpus:2.5;mem:138;cpus(web):0.1")], two);
  expect(placed.ok && formatResources(placed.value.rest)).toBe("cpus:0.1");
  expect(placed.ok && placed.value.tasks[0]?.executor).toEqual(placed.ok && placed.value.tasks[1]?.executor);
  expect(placeTasks([offer("cpus:2.4;mem:138")], two)).toMatchObject({
    ok: false,
    error: { task: { task_id: { value: "second" } } },
  });
});

test("names the first task that does not fit, with all its shortfalls", () => {
  const big = task({ name: "big", id: "big", cpus: 2, memMiB: 500 });
  const placed = placeTasks([offer("cpus:2.5;mem:138")], [small, big, small]);
  if (placed.ok) throw new Error("fits");
  expect(placed.error.task).toBe(big);
  expect(describeShortfalls(placed.error.shortfalls)).toBe("cpus: 2 required, 1.5 offered; mem: 500 required, 74 offered");
});

test("rejects offers from several agents, and an empty list of offers", () => {
  expect(() => placeTasks([offer("cpus:1"), offer("cpus:1", "S2")], [small])).toThrow(/the same agent/);
  expect(() => placeTasks([], [small])).toThrow(/at least one offer/);
});

test("equal tasks use up the reserved resources, continue with unreserved ones, and stop at the end of the offer", () => {
  const offered = offer("cpus(a):2.5;cpus:1.5;mem:1000");
  const placed = placeTasks([offered], [small, small, small, small]);
  if (!placed.ok) throw new Error("does not fit");
  const cpus = placed.value.tasks.map(({ resources: taken = [] }) =>
    taken.filter(({ name }) => name === "cpus").map(({ reservations, scalar }) => [reservations?.[0]?.role, scalar?.value]),
  );
  expect(cpus.map((parts) => parts.join(" "))).toEqual(["a,1", "a,1", "a,0.5 ,0.5", ",1"]);
  expect(placeTasks([offered], [small, small, small, small, small]).ok).toBe(false);
});

test("consecutive tasks that differ only in their role get different resources", () => {
  const withRole = (role: string) => ({
    ...small,
    resources: [{ name: "cpus", type: "SCALAR", scalar: { value: 1 }, role } as const],
  });
  const placed = placeTasks([offer("cpus(a):2;cpus(b):2")], [withRole("a"), withRole("b")]);
  expect(placed.ok && placed.value.tasks.map(({ resources: taken }) => taken?.[0]?.reservations?.[0]?.role)).toEqual(["a", "b"]);
});
