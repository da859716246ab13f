// The cluster network: throughput against a bare WireGuard link, container starts against Docker's bridge, command starts against those, and the cost of one change
// among 10,000 instances against that among 100. The argument `containers` or `changes` selects one part.
import { spawnSync } from "node:child_process";
import { line, runDirectly, sized } from "./measure.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";

export async function* run({ full, words = [] }) {
  const missing = ["dockerd", "iperf3", "java", "nft", "wg"].find((name) => spawnSync("which", [name]).status !== 0);
  const obstacle = sandboxObstacle() ?? (missing && `${missing} is not on the PATH`);
  if (obstacle) return console.error(`network: skipped, because ${obstacle}`);
  const compared = (name, unit, mark, figures, floors) =>
    line({ name, unit, rounds: figures.length, mark, markOf: "ratio", figures, floors });
  if (!words.includes("changes")) {
    const results = await runRoundInSandbox("network/containers.mjs", full ? 5 : 3, sized(40));
    const all = (key) => results.map((result) => result[key]);
    yield compared("throughput", "Mbit/s", 0.9, all("mbits"), all("bareMbits"));
    yield compared("throughput, against a tuned link", "Mbit/s", undefined, all("mbits"), all("tunedMbits"));
    yield compared("container starts", "ms", 1.1, all("startMs"), all("bridgeStartMs"));
    yield compared("command starts", "ms", 0.5, all("commandStartMs"), all("startMs"));
    yield compared("container starts, against a host port", "ms", undefined, all("startMs"), all("mappedStartMs"));
  }
  if (words.includes("containers")) return;
  for (const [name, perService] of [
    ["one change, services of 10", 10],
    ["one change, one service", Infinity],
  ]) {
    const changeMs = (count) => runRoundInSandbox("network/changes.mjs", count, perService);
    yield compared(name, "ms", 2, await changeMs(sized(10_000)), await changeMs(100));
  }
}

await runDirectly("network", import.meta.url, run);
