// Backs up PostgreSQL under pgbench, on one machine with the file system of /var/tmp and on one after `mesolite volume-disk`.
// A number as the argument sets pgbench's scale. The floor is one pass of the fastest checksum over the touched files, from memory.
import { spawnSync } from "node:child_process";
import { line, median, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full, words = [] }) {
  const programs = ["rsync", "restic", "java", "mkfs.xfs", "pgbench"];
  const missing = programs.find((name) => spawnSync("which", [name]).status !== 0);
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`backup-pause: skipped, because ${obstacle}`);
  const rounds = full ? 3 : 1;
  const { ext4, xfs } = await runRoundInSandbox("volumes/pause-rounds.mjs", words[0] ?? sized(320, 3), rounds, sized(10, 1));
  const compared = (name, unit, mark, figures, floors) => line({ name, unit, rounds, mark, markOf: "ratio", figures, floors });
  const pause = (name, mark, { pauseMs, checksumMs, ...others }) => ({
    ...compared(name, "ms", mark, pauseMs, checksumMs),
    each: pauseMs,
    ...Object.fromEntries(Object.entries(others).map(([key, values]) => [key, Number(median(values).toFixed(1))])),
  });
  yield pause("pause, ext4", 1.5, ext4);
  yield pause("pause, XFS", 0.1, xfs);
  yield { ...compared("pgbench, XFS", "1/s", 0.85, xfs.tps, ext4.tps), each: xfs.tps, eachFloor: ext4.tps };
}

await runDirectly("backup-pause", import.meta.url, run);
