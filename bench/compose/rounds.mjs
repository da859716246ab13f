// The first machine is a cluster, and the second is a laptop, which also runs Docker Compose. It runs in a sandbox, and prints JSON.
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../../scripts/prepare.mjs";
import { importImage } from "../docker-engine.mjs";
import { addSecondNamespace, shOn, startCluster, startEngine } from "../two-machines.mjs";

const [directory, rounds, imageMB] = process.argv.slice(2);
const changeBytes = 1e6;
const onLaptop = (script) => shOn(1, `export PATH=${root}/bin:$PATH XDG_CONFIG_HOME=${directory}/config; ${script}`);

function fiveServices(interval) {
  const service = (command, test, dependencies) => ({
    image: "bench:1",
    init: true,
    command,
    healthcheck: { test, interval, retries: 30 },
    depends_on: Object.fromEntries(dependencies.map((name) => [name, { condition: "service_healthy" }])),
  });
  const redis = service("redis-server", "redis-cli ping", []);
  const http = (...dependencies) => service("busybox httpd -f -h /bin", "busybox wget -q --spider 127.0.0.1/sh", dependencies);
  const web = { ...http("api"), ports: ["7090:80"] };
  return { name: "five", services: { db: redis, cache: redis, api: http("db", "cache"), worker: http("db"), web } };
}

async function durationMs(start, remove) {
  await sleep(2_000);
  const startMs = performance.now();
  await onLaptop(start);
  const elapsedMs = performance.now() - startMs;
  await onLaptop(remove);
  return elapsedMs;
}

async function measureStart(interval) {
  writeFileSync("compose.yaml", JSON.stringify(fiveServices(interval)));
  const [figures, floors] = [[], []];
  for (let round = 0; round < Number(rounds); round++) {
    figures.push(await durationMs("mesolite apply --timeout 120secs", "mesolite remove -r /five"));
    floors.push(await durationMs("docker-compose up --wait --pull never", "docker-compose down"));
  }
  return { name: `healthy, checks every ${interval}`, unit: "ms", mark: 1.3, figures, floors };
}

/** Counts everything that leaves the laptop's interface during `apply`. The content is random, so compression cannot help. */
async function measureChange() {
  mkdirSync("large");
  writeFileSync("large/compose.yaml", 'services: { app: { build: ".", init: true, command: sleep 100000 } }');
  writeFileSync("large/Dockerfile", "FROM bench:1\nCOPY libraries /\nCOPY source /\n");
  writeFileSync("large/libraries", randomBytes(Number(imageMB) * 1e6));
  const sentBytes = async () => JSON.parse(await onLaptop("ip -s -j link show eth0"))[0].stats64.tx.bytes;
  const figures = [];
  for (let round = 0; round <= Number(rounds); round++) {
    writeFileSync("large/source", randomBytes(changeBytes));
    const before = await sentBytes();
    await onLaptop("cd large; mesolite apply --timeout 300secs");
    if (round > 0) figures.push((await sentBytes()) - before);
  }
  return { name: "sent after a change", unit: "bytes", mark: 3, figures, floors: [changeBytes] };
}

process.chdir(directory);
await addSecondNamespace();
await importImage(await startEngine(1), "bench:1", `${directory}/image`, ["/bin/busybox", "/bin/redis-server", "/bin/redis-cli"]);
await onLaptop(`docker save bench:1 | docker -H unix://${await startEngine(0)} load`);
await onLaptop((await startCluster([])).loginCommand);
console.log(JSON.stringify([await measureStart("1s"), await measureStart("5s"), await measureChange()]));
process.exit(0);
