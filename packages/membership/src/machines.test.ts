import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { MachineRole } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import { addressesOf } from "./addresses.ts";
import { type ClusterState, defaultPorts } from "./cluster-state.ts";
import { addJoinToken, maxJoinTokens, revokeJoinToken, validJoinTokens } from "./join-token.ts";
import {
  addFirstMaster,
  type Applicant,
  checkQuorumWithout,
  dropStaleJoins,
  joinMachine,
  joinTimeoutMs,
  keepOnlyMaster,
  machineLimits,
  markMember,
  mastersOf,
  recordAgentIds,
  removeMachine,
} from "./machines.ts";
import type { Refusal } from "./refusal.ts";
import { restoredState, restoreOn } from "./rejoin.ts";
import { validateClusterState, validateClusterStateInSteps } from "./validate.ts";

type Change = Result<ClusterState, Refusal>;

const hash = (n: number): string => n.toString(16).padStart(64, "0");
const tokenOf = (role: MachineRole, id: string = role) => ({
  id,
  role,
  secretSha256: hash(1),
  expiresAtMs: 1e12,
  createdBy: "admin",
});
const codeOf = (result: Result<unknown, Refusal>): string | undefined => (result.ok ? undefined : result.error.code);

function applicant(n: number, role: MachineRole = "agent", more: Partial<Applicant> = {}): Applicant {
  return { id: `id${n}`, name: `m${n}`, role, ip: `10.0.${n >> 8}.${n & 255}`, ports: defaultPorts, keySha256: hash(n), ...more };
}

