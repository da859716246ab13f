import type { CalledContainer, ContainerSpec } from "@mesolite/base";
import type { agent } from "@mesolite/wire";
import { expect, it } from "vitest";
import { contextOf } from "../../../../test/api-request.ts";
import { commandTask, framework, scalar, World } from "../../../../test/world.ts";
import { listContainers } from "./list-containers.ts";

/**
 * Creates an agent with a command task, a group of one task with a nested container and a session in it, and a standalone
 * container with a nested one.
 */
function busy() {
  const world = new World().up();
  world.run(commandTask("command"));
  const executor = { type: "DEFAULT", executor_id: { value: "e" }, resources: [scalar("mem", 32)] } as const;
  const task_group = { tasks: [commandTask("member")] };
  world.master({ name: "mesos.internal.RunTaskGroupMessage", body: { framework, executor, task_group } });
  for (const id of ["command", "e", "member"]) world.containerStarted(id);
  const idOf = (taskId: string) => world.box(taskId).spec.containerId;
  const spec = (containerId: string): ContainerSpec => ({ ...world.box("command").spec, containerId, cpus: 0, memMiB: 0 });
  const running: readonly CalledContainer[] = [
    { containerId: "inner", parent: idOf("member"), pid: 7, spec: spec("inner") },
    { containerId: "session", parent: "inner" },
    { containerId: "alone", pid: 8, spec: { ...spec("alone"), frameworkId: "", cpus: 0.5, memMiB: 64 } },
    { containerId: "beside", parent: "alone", spec: { ...spec("beside"), frameworkId: "" } },
  ];
  const context = contextOf(world, { called: { running: () => running, find: () => undefined } });
  const list = (call: agent.Call_GetContainers) => {
    const { containerIds, list } = listContainers(call, context);
    const containers = list(new Map([["inner", { timestampMs: 5000, processes: 3 }]]));
    expect(containers.map(({ container_id }) => container_id.value)).toEqual(containerIds);
    return containers;
  };
  return { idOf, list };
}

it.each([
  [{}, []],
  [{ show_nested: true }, ["member", "inner", "session"]],
  [{ show_standalone: true }, ["alone"]],
  [{ show_nested: true, show_standalone: true }, ["member", "inner", "session", "alone", "beside"]],
] as const)("%j lists the executor containers and %j", (call, more) => {
  const { idOf, list } = busy();
  const ids = more.map((name) => (name === "member" ? idOf(name) : name));
  expect(list(call).map(({ container_id }) => container_id.value)).toEqual([idOf("command"), idOf("e"), ...ids]);
});

it("lists each container with its parents, PID and usage, and the framework only on the outermost", () => {
  const { idOf, list } = busy();
  const containers = list({ show_nested: true, show_standalone: true });
  const find = (id: string) => containers.find(({ container_id }) => container_id.value === id);
  const member = { value: idOf("member"), parent: { value: idOf("e") } };
  expect(find(member.value)).toMatchObject({
    container_id: member,
    container_status: { container_id: member, executor_pid: 4242 },
    resource_statistics: { cpus_soft_limit: 0.5, mem_limit_bytes: 64 * 2 ** 20 },
  });
  const inner = { value: "inner", parent: member };
  expect(find("inner")).toMatchObject({
    container_id: inner,
    container_status: { container_id: inner, executor_pid: 7 },
    resource_statistics: { timestamp: 5, processes: 3 },
  });
  expect(find("inner")).not.toHaveProperty("framework_id");
  expect(find("session")?.container_id).toEqual({ value: "session", parent: inner });
  expect(find("alone")).toMatchObject({ container_id: { value: "alone" }, resource_statistics: { cpus_soft_limit: 0.5 } });
});
