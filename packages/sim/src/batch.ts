import { reachableCells, shareOfCells } from "./coverage/reachable-cells.ts";
import { type Fault, faultKinds } from "./faults/fault-phase.ts";
import { runSeed, SeedFailure, type SeedReport } from "./run-seed.ts";

/** The combined results of many seeds. This is plain data, because it is sent between processes. */
export interface Batch {
  readonly seeds: number;
  readonly events: number;
  /** The number of seeds in which each fault occurred. */
  readonly faults: Readonly<Record<Fault, number>>;
  /** The number of seeds in which each kind of operator request succeeded. */
  readonly operations: Readonly<Record<string, number>>;
  /** The number of seeds in which batch frameworks launched more than a few tasks. */
  readonly busy: number;
  /** The number of seeds in which Marathon tasks were running at the end. */
  readonly running: number;
  /**
   * The number of seeds that reached each cell (a pair of state and event in a state machine), keyed by `machine: state x event`.
   */
  readonly cells: Readonly<Record<string, number>>;
  /** The reports of the failed seeds. */
  readonly failures: readonly string[];
}

/** Coverage is checked only for batches of at least this many seeds. */
const minSeedsForCoverage = 200;
const minShareOfSeeds = 0.05;
const minShareOfBusySeeds = 0.95;
const minShareOfRunningSeeds = 0.5;
const idleTasks = 5;
const busyTasks = 20;
const minShareOfCells = 0.95;

/** Runs the seeds `from` to `from + seeds - 1`, and continues after a failure. */
export function runSeeds(from: number, seeds: number): Batch {
  return mergeBatches(Array.from({ length: seeds }, (_, i) => runOne(from + i)));
}

function runOne(seed: number): Batch {
  try {
    const report = runSeed(seed);
    // Fail a seed that launched almost no tasks, because such a run tests nothing.
    if (report.tasks > idleTasks) return batchOf(report);
    return { ...mergeBatches([]), seeds: 1, failures: [`seed ${seed}: idle: only ${report.tasks} tasks were launched`] };
  } catch (error) {
    if (!(error instanceof SeedFailure)) throw error;
    return { ...mergeBatches([]), seeds: 1, failures: [error.message] };
  }
}

/** Converts the report of one passing seed to a batch. */
function batchOf({ events, faults, operations, tasks, running, cells }: SeedReport): Batch {
  return {
    seeds: 1,
    events,
    faults: happened(faults),
    operations: happened(operations),
    busy: tasks > busyTasks ? 1 : 0,
    running: running > 0 ? 1 : 0,
    cells: Object.fromEntries(cells.map((cell) => [cell, 1])),
    failures: [],
  };
}

function happened<Kind extends string>(counts: Readonly<Record<Kind, number>>): Record<Kind, number> {
  return Object.fromEntries(Object.entries<number>(counts).map(([kind, count]) => [kind, count > 0 ? 1 : 0])) as Record<
    Kind,
    number
  >;
}

export function mergeBatches(batches: readonly Batch[]): Batch {
  const sum = (of: (batch: Batch) => number): number => batches.reduce((total, batch) => total + of(batch), 0);
  return {
    seeds: sum((batch) => batch.seeds),
    events: sum((batch) => batch.events),
    faults: Object.fromEntries(faultKinds.map((kind) => [kind, sum((batch) => batch.faults[kind])])) as Batch["faults"],
    operations: sumOfCounts(batches.map(({ operations }) => operations)),
    busy: sum((batch) => batch.busy),
    running: sum((batch) => batch.running),
    cells: sumOfCounts(batches.map(({ cells }) => cells)),
    failures: batches.flatMap((batch) => batch.failures),
  };
}

function sumOfCounts(all: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const counts of all) for (const [kind, count] of Object.entries(counts)) sums[kind] = (sums[kind] ?? 0) + count;
  return sums;
}

/**
 * Returns the state and event pairs that at most 1 % of the seeds reached, rarest first, with their seed counts. Another range of
 * seeds may miss these pairs.
 */
export function rareCells({ cells, seeds }: Batch): readonly string[] {
  return reachableCells()
    .map((cell) => ({ cell, count: cells[cell] ?? 0 }))
    .filter(({ count }) => count <= seeds / 100)
    .sort((a, b) => a.count - b.count)
    .map(({ cell, count }) => `${count} ${cell}`);
}

/** Returns the batch's summary line and its problems. The batch passes if there are no problems. */
export function summarise(batch: Batch): { readonly line: string; readonly problems: readonly string[] } {
  const { share, missing, impossible } = shareOfCells(Object.keys(batch.cells));
  const percent = (part: number): string => `${Math.round(100 * part)} %`;
  const faults = faultKinds.map((kind) => `${kind} ${percent(batch.faults[kind] / Math.max(1, batch.seeds))}`).join(", ");
  // Some state and event pairs are marked unreachable although they are only extremely unlikely. If a seed reaches such a pair,
  // the batch does not fail, but the pair is reported so that its rule can be reviewed.
  const wrong = impossible.length > 0 ? `; reached although marked unreachable: ${impossible.join("; ")}` : "";
  const line =
    `${batch.seeds} seeds, ${batch.failures.length} failed, ${batch.events} events, ` +
    `${(100 * share).toFixed(1)} % of the state x event cells; seeds with faults: ${faults}${wrong}`;
  return { line, problems: problemsOf(batch, share, missing) };
}

function problemsOf(batch: Batch, share: number, missing: readonly string[]): string[] {
  const problems = batch.failures.length > 0 ? [`${batch.failures.length} seeds failed`] : [];
  if (batch.seeds < minSeedsForCoverage) return problems;
  const counts = Object.entries({ ...batch.faults, ...batch.operations });
  const rare = counts.filter(([, seeds]) => seeds / batch.seeds < minShareOfSeeds).map(([kind]) => kind);
  if (rare.length > 0) problems.push(`in less than 5 % of the seeds: ${rare.join(", ")}`);
  if (batch.busy / batch.seeds < minShareOfBusySeeds)
    problems.push(`only ${batch.busy} of ${batch.seeds} seeds launched more than ${busyTasks} tasks`);
  if (batch.running / batch.seeds < minShareOfRunningSeeds)
    problems.push(`Marathon had running tasks at the end in only ${batch.running} of ${batch.seeds} seeds`);
  if (share < minShareOfCells)
    problems.push(`only ${(100 * share).toFixed(1)} % of the cells were reached; missing: ${missing.join("; ")}`);
  return problems;
}
