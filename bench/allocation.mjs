// Times one allocation cycle over A partly used agents and F frameworks in one role. Before each cycle, every offer of the
// previous cycle is declined permanently. Floor: floor/allocation.mjs.
//
// The speed of a cycle depends on the compiled code and the heap layout of its process, so more cycles in one process do not make
// the result repeatable. Each round therefore starts a new process, which reports the median of its cycles. The floor has its own
// processes, so that it does not pay for the allocator's garbage.
//
// `--against DIR` also times the built checkout in DIR in each round, and reports its median as `against` and the ratio to it as
// `againstRatio`. `sameOffers` is true if both builds make identical offers in the same order, which an untimed process checks.
//
//   node bench/allocation.mjs [--full] [--against DIR] [CASE…]
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { fail, root } from "../scripts/prepare.mjs";
import { line, median, runDirectly, sized } from "./measure.mjs";

const CASES = [
  { name: "10000x1000", agents: 10_000, frameworks: 1000, mark: 30, reasons: false },
  // After each cycle, one framework asks the allocator why it received no offers. All agents are evaluated, and 25 are reported
  // in detail. `question` is the time that this adds to the median, in ms. `questionRatio` is its share of the median; the target
  // is 0.05.
  { name: "10000x1000+reasons", agents: 10_000, frameworks: 1000, mark: 30, reasons: true },
  { name: "20000x2000", agents: 20_000, frameworks: 2000, mark: 80, reasons: false },
  { name: "50000x6000", agents: 50_000, frameworks: 6000, mark: 250, reasons: false },
];

export function* run({ full = false, against, names = [] } = {}) {
  for (const { name, mark, agents, frameworks, reasons } of CASES) {
    if (names.length > 0 && !names.includes(name)) continue;
    const shape = { agents: sized(agents), frameworks: sized(frameworks), reasons, cycles: sized(full ? 21 : 7, 1) };
    yield measure({ name, mark, shape, against, rounds: sized(agents > 10_000 ? 3 : 11, 1) });
  }
}

function measure({ name, mark, shape, against, rounds }) {
  const [ours, floors, others] = [[], [], []];
  for (let round = 0; round < rounds; round++) {
    ours.push(runCycles(root, shape));
    floors.push(runCycles(undefined, shape).cycleMs);
    if (against) others.push(runCycles(against, shape).cycleMs);
  }
  const result = line({ name, unit: "ms", rounds, mark, figures: ours.map(({ cycleMs }) => cycleMs), floors });
  if (shape.reasons) {
    const question = median(ours.map(({ questionMs }) => questionMs));
    result.question = rounded(question);
    result.questionRatio = rounded(question / result.median);
  }
  if (against) {
    const digestOf = (checkout) => runCycles(checkout, { ...shape, digest: true }).digest;
    result.against = rounded(median(others));
    result.againstRatio = rounded(result.median / median(others));
    result.sameOffers = digestOf(root) === digestOf(against);
  }
  return result;
}

function runCycles(checkout, shape) {
  const program = fileURLToPath(new URL("allocation-cycles.mjs", import.meta.url));
  return JSON.parse(execFileSync(process.execPath, [program, JSON.stringify({ checkout, ...shape })], { encoding: "utf8" }));
}

function rounded(value) {
  return Number(value.toPrecision(3));
}

function readOptions() {
  const options = { against: { type: "string" }, full: { type: "boolean" }, smoke: { type: "boolean" } };
  const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
  const known = CASES.map(({ name }) => name);
  for (const name of names) if (!known.includes(name)) fail(`Unknown case "${name}". The cases are: ${known.join(", ")}.`);
  const against = values.against === undefined ? undefined : resolve(values.against);
  if (against && !existsSync(join(against, "packages/allocator/dist/index.js")))
    fail(`--against: ${against} is not a built checkout. Run "npm install" and "npm run build" there.`);
  return { full: values.full, against, names };
}

await runDirectly("allocation", import.meta.url, () => run(readOptions()));
