import { expect, test } from "vitest";
import { assert, Random } from "@mesolite/base";
import { type ClusterState, defaultPorts, type MachineRecord } from "../cluster-state.ts";
import { validateClusterState } from "../validate.ts";
import { finishTurn, settingsChanges, startRollout, type TurnOutcome } from "./rollout.ts";
import { machineSettingsOf, ownValues, withInitValues } from "./setting-values.ts";
import type { SettingEdit } from "./settings-state.ts";

const key = "agent.gc_delay";

function machine(n: number): MachineRecord {
  const identity = { id: `id${n}`, name: `m${n}`, ip: `10.0.0.${n}`, keySha256: String(n).padStart(64, "0") };
  return { ...identity, role: n <= 3 ? "master" : "agent", ports: defaultPorts, state: "member", joinedAtMs: 0 };
}

/** A document of 4ebc1bbc, which has no settings. */
const released: ClusterState = {
  format: 1,
  revision: 1,
  clusterId: "id",
  name: "test",
  nextZooKeeperId: 1,
  machines: [1, 2, 3, 4, 5].map(machine),
  removedIds: [],
  users: [],
  joinTokens: [],
};

/** Returns what a master reads after a crash. */
function reopened(state: ClusterState): ClusterState {
  const result = validateClusterState(JSON.parse(JSON.stringify(state)));
  assert(result.ok, "the stored state is valid");
  return result.value;
}

function started(state: ClusterState, ...edits: SettingEdit[]): ClusterState {
  const result = startRollout(reopened(state), { by: "admin", atMs: 0, summary: "", edits, leaders: ["id1"] });
  assert(result.ok, "the change is accepted");
  return result.value;
}

function completed(state: ClusterState, turns: string[] = []): ClusterState {
  const turn = state.settings?.rollout?.turn;
  if (turn) turns.push(turn.machineId);
  return turn ? completed(finishTurn(state, turn.revision, { kind: "done" }), turns) : state;
}

test.each([
  [{ key }, "id4,id5,id2,id3,id1"],
  [{ key: "marathon.max_apps" }, "id2,id3,id1"],
  [{ key, machineId: "id2" }, "id2"],
  [{ key: "member.backup_interval" }, ""],
])("%o takes the turns %s", (edit, order) => {
  const turns: string[] = [];
  completed(started(released, edit), turns);
  expect(turns.join()).toBe(order);
});

test("a repeated request joins the rollout", () => {
  const state = started(released, { key, value: "new" });
  expect(started(state, { key, value: "new" })).toEqual(state);
});

test("only masters get the credentials for pruning", () => {
  const state = completed(started(released, { key: "backup.prune_rest_password", value: "sesame" }));
  const told = state.machines.filter((one) => JSON.stringify(machineSettingsOf(state, one)).includes("sesame"));
  expect(new Set(told.map(({ role }) => role))).toEqual(new Set(["master"]));
});

test("an override follows the address of its machine", () => {
  const state = completed(started(released, { key: "proxy.admin_ip", value: "10.0.0.4", machineId: "id4" }));
  const moved = machineSettingsOf(state, { ...machine(4), ip: "10.0.1.4" });
  expect(ownValues(moved, { values: {}, revision: 0 })).toEqual({ "proxy.admin_ip": "10.0.1.4" });
});

/** Masters crash before and after each write, and send outcomes late or twice. Machines reboot, join and leave. */
function simulate(seed: number): string | undefined {
  const random = new Random(seed);
  const check = (condition: boolean, rule: string): void => assert(condition, `seed ${seed}: ${rule}`);
  let state = started(withInitValues(released, "id1", { [key]: "old" }), { key, value: "new" });
  const valueFor = (one: MachineRecord): string | undefined => machineSettingsOf(state, one).values[key];
  const hostOf = (record: MachineRecord) => {
    const kind = random.chance(0.7) ? "working" : random.pick(["missing", "crashing"] as const);
    return { record, kind, value: valueFor(record), isRestarting: false, turn: 0 };
  };
  let hosts = state.machines.map(hostOf);
  let nextNumber = 6;
  const sent: [number, TurnOutcome][] = [];
  for (let step = 0; state.settings?.rollout; step++) {
    check(step < 5_000, "the rollout ends");
    const { turn } = state.settings.rollout;
    const host = random.pick(hosts);
    const action = random.int(100);
    if (action < 55) {
      host.isRestarting = host.value !== valueFor(host.record) && (host.kind === "working" || host.kind === "crashing");
      host.value = valueFor(host.record);
      host.turn = machineSettingsOf(state, host.record).turn?.revision ?? 0;
    } else if (action < 75) {
      const { kind = "missing", ...seen } =
        hosts.find(({ record }) => record.id === turn.machineId) ?? ({} as Partial<typeof host>);
      if (kind === "missing") sent.push([turn.revision, { kind }]);
      else if (seen.turn === turn.revision && !seen.isRestarting)
        sent.push([
          turn.revision,
          kind === "crashing" && seen.value === "new" ? { kind: "failed", error: "exit" } : { kind: "done" },
        ]);
    } else if (action < 90 && sent.length > 0) {
      const next = finishTurn(state, ...random.pick(sent.slice(-4)));
      if (next !== state && random.chance(0.7)) state = reopened(next);
    } else if (action >= 98 && nextNumber < 9) {
      hosts =
        action === 98 && host.record.id !== "id1"
          ? hosts.filter((one) => one !== host)
          : [...hosts, hostOf(machine(nextNumber++))];
      state = { ...state, revision: state.revision + 1, machines: hosts.map(({ record }) => record) };
    } else host.turn = 0;
    check(hosts.filter(({ isRestarting }) => isRestarting).length <= 1, "one machine restarts at a time");
    check(hosts.filter(({ kind, value }) => kind === "crashing" && value === "new").length <= 1, "a failure does not spread");
  }
  const result = settingsChanges(state)[0]?.state;
  const expected = result === "applied" ? "new" : "old";
  check(result === "applied" || sent.some(([, { kind }]) => kind === "failed"), "only a failure causes a rollback");
  for (const { record, kind, value, isRestarting } of hosts) {
    check(valueFor(record) === expected, "all machines get the same value");
    if (kind === "crashing") check(result === "rolledBack", "a value that stops a daemon is rolled back");
    if (kind === "working" || kind === "crashing") check(value === expected && !isRestarting, "no restart is left");
  }
  return result;
}

test("a rollout restarts one machine at a time and ends uniformly, with a crash between any two steps", () => {
  const results = Array.from({ length: 100 }, (_, seed) => simulate(seed));
  expect(new Set(results)).toEqual(new Set(["applied", "rolledBack"]));
});
