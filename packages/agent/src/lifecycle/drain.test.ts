import { beforeKillLabel, beforeKillText } from "@mesolite/base";
import type { DrainConfig, FrameworkInfo, TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { commandTask, framework, scalar, World } from "../../test/world.ts";

function running(fields: Partial<TaskInfo> = {}, info: FrameworkInfo = framework): World {
  const world = new World().up();
  world.run(commandTask("t", fields), info);
  world.containerStarted("t");
  world.ackAll("t");
  return world;
}

function drain(world: World, config: DrainConfig = { mark_gone: false }): void {
  world.master({ name: "mesos.internal.DrainSlaveMessage", body: { config } });
}

const seconds = (count: number) => ({ nanoseconds: count * 1e9 });
const signals = (world: World): readonly string[] => world.of("killContainer").map(({ signal }) => signal);

describe("a draining agent", () => {
  it("kills its tasks with the drain reason, and accepts new tasks once it is empty", () => {
    const world = running();
    drain(world);
    expect(signals(world)).toEqual(["SIGTERM"]);
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLING", reason: "REASON_AGENT_DRAINING" });
    world.run(commandTask("late"));
    expect(world.last("late")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_AGENT_DRAINING" });
    world.containerExited("t", { kind: "signaled", signal: 15 });
    world.ackAll("t");
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_AGENT_DRAINING" });
    expect(world.agent.state.drain).toBeUndefined();
    expect(world.store.has("agent/drain")).toBe(false);
    world.run(commandTask("next"));
    expect(world.box("next").phase).toBe("asked");
  });

  it.each([
    ["the drain's grace period if that is shorter", 10, 4, 4],
    ["its own grace period if that is shorter", 4, 10, 4],
    ["the drain's grace period if it has none", undefined, 10, 10],
    ["the default grace period if neither is set", undefined, undefined, 3],
  ])("gives a task %s", (_, own, maxGrace, expected) => {
    const world = running(own === undefined ? {} : { kill_policy: { grace_period: seconds(own) } });
    drain(world, maxGrace === undefined ? {} : { max_grace_period: seconds(maxGrace) });
    world.advance(expected * 1000 - 1);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.advance(1);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
  });

  it("resumes after a restart without extending the grace period", () => {
    const world = running();
    drain(world, { max_grace_period: seconds(20) });
    world.advance(15_000);
    world.crash().start().recover();
    expect(world.agent.state.drain?.config).toMatchObject({ max_grace_period: seconds(20) });
    world.advance(5_000);
    expect(signals(world)).toContain("SIGKILL");
  });

  it("has nothing to do when it is empty", () => {
    const world = new World().up();
    drain(world);
    expect(world.agent.state.drain).toBeUndefined();
  });

  it("reports TASK_GONE_BY_OPERATOR with mark_gone, but only to partition-aware frameworks", () => {
    const unaware: FrameworkInfo = { ...framework, capabilities: [] };
    for (const [info, state] of [[framework, "TASK_GONE_BY_OPERATOR"] as const, [unaware, "TASK_KILLED"] as const]) {
      const world = running({}, info);
      drain(world, { mark_gone: true });
      world.containerExited("t", { kind: "signaled", signal: 15 });
      world.ackAll("t");
      expect(world.states("t").filter((one) => one === "TASK_KILLING").length).toBe(info === framework ? 1 : 0);
      expect(world.last("t")).toMatchObject({ state, reason: "REASON_AGENT_DRAINING" });
    }
  });

  it("shuts down idle executors", () => {
    const executor = { executor_id: { value: "e" }, command: { value: "./run" }, resources: [scalar("cpus", 0.1)] };
    const world = new World().up();
    world.run({ ...commandTask("a"), command: undefined, executor });
    world.containerStarted("e");
    const ids = { frameworkId: "f-1", executorId: "e" };
    const connection = { kind: "stream", streamId: "s" } as const;
    world.feed({ kind: "executorSubscribed", ...ids, connection, unacknowledgedTasks: [], unacknowledgedUpdates: [] });
    drain(world);
    const sentEventTypes = (): readonly (string | undefined)[] => world.of("sendToExecutor").map(({ event }) => event.type);
    expect(sentEventTypes().at(-1)).toBe("KILL");
    const status = { task_id: { value: "a" }, state: "TASK_KILLED", uuid: new Uint8Array(16).fill(1) } as const;
    world.feed({ kind: "executorUpdated", ...ids, status });
    expect(world.last("a")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_AGENT_DRAINING" });
    expect(sentEventTypes().slice(-2)).toEqual(["ACKNOWLEDGED", "SHUTDOWN"]);
    world.containerExited("e", { kind: "exited", code: 0 });
    expect(world.agent.state.drain).toBeDefined();
    world.ackAll("a");
    expect(world.agent.state.drain).toBeUndefined();
  });
});

describe("a kill that is part of a drain", () => {
  function kill(world: World, maxSeconds?: number): void {
    const maxGrace = maxSeconds === undefined ? undefined : seconds(maxSeconds);
    const kill_policy = { grace_period: maxGrace, drain: { max_grace_period: maxGrace } };
    world.master({
      name: "mesos.internal.KillTaskMessage",
      body: { framework_id: { value: "f-1" }, task_id: { value: "t" }, kill_policy },
    });
  }

  it("has the drain reason, also after a restart of the agent", () => {
    const world = running();
    kill(world);
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLING", reason: "REASON_AGENT_DRAINING" });
    world.ackAll("t");
    world.crash().up();
    world.containerExited("t", { kind: "signaled", signal: 15 });
    world.ackAll("t");
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_AGENT_DRAINING" });
  });

  it("limits the pre-kill command and the grace period together", () => {
    const labels = [{ key: beforeKillLabel, value: beforeKillText({ command: "leave", timeoutSeconds: 300 }) }];
    const world = running({ labels: { labels }, kill_policy: { grace_period: seconds(4) } });
    kill(world, 10);
    world.advance(5_000);
    kill(world, 10); // A retry does not extend the limit.
    world.advance(1_000);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.advance(4_000);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
  });

  it("does not extend a shorter grace period", () => {
    const world = running({ kill_policy: { grace_period: seconds(4) } });
    kill(world, 10);
    world.advance(4_000);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
  });
});
