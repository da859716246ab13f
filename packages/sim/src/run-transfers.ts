import { Random } from "@mesolite/base";
import { allVolumes, holderOf } from "@mesolite/marathon";
import { type Fault, faultKinds, runFaultPhase } from "./faults/fault-phase.ts";
import { volumesOf } from "./invariants/complete-copies.ts";
import { MigratedData } from "./invariants/migrated-data.ts";
import { Violation } from "./violation.ts";
import { actOnNaming } from "./workloads/naming-operator.ts";
import { actOnVolumes } from "./workloads/transfer-operator.ts";
import { World } from "./world.ts";

const faultPhaseMs = 10 * 60_000;
/** Exceeds Marathon's reconciliation interval, and the time for which an operation waits for its users. */
const settleMs = 15 * 60_000;

/**
 * Moves, restores, imports and exports volumes while daemons crash and the network fails.
 * @returns the number of new volumes that were put to use
 * @throws Violation
 */
export function runTransfers(seed: number): number {
  return runWithFaults(seed, (draw, { leadingMarathon, clients }) =>
    actOnVolumes(draw, leadingMarathon, clients.operators.marathon),
  );
}

/** Like `runTransfers`, but with releases that copy volumes of instances into named volumes, and their rollbacks. */
export function runReleaseCopies(seed: number): number {
  return runWithFaults(seed, (draw, { leadingMarathon, clients }, atMs) =>
    actOnNaming(draw, leadingMarathon?.marathon?.state, clients.operators.marathon, atMs),
  );
}

/**
 * Imports data into a database with a migration, under the same faults.
 * @returns the number of imported volumes that were migrated
 */
export function runMigratedImports(seed: number): number {
  const invariant = new MigratedData();
  const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", named: { name: "data", size: 8 } }] };
  const apps = [
    { id: "db", cmd: "run", container },
    { id: "migrate", cmd: "finish 3000", lifecycle: "once", maxRetries: 100, dependencies: ["db"] },
    { id: "web", cmd: "run", instances: 2, dependencies: ["migrate"] },
  ].map((app) => ({ ...app, cpus: 0.1, mem: 32, maxLaunchDelaySeconds: 30 }));
  const check = (world: World): void => {
    const state = world.leadingMarathon?.marathon?.state;
    if (state) invariant.check(state);
    world.queue.after(500, () => check(world));
  };
  let isChecking = false;
  runWithFaults(seed, (draw, world) => {
    const { leadingMarathon: leader, clients } = world;
    if (!isChecking) check(world);
    isChecking = true;
    clients.operators.marathon.writes.asked("*");
    if (!leader?.marathon?.state.root.apps.has("/shop/web"))
      leader?.request({ method: "PUT", path: "/v2/groups/shop", body: { apps } });
    else if (draw.chance(0.2))
      leader.request({ method: "POST", path: "/v2/volume-operations", body: { kind: "import", target: "/shop/db" } });
  });
  return invariant.count;
}

function runWithFaults(seed: number, act: (draw: Random, world: World, atMs: number) => void): number {
  const draw = new Random(seed ^ 0x7a45f);
  const agents = Array.from({ length: 3 }, () => ({ cpus: 8, memMiB: 4096 }));
  const world = new World(seed, { agents, frameworks: 1, masters: 1, marathons: draw.chance(0.5) ? 3 : 1 });
  const { queue, clients } = world;
  world.start();
  for (const other of [clients.machines, clients.evacuations, clients.jobs, clients.batch, world.tenants]) other?.settle();
  for (const other of [...world.frameworks, world.keeper, world.tenants, clients.canaries]) other?.stop();
  for (let atMs = 5_000; atMs < faultPhaseMs; atMs += draw.int(8_000)) queue.after(atMs, () => act(draw, world, atMs));
  world.run(30_000);
  runFaultPhase(world, draw, faultPhaseMs, Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>);
  world.heal();
  // A fault may have deactivated an agent. It can be reactivated only once it has reregistered.
  for (let leftMs = settleMs; leftMs > 0; leftMs -= 60_000) {
    clients.operators.master.settle();
    world.run(60_000);
  }
  checkSettled(world);
  return world.copies.switches;
}

/** Every operation has ended, the volumes in use have their users, and nothing else is left but retained volumes. */
function checkSettled({ leadingMarathon, agents, copies }: World): void {
  const state = leadingMarathon?.marathon?.state;
  if (!state) throw new Violation("copies", "no Marathon leads at quiescence");
  const [active] = state.volumeOperations.active.values();
  if (active) throw new Violation("copies", `the ${active.kind} of ${active.target} is still ${active.step}: ${active.message}`);
  const copying = [...state.deployments.values()].find(({ plan }) => plan.copies);
  if (copying) throw new Violation("copies", `deployment ${copying.plan.id} has not ended after its copy`);
  const held = agents.flatMap(({ agent }) => agent?.state.kept.resources ?? []).filter(holderOf);
  const ids = held.flatMap(({ disk }) => disk?.persistence?.id ?? []);
  copies.checkNoneIncomplete(ids);
  const leaked = held.find((one) => !one.disk?.persistence && !state.instances.get(holderOf(one)?.instanceId ?? ""));
  if (leaked) throw new Violation("copies", `${leaked.name} is still reserved for ${holderOf(leaked)?.instanceId}`);
  const mounted = new Set(agents.flatMap(({ host }) => host.alive().flatMap(volumesOf)));
  const agentIds = new Set(agents.map(({ agent }) => agent?.state.info.id?.value));
  for (const { id, appId, agentId, state: status, persistenceId } of allVolumes(state)) {
    // The launch that would have created the volume never reached its agent. An agent that crashed before it had stored its first
    // ID cannot report that, so Marathon waits for it as for any lost machine.
    if ((status === "missing" || !agentIds.has(agentId)) && copies.launchesOn(id) === 0 && !copies.isDisposable(id)) continue;
    if (status !== "deleting" && !ids.includes(persistenceId)) throw new Violation("copies", `volume ${id} of ${appId} is lost`);
    if ((status === "in-use") !== mounted.has(id))
      throw new Violation("copies", `volume ${id} of ${appId} is ${status}, and ${mounted.has(id) ? "a" : "no"} task uses it`);
  }
}
