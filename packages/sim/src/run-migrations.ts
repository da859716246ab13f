import { Random } from "@mesolite/base";
import { type Fault, faultKinds, runFaultPhase } from "./faults/fault-phase.ts";
import { OrderedMigrations } from "./invariants/ordered-migrations.ts";
import { Violation } from "./violation.ts";
import { World } from "./world.ts";

const faultPhaseMs = 10 * 60_000;
/** Exceeds Marathon's reconciliation interval. */
const settleMs = 15 * 60_000;
/** Shorter than any migration. */
const checkIntervalMs = 200;

/**
 * Releases, scales and rolls back a group with a migration while daemons crash. Some migrations fail.
 * @returns the number of releases whose migration ran, and of those that served
 * @throws Violation
 */
export function runMigrations(seed: number): { readonly migrated: number; readonly served: number } {
  const draw = new Random(seed ^ 0x319);
  const agents = Array.from({ length: 3 }, () => ({ cpus: 8, memMiB: 4096 }));
  const world = new World(seed, { agents, frameworks: 1, masters: draw.pick([1, 3]), marathons: draw.pick([1, 3]) });
  const { queue, clients } = world;
  world.start();
  for (const other of [clients.machines, clients.evacuations, clients.jobs, clients.batch, world.tenants]) other?.settle();
  for (const other of [...world.frameworks, world.keeper, world.tenants, clients.canaries]) other?.stop();
  const invariant = new OrderedMigrations();
  const check = (): void => {
    invariant.check(world.agents.flatMap(({ host }) => [...host.containers.values()]));
    // Marathon rolls failed releases back by itself, so its definitions may change without a response.
    clients.operators.marathon.writes.asked("*");
    queue.after(checkIntervalMs, check);
  };
  check();
  for (let atMs = 5_000; atMs < faultPhaseMs; atMs += 1 + draw.int(30_000)) queue.after(atMs, () => act(world, draw, atMs));
  world.run(30_000);
  runFaultPhase(world, draw, faultPhaseMs, Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>);
  world.heal();
  for (let leftMs = settleMs; leftMs > 0; leftMs -= 60_000) {
    clients.operators.master.settle();
    world.run(60_000);
  }
  checkSettled(world);
  return { migrated: invariant.runs.size, served: invariant.served.size };
}

function act({ leadingMarathon }: World, draw: Random, release: number): void {
  const send = (method: string, path: string, body?: object): void =>
    leadingMarathon?.request({ method, path, body, query: body ? { force: ["true"] } : {} }, () => {});
  const plan = leadingMarathon?.marathon?.state.deployments.ofApp("/shop/web")[0]?.plan;
  if (plan && !plan.isReturn && draw.chance(0.2)) return send("DELETE", `/v2/deployments/${plan.id}`);
  if (draw.chance(0.3)) return send("PATCH", `/v2/apps/shop/${draw.pick(["db", "web"])}`, { instances: 1 + draw.int(3) });
  const cmd = `${draw.chance(0.3) ? "fail" : "finish"} ${1_000 + draw.int(8_000)}`;
  const apps = [
    { id: "db", cmd: "run", lifecycle: "untilDone" },
    { id: "seed", cmd: "finish 3000", lifecycle: "untilDone", dependencies: ["db"] },
    { id: "migrate", cmd, lifecycle: "once", dependencies: ["db"], env: { MIGRATES: `${release}` } },
    { id: "web", cmd: "run", instances: 2, dependencies: ["migrate"], env: { SERVES: `${release}` } },
  ];
  send("PUT", "/v2/groups/shop", { apps: apps.map((app) => ({ ...app, cpus: 0.01, mem: 8, maxLaunchDelaySeconds: 60 })) });
}

/** The servers run, and nothing else has an instance. Only a migration on a lost machine may block a deployment. */
function checkSettled({ leadingMarathon }: World): void {
  const state = leadingMarathon?.marathon?.state;
  if (!state) throw new Violation("migrations", "Marathon has no leader at quiescence");
  if (state.instances.tallyOf("/shop/migrate").unreachable > 0) return;
  for (const { id, cmd, instances } of state.root.apps.values()) {
    const isSettled = cmd === "run" ? state.instances.tallyOf(id).running === instances : state.instances.countOf(id) === 0;
    if (!isSettled || state.deployments.hasApp(id)) throw new Violation("migrations", `${id} has not settled at quiescence`);
  }
}
