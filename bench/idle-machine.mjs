// The private memory and the CPU use of an idle master machine from `init` and an agent machine from `join`, without Docker.
// `--against DIR` alternates with the built checkout or installed package in DIR, and reports its figures as the baseline.
//
//   node bench/idle-machine.mjs [--full] [--against DIR]
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { fail, root } from "../scripts/prepare.mjs";
import { line, median, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

const cases = [
  { machine: "master", quantity: "memory", unit: "MB", mark: 180 },
  { machine: "agent", quantity: "memory", unit: "MB", mark: 74 },
  { machine: "master", quantity: "CPU", unit: "percent", mark: 2 },
  { machine: "agent", quantity: "CPU", unit: "percent" },
];

export async function* run({ full, against }) {
  const obstacle = sandboxObstacle() ?? (spawnSync("which", ["java"]).status !== 0 && "java is not on the PATH");
  if (obstacle) return console.error(`idle-machine: skipped, because ${obstacle}`);
  const rounds = full ? 3 : 1;
  const [ours, others] = [[], []];
  for (let round = 0; round < rounds; round++) {
    ours.push(await measure(root));
    if (against) others.push(await measure(against));
  }
  for (const { machine, quantity, unit, mark } of cases) {
    const [figures, floors] = [ours, others].map((all) => all.map((round) => round[machine][quantity]));
    const share = (name) => [name, Number(median(figures.map((round) => round[name] ?? 0)).toFixed(1))];
    yield {
      ...line({ name: `${machine}, ${quantity}`, unit, rounds, mark, figures: figures.map(total), floors: floors.map(total) }),
      processes: Object.fromEntries(Object.keys(figures[0]).map(share)),
    };
  }
}

function measure(build) {
  return runRoundInSandbox("idle-machine/round.mjs", join(build, "bin/mesolite"), sized(60_000), sized(30_000));
}

function total(byProcess) {
  return Object.values(byProcess).reduce((sum, figure) => sum + figure, 0);
}

function readOptions() {
  const { values } = parseArgs({
    options: { against: { type: "string" }, full: { type: "boolean" }, smoke: { type: "boolean" } },
  });
  const against = values.against && resolve(values.against);
  if (against && !existsSync(join(against, "dist/mesolite.js")))
    fail(`--against: ${against} is not a built checkout. Run "npm install" and "npm run build" there.`);
  return { full: values.full, against };
}

await runDirectly("idle-machine", import.meta.url, () => run(readOptions()));
