import { type ContainerSpec, Random } from "@mesolite/base";
import { appIdOfTask } from "@mesolite/marathon";
import { beRough, type Fault, faultKinds } from "./faults/fault-phase.ts";
import { checkSettled, resolveLostData, countInVain } from "./final-checks.ts";
import { checkExecutorsKept } from "./invariants/executor-invariants.ts";
import { checkKept, heldUpApps } from "./invariants/wanted-apps.ts";
import type { MarathonOperator } from "./workloads/marathon-operator.ts";
import type { MasterOperator } from "./workloads/master-operator.ts";
import { type Shape, World } from "./world.ts";

/** What one seed did. */
export interface SeedReport {
  readonly seed: number;
  readonly events: number;
  readonly updates: number;
  readonly tasks: number;
  readonly faults: Readonly<Record<Fault, number>>;
  /** What was asked of Marathon and the master by people, and accepted. */
  readonly operations: Readonly<MarathonOperator["counts"] & MasterOperator["counts"]>;
  /** Of Marathon's tasks, in the end. */
  readonly running: number;
  /** Which events met which states: `machine: state x event`. */
  readonly cells: readonly string[];
  /** Stands for all messages and faults with their times: equal for equal runs. */
  readonly traceHash: number;
}

type Variant = Pick<Shape, "onDrivers" | "isLocked">;

const roughMs = 15 * 60_000;
/** The batch frameworks go on for a while: a cluster must also settle under load. */
const calmMs = 4 * 60_000;
/** Then they launch nothing more, so that what they ran ends. Longer in all than an agent's longest backoff, an update's retry after that much trouble, and Marathon's reconciliation. */
const drainMs = 12 * 60_000;
/** After everything was started anew. */
const restartedMs = 5 * 60_000;

/**
 * One simulated cluster from one seed: its shape and the mix of faults are drawn from it. A rough phase, then a calm one in which
 * everything must settle.
 * @param variant what no drawn cluster has
 * @throws Violation (or what a core threw) with the last events in `cause`
 */
export function runSeed(seed: number, variant: Variant = {}): SeedReport {
  const draw = new Random(seed ^ 0x5eed);
  const world = new World(seed, { ...drawShape(draw), ...variant });
  const faults = Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>;
  try {
    world.start();
    world.run(20_000);
    operateUntil(world, world.queue.nowMs + roughMs);
    beRough(world, draw, roughMs, faults);
    world.heal();
    world.run(60_000);
    const upToDate = world.people.operators.marathon.settle();
    world.people.operators.master.settle();
    world.people.machines?.settle();
    world.people.jobs?.settle();
    world.run(calmMs - 60_000);
    for (const framework of world.frameworks) framework.stop();
    world.keeper?.stop();
    for (let leftMs = drainMs; leftMs > 0; leftMs -= 60_000) {
      if (leftMs > 120_000) resolveLostData(world);
      world.run(60_000);
    }
    checkSettled(world, upToDate);
    restartAll(world, draw);
    checkSettled(world, upToDate);
  } catch (error) {
    throw new SeedFailure(seed, world.trace.last(60), error, variant);
  }
  const tasks = world.frameworks.reduce((sum, framework) => sum + framework.tasks.size, 0);
  return {
    seed,
    events: world.steps,
    updates: world.watch.history.count,
    tasks,
    faults,
    operations: { ...world.people.operators.marathon.counts, ...world.people.operators.master.counts },
    running: world.marathonTasks().length,
    cells: [...world.coverage.cells],
    traceHash: world.trace.hash,
  };
}

/** A seed broke an invariant, or a core: how to see it again, and what happened last. */
export class SeedFailure extends Error {
  override readonly name = "SeedFailure";
  readonly seed: number;

  constructor(seed: number, lastEvents: readonly string[], cause: unknown, variant: Variant = {}) {
    const what = cause instanceof Error ? cause.message : String(cause);
    const isDrawn = Object.keys(variant).length === 0;
    const replay = isDrawn ? `npm run sim -- --seeds 1 --from ${seed}` : `runSeed(${seed}, ${JSON.stringify(variant)})`;
    super(`seed ${seed}: ${what}\nreplay: ${replay}\nlast events:\n${lastEvents.join("\n")}`, {
      cause,
    });
    this.seed = seed;
  }
}

/** A restart in calm loses nothing and moves nothing, whoever is first. */
function restartAll(world: World, draw: Random): void {
  const { marathon } = world.leadingMarathon ?? {};
  const heldUp = marathon ? heldUpApps(marathon.state) : new Set<string>();
  // An update goes on when a new master has forgotten the agent that it waited for.
  const stays = ({ taskId }: ContainerSpec): boolean => !heldUp.has(appIdOfTask(taskId));
  const before = world.marathonTasks().filter(stays);
  const inVain = countInVain(world);
  const executors = world.executors().filter(stays);
  for (const daemon of draw.shuffle([...world.daemons])) {
    world.run(draw.int(5_000));
    daemon.crash();
    // Shorter than an agent may be away, also from a master that was not restarted yet.
    world.queue.after(draw.int(10_000), () => daemon.start());
  }
  world.run(restartedMs);
  checkKept(before, world.marathonTasks().filter(stays), inVain);
  checkExecutorsKept(executors, world.executors().filter(stays));
}

function drawShape(draw: Random): Shape {
  return {
    agents: Array.from({ length: 3 + draw.int(3) }, (_, index) => ({
      cpus: 2 + draw.int(5),
      memMiB: 512 + 256 * draw.int(6),
      gpus: index >= 3 && draw.chance(0.5) ? 1 + draw.int(2) : 0, // Marathon leaves machines with GPUs to those who need them.
    })),
    frameworks: 2 + draw.int(2),
    masters: draw.chance(0.5) ? 3 : 1,
    marathons: draw.chance(0.5) ? 3 : 1,
  };
}

/** Requests at random moments, often several in a row. */
function operateUntil(world: World, endMs: number): void {
  const { queue, random, people } = world;
  const { operators } = people;
  queue.after(random.int(random.chance(0.3) ? 2_000 : 40_000), () => {
    if (queue.nowMs >= endMs) return;
    if (random.chance(0.15)) operators.master.act();
    else operators.marathon.act();
    operateUntil(world, endMs);
  });
}
