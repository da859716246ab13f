import type { InverseOffer, maintenance, MachineID } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import type { FakeScheduler } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const machine = (n: number): MachineID => ({ hostname: `host${n - 1}`, ip: `10.0.0.${n}` });
const unavailability = { start: { nanoseconds: 2e18 }, duration: { nanoseconds: 3600e9 } };

function schedule(world: World, ...windows: NonNullable<maintenance.Schedule["windows"]>) {
  return world.operate({ type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule: { windows } } });
}

const down = (world: World, ...machines: MachineID[]) =>
  world.operate({ type: "START_MAINTENANCE", start_maintenance: { machines } });
const up = (world: World, ...machines: MachineID[]) =>
  world.operate({ type: "STOP_MAINTENANCE", stop_maintenance: { machines } });

function inverseOffers({ events }: FakeScheduler): readonly InverseOffer[] {
  return events.flatMap((event) => event.inverse_offers?.inverse_offers ?? []);
}

/** Two agents and a framework with a task on the first. */
function cluster() {
  const world = new World();
  const agents = [world.newAgent().register(), world.newAgent().register()] as const;
  const framework = world.newScheduler().subscribe();
  world.settle();
  const offer = framework.offers.find(({ hostname }) => hostname === "host0");
  if (!offer) throw new Error("no offer of host0");
  const resources = [{ name: "cpus", type: "SCALAR", scalar: { value: 1 } } as const];
  const task = { name: "t", task_id: { value: "t" }, agent_id: offer.agent_id, resources, command: { value: "sleep 9" } };
  framework.launch(offer, task);
  agents[0].update("t", "TASK_RUNNING");
  return { world, agents, framework };
}

describe("a maintenance schedule", () => {
  test("appears in later offers, triggers inverse offers, and is persisted", () => {
    const { world, framework } = cluster();
    world.advance(2_000);
    expect(schedule(world, { machine_ids: [machine(1)], unavailability }).status).toBe(200);
    world.advance(6_000);
    const byHost = new Map(framework.offers.map((offer) => [offer.hostname, offer.unavailability]));
    expect(Object.fromEntries(byHost)).toEqual({ host0: unavailability, host1: undefined });
    expect(inverseOffers(framework)).toMatchObject([
      { agent_id: { value: "m0-S0" }, unavailability, url: { address: { ip: "10.0.0.1" } } },
    ]);
    world.elect();
    expect([...world.state.machines.values()]).toEqual([
      { id: machine(1), mode: "DRAINING", unavailability, window: 0, place: 0 },
    ]);
    expect(schedule(world).status).toBe(200);
    expect([...world.store.keys()].filter((key) => key.includes("machines"))).toEqual([]);
  });

  test("keeps its order and writes only what has changed", () => {
    const world = new World();
    const later = { start: { nanoseconds: 3e18 } };
    schedule(
      world,
      { machine_ids: [machine(3), machine(1)], unavailability },
      { machine_ids: [machine(2)], unavailability: later },
    );
    const effects = world.collectEffects();
    schedule(
      world,
      { machine_ids: [machine(3), machine(1)], unavailability },
      { machine_ids: [machine(4)], unavailability: later },
    );
    const puts = effects.flatMap((effect) => (effect.kind === "persist" ? effect.puts.map(({ key }) => key) : []));
    expect(puts).toEqual(["registry/machines/1-0"]);
    world.elect();
    expect([...world.state.machines.values()].map(({ id }) => id)).toEqual([machine(3), machine(1), machine(4)]);
  });

  test("may identify a machine by hostname alone", () => {
    const { world, framework } = cluster();
    schedule(world, { machine_ids: [{ hostname: "HOST0" }], unavailability });
    world.advance(2_000);
    expect(inverseOffers(framework)).toHaveLength(1);
  });

  test.each([
    [[{ machine_ids: [], unavailability }], "List of machines in the maintenance window is empty"],
    [[{ machine_ids: [{}], unavailability }], "Both 'hostname' and 'ip' for a machine are empty"],
    [[{ machine_ids: [{ ip: "300.0.0.1" }], unavailability }], "Machine IP '300.0.0.1' is not a valid IPv4 address"],
    [
      [{ machine_ids: [{ hostname: "a" }, { hostname: "A" }], unavailability }],
      `Machine '{"hostname":"A"}' appears more than once in the schedule`,
    ],
    [
      [{ machine_ids: [machine(1)], unavailability: { ...unavailability, duration: { nanoseconds: -1 } } }],
      "Unavailability 'duration' is negative",
    ],
  ])("%j is rejected", (windows, body) => {
    const world = new World();
    expect(schedule(world, ...windows)).toMatchObject({ status: 400, body });
    expect(world.state.machines.size).toBe(0);
  });
});

