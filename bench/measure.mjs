// Shared by all benchmarks: alternates between Mesolite and the floor for several rounds, and reports the medians and their
// ratio.

/** `--smoke` runs every case once at a small size, only to show that the benchmark still works. It reports no figures. */
export const isSmoke = process.argv.includes("--smoke");

/** Returns `size`, or `smokeSize` in a smoke run. */
export function sized(size, smokeSize = Math.ceil(size / 50)) {
  return isSmoke ? smokeSize : size;
}

/** The index of the first round. Round -1 warms up and is not counted. */
export const firstRound = isSmoke ? 0 : -1;

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

/**
 * Alternates between `ours` and `floor` for `rounds` rounds, after one warm-up round. Each returns its measurement.
 * @returns a result line without the benchmark's name
 */
export async function inTurn({ name, unit, rounds, mark, markOf, ours, floor }) {
  const a = [];
  const b = [];
  for (let round = firstRound; round < sized(rounds, 1); round++) {
    const figure = await ours(round);
    const base = floor ? await floor(round) : undefined;
    if (round < 0) continue;
    a.push(figure);
    if (base !== undefined) b.push(base);
  }
  return line({ name, unit, rounds, mark, markOf, figures: a, floors: b });
}

/** Builds a result line. `mark` is the target; `markOf` is "ratio" if the target applies to the ratio instead of the median. */
export function line({ name, unit, rounds, mark, markOf, figures, floors = [] }) {
  const own = median(figures);
  const floor = floors.length > 0 ? median(floors) : undefined;
  return {
    case: name,
    unit,
    median: round3(own),
    rounds,
    ...(floor === undefined ? {} : { floor: round3(floor), ratio: round3(own / floor) }),
    mark,
    ...(markOf === undefined ? {} : { markOf }),
  };
}

/** Runs the benchmark if its file is the main program. `run` receives the positional arguments as `words`. */
export async function runDirectly(name, url, run) {
  if (process.argv[1] === undefined || new URL(`file://${process.argv[1]}`).href !== url) return;
  const words = process.argv.slice(2).filter((argument) => !argument.startsWith("--"));
  for await (const one of run({ full: process.argv.includes("--full"), words })) printResult(name, one);
}

export function printResult(bench, result) {
  if (isSmoke && !Number.isFinite(result.median)) throw new Error(`${bench}, ${result.case}: nothing was measured`);
  console.log(JSON.stringify(isSmoke ? { bench, case: result.case, smoke: true } : { bench, ...result }));
}

function round3(value) {
  return Number(value.toPrecision(4));
}
