import { describe, expect, test } from "vitest";
import { contentsOf } from "../workloads/marathon-operator.ts";
import { AcknowledgedTerminalUpdates, AcknowledgedWrites } from "./acknowledged-writes.ts";

const contents = (fields: Readonly<Record<string, string>>): Map<string, string> => new Map(Object.entries(fields));

describe("acknowledged writes: forged histories", () => {
  test("detects a lost acknowledged write", () => {
    const writes = new AcknowledgedWrites("m");
    writes.asked("/a");
    writes.answered("/a", contents({ "/a": "1" }));
    expect(() => writes.checkRecovered(contents({}))).toThrow(/m acknowledged \/a = 1, but has undefined/);
  });

  test("detects a key that reverted to an earlier value", () => {
    const writes = new AcknowledgedWrites("m");
    writes.answered("/a", contents({ "/a": "1" }));
    writes.answered("/a", contents({ "/a": "2" }));
    expect(() => writes.checkRecovered(contents({ "/a": "1" }))).toThrow(/\/a = 2, but has 1/);
  });

  test("a recently deleted key may be present or absent, but only at the next recovery", () => {
    const writes = new AcknowledgedWrites("m");
    writes.answered("/a", contents({ "/a": "1", "/b": "1" }));
    writes.markUncertain((key) => key === "/a");
    writes.checkRecovered(contents({ "/a": "1", "/b": "1" }));
    writes.markUncertain((key) => key === "/a");
    writes.checkRecovered(contents({ "/b": "1" }));
    expect(() => writes.checkRecovered(contents({}))).toThrow(/m acknowledged \/b = 1, but has undefined/);
  });

  test("detects an app that was recovered without its health checks", () => {
    const app = { id: "/a", version: "1", instances: 1, cmd: "run" };
    const held = (more: object): ReadonlyMap<string, string> =>
      contentsOf({ root: { apps: new Map([["/a", { ...app, ...more }]]) } } as unknown as Parameters<typeof contentsOf>[0]);
    const writes = new AcknowledgedWrites("m");
    writes.asked("/a");
    writes.answered("/a", held({ healthChecks: [{ protocol: "TCP" }] }));
    expect(() => writes.checkRecovered(held({ healthChecks: [] }))).toThrow(/"healthChecks":\[\]/);
  });

  test("detects an unrequested change next to an uncertain one", () => {
    const writes = new AcknowledgedWrites("m");
    writes.answered("/a", contents({ "/a": "1", "/b": "1" }));
    writes.asked("/b");
    expect(() => writes.checkRecovered(contents({ "/a": "2", "/b": "2" }))).toThrow(/\/a = 1, but has 2/);
  });

  test("detects a task that is alive again after its terminal update was acknowledged", () => {
    const ends = new AcknowledgedTerminalUpdates();
    ends.acknowledged("t", "TASK_FAILED");
    expect(() => ends.checkRecovered(["s", "t"])).toThrow(/TASK_FAILED of task t/);
  });
});

test("a write without a response may or may not be applied, until the next recovery decides it", () => {
  for (const value of ["1", "2"]) {
    const writes = new AcknowledgedWrites("m");
    writes.answered("/a", contents({ "/a": "1" }));
    writes.asked("/a");
    writes.checkRecovered(contents({ "/a": value }));
    writes.checkRecovered(contents({ "/a": value }));
    expect(() => writes.checkRecovered(contents({ "/a": "3" }))).toThrow();
  }
  const ends = new AcknowledgedTerminalUpdates();
  ends.acknowledged("t", "TASK_FAILED");
  ends.checkRecovered(["s"]);
});
