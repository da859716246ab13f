// Runs pgbench on a machine from `init`, alone and beside a careless team. It runs in a sandbox, and prints the rates as JSON.
import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { root } from "../../scripts/prepare.mjs";
import { until } from "../peers/daemon.mjs";
import { addSecondNamespace, sh, startCluster } from "../two-machines.mjs";

const directory = process.argv[2];
const [rounds, seconds] = process.argv.slice(3).map(Number);
const cpus = availableParallelism() / 2;
const bin = (await sh("ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1")).trim();
const mesolite = (words) => sh(`${process.execPath} ${root}/bin/mesolite ${words}`);
const inDatabase = (program) => mesolite(`exec /shop/db -- ${bin}/${program} -h /tmp postgres`);
const rate = async () => Number(/^tps = (\d+)/m.exec(await inDatabase(`pgbench -n -c 4 -T ${seconds}`))[1]);
const settled = () => until(async () => (await api("/v2/deployments")).length === 0);

/** The leak fills the machine in about ten seconds, and starts again when it has been killed. */
const careless = [
  { id: "loops", cpus: cpus - 0.1, cmd: `for i in $(seq ${16 * cpus}); do while :; do :; done & done; wait` },
  {
    id: "leak",
    cpus: 0.1,
    resourceLimits: { mem: "unlimited" },
    backoffFactor: 1,
    cmd: `perl -e 'open Z, "/dev/zero"; for (1 .. 200) { unless (fork) { read Z, $page, 20e6; sleep } select undef, undef, undef, 0.15 }'`,
  },
];

process.chdir(directory);
process.env.HOME = directory;
writeFileSync("/sys/fs/cgroup/memory/memory.limit_in_bytes", "2G");
await addSecondNamespace();
const { api, loginCommand } = await startCluster(["--agent.resources=mem:1024"]);
await sh(loginCommand.replace("| mesolite", `| ${process.execPath} ${root}/bin/mesolite`));
for (const team of ["shop", "data"]) await mesolite(`team add ${team}`);
await until(async () => (await sh("cat m0/config/acls.json")).includes("/data"));
await api("/v2/apps", {
  id: "/shop/db",
  cmd: `${bin}/initdb data/pg && exec ${bin}/postgres -D data/pg -k /tmp -c listen_addresses=`,
  cpus,
  mem: 512,
  resourceLimits: { cpus },
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: {} }] },
});
await until(() => inDatabase("psql -c select"));
await inDatabase("pgbench -iq -s 10");
await rate();
const results = [];
for (let round = 0; round < rounds; round++) {
  const alone = await rate();
  await api("/v2/groups", { id: "/data/careless", apps: careless });
  await settled();
  const beside = await rate();
  const { lastTaskFailure } = (await api("/v2/apps/data/careless/leak")).app;
  results.push({ alone, beside, hasRunOut: lastTaskFailure?.message.includes("ran out of memory") === true });
  await api("/v2/groups/data/careless?force=true", undefined, "DELETE");
  await settled();
}
console.log(JSON.stringify(results));
process.exit(0);