describe("an inverse offer", () => {
  function withInverseOffer() {
    const { world, agents, framework } = cluster();
    schedule(world, { machine_ids: [machine(1)], unavailability });
    world.advance(1_000);
    const [offer] = inverseOffers(framework);
    if (!offer) throw new Error("no inverse offer was sent");
    const answer = (type: "ACCEPT_INVERSE_OFFERS" | "DECLINE_INVERSE_OFFERS", refuse_seconds?: number) => {
      const payload = { inverse_offer_ids: [inverseOffers(framework).at(-1)?.id ?? offer.id], filters: { refuse_seconds } };
      const member = type === "ACCEPT_INVERSE_OFFERS" ? { accept_inverse_offers: payload } : { decline_inverse_offers: payload };
      return framework.call({ type, ...member });
    };
    return { world, agents, framework, answer };
  }

  test("has its response recorded for the operator, and is sent again when the filter expires", () => {
    const { world, framework, answer } = withInverseOffer();
    expect(answer("DECLINE_INVERSE_OFFERS", 20).status).toBe(202);
    const responses = () => [...(world.state.inverseAsks.get("m0-S0")?.values() ?? [])].map((ask) => ask.answer?.status);
    expect(responses()).toEqual(["DECLINE"]);
    world.advance(19_000);
    expect(inverseOffers(framework)).toHaveLength(1);
    world.advance(3_000);
    expect(inverseOffers(framework)).toHaveLength(2);
    answer("ACCEPT_INVERSE_OFFERS", 1000);
    expect(responses()).toEqual(["ACCEPT"]);
    framework.call({ type: "REVIVE" });
    world.advance(1_000);
    expect(inverseOffers(framework)).toHaveLength(3);
  });

  test("is rescinded when the schedule changes or the agent is disconnected or deactivated", () => {
    for (const end of ["schedule", "disconnect", "deactivate"] as const) {
      const { world, agents, framework } = withInverseOffer();
      if (end === "schedule") schedule(world);
      if (end === "disconnect") agents[0].disconnect();
      if (end === "deactivate") world.operate({ type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id: { value: "m0-S0" } } });
      expect(framework.eventTypes).toContain("RESCIND_INVERSE_OFFER");
      expect(world.state.inverseOffers.size).toBe(0);
    }
  });

  test("is rescinded when its framework disconnects and sent again after it resubscribes", () => {
    const { world, framework } = withInverseOffer();
    framework.disconnect();
    expect(world.state.inverseOffers.size).toBe(0);
    framework.subscribe();
    world.advance(1_000);
    expect(inverseOffers(framework)).toHaveLength(1);
    framework.call({ type: "TEARDOWN" });
    expect(world.state.inverseAsks.get("m0-S0")?.size).toBe(0);
  });

  test("is sent to a driver, which may respond", () => {
    const world = new World();
    world.newAgent().register();
    const driver = world.newDriver();
    driver.register();
    world.settle();
    schedule(world, { machine_ids: [machine(1)], unavailability });
    world.advance(2_000);
    expect(driver.messages("mesos.internal.InverseOffersMessage")).toMatchObject([
      { inverse_offers: [{ unavailability }], pids: ["slave(1)@10.0.0.1:5051"] },
    ]);
  });
});

describe("machines that are down", () => {
  test("lose their agents, which may not register until the machines are up", () => {
    const { world, agents, framework } = cluster();
    expect(down(world, machine(1))).toMatchObject({
      status: 400,
      body: `Machine '{"hostname":"host0","ip":"10.0.0.1"}' is not part of a maintenance schedule`,
    });
    schedule(world, { machine_ids: [machine(1)], unavailability });
    expect(up(world, machine(1))).toMatchObject({ status: 400, body: expect.stringMatching(/not in DOWN mode/) });
    expect(down(world, machine(1)).status).toBe(200);
    expect(framework.lastStatus).toMatchObject({ state: "TASK_LOST", reason: "REASON_AGENT_REMOVED" });
    expect([...world.state.agents.keys()]).toEqual(["m0-S1"]);
    expect(schedule(world)).toMatchObject({ status: 400, body: expect.stringMatching(/deactivated and cannot be removed/) });
    world.elect();
    const shutdowns = () => agents[0].messages("mesos.internal.ShutdownMessage").map(({ message }) => message);
    agents[0].reregister();
    agents[0].register();
    expect(shutdowns()).toEqual(["Operator initiated 'Machine DOWN'", "Machine is `DOWN`", "Machine is `DOWN`"]);
    expect(up(world, machine(1)).status).toBe(200);
    agents[0].register();
    expect(world.state.agents.size).toBe(1);
    expect(world.state.machines.size).toBe(0);
  });

  test("are taken down in slices", () => {
    const world = new World({ mostPerSlice: 2 });
    for (let i = 0; i < 5; i++) world.newAgent().register();
    schedule(world, { machine_ids: [1, 2, 3, 4, 5].map(machine), unavailability });
    down(world, ...[1, 2, 3, 4, 5].map(machine));
    expect(world.state.agents.size).toBe(3);
    world.advance(1);
    expect(world.state.agents.size).toBe(0);
  });
});
