// The private memory and the CPU use of an idle master machine from `init` and an agent machine from `join`, without Docker.
// The build in `--against DIR` runs at the same time, as the baseline. `three` instead compares three masters with Nomad.
//
//   node bench/idle-machine.mjs [--full] [--against DIR | three]
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { root } from "../scripts/prepare.mjs";
import { readOptions } from "./against-options.mjs";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full, against, words = [] }) {
  const obstacle = sandboxObstacle() ?? (spawnSync("which", ["java"]).status !== 0 && "java is not on the PATH");
  if (obstacle) return console.error(`idle-machine: skipped, because ${obstacle}`);
  const periodMs = full ? 300_000 : sized(30_000);
  const rounds = words.includes("three")
    ? ["mesolite", "nomad"].map((system) => runRoundInSandbox("idle-machine/three.mjs", system, periodMs))
    : [root, against].map((build) => build && runRoundInSandbox("idle-machine/round.mjs", join(build, "bin/mesolite"), periodMs));
  const [ours, others] = await Promise.all(rounds);
  for (const [index, { name, unit, parts }] of ours.entries())
    yield {
      ...line({ name, unit, rounds: 1, figures: [total(parts)], floors: others && [total(others[index].parts)] }),
      parts: Object.fromEntries(Object.entries(parts).map(([part, figure]) => [part, Number(figure.toFixed(2))])),
    };
}

function total(parts) {
  return Object.values(parts).reduce((sum, figure) => sum + figure, 0);
}

await runDirectly("idle-machine", import.meta.url, () => run(readOptions()));
