// Searches 1 GB of logs on three agents for a rare string, and runs grep over the same files.
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run() {
  const obstacle = sandboxObstacle();
  if (obstacle) return console.error(`logs: skipped, because ${obstacle}`);
  const rounds = sized(5, 1);
  const { searches, grownMB } = await runRoundInSandbox("logs/rounds.mjs", rounds, sized(3_000_000, 3_000));
  for (const { name, figures, floors } of searches)
    yield line({ name, unit: "ms", rounds, mark: 3, markOf: "ratio", figures, floors });
  yield line({ name: "largest growth of a daemon", unit: "MB", rounds: 1, mark: 30, figures: [grownMB] });
}

await runDirectly("logs", import.meta.url, run);
