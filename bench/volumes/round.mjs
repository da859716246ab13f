// One round of the volumes benchmark. It runs in a sandbox, and prints its measurements as JSON.
import { randomFillSync } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { until } from "../peers/daemon.mjs";
import { residentMB } from "../process-memory.mjs";
import { addSecondNamespace, ips, sh, startCluster, startSsh } from "../two-machines.mjs";
import { operate } from "./operate.mjs";

const [directory, fileCount] = process.argv.slice(2);
const repository = `${directory}/repository`;
const passphrase = "the-passphrase-of-the-benchmark";

/** Writes every `step`th file with new random data, which restic can neither compress nor deduplicate. */
function writeFiles(path, step = 1) {
  const content = Buffer.alloc(1e6);
  mkdirSync(`${path}/files`, { recursive: true });
  for (let index = 0; index < Number(fileCount); index += step) writeFileSync(`${path}/files/${index}`, randomFillSync(content));
}

/** Starts each measurement with no unwritten data, and after the work that follows the previous one. */
async function timeMs(work) {
  await sh("sync -f .; sleep 4");
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function volumeOn(machine) {
  return until(async () => (await sh(`find ${machine} -path '*/volumes/roles/*' -name times -printf %h || :`)).trim());
}

/** The app records when it starts and stops. Waits for its `start`th start, and returns the time since the stop before it. */
async function downtimeMs(volume, start) {
  const times = () => readFileSync(`${volume}/times`, "utf8").trim().split("\n").map(Number);
  await until(async () => times().length === 2 * start - 1 && (await api("/v2/deployments")).length === 0);
  return times().at(-1) - times().at(-2);
}

async function measureMove(source) {
  const pids = agentPids();
  const before = pids.map(residentMB);
  let [growthMB, copyMs, lastMs, isChanged] = [0, 0, 0, false];
  const moveMs = await timeMs(() => {
    lastMs = performance.now();
    return operate(api, { target: "/db", kind: "move", to: ips[1] }, (step, doneBytes) => {
      growthMB = Math.max(growthMB, ...pids.map((pid, index) => residentMB(pid) - before[index]));
      if (step === "copying") copyMs += performance.now() - lastMs;
      lastMs = performance.now();
      if (step !== "copying" || isChanged || !(doneBytes > 0 || copyMs > Number(fileCount))) return;
      writeFiles(source, 100);
      isChanged = true;
    });
  });
  if (!isChanged) throw new Error("The first copy ended before the files could be changed");
  return { moveMs, copyMs, growthMB };
}

process.chdir(directory);
await addSecondNamespace();
process.env.HOME = directory;
const { api, agentPids, addSecondMachine } = await startCluster([
  `--marathon.backup_repository=${repository}`,
  `--marathon.backup_passphrase=${passphrase}`,
]);
await api("/v2/apps", {
  id: "/db",
  cmd: "now() { date +%s%3N >> data/times; }; trap 'trap \"\" TERM; now; exit' TERM; now; sleep 100000 & wait",
  cpus: 0.1,
  mem: 32,
  portDefinitions: [],
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { backup: { enabled: false } } }] },
});
const source = await volumeOn("m0");
await addSecondMachine();
const ssh = await startSsh();
for (const path of [source, "plain"]) writeFiles(path);

const results = {};
await timeMs(() => api("/v2/apps/db/restart", {}));
results.restartMs = await downtimeMs(source, 2);
if (ssh) {
  results.rsyncMs = await timeMs(() => sh(`rsync -a -e '${ssh}' plain/ ${ips[1]}:${directory}/copy/`));
  const syncStartMs = performance.now();
  await sh("sync -f .");
  results.durableRsyncMs = results.rsyncMs + performance.now() - syncStartMs;
}
Object.assign(results, await measureMove(source));
const target = await volumeOn("m1");
results.downtimeMs = await downtimeMs(target, 3);
await sh(`diff -r '${source}/files' '${target}/files'`);

const restic = `RESTIC_PASSWORD=${passphrase} restic --repo ${repository} --cache-dir cache`;
const key = await until(async () => JSON.parse(await sh(`${restic} key list --json`)).find(({ current }) => current).id);
for (const which of ["first", "second"]) {
  results[`${which}ResticMs`] = await timeMs(() => sh(`${restic} --key-hint ${key} backup --quiet plain`));
  results[`${which}BackupMs`] = await timeMs(() => operate(api, { target: "/db", kind: "backup" }));
  for (const path of [target, "plain"]) writeFiles(path, 100);
}
console.log(JSON.stringify(results));
process.exit(0);
