// In each round, a laptop logs in, releases a new image and starts a run. It runs in a sandbox, and prints a sample for each round.
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "node:tls";
import { root } from "../../scripts/prepare.mjs";
import { importImage } from "../docker-engine.mjs";
import { until } from "../peers/daemon.mjs";
import { readOrEmpty } from "../process-memory.mjs";
import { addSecondNamespace, ips, sh, shOn, startCluster, startEngine } from "../two-machines.mjs";

const [directory, rounds, roundMs] = process.argv.slice(2);
const lines = async (script) => Number(await sh(`(${script}) | wc -l`));

async function sample() {
  const daemons = ["member", "zookeeper", "master", "marathon", "agent", "dns", "proxy"];
  const each = (read) => daemons.map((name) => read(`/proc/${Number.parseInt(readOrEmpty(`m0/run/${name}.pid`))}`));
  const sum = (figures) => figures.reduce((a, b) => a + b);
  const memory = each((path) => Math.round((/^Pss_Anon:\s+(\d+)/m.exec(readOrEmpty(`${path}/smaps_rollup`))[1] * 1024) / 1e6));
  const zookeeper = connect({ host: ips[0], port: 2281, ca: cluster.access.ca });
  zookeeper.write("srvr");
  return {
    "ZooKeeper nodes": Number(/Node count: (\d+)/.exec(await text(zookeeper))[1]),
    memory: sum(memory),
    ...Object.fromEntries(daemons.map((name, i) => [`memory, ${name}`, memory[i]])),
    descriptors: sum(each((path) => readdirSync(`${path}/fd`).length)),
    rules: await lines("nft list ruleset; iptables-save; ip rule; ip route show table all"),
    containers: await lines("docker ps -aq"),
    "images in the engine": await lines("docker images -q"),
    "stored images": (await cluster.api("/v2/images")).images.length,
  };
}

process.chdir(directory);
mkdirSync("shop");
writeFileSync("shop/compose.yaml", 'services: { web: { build: ".", init: true, command: sleep 100000, ports: ["7090:80"] } }');
writeFileSync("shop/Dockerfile", "FROM bench:1\nCOPY version /\n");
await addSecondNamespace();
await importImage(await startEngine(1), "bench:1", `${directory}/image`);
await startEngine(0);
// With the default of an hour, the first image would be collected after the run.
const cluster = await startCluster(["--marathon.artifact_gc_delay=1mins"]);
// Marathon and the master keep the last 1,000 runs. With ten earlier runs for each round, a full run starts at that limit.
for (let round = 0; round < Math.min(Number(rounds), 100); round++) {
  const run = { cmd: "true", cpus: 0.01, mem: 32, disk: 0 };
  await Promise.all(Array.from({ length: 10 }, (_, i) => cluster.api("/v1/runs", { id: `earlier-${round}-${i}`, run })));
  await until(async () => (await cluster.api("/v1/runs")).runs.length === 0);
}
const [samples, startMs] = [[], performance.now()];
for (let round = 1; round <= Number(rounds); round++) {
  await shOn(
    1,
    `export PATH=${root}/bin:$PATH XDG_CONFIG_HOME=${directory}/config; cd shop; echo ${round} > version
    ${cluster.loginCommand}; mesolite apply --timeout 300secs; cd /; mesolite run -- true`,
  );
  await sleep(Math.max(0, startMs + round * Number(roundMs) - performance.now()));
  samples.push(await sample());
  console.error(round, JSON.stringify(samples.at(-1)));
}
console.log(JSON.stringify(samples));
process.exit(0);
