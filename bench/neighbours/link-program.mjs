// Prints the percentage of its share of link e0 that a task with one connection keeps next to a task with sixteen.
//   link-program.mjs DIRECTION WINDOW_MS AGENT_FLAG ...
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { launcher, shares } from "../neighbours.mjs";
import { startMasterAndAgent } from "../real-cluster.mjs";
import { farAddress, linkMbits, traffic } from "./link.mjs";

const [direction, windowText, ...agentFlags] = process.argv.slice(2);
const windowMs = Number(windowText);
const place = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
const port = direction === "sending" ? 9000 : 9001;
const command = (name, connections) =>
  `exec ${process.execPath} ${traffic} ${farAddress} ${port} ${connections} ${join(place, name)}`;

// With the isolator, the agent's own qdisc limits the link speed.
if (agentFlags.some((flag) => flag.includes("network/bandwidth"))) execFileSync("tc", ["qdisc", "del", "dev", "e0", "root"]);
const cluster = await startMasterAndAgent(place, { agentFlags });
const launch = await launcher(cluster.address);
try {
  await launch.task({ name: "greedy", command: command("greedy", 16), ...shares.greedy });
  await launch.task({ name: "modest", command: command("modest", 1), ...shares.modest });
  await sleep(2 * windowMs); // Give the greedy task time to reach its peak usage.
  const [before, after] = [movedBy("modest"), await sleep(windowMs).then(() => movedBy("modest"))];
  const mbits = ((after.bytes - before.bytes) * 8) / 1000 / (after.atMs - before.atMs);
  const due = (linkMbits * shares.modest.cpus) / (shares.modest.cpus + shares.greedy.cpus);
  console.log(100 * Math.min(1, mbits / due));
} finally {
  await launch.end();
  await sleep(1000); // Give the agent time to kill the tasks.
  await cluster.stop();
  rmSync(place, { recursive: true, force: true });
}

function movedBy(name) {
  const [atMs, bytes] = readFileSync(join(place, name), "utf8").trim().split("\n").at(-1).split(" ").map(Number);
  return { atMs, bytes };
}
