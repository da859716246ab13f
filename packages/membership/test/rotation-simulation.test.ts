// Rotates the keys of machines that lose power at any time, with masters whose writes arrive late.
import { expect, test } from "vitest";
import { assert, Random } from "@mesolite/base";
import * as membership from "../src/index.ts";
import { releasedState } from "./upgrade-fixtures.ts";

const { hasKeysOf, isRotating, wantedStage } = membership;

class Simulation {
  hasFaults = true;
  state;
  hosts;
  #random;
  #writes = [];
  /** The CA of each generation that a machine has begun to use. */
  #used = new Map();

  constructor(seed) {
    this.#random = new Random(seed);
    this.state = releasedState([1, 3, 5][seed % 3]);
    const initial = { isOn: true, keys: { stage: 0, caSha256: "first" }, keysRevision: 0, offAtRevision: -1, server: 0 };
    this.hosts = this.state.machines.map(({ id, role }) => ({ ...initial, id, isMaster: role === "master" }));
  }

  step() {
    for (const host of this.hosts) if (this.#random.chance(0.5)) this.#stepHost(host);
    const masters = this.hosts.filter(({ isMaster }) => isMaster);
    const running = masters.filter(({ isOn }) => isOn);
    if (running.length > masters.length / 2) this.#drive(this.#random.pick(running));
    this.#check();
  }

  #stepHost(host) {
    const { rotation } = this.state;
    if (!host.isOn || (this.hasFaults && this.#random.chance(0.01))) {
      Object.assign(host, { isOn: !host.isOn && this.#random.chance(0.05), keysRevision: 0, offAtRevision: this.state.revision });
      return;
    }
    host.isRestarting &&= this.#random.chance(0.7);
    if (!rotation) return;
    const source = this.#random.pick(this.hosts.filter(({ isMaster }) => isMaster));
    if (source.isOn && membership.isNewerPosition(source.keys, host.keys, rotation)) host.keys = source.keys;
    if (host.isMaster && hasKeysOf(host.keys, rotation)) host.keys = { ...host.keys, stage: wantedStage(rotation) };
    if (!membership.isUpToDate(host.keys, rotation)) return;
    host.keysRevision = rotation.revision;
    const server = rotation.generation - (membership.awaitsRestart(rotation, host.id) ? 1 : 0);
    if (host.isMaster && server !== host.server) Object.assign(host, { server, isRestarting: true });
  }

  #drive(master) {
    const { rotation } = this.state;
    if (!isRotating(rotation)) {
      if (this.hasFaults && (!rotation || membership.isUpToDate(master.keys, rotation)))
        this.state = membership.startRotation(this.state, master.keys.stage, {
          by: "admin",
          atMs: 0,
          ignoresFrameworks: false,
        }).value;
      return;
    }
    if (!membership.canServe(master.keys, rotation)) return;
    if (rotation.step === "create" && !hasKeysOf(master.keys, rotation)) {
      if (!this.#random.chance(0.1)) return;
      const caSha256 = `ca ${this.state.revision}`;
      this.state = membership.advanceRotation(this.state, rotation.revision, { kind: "created", caSha256 }, 0);
      // The master may crash before it has saved the keys.
      if (this.#random.chance(0.8)) master.keys = { stage: wantedStage(rotation), caSha256 };
      return;
    }
    const event = membership.judgeRotation(this.state, rotation, (id) => {
      const { isOn, isMaster, isRestarting, keysRevision } = this.hosts.find((host) => host.id === id);
      return isOn ? { keysRevision, zookeeper: isMaster ? (isRestarting ? "down" : "follower") : undefined } : "off";
    });
    this.#writes = [...this.#writes.slice(-2), (state) => membership.advanceRotation(state, rotation.revision, event, 0)];
    const next = this.#random.pick(this.#writes)(this.state);
    if (rotation.step === "distribute" && next.rotation.step === "switch")
      [this.settledRevision, this.switchRevision] = [this.switchRevision, next.revision];
    this.state = next;
  }

  #check() {
    assert(membership.validateClusterState(this.state).ok, "the state is valid");
    // A machine that was off may be locked out until it has caught up, which takes less than a whole rotation.
    const steady = this.hosts.filter(({ isOn, offAtRevision }) => isOn && offAtRevision < (this.settledRevision ?? 0));
    const stages = steady.map(({ keys }) => keys.stage);
    assert(Math.max(...stages) - Math.min(...stages) <= 1, "running machines accept each other's keys");
    assert(steady.filter(({ isRestarting }) => isRestarting).length <= 1, "one ZooKeeper server restarts at a time");
    for (const { stage, caSha256 } of this.hosts.map(({ keys }) => keys).filter((keys) => keys.stage % 3 !== 1)) {
      assert((this.#used.get(Math.ceil(stage / 3)) ?? caSha256) === caSha256, "all machines switch to the same keys");
      this.#used.set(Math.ceil(stage / 3), caSha256);
    }
  }
}

test("no running machine is locked out, and every rotation reaches all machines", () => {
  let rotations = 0;
  for (let seed = 0; seed < 30; seed++) {
    const simulation = new Simulation(seed);
    for (let step = 0; step < 1_200; step++) {
      simulation.hasFaults = step < 600;
      simulation.step();
    }
    const { step, generation, caSha256 } = simulation.state.rotation;
    expect(step, `seed ${seed}`).toBe("finished");
    for (const { keys } of simulation.hosts) expect(keys, `seed ${seed}`).toEqual({ stage: 3 * generation, caSha256 });
    rotations += generation;
  }
  expect(rotations).toBeGreaterThan(100);
});
