import { describe, expect, it } from "vitest";
import { commandTask, framework, World } from "../../test/world.ts";
import { machineShutdownLimitMs } from "./machine-shutdown.ts";

const notified = { ...framework, wants_shutdown_notice: true };
const signals = (world) => world.of("killContainer").map(({ signal }) => signal);
const hasExited = (world) => world.of("exit").length > 0;

function running(info) {
  const world = new World().up();
  world.run(commandTask("t", { kill_policy: { grace_period: { nanoseconds: 60e9 } } }), info);
  world.containerStarted("t");
  world.ackAll("t");
  return world;
}

function stopping(info) {
  const world = running(info);
  world.feed({ kind: "machineStopping" });
  return world;
}

describe("an agent whose machine shuts down", () => {
  it("gives a task its whole grace period, and exits when the framework knows why it stopped", () => {
    const world = stopping(framework);
    world.advance(59_999);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.containerExited("t", { kind: "exited", code: 1 });
    expect(hasExited(world)).toBe(false);
    world.ackAll("t");
    const message = "The machine is shutting down. Command exited with status 1";
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_AGENT_DRAINING", message });
    expect(world.of("exit")).toMatchObject([{ code: 0 }]);
  });

  it("reports the shutdown to the master, and rejects launches", () => {
    const world = stopping(framework);
    expect(world.sent("PongSlaveMessage")).toEqual([{ shutting_down: true }]);
    world.run(commandTask("late"));
    expect(world.last("late")).toMatchObject({ state: "TASK_DROPPED", message: "The machine is shutting down" });
  });

  it.each([
    ["acknowledges the notice", true, 45_000],
    ["does not respond", false, 5_000],
  ])("kills the task of a framework that %s when its time is up", (_, acknowledges, waitMs) => {
    const world = stopping(notified);
    expect(machineShutdownLimitMs(world.agent.state)).toBeGreaterThan(waitMs + 60_000);
    expect(world.last("t")).toMatchObject({ state: "TASK_RUNNING", reason: "REASON_AGENT_DRAINING" });
    if (acknowledges) world.ackAll("t");
    world.advance(waitMs - 1);
    expect(signals(world)).toEqual([]);
    world.advance(1);
    expect(signals(world)).toEqual(["SIGTERM"]);
  });

  it("stops the tasks that it is still recovering, and does not wait for a master", () => {
    const world = running(notified).crash().start();
    world.feed({ kind: "machineStopping" });
    world.recover();
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.containerExited("t", { kind: "exited", code: 0 });
    expect(hasExited(world)).toBe(true);
  });

  it("delivers an unacknowledged update after the boot, under the same ID, and accepts tasks again", () => {
    const world = stopping(framework);
    const { id } = world.agent.state.info;
    world.containerExited("t", { kind: "exited", code: 0 });
    world.advance(5_000);
    expect(hasExited(world)).toBe(true);
    expect(world.crash().start().agent.state.info.id).toEqual(id);
    world.recover().register().ackAll("t");
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_AGENT_DRAINING" });
    world.run(commandTask("next"));
    expect(world.box("next").phase).toBe("asked");
  });

  it("exits immediately if it has no tasks", () => {
    const world = new World().up();
    world.feed({ kind: "machineStopping" });
    expect(hasExited(world)).toBe(true);
  });
});
