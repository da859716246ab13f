import { beforeKillLabel, beforeKillText } from "@mesolite/base";
import type { ExecutorInfo, TaskInfo, TaskState } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { commandTask, framework, scalar, World } from "../../test/world.ts";

const message = "Preempted for role web";
const preempted = { reason: "REASON_CONTAINER_PREEMPTED", message };
const killed = { state: "TASK_KILLED", ...preempted };
const sigterm = { kind: "signaled", signal: 15 } as const;
const ids = { frameworkId: "f-1", executorId: "e" };
const executor: ExecutorInfo = { executor_id: { value: "e" }, resources: [scalar("cpus", 0.1), scalar("mem", 32)] };

function preempt(world: World, taskId: string): void {
  const body = { framework_id: { value: "f-1" }, task_id: { value: taskId }, kill_policy: { preemption_message: message } };
  world.master({ name: "mesos.internal.KillTaskMessage", body });
}

function running(fields: Partial<TaskInfo> = {}): World {
  const world = new World().up();
  world.run(commandTask("t", fields));
  world.containerStarted("t");
  world.ackAll("t");
  return world;
}

function lastStatus(world: World, taskId: string) {
  world.ackAll(taskId);
  return world.last(taskId);
}

const signals = (world: World): readonly string[] => world.of("killContainer").map(({ signal }) => signal);

describe("a preempted command task", () => {
  it.each([
    ["process", {}],
    ["Docker", { container: { type: "DOCKER", docker: { image: "busybox" } } }],
  ] as const)("in a %s container keeps its grace period and its reason across an agent restart", (_, fields) => {
    const world = running({ ...fields, kill_policy: { grace_period: { nanoseconds: 10e9 } } });
    preempt(world, "t");
    expect(lastStatus(world, "t")).toMatchObject({ state: "TASK_KILLING", ...preempted });
    world.advance(4_000);
    world.crash().up(); // Registration takes 1 s.
    preempt(world, "t");
    world.advance(4_999);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.advance(1);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
    world.containerExited("t", { kind: "signaled", signal: 9 });
    expect(lastStatus(world, "t")).toMatchObject(killed);
  });

  it("runs its pre-kill command first", () => {
    const value = beforeKillText({ command: "checkpoint", timeoutSeconds: 30 });
    const world = running({ labels: { labels: [{ key: beforeKillLabel, value }] } });
    preempt(world, "t");
    preempt(world, "t");
    expect(signals(world)).toEqual([]);
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLING", ...preempted });
    const checkId = world.of("runCheck")[0]?.checkId ?? "";
    world.feed({ kind: "checkFinished", checkId, result: { kind: "command", exitCode: 0 } });
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.containerExited("t", sigterm);
    expect(lastStatus(world, "t")).toMatchObject(killed);
    expect(world.agent.state.counters.executorsPreempted).toBe(1);
  });

  it("is reported as preempted if it has not started yet", () => {
    const world = new World().up();
    world.run(commandTask("t"));
    preempt(world, "t");
    world.feed({ kind: "containerLaunchFailed", containerId: world.box("t").spec.containerId, message: "cancelled" });
    expect(lastStatus(world, "t")).toMatchObject(killed);
  });

  it("stays finished if it has already exited", () => {
    const world = running();
    world.containerExited("t", { kind: "exited", code: 0 });
    preempt(world, "t");
    expect(lastStatus(world, "t").state).toBe("TASK_FINISHED");
    expect(world.last("t").reason).toBeUndefined();
  });

  it("keeps the reason of an earlier kill", () => {
    const world = running();
    world.kill("t");
    preempt(world, "t");
    world.containerExited("t", sigterm);
    expect(lastStatus(world, "t").reason).toBeUndefined();
  });
});

describe("a preempted task group", () => {
  function launched(): World {
    const world = new World().up();
    for (const group of [["a", "b"], ["other"]]) {
      const task_group = { tasks: group.map((id) => commandTask(id)) };
      const body = { framework, executor: { ...executor, type: "DEFAULT" }, task_group } as const;
      world.master({ name: "mesos.internal.RunTaskGroupMessage", body });
    }
    return world;
  }

  it("has all its tasks killed concurrently, while another group of the executor keeps running", () => {
    const world = launched();
    for (const id of ["e", "a", "b", "other"]) world.containerStarted(id);
    preempt(world, "b");
    expect(signals(world)).toEqual(["SIGTERM", "SIGTERM"]);
    for (const id of ["a", "b"]) {
      world.containerExited(id, sigterm);
      expect(lastStatus(world, id)).toMatchObject(killed);
    }
    expect(lastStatus(world, "other").state).toBe("TASK_RUNNING");
  });

  it("is reported as preempted if its parent container has not started yet", () => {
    const world = launched();
    preempt(world, "a");
    for (const id of ["a", "b"]) expect(lastStatus(world, id)).toMatchObject(killed);
  });
});

describe("a preempted task of a custom executor", () => {
  function hosted(): World {
    const world = new World().up();
    world.run(commandTask("t", { command: undefined, executor: { ...executor, command: { value: "./executor" } } }));
    world.containerStarted("e");
    return world;
  }

  function subscribe(world: World): World {
    const connection = { kind: "stream", streamId: "s" } as const;
    world.feed({ kind: "executorSubscribed", ...ids, connection, unacknowledgedTasks: ["t"], unacknowledgedUpdates: [] });
    return world;
  }

  function update(world: World, state: TaskState): void {
    world.feed({ kind: "executorUpdated", ...ids, status: { task_id: { value: "t" }, state, uuid: new Uint8Array(16) } });
  }

  it.each([
    ["TASK_KILLING", { state: "TASK_KILLING", ...preempted }],
    ["TASK_KILLED", killed],
    ["TASK_FAILED", killed],
    ["TASK_FINISHED", { state: "TASK_FINISHED" }],
  ] as const)("has its executor's %s translated, also after an agent restart", (state, expected) => {
    const world = subscribe(hosted());
    preempt(world, "t");
    subscribe(world.crash().up());
    expect(world.of("sendToExecutor").at(-1)?.event.type).toBe("KILL");
    update(world, state);
    expect(lastStatus(world, "t")).toMatchObject(expected);
    expect(world.last("t").reason).toBe("reason" in expected ? expected.reason : undefined);
  });

  it("is reported as preempted if the executor exits without an update", () => {
    const world = subscribe(hosted());
    preempt(world, "t");
    world.containerExited("e", { kind: "exited", code: 0 });
    expect(lastStatus(world, "t")).toMatchObject(killed);
  });

  it("is reported as preempted if it has not been delivered yet", () => {
    const world = hosted();
    preempt(world, "t");
    expect(lastStatus(world, "t")).toMatchObject(killed);
  });
});
