import { describe, expect, it } from "vitest";
import { agentId, config, masterPid, World } from "../../test/world.ts";
import type { AgentEvent } from "../state/event.ts";

const authentication = { backoffFactorMs: 1_000, timeoutMinMs: 5_000, timeoutMaxMs: 60_000 };
const minuteMs = 60_000;

/** Creates an agent with a credential that has detected its master and waited out the initial backoff. */
function authenticating(): World {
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

const loggedErrors = (world: World): readonly string[] =>
  world.of("log").flatMap(({ level, message }) => (level === "info" ? [] : [message]));

describe("an agent with a credential", () => {
  it("authenticates first and then registers immediately", () => {
    const world = authenticating();
    expect(world.of("authenticate")).toEqual([{ kind: "authenticate", master: masterPid, number: expect.any(Number) }]);
    expect(world.sent("RegisterSlaveMessage")).toEqual([]);
    end(world, "completed");
    expect(world.sent("RegisterSlaveMessage")).toHaveLength(1);
    world.advance(minuteMs);
    expect(world.sent("RegisterSlaveMessage").length).toBeGreaterThan(1);
    expect(world.of("authenticate")).toHaveLength(1);
  });

  it("authenticates with each new master and ignores results from the previous one", () => {
    const world = authenticating();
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

  it("authenticates again after the master has lost the connection", () => {
    const world = authenticating();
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
    ["silence", /has not confirmed this agent's registration after \d+ attempts/],
  ])("retries with exponential backoff after: %s", (outcome, expected) => {
    const world = authenticating();
    const at: number[] = [];
    for (let i = 0; i < 12; i++) {
      at.push(world.nowMs);
      if (outcome !== "silence") end(world, outcome);
      world.advance(world.timers.get("registration")!.atMs - world.nowMs);
    }
    expect(world.of("authenticate")).toHaveLength(13);
    const delays = at.slice(1).map((ms, i) => ms - (at[i] ?? 0));
    expect(Math.min(...delays.slice(1))).toBeGreaterThanOrEqual(5_000); // The first attempt was already in progress when the measurement began.
    expect(Math.max(...delays)).toBeLessThanOrEqual(60_000);
    expect(delays[0]).toBeLessThanOrEqual(7_000);
    expect(Math.max(...delays.slice(6))).toBeGreaterThan(20_000);
    expect(world.sent("RegisterSlaveMessage")).toEqual([]);
    expect(loggedErrors(world)[0]).toMatch(expected);
    if (outcome !== "silence") expect(loggedErrors(world)).toHaveLength(1);
  });

  it("authenticates again when the master rejects its registration", () => {
    const world = authenticating();
    end(world, "completed");
    world.master({ name: "mesos.internal.AuthenticationErrorMessage", body: { error: "not authenticated" } });
    world.advance(2_000);
    expect(world.of("authenticate")).toHaveLength(2);
    expect(loggedErrors(world)).toEqual([]);
  });

  it.each(["completed", "refused", "failed"] as const)("ignores authentication results once it is registered: %s", (outcome) => {
    const world = authenticating();
    end(world, "completed");
    world.master({ name: "mesos.internal.SlaveRegisteredMessage", body: { agent_id: { value: agentId } } });
    const before = world.effects.length;
    end(world, outcome);
    world.master({ name: "mesos.internal.AuthenticationErrorMessage", body: {} });
    expect(world.effects).toHaveLength(before);
  });
});

it("an agent without a credential logs the master's rejection once and keeps retrying", () => {
  const world = new World().start().recover();
  world.feed({ kind: "masterDetected", pid: masterPid });
  for (let i = 0; i < 10; i++) {
    world.advance(world.timers.get("registration")!.atMs - world.nowMs);
    const error = "Agent at slave(1)@10.0.0.2:5051 is not authenticated";
    world.master({ name: "mesos.internal.AuthenticationErrorMessage", body: { error } });
  }
  expect(loggedErrors(world)).toEqual([
    `Master ${masterPid} rejected this agent: Agent at slave(1)@10.0.0.2:5051 is not authenticated. Start the agent with --credential=FILE; still trying`,
  ]);
  expect(world.sent("RegisterSlaveMessage")).toHaveLength(10);
});
