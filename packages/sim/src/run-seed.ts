import { type ContainerSpec, errorMessage, Random } from "@mesolite/base";
import { appIdOfTask } from "@mesolite/marathon";
import { runFaultPhase, type Fault, faultKinds } from "./faults/fault-phase.ts";
import { checkSettled, resolveLostData, countStranded } from "./final-checks.ts";
import { checkExecutorsKept } from "./invariants/executor-invariants.ts";
import { checkMovesFinished } from "./invariants/safe-moves.ts";
import { checkKept, blockedApps } from "./invariants/wanted-apps.ts";
import { drawGpuDemand } from "./workloads/gpu-demand.ts";
import type { MarathonOperator } from "./workloads/marathon-operator.ts";
import type { MasterOperator } from "./workloads/master-operator.ts";
import { type Shape, World } from "./world.ts";

/** The results of one seed. */
export interface SeedReport {
  readonly seed: number;
  readonly events: number;
  readonly updates: number;
  readonly tasks: number;
  readonly faults: Readonly<Record<Fault, number>>;
  /** The number of operator requests that Marathon and the master accepted, by kind. */
  readonly operations: Readonly<MarathonOperator["counts"] & MasterOperator["counts"]>;
  /** The number of Marathon tasks that were running at the end. */
  readonly running: number;
  /** How often the autoscaler scaled up and down. */
  readonly autoscalings: { readonly up: number; readonly down: number };
  /** The number of instances that were moved to another agent on request. */
  readonly moved: number;
  /** The hosts that have received a task with an image. */
  readonly imageHosts: readonly string[];
  /** The number of different sizes with which named volumes were mounted. */
  readonly namedVolumeSizes: number;
  /** The state and event pairs that were reached, as `machine: state x event`. */
  readonly cells: readonly string[];
  /** A hash of all messages and faults with their times. Identical runs have the same hash. */
  readonly traceHash: number;
}

type Variant = Pick<
  Shape,
  | "onDrivers"
  | "requiresAuthentication"
  | "autoscales"
  | "keepsHostData"
  | "movesInstances"
  | "runsImages"
  | "sharesVolumes"
  | "adaptsTimeouts"
>;

const faultPhaseMs = 15 * 60_000;
/**
 * The batch frameworks keep launching tasks for this long after the faults stop, because a cluster must also settle under load.
 */
const settleMs = 4 * 60_000;
/**
 * How long the tasks of the batch frameworks have to finish after the last launch. The sum of this value and `settleMs` must
 * exceed each of these: an agent's maximum backoff, the interval between update retries after the fault phase, and Marathon's
 * reconciliation interval.
 */
const drainMs = 12 * 60_000;
/** The time to settle after all daemons have been restarted. */
const restartedMs = 5 * 60_000;

/**
 * Simulates one cluster, whose shape and fault mix are derived from the seed. A fault phase is followed by a fault-free phase in
 * which the cluster must settle.
 * @param variant options that are never drawn at random
 * @throws SeedFailure with the last events; its `cause` is the Violation or the error that a daemon's state machine threw
 */
