import type { Explanation } from "@mesolite/api";
import { expect, test } from "vitest";
import { mainCauses, masterNote, obstacles } from "./explanation.ts";

const nothing: Explanation = { wanted: 1, running: 0, scheduled: 1, causes: [], lastOffers: [], agents: [] };
const held = {
  agentId: "S1",
  hostname: "b",
  reason: { kind: "nothingFree" },
  text: "spark holds cpus:8",
  changes: [{ kind: "free", amounts: { cpus: 0.01 } }],
  changeTexts: ["free cpus 0.01"],
};

test("lists offers that did not fit before agents that were not offered, and lists no agent twice", () => {
  const explanation: Explanation = {
    ...nothing,
    causes: [{ kind: "offersDoNotFit", text: "Marathon receives offers, but none of them fits" }],
    agents: [
      {
        agentId: "S0",
        host: "a",
        mismatches: [{ text: "port 80 not offered" }],
        changes: [{ kind: "ports", text: "free port 80" }],
      },
    ],
    master: {
      text: "2 agents",
      agents: [
        { agentId: "S0", hostname: "a", reason: { kind: "filtered" }, text: "declined", changeTexts: [] },
        held,
        { agentId: "S2", hostname: "c", reason: { kind: "wouldBeOffered" }, text: "soon", changeTexts: [] },
      ],
    },
  };
  expect(obstacles(explanation)).toEqual([
    { agentId: "S0", host: "a", problems: ["port 80 not offered"], remedies: ["free port 80"] },
    { agentId: "S1", host: "b", problems: ["spark holds cpus:8"], remedies: ["free cpus 0.01"] },
  ]);
  expect(mainCauses(explanation)).toEqual([]); // The funnel shows this cause.
  expect(masterNote(explanation)).toBeUndefined();
});

test("shows a cause unless it is not a problem or the funnel already shows it", () => {
  const fails = { kind: "tasksFail", text: "it failed" };
  const causes = [fails, { kind: "nothingToLaunch", text: "-" }, { kind: "offersDoNotFit", text: "none fits" }];
  expect(mainCauses({ ...nothing, causes })).toEqual([fails, causes[2]]);
});

test("reports a reason that applies to all agents, or why the master's reasons are unavailable", () => {
  const master = { text: "no agent is registered with the master", agents: [] };
  expect(masterNote({ ...nothing, master })).toBe("no agent is registered with the master");
  expect(masterNote({ ...nothing, master: { problem: "it answered 404" } })).toBe("it answered 404");
  expect(masterNote({ ...nothing, master, waitsForOffers: false })).toBeUndefined();
  expect(masterNote(nothing)).toBeUndefined();
});
