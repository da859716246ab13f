import { expect, test } from "vitest";
import { type LeaveFacts, localLeaveReason } from "./removal.ts";
import { planRerun, type RerunFacts, type RestoreFacts, shouldRestore } from "./repair-plan.ts";

const machine = { id: "a", name: "a", role: "master", ip: "10.0.0.1" } as const;
const masters = (...ids: string[]) => ids.map((id) => ({ id, state: "member" as const }));
const unreachable = { standing: undefined, hasQuorum: false, hasToken: false, isRunningElsewhere: false, mayDropMasters: false };

test.each<[string, Partial<RerunFacts>, string]>([
  ["a restart needs no master", { ip: machine.ip }, "start"],
  ["a quorum changes the address", { standing: "listed", hasQuorum: true }, "rejoin"],
  ["a single master changes it alone", { masters: masters("a") }, "recover"],
  ["its clone does not", { masters: masters("a"), isRunningElsewhere: true }, "machineResponds"],
  [
    "nor does a master that was dropped",
    { masters: masters("a"), machine: { ...machine, suspension: "dropped" } },
    "unavailable",
  ],
  ["silent masters are not dropped", {}, "unavailable"],
  ["--recover drops them", { mayDropMasters: true }, "recover"],
  ["--recover drops no running master", { mayDropMasters: true, standing: "listed" }, "noQuorum"],
  ["a removed machine stays out", { standing: "removed", hasToken: true }, "machineRemoved"],
  ["a forgotten machine needs a token", { standing: "unknown" }, "machineNotFound"],
  ["an interrupted restore needs its backup", { machine: { ...machine, suspension: "restore" } }, "conflict"],
])("%s", (_, facts, expected) => {
  const plan = planRerun({ ...unreachable, machine, ip: "10.0.0.9", masters: masters("a", "b", "c"), ...facts });
  expect(plan.ok ? plan.value : plan.error.code).toBe(expected);
});

test.each<[Partial<RestoreFacts>, boolean]>([
  [{}, true],
  [{ isServing: true }, false],
  [{ isRepeated: true }, false],
  [{ isRepeated: true, suspension: "restore" }, true],
  [{ isRepeated: true, hasLostData: true }, true],
  [{ isRepeated: true, hasLostData: true, hasOtherMasters: true }, false],
])("init --restore with %j restores: %s", (facts, expected) => {
  const stopped = { suspension: undefined, isRepeated: false, hasLostData: false, isServing: false, hasOtherMasters: false };
  expect(shouldRestore({ ...stopped, ...facts })).toBe(expected);
});

test.each<[Partial<LeaveFacts>, string | undefined]>([
  [{}, undefined],
  [{ hasAddress: false, isRunningElsewhere: true }, "copy"],
  [{ hasAddress: false }, "otherAddress"],
  [{ standing: "moved" }, "otherAddress"],
  [{ standing: "dropped" }, "dropped"],
])("the reason for a local leave with %j is %s", (facts, expected) => {
  expect(localLeaveReason({ hasAddress: true, isRunningElsewhere: false, standing: "listed", ...facts })).toBe(expected);
});
