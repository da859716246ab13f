/** Random histories of joins, removals, clones, new addresses, recoveries and restores, with a power cut between any two steps. */
import { expect, test } from "vitest";
import { assert, Random } from "@mesolite/base";
import { addFirstMaster, knownMachines, mastersOf, newNetwork, repairSteps, standingOf } from "../src/index.ts";
import { applicant, joinAgain, joinNew, leave, recover, remove, restore, start, synchronize } from "./simulated-commands.ts";
import { type Command, type Ensemble, type Host, type SetUpHost, SimulatedHosts } from "./simulated-hosts.ts";

const seedCount = Number(process.env["MESOLITE_SEEDS"] ?? 100);
const firstSeed = Number(process.env["MESOLITE_SEED"] ?? 1) * 1_000_000;

class Simulation {
  /** The steps after which the power was cut. */
  readonly crashPoints = new Set<string | undefined>();
  readonly #random: Random;
  readonly #world: SimulatedHosts;
  #backup: Ensemble;

  constructor(seed: number) {
    this.#random = new Random(seed);
    const ip = "10.0.0.1";
    const empty = { format: 1, revision: 1, clusterId: "c", name: "c", nextZooKeeperId: 1 } as const;
    // With four subnets, the range fills up and its subnets are reused.
    const network = { ...newNetwork, range: "10.1.0.0/22" };
    const first = addFirstMaster(
      { ...empty, machines: [], removedIds: [], users: [], joinTokens: [], network },
      applicant(1, "master", ip),
      0,
    );
    assert(first.ok, "the cluster is created");
    const state = first.value;
    const world = (this.#world = new SimulatedHosts({ voters: [1], state, drained: new Set() }));
    const master = { ip, disk: { config: state.machines[0]!, state, certifiedIp: ip, seed: world.current } };
    world.hosts.push(master, ...Array.from({ length: 6 }, () => ({ ip: world.newAddress() })));
    start(world, master);
    const masters = this.#random.pick([1, 3, 3]);
    for (let i = 1; i <= masters; i++) this.#finish(joinNew(world, world.hosts[i]!, i < masters ? "master" : "agent"));
    this.#settle();
    this.#backup = this.#takeBackup();
  }

  step(): void {
    const [world, random] = [this.#world, this.#random];
    world.nowMs += 1_000;
    const host = random.pick(world.hosts);
    if (random.chance(host.command ? 0.1 : 0.03)) {
      this.#powerOff(host);
      // A host may also get the address in its settings back.
      const ip = random.pick([host.ip, world.newAddress(), host.disk?.config.ip ?? host.ip]);
      if (world.hosts.every((one) => one.ip !== ip)) host.ip = ip;
    } else {
      const command = (host.command ??= { steps: this.#randomCommand(host) });
      const { done, value } = command.steps.next();
      if (done) host.command = undefined;
      else command.lastStep = value;
    }
    world.checkRunningHosts();
  }

  /** Repairs the cluster as the manual says, without `leave`. Every machine that was not removed must then work. */
  heal(): void {
    const world = this.#world;
    for (const host of world.hosts) host.command = host.runningSinceMs = undefined;
    const join = (host: SetUpHost): void => this.#finish(joinAgain(world, host, { hasToken: true, mayDropMasters: true }));
    const isListed = ({ disk }: SetUpHost): boolean => standingOf(world.current.state, disk.config) === "listed";
    const withData = (): SetUpHost[] => world.setUp.filter(({ disk }) => (disk.server?.ensemble ?? disk.seed) === world.current);
    for (const host of withData().filter(isListed)) start(world, host);
    for (const host of withData())
      if (world.hasQuorum(world.current)) break;
      else if (host.runningSinceMs === undefined) join(host);
      else this.#finish(recover(world, host));
    for (const host of world.setUp) if (!world.hasQuorum(world.current)) this.#finish(this.#restore(host));
    // If a copy has joined under a new ID while the cluster did not know the machine, the key belongs to that copy.
    const expected = knownMachines(world.current.state)
      .filter((machine, _, all) => all.find(({ keySha256 }) => keySha256 === machine.keySha256) === machine)
      .filter(({ id }) => world.setUp.some(({ disk }) => disk.config.id === id));
    // A machine may have to wait until another one has freed its address.
    for (const { id } of [...expected, ...expected]) {
      this.#settle();
      const copies = world.setUp.filter(({ disk }) => disk.config.id === id);
      if (copies.every(({ runningSinceMs }) => runningSinceMs === undefined)) join(copies[0]!);
    }
    this.#settle();
    const { state, voters, drained } = world.current;
    assert(world.hasQuorum(world.current), "the cluster has a quorum");
    for (const { id } of expected) {
      const machine = state.machines.find((one) => one.id === id);
      assert(machine?.state === "member" && world.isRunning(machine), `${id} runs as a member`);
      assert(machine.agentId === `agent-of-${id}` && !drained.has(machine.agentId), `${id} has its agent, which gets tasks`);
      const isFull = knownMachines(state).filter(({ link }) => link?.slot !== undefined).length === 4;
      assert(machine.link?.slot !== undefined || isFull, `${id} has a subnet`);
      assert(machine.role === "agent" || voters.includes(machine.zookeeperId ?? 0), `${id} votes`);
    }
    assert(
      voters.every((id) => mastersOf(state).some(({ zookeeperId }) => zookeeperId === id)),
      "only masters vote",
    );
  }

  *#randomCommand(any: Host): Command {
    const [world, random] = [this.#world, this.#random];
    const host = world.setUp.find((one) => one === any);
    if (!host) {
      const { disk, key } = random.pick(world.hosts);
      if (random.chance(0.05)) Object.assign(any, { key, disk: disk && { ...disk }, ip: world.newAddress() });
      else if (random.chance(0.06)) yield* joinNew(world, any, random.pick(["master", "agent"] as const));
    } else if (random.chance(0.03)) yield* leave(world, host);
    else if (host.runningSinceMs === undefined) {
      if (random.chance(0.02)) yield* this.#restore(host);
      else if (random.chance(0.4)) start(world, host);
      else yield* joinAgain(world, host, { hasToken: random.chance(0.5), mayDropMasters: random.chance(0.1) });
    } else if (random.chance(0.05)) yield* remove(world, host, random.pick(knownMachines(host.disk.state)).id);
    else if (random.chance(0.1)) yield* recover(world, host);
    else if (random.chance(0.08)) this.#backup = this.#takeBackup();
    else yield* synchronize(world, host);
  }

  /** A restore requires that no master is running. */
  #restore(host: SetUpHost): Command {
    for (const other of this.#world.hosts) if (other !== host) this.#powerOff(other);
    this.#world.nowMs += 2_000_000;
    return restore(this.#world, host, this.#backup);
  }

  #takeBackup(): Ensemble {
    const { current } = this.#world;
    return { ...current, drained: new Set(current.drained) };
  }

  #powerOff(host: Host): void {
    this.crashPoints.add(host.command?.lastStep);
    host.command = host.runningSinceMs = undefined;
  }

  #finish(command: Command): void {
    do this.#world.nowMs += 100;
    while (!command.next().done);
    this.#world.checkRunningHosts();
  }

  /** Runs the daemons until they change nothing. */
  #settle(): void {
    const world = this.#world;
    const progress = (): string => String([world.current.voters, world.running.map(({ disk }) => disk.state.revision)]);
    for (let round = 0, before = ""; before !== progress(); round++) {
      assert(round < 50, "the daemons come to rest");
      before = progress();
      for (const host of world.running) this.#finish(synchronize(world, host));
    }
  }
}

test("machines keep their identities through any history, and copies displace no running original", () => {
  const crashPoints = new Set<string | undefined>();
  const failures: string[] = [];
  for (let seed = firstSeed; seed < firstSeed + seedCount; seed++) {
    const simulation = new Simulation(seed);
    try {
      for (let i = 0; i < 500; i++) simulation.step();
      simulation.heal();
    } catch (error) {
      failures.push(`seed ${seed}: ${(error as Error).message}`);
    }
    for (const point of simulation.crashPoints) crashPoints.add(point);
  }
  expect(failures).toEqual([]);
  const repairs = Object.entries(repairSteps).flatMap(([repair, steps]) => steps.map((step) => `${repair}: ${step}`));
  const others = ["admit", "markMember", "drain", "rejoin: probe", "rejoin: commit", "remove: survey", "remove: commit"];
  expect([...repairs, ...others].filter((point) => !crashPoints.has(point))).toEqual([]);
});