function valueOf(result: Change): ClusterState {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

const empty = {
  format: 1,
  revision: 1,
  clusterId: "c",
  name: "test",
  nextZooKeeperId: 1,
  machines: [],
  removedIds: [],
  users: [],
} as const;
const first = valueOf(addFirstMaster({ ...empty, joinTokens: [tokenOf("master"), tokenOf("agent")] }, applicant(1, "master"), 0));
const join = (state: ClusterState, one: Applicant, nowMs = 0): Change => joinMachine(state, one, tokenOf("master"), nowMs);
const joined = (state: ClusterState, one: Applicant): ClusterState => valueOf(markMember(valueOf(join(state, one)), one.id));

test("a joining master is in no address list, and is dropped if it does not finish", () => {
  const state = valueOf(join(first, applicant(2, "master")));
  const addresses = (of: ClusterState) => addressesOf({ ...of, masters: mastersOf(of) });
  expect(addresses(state).zookeeper).toBe("zk://10.0.0.1:2281/mesos");
  expect(addresses(valueOf(markMember(state, "id2"))).zookeeper).toBe("zk://10.0.0.1:2281,10.0.0.2:2281/mesos");
  expect(dropStaleJoins(state, joinTimeoutMs - 1)).toBe(state);
  expect(dropStaleJoins(state, joinTimeoutMs).machines).toEqual(first.machines);
});

test("a repeated join keeps the identity, and only an unfinished join may change its name", () => {
  const state = valueOf(join(first, applicant(2, "master")));
  expect(valueOf(join(state, applicant(2, "master", { id: "new" }))).machines).toEqual(state.machines);
  const renamed = applicant(2, "master", { id: "new", name: "other" });
  expect(valueOf(join(state, renamed)).machines.map(({ name }) => name)).toEqual(["m1", "other"]);
  expect(codeOf(join(valueOf(markMember(state, "id2")), renamed))).toBe("conflict");
});

test("an agent token does not return the identity of a master, even with that master's key", () => {
  expect(codeOf(joinMachine(first, applicant(1, "master"), tokenOf("agent"), 0))).toBe("joinTokenRole");
  expect(codeOf(joinMachine(first, applicant(1, "agent"), tokenOf("agent"), 0))).toBe("conflict");
});

test.each(["", "a b", "a:b", "../x", "*.example.com", "a%", "10.0.0.9", "a..b", "x".repeat(65)])(
  "the name %j is rejected",
  (name) => {
    expect(codeOf(join(first, applicant(2, "agent", { name })))).toBe("invalidField");
  },
);

test("the numbers of masters, machines and tokens are limited", () => {
  let state = first;
  for (let n = 2; n <= machineLimits.masters; n++) state = joined(state, applicant(n, "master"));
  expect(codeOf(join(state, applicant(99, "master")))).toBe("limitReached");
  const machines = Array.from({ length: machineLimits.machines }, (_, n) => ({ ...first.machines[0]!, ...applicant(n) }));
  expect(codeOf(join({ ...first, machines }, applicant(9_999)))).toBe("limitReached");
  for (let n = 2; n < maxJoinTokens; n++) state = valueOf(addJoinToken(state, tokenOf("agent", `t${n}`), 0));
  expect(codeOf(addJoinToken(state, tokenOf("agent", "more"), 0))).toBe("limitReached");
  state = valueOf(addJoinToken(valueOf(revokeJoinToken(state, "t2")), tokenOf("agent", "more"), 0));
  expect(validJoinTokens(state, 0)).toHaveLength(maxJoinTokens);
});

test("the last master cannot be removed, even while another one is joining", () => {
  expect(codeOf(removeMachine(valueOf(join(first, applicant(2, "master"))), "id1"))).toBe("lastMaster");
});

test("a removed machine's agent is queued to be marked as gone, and is not assigned to its replacement", () => {
  const agents = new Map([["m2", "S0"]]);
  const removed = valueOf(removeMachine(recordAgentIds(joined(first, applicant(2)), agents), "id2"));
  expect(removed).toMatchObject({ removedIds: ["id2"], goneAgentIds: ["S0"] });
  const replaced = joined(removed, applicant(3, "agent", { name: "m2" }));
  expect(recordAgentIds(replaced, agents)).toBe(replaced);
});

test.each([
  { voters: [1, 2, 3], available: [1, 2], removed: 3, code: undefined },
  { voters: [1, 2, 3], available: [1, 2], removed: 2, code: "quorumAtRisk" },
  { voters: [1, 2], available: [1, 2], removed: 2, code: undefined },
  { voters: [1, 2, 3, 4, 5], available: [1, 2, 3], removed: 1, code: "quorumAtRisk" },
  { voters: [1], available: [], removed: 2, code: undefined },
])("removing server $removed of $voters with $available available: $code", ({ voters, available, removed, code }) => {
  expect(codeOf(checkQuorumWithout({ name: "m", zookeeperId: removed }, voters, available))).toBe(code);
});

test("the validator names the damaged field, and keeps unknown fields", () => {
  const [machine] = first.machines;
  const problem = (value: unknown) => (validateClusterState(value) as { error?: string }).error;
  expect(problem(null)).toBe("the document must be an object");
  expect(problem({ format: 99 })).toContain("The cluster state has format 99, but this version of Mesolite reads");
  expect(problem({ ...first, machines: [{ ...machine, ports: {} }] })).toBe("machines[0].ports.cluster is missing");
  expect(problem({ ...first, machines: [machine, machine] })).toBe("a machine ID occurs twice");
  expect(problem({ ...first, machines: [] })).toBe("there is no master");
  expect(validateClusterState({ ...first, later: 1 })).toMatchObject({ value: { later: 1 } });
});

test("a large state is validated in steps, and an error still names the machine", () => {
  const machines = Array.from({ length: 1_500 }, (_, i) => ({ ...first.machines[0], ...(i === 1_499 && { ip: 1 }) }));
  expect([...validateClusterStateInSteps(first)]).toHaveLength(0);
  expect([...validateClusterStateInSteps({ ...first, machines })]).toHaveLength(15);
  expect(validateClusterState({ ...first, machines })).toMatchObject({ error: "machines[1499].ip must be a string" });
});

test("no sequence of changes breaks an invariant, reuses a ZooKeeper ID, or lets an agent token add a master", async () => {
  const small = fc.integer({ min: 1, max: 6 });
  const role = fc.constantFrom<MachineRole>("master", "agent");
  const kind = fc.constantFrom("join", "join", "join", "ready", "ready", "remove", "recover", "revoke", "wait");
  const step = fc.record({ kind, key: small, name: small, ip: small, role, token: role, pick: fc.nat(9) });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
      let [state, nowMs] = [first, 0];
      const owners = new Map([[1, "id1"]]);
      for (const [index, one] of steps.entries()) {
        const { id } = state.machines[one.pick % state.machines.length]!;
        const wanted = applicant(one.key, one.role, { id: `step${index}`, name: `M${one.name}`, ip: `10.0.0.${one.ip}` });
        const changes = {
          join: () => joinMachine(state, wanted, tokenOf(one.token), nowMs),
          ready: () => markMember(state, id),
          remove: () => removeMachine(state, id),
          recover: () => keepOnlyMaster(state, id, nowMs),
          revoke: () => (one.pick === 0 ? revokeJoinToken(state, one.token) : ok(state)),
          wait: () => ok(dropStaleJoins(state, (nowMs += joinTimeoutMs / 2))),
        };
        const result = changes[one.kind]();
        if (!result.ok) continue;
        const next = result.value;
        expect(validateClusterState(JSON.parse(JSON.stringify(next)))).toMatchObject({ ok: true });
        expect(next.revision).toBeGreaterThanOrEqual(state.revision);
        expect(next.removedIds).toEqual(expect.arrayContaining([...state.removedIds]));
        // A member leaves the list only by a removal, which it can learn of.
        const known = [...next.machines.map((machine) => machine.id), ...next.removedIds];
        expect(state.machines.filter((machine) => machine.state === "member" && !known.includes(machine.id))).toEqual([]);
        const isNewMaster = mastersOf(next).some((master) => master.id === wanted.id);
        expect(isNewMaster && one.token === "agent").toBe(false);
        for (const master of mastersOf(next)) {
          expect(owners.get(master.zookeeperId!) ?? master.id).toBe(master.id);
          owners.set(master.zookeeperId!, master.id);
        }
        state = next;
      }
    }),
    { numRuns: 50 },
  );
});

test("a master that restores a backup keeps its public address, which its own settings lack", () => {
  const backup = joined(first, applicant(2, "master", { publicAddress: "m2.example.com" }));
  const restored = { state: restoredState(backup, 0), lostMasters: mastersOf(backup) };
  const { machines } = valueOf(restoreOn(restored, { ...applicant(2), joinedAtMs: 0 }, 0));
  expect(machines).toMatchObject([{ name: "m2", publicAddress: "m2.example.com" }]);
});
