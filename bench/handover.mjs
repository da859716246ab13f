// A planned change of leader on two master machines from `init`. The leader gets SIGTERM, as in an upgrade or after `config set`,
// while clients that never retry read and write through the other machine. The pause is the duration of the slowest request. The
// floor is the slowest request in the second before the signal.
import { spawnSync } from "node:child_process";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full }) {
  const obstacle = sandboxObstacle() ?? (spawnSync("which", ["java"]).status !== 0 && "java is not on the PATH");
  if (obstacle) return console.error(`handover: skipped, because ${obstacle}`);
  const rounds = sized(full ? 9 : 5, 1);
  for (const [daemon, results] of Object.entries(await runRoundInSandbox("handover/rounds.mjs", rounds, sized(100)))) {
    const all = (key) => results.map((result) => result[key]);
    yield line({ name: `${daemon}, pause`, unit: "ms", rounds, mark: 1000, figures: all("pauseMs"), floors: all("steadyMs") });
    const failures = all("failures").flat();
    for (const failure of new Set(failures)) console.error(`handover, ${daemon}: ${failure}`);
    yield line({ name: `${daemon}, failed in all rounds`, unit: "requests", rounds, mark: 0, figures: [failures.length] });
  }
}

await runDirectly("handover", import.meta.url, run);
