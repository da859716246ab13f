// Runs the same work on Mesolite, Nomad and Docker Swarm. docs/reference/performance.md describes the method.
//
// Every round starts a new instance of each system in its own namespaces (peers/sandbox.mjs). Words select systems and parts.
//
//   node bench/peers.mjs [mesolite] [nomad] [swarm] [start] [update] [health] [cluster] [--full | --rounds=N]
import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fail } from "../scripts/prepare.mjs";
import { isSmoke, line, runDirectly, sized } from "./measure.mjs";
import { runInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";
import { busybox } from "./peers/service.mjs";

const allSystems = ["mesolite", "nomad", "swarm"];
/** The parts of one row share a sandbox. */
const workloads = [
  { script: "peers/workload.mjs", parts: ["start", "update"] },
  { script: "peers/workload.mjs", parts: ["health"] },
  { script: "peers/cluster-workload.mjs", parts: ["cluster"] },
];

export async function* run({ full, words = [] }) {
  const allParts = workloads.flatMap(({ parts }) => parts);
  const known = [...allSystems, ...allParts];
  const unknown = words.find((word) => !known.includes(word));
  if (unknown !== undefined) fail(`"${unknown}" is not a system or a part of this benchmark; use ${known.join(", ")}.`);
  const selected = (all) => (all.some((one) => words.includes(one)) ? all.filter((one) => words.includes(one)) : all);
  const rounds = sized(requestedRounds() ?? (full ? 5 : 1), 1);
  const place = mkdtempSync(join(tmpdir(), "peers-"));
  chmodSync(place, 0o755); // The daemons of a cluster do not all run as root.
  try {
    for (const workload of workloads) {
      const parts = workload.parts.filter((part) => selected(allParts).includes(part));
      if (parts.length === 0) continue;
      const systems = selected(allSystems).filter((system) => canRun(system, parts));
      yield* await measure({ ...workload, parts }, systems, rounds, place);
    }
  } finally {
    rmSync(place, { recursive: true, force: true });
  }
}

async function measure({ script, parts }, systems, rounds, place) {
  const cases = new Map();
  for (let round = 0; round < rounds; round++) {
    for (const system of systems) {
      const directory = join(place, `${parts[0]}-${system}${round}`);
      mkdirSync(directory);
      const args = [join(import.meta.dirname, script), directory, system, ...parts, ...(isSmoke ? ["--smoke"] : [])];
      for (const { work, unit, figure } of JSON.parse(await runInSandbox(process.execPath, args))) {
        const name = `${work}, ${system}`;
        if (!cases.has(name)) cases.set(name, { name, unit, rounds, figures: [] });
        cases.get(name).figures.push(figure);
      }
    }
  }
  return [...cases.values()].map(line);
}

function requestedRounds() {
  const option = process.argv.find((argument) => argument.startsWith("--rounds"));
  if (option && !/^--rounds=[1-9]\d*$/.test(option)) fail(`${option} is not valid; use a positive number, as in --rounds=3.`);
  return option && Number(option.split("=")[1]);
}

function canRun(system, parts) {
  const programs = ["unshare", "ip", "docker", "dockerd", "containerd"];
  if (system === "nomad") programs.push("nomad");
  if (parts.includes("health") || parts.includes("cluster")) programs.push(busybox);
  if (parts.includes("cluster") && system === "mesolite") programs.push("java");
  const missing = programs.find((program) => !isInstalled(program));
  const reason = missing === undefined ? sandboxObstacle() : `${missing} is not on the PATH`;
  if (reason !== undefined) console.error(`${parts.join(", ")}, ${system}: skipped, because ${reason}`);
  return reason === undefined;
}

function isInstalled(program) {
  return spawnSync("sh", ["-c", `command -v ${program}`]).status === 0;
}

await runDirectly("peers", import.meta.url, run);