export function runSeed(seed: number, variant: Variant = {}): SeedReport {
  const draw = new Random(seed ^ 0x5eed);
  const world = new World(seed, { ...drawShape(draw), gpuDemand: drawGpuDemand(seed), ...variant });
  const faults = Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<Fault, number>;
  try {
    world.start();
    world.run(20_000);
    operateUntil(world, world.queue.nowMs + faultPhaseMs);
    runFaultPhase(world, draw, faultPhaseMs, faults);
    world.heal();
    world.run(60_000);
    world.clients.canaries?.stop();
    world.clients.stopNamedVolumes?.();
    world.clients.stopImages?.();
    world.clients.autoscale?.settle();
    const upToDate = world.clients.operators.marathon.settle();
    world.clients.operators.master.settle();
    world.clients.machines?.settle();
    world.clients.evacuations?.settle();
    world.clients.hostData?.settle();
    world.clients.moves?.settle();
    world.clients.jobs?.settle();
    world.clients.batch?.settle();
    world.tenants?.settle();
    world.run(settleMs - 60_000);
    for (const framework of world.frameworks) framework.stop();
    world.keeper?.stop();
    world.tenants?.stop();
    for (let leftMs = drainMs; leftMs > 0; leftMs -= 60_000) {
      if (leftMs > 120_000) resolveLostData(world);
      world.run(60_000);
    }
    checkSettled(world, upToDate);
    if (world.leadingMarathon?.marathon) checkMovesFinished(world.leadingMarathon.marathon.state);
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
    operations: { ...world.clients.operators.marathon.counts, ...world.clients.operators.master.counts },
    running: world.marathonTasks().length,
    autoscalings: world.watch.autoscaling.scalings,
    namedVolumeSizes: world.namedData.sizes.size,
    imageHosts: [...world.images.hosts],
    moved: world.clients.moves?.moved.size ?? 0,
    cells: [...world.coverage.cells],
    traceHash: world.trace.hash,
  };
}

/**
 * Thrown when a seed violates an invariant or a daemon's state machine throws. The message contains the replay command and the
 * last events.
 */
export class SeedFailure extends Error {
  override readonly name = "SeedFailure";
  readonly seed: number;

  constructor(seed: number, lastEvents: readonly string[], cause: unknown, variant: Variant = {}) {
    const what = errorMessage(cause);
    const isDrawn = Object.keys(variant).length === 0;
    const replay = isDrawn ? `npm run sim -- --seeds 1 --from ${seed}` : `runSeed(${seed}, ${JSON.stringify(variant)})`;
    super(`seed ${seed}: ${what}\nreplay: ${replay}\nlast events:\n${lastEvents.join("\n")}`, {
      cause,
    });
    this.seed = seed;
  }
}

/** Restarts all daemons in random order, and checks that no task is lost or moved. */
function restartAll(world: World, draw: Random): void {
  const { marathon } = world.leadingMarathon ?? {};
  const blocked = marathon ? blockedApps(marathon.state) : new Set<string>();
  // Exclude apps whose update is blocked by a missing agent. Their tasks may change, because the update resumes once a new master
  // has forgotten that agent.
  const stays = ({ taskId }: ContainerSpec): boolean => !blocked.has(appIdOfTask(taskId));
  const before = world.marathonTasks().filter(stays);
  const stranded = countStranded(world);
  const executors = world.executors().filter(stays);
  for (const daemon of draw.shuffle([...world.daemons])) {
    world.run(draw.int(5_000));
    daemon.crash();
    // Keep the downtime short enough that no master marks an agent unreachable. A master that has not been restarted yet may
    // still use a shorter timeout than the default.
    world.queue.after(draw.int(10_000), () => daemon.start());
  }
  world.run(restartedMs);
  checkKept(before, world.marathonTasks().filter(stays), stranded);
  checkExecutorsKept(executors, world.executors().filter(stays));
}

function drawShape(draw: Random): Shape {
  return {
    agents: Array.from({ length: 3 + draw.int(3) }, (_, index) => ({
      cpus: 2 + draw.int(5),
      memMiB: 512 + 256 * draw.int(6),
      gpus: index >= 3 && draw.chance(0.5) ? 1 + draw.int(2) : 0, // Marathon reserves machines with GPUs for apps that need GPUs.
    })),
    frameworks: 2 + draw.int(2),
    masters: draw.chance(0.5) ? 3 : 1,
    marathons: draw.chance(0.5) ? 3 : 1,
  };
}

/** Sends operator requests at random times, often in bursts. */
function operateUntil(world: World, endMs: number): void {
  const { queue, random, clients } = world;
  const { operators } = clients;
  queue.after(random.int(random.chance(0.3) ? 2_000 : 40_000), () => {
    if (queue.nowMs >= endMs) return;
    if (random.chance(0.15)) operators.master.act();
    else operators.marathon.act();
    operateUntil(world, endMs);
  });
}
