import { expect, it } from "vitest";
import { checkMovesFinished, SafeMoves } from "./safe-moves.ts";

function view(status: string, old: object, replacement: object): never {
  const instance = (agentId: string, more: object) => ({ goal: "Running", condition: "Running", agent: { agentId }, ...more });
  return {
    instances: new Map([
      ["old", instance("source", old)],
      ["new", instance("target", replacement)],
    ]),
    moves: { all: new Map([["old", { instanceId: "old", replacementId: "new", to: { agentId: "target" }, status }]]) },
  } as never;
}

function check(next: never): void {
  const moves = new SafeMoves();
  moves.stepped(view("starting", {}, {}));
  moves.stepped(next);
}

const stopped = { goal: "Decommissioned" };

it("the old instance may stop only while its replacement is running", () => {
  expect(() => check(view("stopping", stopped, {}))).not.toThrow();
  expect(() => check(view("stopping", stopped, { condition: "Staging" }))).toThrow("was not running");
  expect(() => check(view("failed", stopped, stopped))).toThrow("although its move failed");
});

it("a replacement on another agent is a violation", () => {
  expect(() => check(view("starting", {}, { agent: { agentId: "other" } }))).toThrow("instead of target");
});

it("an unfinished move in a settled cluster is a violation", () => {
  expect(() => checkMovesFinished(view("starting", {}, {}))).toThrow("still starting");
  expect(() => checkMovesFinished(view("failed", {}, {}))).not.toThrow();
});
