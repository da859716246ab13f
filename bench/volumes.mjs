// Moves and backs up a volume of 2,000 files of 1 MB on a cluster from `mesolite init`. A number as the argument sets the file count.
// The baselines are comparisons: `rsync -a` over SSH between the same machines, a restart of the app, and `restic backup`.
import { spawnSync } from "node:child_process";
import { line, median, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full, words = [] }) {
  const missing = ["rsync", "restic", "java"].find((name) => spawnSync("which", [name]).status !== 0);
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`volumes: skipped, because ${obstacle}`);
  const rounds = full ? 3 : 1;
  const results = [];
  for (let round = 0; round < rounds; round++)
    results.push(await runRoundInSandbox("volumes/round.mjs", words[0] ?? sized(2000)));
  const all = (key) => results.flatMap((result) => result[key] ?? []);
  const compared = (name, ours, baseline, mark) =>
    line({ name, unit: "ms", rounds, mark, markOf: "ratio", figures: all(ours), floors: all(baseline) });
  yield { ...compared("move", "moveMs", "rsyncMs", 1.3), floorWithSync: Math.round(median(all("durableRsyncMs"))) || undefined };
  const mark = Math.round(median(all("restartMs")) + median(all("copyMs")) / 5);
  yield line({ name: "move, downtime", unit: "ms", rounds, mark, figures: all("downtimeMs"), floors: all("restartMs") });
  yield line({ name: "move, agent growth", unit: "MB", rounds, mark: 30, figures: all("growthMB") });
  yield compared("first backup", "firstBackupMs", "firstResticMs", 1.2);
  yield compared("second backup", "secondBackupMs", "secondResticMs", 1.2);
}

await runDirectly("volumes", import.meta.url, run);
