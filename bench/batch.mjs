// Runs `true` once and as an array, on one machine from `init` and on Debian's Slurm, with the same number of slots.
import { spawnSync } from "node:child_process";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full }) {
  const missing = ["java", "munged", "slurmctld", "slurmd", "srun"].find((name) => spawnSync("which", [name]).status !== 0);
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`batch: skipped, because ${obstacle}`);
  const size = sized(1000, 10);
  const results = await runRoundInSandbox("batch/rounds.mjs", sized(9, 1), full ? 3 : 1, size);
  for (const [name, { mesolite, slurm }] of Object.entries({ "one run": results.single, [`array of ${size}`]: results.array }))
    yield line({ name, unit: "ms", rounds: slurm.length, mark: 1, markOf: "ratio", figures: mesolite, floors: slurm });
}

await runDirectly("batch", import.meta.url, run);
