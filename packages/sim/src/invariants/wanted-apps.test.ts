import type { ContainerSpec } from "@mesolite/base";
import type { App } from "@mesolite/marathon";
import { describe, expect, test } from "vitest";
import { checkKept, checkWanted, type MarathonView } from "./wanted-apps.ts";

type Wanted = Readonly<Record<string, { readonly instances: number; readonly cmd?: string; readonly before?: string }>>;

/**
 * Each instance has the same name as its task, and the part before the dot is the app. Tasks run version 1; the current version
 * is 2.
 */
function marathon(
  wanted: Wanted,
  tasks: Readonly<Record<string, string>>,
  deployments: readonly string[] = [],
  action = "ScaleApplication",
): MarathonView {
  const apps = Object.entries(wanted).map(
    ([id, { instances, cmd = "run" }]) => [id, { id, instances, cmd, version: "2" } as App] as const,
  );
  const versions = Object.entries(wanted).map(
    ([id, { cmd = "run", before = cmd }]) => [id, new Map([["1", { id, cmd: before, version: "1" } as App]])] as const,
  );
  const instances = Object.entries(tasks).map(([id, condition]) => {
    return { id, appId: `/${id.split(".")[0]}`, condition, runSpecVersion: "1", task: { id } };
  });
  const plans = deployments.map((id) => [id, { plan: { id }, open: new Map([["/a", { action, app: "/a" }]]) }] as const);
  const view = { root: { apps: new Map(apps) }, versions: new Map(versions), deployments: new Map(plans) };
  return { ...view, instances: { all: () => instances.values() } } as unknown as MarathonView;
}

const container = (taskId: string, cmd = "run"): ContainerSpec =>
  ({ taskId, command: { kind: "shell", value: cmd } }) as ContainerSpec;
const none = new Set<string>();

test("an instance on a gone agent counts and may block a deployment, but only if its app disables the unreachable strategy", () => {
  const waiting = (unreachableStrategy: unknown, goal = "Running"): MarathonView => {
    const view = marathon({ "/a": { instances: 1 } }, {}, ["d"]);
    const lost = {
      id: "a.1",
      appId: "/a",
      goal,
      condition: "Unreachable",
      unreachableStrategy,
      agent: { agentId: "S1" },
      task: { id: "a.1" },
    };
    return { ...view, instances: { all: () => [lost].values() } } as unknown as MarathonView;
  };
  checkWanted(waiting("disabled"), [], none, (agentId) => agentId === "S1");
  expect(() => checkWanted(waiting("disabled"), [], none)).toThrow(/deployment d is unfinished/);
  const patient = { inactiveAfterSeconds: 5, expungeAfterSeconds: 10 };
  expect(() => checkWanted(waiting(patient), [], none, () => true)).toThrow(/deployment d is unfinished/);
  // An instance whose goal is Stopped does not count toward the target.
  expect(() => checkWanted(waiting("disabled", "Stopped"), [], none, () => true)).toThrow(/wants 1 instances, 0 run/);
});

test("the app's other instances may keep the old command only while the update is blocked", () => {
  const updated = (deployments: readonly string[]): MarathonView => {
    const view = marathon(
      { "/a": { instances: 2, cmd: "new", before: "old" } },
      { "a.1": "Running" },
      deployments,
      "RestartApplication",
    );
    const lost = { appId: "/a", goal: "Running", condition: "Unreachable", unreachableStrategy: "disabled", agent: {} };
    return { ...view, instances: { all: () => [...view.instances.all(), lost].values() } } as unknown as MarathonView;
  };
  const check = (deployments: readonly string[], cmd: string) => () =>
    checkWanted(updated(deployments), [container("a.1", cmd)], new Set(["/a"]), () => true);
  expect(check(["d"], "old")).not.toThrow();
  expect(check(["d"], "other")).toThrow(/does not run the command/);
  expect(check([], "old")).toThrow(/does not run the command/);
});

describe("desired state matches running state: forged clusters", () => {
  test("detects a missing instance", () => {
    const view = marathon({ "/a": { instances: 2 } }, { "a.1": "Running" });
    expect(() => checkWanted(view, [container("a.1")], none)).toThrow(/wants 2 instances, 1 run/);
  });

  test("detects an extra instance", () => {
    const view = marathon({ "/a": { instances: 1 } }, { "a.1": "Running", "a.2": "Running" });
    expect(() => checkWanted(view, [container("a.1"), container("a.2")], none)).toThrow(/wants 1 instances, 2 run/);
  });

  test("detects a task that Marathon wrongly considers running", () => {
    const view = marathon({ "/a": { instances: 1 } }, { "a.1": "Running" });
    expect(() => checkWanted(view, [], none)).toThrow(/a\.1 is Running in Marathon, but does not run/);
  });

  test("detects a container that is unknown to Marathon", () => {
    const view = marathon({ "/a": { instances: 0 } }, {});
    expect(() => checkWanted(view, [container("a.1")], none)).toThrow(/a\.1 runs and belongs to no instance/);
  });

  test("detects a container of a deleted app", () => {
    expect(() => checkWanted(marathon({}, { "a.1": "Running" }), [container("a.1")], none)).toThrow(/its app is deleted/);
  });

  test("detects a running container that Marathon does not consider running", () => {
    const view = marathon({ "/a": { instances: 1 } }, { "a.1": "Staging" });
    expect(() => checkWanted(view, [container("a.1")], none)).toThrow(/is Staging in Marathon/);
  });

  test("detects a container whose command does not match its version", () => {
    const view = marathon({ "/a": { instances: 1, cmd: "run" } }, { "a.1": "Running" });
    expect(() => checkWanted(view, [container("a.1", "stubborn")], none)).toThrow(/the command of \/a at version 1/);
  });

  test("detects a container of an old version when all should have been replaced", () => {
    const view = marathon({ "/a": { instances: 1, cmd: "run", before: "stubborn" } }, { "a.1": "Running" });
    expect(() => checkWanted(view, [container("a.1", "stubborn")], new Set(["/a"]))).toThrow(/the command of \/a at version 2/);
  });

  test("detects a deployment that never finishes", () => {
    const view = marathon({ "/a": { instances: 1 } }, { "a.1": "Running" }, ["d"]);
    expect(() => checkWanted(view, [container("a.1")], none)).toThrow(
      /deployment d is unfinished at quiescence: ScaleApplication \/a/,
    );
  });
});

test("accepts the desired state, and terminal instances without a container", () => {
  const view = marathon(
    { "/a": { instances: 1, before: "stubborn" }, "/b": { instances: 0 } },
    { "a.1": "Running", "b.1": "Killed" },
  );
  checkWanted(view, [container("a.1", "stubborn")], none);
});

describe("restarts do not affect tasks: forged clusters", () => {
  test("detects a task that terminated", () => {
    expect(() => checkKept([container("a.1"), container("a.2")], [container("a.2")])).toThrow(/a\.1 did not survive/);
  });

  test("detects a task that started", () => {
    expect(() => checkKept([container("a.1")], [container("a.1"), container("a.2")])).toThrow(/a\.2 was launched because/);
  });

  test("accepts the replacement of an instance on a gone agent", () => {
    const after = [container("a.1"), container("a.2")];
    checkKept([container("a.1")], after, 1);
    expect(() => checkKept([], after, 1)).toThrow(/a\.1 was launched because/);
  });

  test("accepts the same tasks in a different order", () => {
    checkKept([container("a.1"), container("a.2")], [container("a.2"), container("a.1")]);
  });
});
