import type { MarathonEvent } from "@mesolite/marathon";
import { expect, it } from "vitest";
import { AutomaticRollbacks, PausedCanaries } from "./rollout-invariants.ts";

const app = (configVersion: string) => ({
  id: "/a",
  instances: 3,
  version: configVersion,
  versionInfo: { lastConfigChangeAt: configVersion },
  upgradeStrategy: { canary: { instances: 1 } },
});

/** The current definition is v2. Each element of `running` is the configuration version of one instance. */
function view(running: readonly string[], deployment: object, more: object = {}): never {
  const all = running.map((configVersion, i) => ({
    appId: "/a",
    configVersion,
    goal: "Running",
    condition: "Running",
    task: { id: `${configVersion}.${i}` },
    ...more,
  }));
  const deployments = Object.assign(new Map([["d", deployment]]), { hasApp: () => true });
  return {
    root: { apps: new Map([["/a", app("v2")]]) },
    instances: { ofApp: () => all, all: () => all },
    deployments,
    versions: new Map(),
  } as never;
}

const timer = (kind: string): MarathonEvent => ({ kind: "timer", timer: { kind } }) as MarathonEvent;
const promote = (app: string): MarathonEvent =>
  ({ kind: "apiRequest", path: "/v2/deployments/d/promote", query: { app: [app] } }) as never;

it.each<[string, MarathonEvent, boolean]>([
  ["without a promotion", timer("scaleCheck"), true],
  ["after the promotion of another app", promote("/b"), true],
  ["after its promotion", promote("/a"), false],
])("a second canary %s is a violation: %s", (_, event, isViolation) => {
  const canaries = new PausedCanaries();
  canaries.stepped(view(["v1", "v1", "v2"], { paused: new Set(["/a"]) }), timer("scaleCheck"), new Set());
  const grow = (): void => canaries.stepped(view(["v1", "v2", "v2"], { paused: new Set() }), event, new Set(["v2.2"]));
  if (isViolation) expect(grow).toThrow("a launch raised the count to 2");
  else expect(grow).not.toThrow();
});

it("detects an automatic rollback to a version that was never healthy", () => {
  const rollBack = (target: string, health: object): void => {
    const plan = { id: "return", isReturn: true, change: { apps: { "/a": { before: app("v2"), after: app(target) } } } };
    new AutomaticRollbacks().stepped(view(["v1"], { plan }, health), timer("changeContinued"));
  };
  rollBack("v1", {});
  expect(() => rollBack("v0", {})).toThrow("never healthy");
  expect(() => rollBack("v1", { healthy: false })).toThrow("never healthy");
});
