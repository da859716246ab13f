import type { App, MarathonState } from "@mesolite/marathon";
import type { AgentRecord } from "@mesolite/master";
import { expect, test } from "vitest";
import { checkCovered, checkOnePerAgent } from "./covered-agents.ts";

const app = { id: "/all", onEveryAgent: true, cpus: 1, mem: 64, constraints: [["hostname", "UNLIKE", "h9"]] } as unknown as App;

function state(...agentIds: string[]): MarathonState {
  const instances = agentIds.map((agentId) => ({ appId: "/all", condition: "Running", agent: { agentId } }));
  return { root: { apps: new Map([["/all", app]]) }, instances: { ofApp: () => instances } } as unknown as MarathonState;
}

function agent(id: string, more: { hostname?: string; cpus?: number; gpus?: number } = {}): AgentRecord {
  const { hostname = id, cpus = 4, gpus = 0 } = more;
  const total = Object.entries({ cpus, mem: 1024, gpus }).map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
  return { id, info: { hostname }, total, used: [] } as unknown as AgentRecord;
}

test("detects an agent with two instances", () => {
  expect(() => checkOnePerAgent(state("a", "b"))).not.toThrow();
  expect(() => checkOnePerAgent(state("a", "b", "a"))).toThrow("agent a has two instances of /all");
});

test("detects an agent without an instance, unless it lacks capacity or does not match", () => {
  const others = [agent("b", { cpus: 0.5 }), agent("c", { hostname: "h9" }), agent("d", { gpus: 1 })];
  expect(() => checkCovered(state("a"), [agent("a"), ...others])).not.toThrow();
  expect(() => checkCovered(state("d"), [agent("d", { gpus: 1 })])).not.toThrow(); // Its GPU was in use.
  expect(() => checkCovered(state("a"), [agent("a"), agent("e")])).toThrow(
    "agent e has capacity for /all, but no instance of it",
  );
  expect(() => checkCovered(state("c"), [agent("c", { hostname: "h9" })])).toThrow("which does not match");
});
