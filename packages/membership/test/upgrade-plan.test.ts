import { isOlderVersion } from "@mesolite/base";
import { expect, test } from "vitest";
import { checkDowngrade, type MachineRecord, planUpgrade, type UpgradeGoal, upgradeVersion } from "../src/index.ts";
import { deb, factsOf, readyRow, releasedState, type Row } from "./upgrade-fixtures.ts";

type Rows = Readonly<Record<string, (machine: MachineRecord) => Row>>;

const off = (machine: MachineRecord): Row => ({ ...machine, health: "missing" });
const upgraded = (machine: MachineRecord): Row => readyRow(machine, { previous: "0.9.0" }, { version: "0.10.0" });
const failing = (machine: MachineRecord): Row => ({ ...upgraded(machine), health: "failing" });
const runs = (version: string) => (machine: MachineRecord) => readyRow(machine, {}, { version });
const newer = runs("1.0.0");
const arm = (machine: MachineRecord): Row => readyRow(machine, { arch: "arm64" });
const other = { ...deb, sha256: "b".repeat(64) };
const rollback = { isRollback: true, packages: [] };

test.each<[string, Rows, Partial<UpgradeGoal>, RegExp]>([
  ["the leaders are the last masters", {}, {}, /^m2 m1 m0 m3 m4$/],
  ["a second run resumes", { m2: upgraded }, {}, /^m1 m0 m3 m4$/],
  ["a machine is off", { m3: off }, {}, /m3 does not respond.*--skip m3/],
  ["it is skipped", { m3: off }, { skip: ["m3"] }, /^m2 m1 m0 m4$/],
  ["a skipped master is needed for the quorum", { m2: off }, { skip: ["m2"] }, /could cost the quorum/],
  ["a skipped name is unknown", {}, { skip: ["x"] }, /no machine named x/],
  ["an upgraded machine fails", { m2: failing }, {}, /m2 is failing/],
  ["an architecture is missing", { m4: arm }, {}, /m4 needs the .deb for arm64/],
  ["both are given", { m4: arm }, { packages: [deb, { ...other, arch: "arm64" }] }, /^m2 m1 m0 m3 m4$/],
  ["a kind is missing", { m4: (one) => readyRow(one, { kind: "npm" }) }, {}, /m4 needs the npm package/],
  ["a downgrade", { m4: newer }, {}, /--allow-downgrade/],
  ["a downgrade with consent", { m4: newer }, { allowsDowngrade: true }, /^m2 m1 m0 m3 m4$/],
  ["a machine has a problem", { m4: (one) => readyRow(one, { problem: "full" }) }, {}, /m4: full/],
  ["a skipped machine is too old", { m4: runs("0.4.0") }, { skip: ["m4"] }, /^m4 runs 0.4.0. Upgrade to 0.5.0 first/],
  ["the oldest supported version", { m4: runs("0.5.0") }, {}, /^m2 m1 m0 m3 m4$/],
  ["a rollback starts with agents, and accepts failures", { m2: failing, m3: upgraded }, rollback, /^m3 m2$/],
  ["nothing was kept", { m3: (one) => readyRow(one, {}, { version: "0.10.0" }) }, rollback, /m3 has kept no previous/],
])("plan: %s", (_, rows, goal, expected) => {
  const facts = factsOf(releasedState().machines.map((machine) => (rows[machine.name] ?? readyRow)(machine)));
  const plan = planUpgrade(facts, { packages: [deb], ...goal }, deb.version);
  expect(plan.ok ? plan.value.steps.map(({ machine }) => machine).join(" ") : plan.error.message).toMatch(expected);
});

test.each<[string, UpgradeGoal]>([
  ["different versions", { packages: [deb, { ...other, kind: "rpm", version: "1.0.0" }] }],
  ["Two different files", { packages: [deb, other] }],
  ["Use 0.5.0 or later", { packages: [{ ...deb, version: "0.4.0" }] }],
  ["no upgrade to roll back", rollback],
  ["Give either", { packages: [] }],
])("a goal is rejected: %s", (text, goal) => {
  expect(upgradeVersion(releasedState(), goal)).toMatchObject({ error: { message: expect.stringContaining(text) } });
});

const ann = { name: "ann", ssoGroups: ["ops"], ssoAddresses: ["ann@example.com", "@example.com"] };
const withRoles = (roles: string) => ({ users: [ann], settings: { values: { "login.roles": roles } } });

test.each([
  ["an unconfirmed rebuild", { rebuilds: [{ isConfirmed: false }] }, "confirm-rebuild"],
  ["a confirmed rebuild", { rebuilds: [{ isConfirmed: true }] }, undefined],
  ["suspended rules", { suspendsSsoRules: true }, "user resume --all"],
  ["a role from an address", withRoles("ops=viewer,@example.com=admin"), "by e-mail address"],
  ["a role from a group", withRoles("ops=admin,@example.com=viewer"), undefined],
])("a rollback to 0.5.0 with %s", (_, fields, refusal) => {
  const rollBack = (to: string) =>
    checkDowngrade({ ...releasedState(), ...fields }, rollback, { steps: [{ from: "0.7.0", to }] });
  expect(rollBack("0.5.0+6dfa721").error?.message).toEqual(refusal && expect.stringContaining(refusal));
  expect(rollBack("0.6.0").ok).toBe(true);
});

test("versions are ordered by their numbers, with prereleases first", () => {
  const ordered = ["0.9.0+fff", "0.10.0-rc.2", "0.10.0-rc.10", "0.10.0", "1.0.0"];
  for (const [i, a] of ordered.entries()) expect(ordered.filter((b) => isOlderVersion(b, a))).toEqual(ordered.slice(0, i));
});
