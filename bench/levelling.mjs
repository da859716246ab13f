// Whether a master's resources level off under releases, runs and logins. Each figure is the median of the last quarter of the run, and
// its baseline is that of the third. `--full` runs for an hour.
import { spawnSync } from "node:child_process";
import { line, median, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full }) {
  const missing = ["dockerd", "java", "nft"].find((name) => spawnSync("which", [name]).status !== 0);
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`levelling: skipped, because ${obstacle}`);
  // The kept releases reach their limit after 50 rounds, and the records of collected images after 100.
  const rounds = full ? 200 : sized(8, 4);
  const samples = await runRoundInSandbox("levelling/rounds.mjs", rounds, sized(18_000));
  for (const name of Object.keys(samples[0])) {
    const quarters = [0, 1, 2, 3].map((i) =>
      samples.slice((i * rounds) / 4, ((i + 1) * rounds) / 4).map((sample) => sample[name]),
    );
    const unit = name.startsWith("memory") ? "MB" : "count";
    yield { ...line({ name, unit, rounds, figures: quarters[3], floors: quarters[2] }), quarters: quarters.map(median) };
  }
}

await runDirectly("levelling", import.meta.url, run);
