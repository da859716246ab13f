// The rounds of the backup-pause benchmark. They run in a sandbox, and print their measurements as JSON.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../../scripts/prepare.mjs";
import { until } from "../peers/daemon.mjs";
import { addSecondNamespace, ips, sh, shOn, startCluster } from "../two-machines.mjs";
import { operate } from "./operate.mjs";

const directory = process.argv[2];
const [scale, rounds, seconds] = process.argv.slice(3).map(Number);
const bin = (await sh("ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1")).trim();
const checksums = (await sh("echo cksum; if which xxhsum > /dev/null; then echo xxhsum -H2; fi")).trim().split("\n");
/** Runs beside the database, and prints the length of each pause. */
const ticker = `
import signal, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCONT])
while True:
    start = time.monotonic()
    time.sleep(0.005)
    if signal.sigtimedwait([signal.SIGCONT], 0): print(round((time.monotonic() - start) * 1000), flush=True)`;

async function startDatabase(name, index) {
  const sockets = `${directory}/${name}`;
  await sh(`mkdir -m 777 ${sockets}`);
  await api("/v2/apps", {
    id: `/${name}`,
    user: "postgres",
    cmd: `/usr/bin/python3 -c '${ticker}' >> ${sockets}/pauses &
      ${bin}/initdb data/pg && exec ${bin}/postgres -D data/pg -k ${sockets} -c listen_addresses=`,
    cpus: 1,
    mem: 1024,
    portDefinitions: [],
    constraints: [["hostname", "IS", ips[index]]],
    container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { backup: { enabled: false } } }] },
  });
  await until(() => sh(`${bin}/pg_isready -h ${sockets}`));
  const pgbench = `${bin}/pgbench -h ${sockets} -U postgres`;
  const checkpoint = () => sh(`${bin}/psql -h ${sockets} -U postgres -c checkpoint`);
  await sh(`${pgbench} -iq -s ${scale}`);
  await checkpoint();
  const onVolume = (script) => shOn(index, `cd m${index}/agent/volumes/roles; ${script}`);
  // What other programs have read would otherwise stay cached, beyond the database's memory limit.
  const evict = () => onVolume("sync -f .; find . -type f -size +1M -exec dd status=none iflag=nocache count=0 if={} \\;");
  return { name, load: `${pgbench} -n -c 4`, checkpoint, onVolume, evict };
}

async function measureRate({ load, evict, checkpoint }) {
  await evict();
  const tps = Number(/^tps = (\d+)/m.exec(await sh(`${load} -T ${seconds}`))[1]);
  await checkpoint();
  return { tps };
}

async function measurePause({ name, load, onVolume, evict, checkpoint }) {
  const client = spawn("sh", ["-c", `exec ${load} -T 1000 -l --aggregate-interval=1 --log-prefix=${name}/log`], {
    stdio: "ignore",
  });
  // PostgreSQL writes to its tables only when its buffers are full.
  await sleep(seconds * 1000);
  await sh(`: > ${name}/pauses`);
  /** @type {Promise<string> | undefined} */
  let touched;
  const onPoll = () => {
    const pauseMs = Number.parseInt(readFileSync(`${name}/pauses`, "utf8"));
    if (pauseMs > 0) touched ??= onVolume(`find . -type f -newerct @${(Date.now() - pauseMs) / 1000 - 2} -printf "%p "`);
  };
  await operate(api, { target: `/${name}`, kind: "backup" }, onPoll, 500);
  const [hostLoad] = loadavg();
  if (!client.kill("SIGALRM")) throw new Error("pgbench stopped during the backup");
  await once(client, "exit");
  const pauseMs = Number(await sh(`cat ${name}/pauses`));
  if (!(pauseMs > 0)) throw new Error("The database was not paused exactly once");
  const slowestTransactionMs = Number(await sh(`cut -d' ' -f6 ${name}/log.${client.pid} | sort -n | tail -1`)) / 1000;
  await checkpoint();
  // The checkpoint has renamed old segments of the log.
  const files = await onVolume(`ls ${await touched} 2> /dev/null | xargs`);
  await evict();
  const times = [];
  for (const program of [checksums.at(-1), ...checksums]) {
    const startMs = performance.now();
    await onVolume(`${program} < /dev/null ${files}`);
    times.push(performance.now() - startMs);
  }
  const touchedMB = Number(/(\d+)\ttotal/.exec(await onVolume(`du -cBMB ${files.trim()} | tr -d MB`))[1]);
  return { pauseMs, checksumMs: Math.min(...times), uncachedChecksumMs: times[0], touchedMB, slowestTransactionMs, hostLoad };
}

process.chdir(directory);
await addSecondNamespace();
process.env.PGDATABASE = "postgres";
process.env.HOME = directory;
const { api, addSecondMachine } = await startCluster([
  `--marathon.backup_repository=${directory}/repository`,
  "--marathon.backup_passphrase=the-passphrase-of-the-benchmark",
]);
await addSecondMachine();
await shOn(1, `${process.execPath} ${root}/bin/mesolite volume-disk --dir ${directory}/m1 --size ${2000 + 40 * scale}MB --yes`);
const databases = await Promise.all(["ext4", "xfs"].map(startDatabase));
const results = { ext4: {}, xfs: {} };
for (let round = 0; round < rounds; round++)
  for (const measure of [measureRate, measurePause])
    for (const database of databases) {
      const figures = await measure(database);
      console.error(`backup-pause: ${database.name} ${JSON.stringify(figures)}`);
      for (const [key, value] of Object.entries(figures)) (results[database.name][key] ??= []).push(value);
    }
console.log(JSON.stringify(results));
process.exit(0);
