// Commands over a link with a round trip of 100 ms. The baselines are the build in `--against DIR`, and Docker Compose over SSH.
//
//   node bench/cli.mjs [--full] [--against DIR]
import { spawnSync } from "node:child_process";
import { root } from "../scripts/prepare.mjs";
import { readOptions } from "./against-options.mjs";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full, against }) {
  const missing = ["dockerd", "docker-compose", "busybox", "sshd", "java"].find(
    (name) => spawnSync("which", [name]).status !== 0,
  );
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`cli: skipped, because ${obstacle}`);
  const rounds = full ? 5 : sized(3);
  const ours = await runRoundInSandbox("cli/rounds.mjs", root, rounds, "compose");
  const others = against ? await runRoundInSandbox("cli/rounds.mjs", against, rounds) : [];
  for (const [index, result] of ours.entries()) yield line({ floors: others[index]?.figures, ...result, rounds });
}

await runDirectly("cli", import.meta.url, () => run(readOptions()));
