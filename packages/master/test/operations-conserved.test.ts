import * as fc from "fast-check";
import { must } from "@mesolite/base";
import { formatResources, isSameVolume, quantitiesOf, resourcesEqual, type Resource, type Resources } from "@mesolite/resources";
import type { Offer_Operation } from "@mesolite/wire";
import { expect, test } from "vitest";
import { agentCapabilities, type FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

// Frameworks and operators reserve, create, use and release resources in random order while agents and masters restart. The world
// checks the accounting after every step. This test also checks that no reservation or volume is lost, duplicated or moved to
// another role.

const command = fc.record({
  kind: fc.constantFrom("convert", "convert", "convert", "convert", "operate", "finish", "finish", "return", "miss", "elect"),
  who: fc.nat(1),
  where: fc.nat(2),
  what: fc.nat(30),
  share: fc.boolean(),
  launches: fc.boolean(),
});
type Command = typeof command extends fc.Arbitrary<infer C> ? C : never;

/**
 * The first agent predates individual operations, and the other two receive them. The second behaves like a Mesos agent, which is
 * authoritative for its resources. The third lists its operations in every registration.
 */
const kinds = [agentCapabilities.filter((type) => type !== "RESOURCE_PROVIDER"), agentCapabilities, agentCapabilities];
const listing = 2;

class Actors {
  readonly world = new World();
  readonly agents: FakeAgent[];
  readonly schedulers: FakeScheduler[];
  readonly done = new Map<string, number>();
  #numbers = 0;

  constructor() {
    this.agents = kinds.map((_, kind) => {
      const agent = this.world.newAgent("cpus:4;mem:1024;disk:100;ports:[1-50]");
      return agent.register(introduction(agent, kind));
    });
    const capabilities = ["MULTI_ROLE", "RESERVATION_REFINEMENT", "PARTITION_AWARE", "SHARED_RESOURCES"] as const;
    this.schedulers = ["a", "b"].map((role) => this.world.newScheduler({ roles: [role], capabilities }).subscribe());
  }

  run(c: Command): void {
    const agent = must(this.agents[c.where], "agent");
    const scheduler = must(this.schedulers[c.who], "scheduler");
    if (c.kind === "convert") this.convert(scheduler, c);
    if (c.kind === "operate") this.operate(agent, c.what, c.who === 0 ? "a" : "b");
    if (c.kind === "finish")
      for (const id of [...agent.tasks.keys()].slice(0, 1 + (c.what % 3))) agent.update(id, "TASK_FINISHED");
    if (c.kind === "finish" && c.share) while (agent.open.size > 0) agent.endOperation();
    if (c.kind === "return") this.comeBack(agent, c.where);
    if (c.kind === "miss") this.miss(agent, scheduler, c);
    if (c.kind === "elect") this.elect();
  }

  convert(scheduler: FakeScheduler, c: Command): void {
    scheduler.call({ type: "REVIVE" });
    this.world.advance(1_000);
    const offers = scheduler.offers.filter(({ id }) => this.world.state.offers.has(id.value));
    const offer = offers[c.where % (offers.length || 1)];
    const role = scheduler.info.roles?.[0] ?? "";
    const { made, operation } = conversionOf(offer?.resources ?? [], c.what, role, `v${++this.#numbers}`, c.share);
    if (!offer || !operation) return;
    const launch = { task_infos: [taskOn(offer, `t${this.#numbers}`, "", { resources: made })] };
    this.count(operation, () =>
      scheduler.accept([offer], c.launches && made ? [operation, { type: "LAUNCH", launch }] : [operation]),
    );
  }

  operate(agent: FakeAgent, what: number, role: string): void {
    const total = this.world.state.agents.get(agent.id ?? "")?.total ?? [];
    const { operation } = conversionOf(total, what, role, `v${++this.#numbers}`, false);
    const agent_id = { value: agent.id ?? "" };
    const { reserve, unreserve, create, destroy, grow_volume, shrink_volume } = operation ?? {};
    this.count({ type: "UNKNOWN" }, () => {
      if (reserve) this.world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { agent_id, ...reserve } });
      if (unreserve) this.world.operate({ type: "UNRESERVE_RESOURCES", unreserve_resources: { agent_id, ...unreserve } });
      if (create) this.world.operate({ type: "CREATE_VOLUMES", create_volumes: { agent_id, ...create } });
      if (destroy) this.world.operate({ type: "DESTROY_VOLUMES", destroy_volumes: { agent_id, ...destroy } });
      if (grow_volume) this.world.operate({ type: "GROW_VOLUME", grow_volume: { agent_id, ...grow_volume } });
      if (shrink_volume) this.world.operate({ type: "SHRINK_VOLUME", shrink_volume: { agent_id, ...shrink_volume } });
    });
  }

  /** Counts the operations that reached an agent. */
  count(operation: Offer_Operation, act: () => void): void {
    const type = operation.grow_volume || operation.shrink_volume ? "resize" : operation.type;
    const receivedNames = (): number => this.agents.reduce((sum, { operations }) => sum + operations, 0);
    const before = receivedNames();
    act();
    if (receivedNames() > before) this.done.set(type ?? "", (this.done.get(type ?? "") ?? 0) + 1);
  }

  comeBack(agent: FakeAgent, kind: number): void {
    agent.disconnect();
    agent.reregister(introduction(agent, kind));
  }

  /** Drops an operation in transit. The master resends it to a Mesolite agent. */
  miss(agent: FakeAgent, scheduler: FakeScheduler, c: Command): void {
    const { checkpointed } = agent;
    const open = [...agent.open];
    this.convert(scheduler, { ...c, launches: false });
    if (kinds[c.where] !== agentCapabilities || c.where === listing) {
      agent.checkpointed = checkpointed;
      agent.open.clear();
      for (const [key, operation] of open) agent.open.set(key, operation);
    }
    this.comeBack(agent, c.where);
  }

  elect(): void {
    this.world.elect();
    for (const scheduler of this.schedulers) scheduler.subscribe();
    for (const [kind, agent] of this.agents.entries()) agent.reregister(introduction(agent, kind));
  }

  check(): void {
    for (const agent of this.agents) {
      const record = must(this.world.state.agents.get(agent.id ?? ""), "the agent's record");
      const { checkpointed, total } = record;
      expect(quantitiesOf(total), "what an agent has").toEqual(quantitiesOf(agent.info.resources ?? []));
      expect(
        resourcesEqual(checkpointed, agent.checkpointed),
        `${formatResources(checkpointed)} is ${formatResources(agent.checkpointed)}`,
      ).toBe(true);
      const volumes = total.filter(({ disk }) => disk?.persistence);
      for (const volume of volumes) expect(volumes.filter((other) => isSameVolume(volume, other))).toEqual([volume]);
      for (const held of [...record.used, ...record.offered])
        for (const { role } of held.reservations ?? []) expect(role).toBe(held.allocation_info?.role);
    }
  }
}

