import { type Team, teamPolicySchema } from "@mesolite/api";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { teamChange } from "./team-change.ts";

const amount = fc.integer({ min: 1, max: 9 });
const isSwitch = (member: string): boolean => /^(container_root|private_tmp|privileged|custom_executors)$/.test(member);
const resources = ["cpus", "mem", "disk", "gpus", "fpgas"];
const list = fc.subarray(["a", "b", "c"]);
/** The values of a team by their paths. An absent path is a value that is not set. */
const values = {
  ...Object.fromEntries(resources.flatMap((name) => [`guarantee/${name}`, `limit/${name}`]).map((path) => [path, amount])),
  ...Object.fromEntries(
    Object.keys(teamPolicySchema.fields).map((member) => [`policy/${member}`, isSwitch(member) ? fc.constant(true) : list]),
  ),
};
const required = { weight: amount, preemptible: fc.boolean(), runAs: list };
const unset = Object.entries(values).map(([path, value]) => [path, fc.option<unknown>(value, { nil: undefined })]);
const flat = fc.record({ ...values, ...required }, { requiredKeys: ["weight", "preemptible", "runAs"] });
const edits = fc.record({ ...Object.fromEntries(unset), ...required }, { requiredKeys: [] });

function teamOf(byPath: object): Team {
  const team = { name: "data", subgroups: {}, guarantee: {}, limit: {}, policy: {} };
  for (const [path, value] of Object.entries(byPath)) {
    const [part, name] = path.split("/");
    if (value !== undefined) Object.assign(name ? team[part] : team, { [name ?? part]: value });
  }
  return team as Team;
}

test("the form of a team changes the edited values, and keeps what someone else has set meanwhile", async () => {
  await fc.assert(
    fc.property(flat, edits, edits, (base, typed, more) => {
      const own = Object.fromEntries(
        Object.entries(typed).filter(([path, value]) => JSON.stringify(value) !== JSON.stringify(base[path])),
      );
      const others = Object.fromEntries(Object.entries(more).filter(([path]) => !(path in own)));
      const latest = teamOf({ ...base, ...others });
      const change = teamChange(teamOf(base), teamOf({ ...base, ...typed }), latest);
      // As the server applies it.
      const policy = Object.entries({ ...latest.policy, ...change.policy }).filter(([, value]) => value !== null);
      expect({ ...latest, ...change, policy: Object.fromEntries(policy) }).toEqual(teamOf({ ...base, ...others, ...own }));
      expect(new Set(Object.keys(change))).toEqual(new Set(Object.keys(own).map((path) => path.split("/")[0])));
    }),
  );
});

test("two administrators add to the same list of a policy", () => {
  const [base, edited, latest] = [["a"], ["a", "b"], ["a", "c"]].map((hosts) => teamOf({ "policy/hosts": hosts }));
  expect(teamChange(base, edited, latest)).toEqual({ policy: { hosts: ["a", "c", "b"] } });
});
