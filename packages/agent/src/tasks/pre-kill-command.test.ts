import { beforeKillLabel, beforeKillText } from "@mesolite/base";
import { describe, expect, it } from "vitest";
import { commandTask, World } from "../../test/world.ts";

const leave = { command: "curl -X DELETE $BALANCER", timeoutSeconds: 30 };

function running(text = beforeKillText(leave), fields = {}): World {
  const world = new World().up();
  const labels = { labels: [{ key: beforeKillLabel, value: text }] };
  const command = { value: "serve", environment: { variables: [{ name: "BALANCER", value: "lb" }] } };
  world.run(commandTask("t", { labels, ...fields }, command));
  if (world.boxes.size > 0) world.containerStarted("t");
  world.ackAll("t");
  return world;
}

function signals(world: World): readonly string[] {
  return world.of("killContainer").map((effect) => effect.signal);
}

function endCommand(world: World, exitCode = 0): void {
  const checkId = world.of("runCheck").at(-1)?.checkId ?? "";
  world.feed({ kind: "checkFinished", checkId, result: { kind: "command", exitCode } });
}

function drain(world: World, maxSeconds: number): void {
  const config = { max_grace_period: { nanoseconds: maxSeconds * 1e9 } };
  world.master({ name: "mesos.internal.DrainSlaveMessage", body: { config } });
}

describe("a task with a pre-kill command", () => {
  it("runs it first in its container with its environment, and then gets its full grace period", () => {
    const world = running();
    world.kill("t");
    expect(signals(world)).toEqual([]);
    expect(world.of("runCheck")).toMatchObject([
      {
        timeoutMs: 30_000,
        probe: { command: { kind: "shell", value: leave.command }, environment: { BALANCER: "lb" }, keepsOutput: true },
      },
    ]);
    expect(world.last("t")).toMatchObject({
      state: "TASK_KILLING",
      message: "Its command before the kill runs, for 30 s at most",
    });
    world.advance(10_000);
    endCommand(world);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.advance(2_999);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.advance(1);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
    world.containerExited("t", { kind: "signaled", signal: 9 });
    world.ackAll("t");
    expect(world.last("t")).toMatchObject({ state: "TASK_KILLED", message: "Command terminated with signal Killed" });
  });

  it("reports the command's failure in its terminal status", () => {
    const world = running();
    world.kill("t");
    endCommand(world, 7);
    world.containerExited("t", { kind: "signaled", signal: 15 });
    world.ackAll("t");
    expect(world.last("t").message).toBe(
      "Command terminated with signal Terminated. Its command before the kill failed: it failed with exit status 7; its output is in the sandbox",
    );
  });

  it("is killed after the command's timeout even if no result arrives", () => {
    const world = running();
    world.kill("t");
    world.advance(29_999);
    expect(signals(world)).toEqual([]);
    world.advance(1);
    expect(signals(world)).toEqual(["SIGTERM"]);
    endCommand(world); // The result arrives too late and is ignored.
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.containerExited("t", { kind: "signaled", signal: 15 });
    world.ackAll("t");
    expect(world.last("t").message).toContain("Its command before the kill failed: it timed out");
  });

  it("runs it once for repeated kills, and applies the shortest grace period", () => {
    const world = running();
    world.kill("t", 10_000);
    world.advance(5_000);
    world.kill("t", 10_000);
    world.kill("t", 1_000);
    world.kill("t", 60_000);
    expect(world.of("runCheck")).toHaveLength(1);
    endCommand(world);
    world.advance(1_000);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
  });

  it("runs it for the remaining time after an agent restart", () => {
    const world = running();
    world.kill("t");
    world.advance(12_000);
    world.crash().start().recover().register();
    expect(world.of("runCheck")).toMatchObject([{ timeoutMs: 18_000, probe: { environment: { BALANCER: "lb" } } }]);
    expect(signals(world)).toEqual([]);
    endCommand(world);
    expect(signals(world)).toEqual(["SIGTERM"]);
  });

  it("is killed immediately by an agent that restarts after the command's timeout", () => {
    const world = running();
    world.kill("t");
    world.crash();
    world.nowMs += 40_000;
    world.start().recover();
    expect(world.of("runCheck")).toEqual([]);
    expect(signals(world)).toEqual(["SIGTERM"]);
  });

  it("fits the command and the grace period into a drain's maximum", () => {
    const world = running();
    drain(world, 10);
    expect(world.of("runCheck")).toMatchObject([{ timeoutMs: 7_000 }]);
    world.advance(7_000);
    expect(signals(world)).toEqual(["SIGTERM"]);
    world.advance(3_000);
    expect(signals(world)).toEqual(["SIGTERM", "SIGKILL"]);
    const hurried = running();
    drain(hurried, 2);
    expect(hurried.of("runCheck")).toEqual([]);
    expect(signals(hurried)).toEqual(["SIGTERM"]);
  });

  it("lets a drain shorten a command that is already running", () => {
    const world = running();
    world.kill("t");
    drain(world, 5);
    world.advance(2_000);
    expect(signals(world)).toEqual(["SIGTERM"]);
  });

  it("skips it when its framework is removed", () => {
    const body = { framework_id: { value: "f-1" } };
    const world = running();
    world.master({ name: "mesos.internal.ShutdownFrameworkMessage", body });
    expect(world.of("runCheck")).toEqual([]);
    expect(signals(world)).toEqual(["SIGTERM"]);
    const busy = running();
    busy.kill("t");
    busy.master({ name: "mesos.internal.ShutdownFrameworkMessage", body });
    expect(signals(busy)).toEqual(["SIGTERM"]);
  });

  it("skips it when it exits by itself, before or during the kill", () => {
    const crashed = running();
    crashed.containerExited("t", { kind: "exited", code: 1 });
    expect(crashed.of("runCheck")).toEqual([]);
    const world = running();
    world.kill("t");
    world.containerExited("t", { kind: "exited", code: 0 });
    endCommand(world);
    world.advance(60_000);
    expect(signals(world)).toEqual([]);
  });

  it.each([
    "",
    "{}",
    "null",
    '{"command":"x"}',
    '{"command":"x","timeoutSeconds":1e9}',
    '{"command":"a\\u0000","timeoutSeconds":1}',
  ])("is not launched with an invalid label: %s", (text) => {
    const world = running(text);
    expect(world.last("t")).toMatchObject({
      state: "TASK_FAILED",
      message: expect.stringContaining("The task's MESOLITE_BEFORE_KILL label must be"),
    });
  });
});