const introduction = (agent: FakeAgent, kind: number) => ({
  agent_capabilities: kinds[kind]?.map((type) => ({ type })),
  ...(kind === listing ? agent.list : {}),
});

/** Picks the next operation for one of the resources: reserve it, create a volume, or undo either. */
function conversionOf(
  resources: Resources,
  what: number,
  role: string,
  id: string,
  share: boolean,
): { made?: Resources; operation?: Offer_Operation } {
  const volume = resources.find(({ disk, shared }) => disk?.persistence && !shared);
  if (volume && !share) return { operation: resized(volume, resources) };
  const disks = resources.filter(({ name, reservations }) => name === "disk" && reservations);
  const pool = what % 2 === 0 && disks.length > 0 ? disks : resources; // Prefer disks half of the time, or few volumes would be created and destroyed.
  const one = pool[(what >> 1) % (pool.length || 1)];
  if (!one) return {};
  if (one.disk) return { operation: { type: "DESTROY", destroy: { volumes: [one] } } };
  const amount = Math.min(1 + (what % 4), one.scalar?.value ?? 0);
  const part = one.type === "SCALAR" ? { ...one, scalar: { value: amount } } : one;
  if (!one.reservations) {
    const made: Resource[] = [{ ...part, reservations: [{ type: "DYNAMIC", role }] }];
    return { made, operation: { type: "RESERVE", reserve: { resources: made } } };
  }
  if (one.name !== "disk" || what % 3 === 0) return { operation: { type: "UNRESERVE", unreserve: { resources: [part] } } };
  const disk = { persistence: { id }, volume: { mode: "RW" as const, container_path: "data" } };
  const made: Resource[] = [{ ...part, disk, ...(share ? { shared: {} } : {}) }];
  return { made, operation: { type: "CREATE", create: { volumes: made } } };
}

function resized(volume: Resource, resources: Resources): Offer_Operation {
  const addition = resources.find(({ name, reservations, disk }) => name === "disk" && reservations && !disk);
  if (addition) return { type: "GROW_VOLUME", grow_volume: { volume, addition } };
  return { type: "SHRINK_VOLUME", shrink_volume: { volume, subtract: { value: (volume.scalar?.value ?? 0) / 2 } } };
}

test("no reservation or volume is lost, duplicated or moved to another role", async () => {
  const done = new Map<string, number>();
  await fc.assert(
    fc.property(fc.array(command, { minLength: 15, maxLength: 30, size: "max" }), (commands) => {
      const actors = new Actors();
      for (const c of commands) {
        actors.run(c);
        actors.check();
      }
      for (const [type, times] of actors.done) done.set(type, (done.get(type) ?? 0) + times);
    }),
    { numRuns: 60 },
  );
  // Guards against sequences that miss an operation type. UNKNOWN stands for operator calls.
  expect([...done.keys()].sort()).toEqual(["CREATE", "DESTROY", "RESERVE", "UNKNOWN", "UNRESERVE", "resize"]);
});
