// Three master machines from `init` and `join`, with TLS and no tuning flags, and 1,000 simulated agents that run 100,000 instances
// with health checks. After the start, the leading master's machine and the leading Marathon are killed together. The benchmark
// fails if any instance was replaced.
//
//   node bench/large-cluster.mjs [AGENTS]
import { hasZooKeeper } from "./daemon/zookeeper-server.mjs";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ words = [] }) {
  const obstacle = sandboxObstacle() ?? (!hasZooKeeper() && "it needs Debian's package zookeeper");
  if (obstacle) return console.error(`large-cluster: skipped, because ${obstacle}`);
  const agents = Number(words[0] ?? sized(1_000, 10));
  if (!(agents >= 10 && agents % 10 === 0)) throw new Error("Expected a multiple of 10 agents.");
  for (const { name, figure, unit, mark } of await runRoundInSandbox("million/init-round.mjs", agents)) {
    yield line({ name: `${agents * 100} ${name}`, unit, mark, rounds: 1, figures: [figure] });
    if (name === "replaced" && figure !== 0) throw new Error(`${figure} healthy instances were replaced`);
  }
}

await runDirectly("large-cluster", import.meta.url, run);
