import { describe, expect, it } from "vitest";
import { agentId, config, masterPid, World } from "../../test/world.ts";
import type { AgentEvent } from "../state/event.ts";

const authentication = { backoffFactorMs: 1_000, timeoutMinMs: 5_000, timeoutMaxMs: 60_000 };
const minuteMs = 60_000;

/** An agent with a credential that has found its master, after the random wait. */
function asking(): World {
  const world = new World({ config: { ...config, authentication } }).start().recover();
  world.feed({ kind: "masterDetected", pid: masterPid });
  world.advance(1_000);
  return world;
}

type Outcome = Extract<AgentEvent, { kind: "authenticationEnded" }>["outcome"];

function end(world: World, outcome: Outcome, number = world.of("authenticate").at(-1)?.number ?? 0): void {
  const problem = outcome === "failed" ? { problem: "No authenticator loaded" } : {};
  world.feed({ kind: "authenticationEnded", number, outcome, ...problem });
}

const complaints = (world: World): readonly string[] =>
  world.of("log").flatMap(({ level, message }) => (level === "info" ? [] : [message]));

describe("an agent with a credential", () => {
  it("authenticates before it registers, and registers at once after that", () => {
    const world = asking();
    expect(world.of("authenticate")).toEqual([{ kind: "authenticate", master: masterPid, number: expect.any(Number) }]);
    expect(world.sent("RegisterSlaveMessage")).toEqual([]);
    end(world, "completed");
    expect(world.sent("RegisterSlaveMessage")).toHaveLength(1);
    world.advance(minuteMs);
    expect(world.sent("RegisterSlaveMessage").length).toBeGreaterThan(1);
    expect(world.of("authenticate")).toHaveLength(1);
  });

  it("does so again at each new master, where what the one before said does not count", () => {
    const world = asking();
    const [first] = world.of("authenticate");
    const next = "master@10.0.0.9:5050";
    world.feed({ kind: "masterDetected", pid: next });
    end(world, "completed", first?.number);
    world.advance(1_000);
    end(world, "completed", first?.number);
    expect(world.of("authenticate").map(({ master }) => master)).toEqual([masterPid, next]);
    expect(world.sent("RegisterSlaveMessage")).toEqual([]);
    end(world, "completed");
    expect(world.sent("RegisterSlaveMessage")).toHaveLength(1);
  });

  it("does so again when its master has lost it", () => {
    const world = asking();
    end(world, "completed");
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: agentId } } });
    world.master({ name: "mesos.internal.PingSlaveMessage", body: { connected: false } });
    world.advance(1_000);
    expect(world.of("authenticate")).toHaveLength(2);
    expect(world.sent("ReregisterSlaveMessage")).toEqual([]);
    end(world, "completed");
    expect(world.sent("ReregisterSlaveMessage")).toHaveLength(1);
  });

  it.each<[Outcome | "silence", RegExp]>([
    ["refused", /refused authentication.*--credential.*still trying/],
    ["failed", /No authenticator loaded; still trying/],
    ["silence", /has not confirmed this agent after \d+ attempts/],
  ])("tries again with growing pauses after: %s", (outcome, expected) => {
    const world = asking();
    const at: number[] = [];
    for (let i = 0; i < 12; i++) {
      at.push(world.nowMs);
      if (outcome !== "silence") end(world, outcome);
      world.advance(world.timers.get("registration")!.atMs - world.nowMs);
    }
    expect(world.of("authenticate")).toHaveLength(13);
    const pauses = at.slice(1).map((ms, i) => ms - (at[i] ?? 0));
    expect(Math.min(...pauses.slice(1))).toBeGreaterThanOrEqual(5_000); // It has asked for a moment already when this begins.
    expect(Math.max(...pauses)).toBeLessThanOrEqual(60_000);
    expect(pauses[0]).toBeLessThanOrEqual(7_000);
    expect(Math.max(...pauses.slice(6))).toBeGreaterThan(20_000);
    expect(world.sent("RegisterSlaveMessage")).toEqual([]);
    expect(complaints(world)[0]).toMatch(expected);
    if (outcome !== "silence") expect(complaints(world)).toHaveLength(1);
  });

  it("authenticates anew when the master refuses its registration", () => {
    const world = asking();
    end(world, "completed");
    world.master({ name: "mesos.internal.AuthenticationErrorMessage", body: { error: "not authenticated" } });
    world.advance(2_000);
    expect(world.of("authenticate")).toHaveLength(2);
    expect(complaints(world)).toEqual([]);
  });

  it.each(["completed", "refused", "failed"] as const)("does not care once it is registered: %s", (outcome) => {
    const world = asking();
    end(world, "completed");
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: agentId } } });
    const before = world.effects.length;
    end(world, outcome);
    world.master({ name: "mesos.internal.AuthenticationErrorMessage", body: {} });
    expect(world.effects).toHaveLength(before);
  });
});

it("an agent without a credential says once why its master refuses it, and goes on asking", () => {
  const world = new World().start().recover();
  world.feed({ kind: "masterDetected", pid: masterPid });
  for (let i = 0; i < 10; i++) {
    world.advance(world.timers.get("registration")!.atMs - world.nowMs);
    const error = "Agent at slave(1)@10.0.0.2:5051 is not authenticated";
    world.master({ name: "mesos.internal.AuthenticationErrorMessage", body: { error } });
  }
  expect(complaints(world)).toEqual([
    `Master ${masterPid} rejected this agent: Agent at slave(1)@10.0.0.2:5051 is not authenticated. Start the agent with --credential=FILE; still trying`,
  ]);
  expect(world.sent("RegisterSlaveMessage")).toHaveLength(10);
});
