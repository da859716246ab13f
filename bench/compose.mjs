// A Compose project: the time until it is healthy against `docker compose up --wait`, and the bytes that a changed image costs.
import { spawnSync } from "node:child_process";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full }) {
  const programs = ["dockerd", "docker-compose", "busybox", "redis-server", "java", "nft"];
  const missing = programs.find((name) => spawnSync("which", [name]).status !== 0);
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`compose: skipped, because ${obstacle}`);
  const rounds = full ? 5 : 3;
  for (const result of await runRoundInSandbox("compose/rounds.mjs", rounds, sized(300)))
    yield line({ ...result, rounds, markOf: "ratio" });
}

await runDirectly("compose", import.meta.url, run);
