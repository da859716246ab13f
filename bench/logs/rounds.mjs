// The rounds of the logs benchmark. They run in a sandbox, and print their measurements as JSON.
import { writeFileSync } from "node:fs";
import { root } from "../../scripts/prepare.mjs";
import { startDaemon, until } from "../peers/daemon.mjs";
import { pidsMentioning, residentMB } from "../process-memory.mjs";
import { sh } from "../two-machines.mjs";

const directory = process.argv[2];
const [rounds, lines] = process.argv.slice(3).map(Number);
const [mesolite, master, marathon] = [`${root}/bin/mesolite`, "--master=127.0.0.1:5050", "http://127.0.0.1:8080"];
const start = (name, words) =>
  startDaemon(`${name}.log`, process.execPath, [
    mesolite,
    ...words.split(" "),
    `--${name === "marathon" ? "data" : "work"}_dir=${directory}/${name}`,
  ]);

async function timed(work) {
  const startMs = performance.now();
  const found = (await work()).match(/declined/g)?.length;
  if (found !== 3) throw new Error(`found ${found} lines instead of 3`);
  return performance.now() - startMs;
}

process.chdir(directory);
start("master", "master --ip=127.0.0.1");
start("marathon", `marathon ${master} --http_address=127.0.0.1 --hostname=127.0.0.1`);
for (const n of [1, 2, 3])
  start(
    `agent${n}`,
    `agent ${master} --ip=127.0.0.${n} --hostname=127.0.0.${n} --runtime_dir=${directory}/run${n} --isolation=posix/cpu,posix/mem`,
  );
const text = "2027-01-01T00:00:00Z INFO request completed method=GET path=/api/orders/%.0f status=200 duration=12ms user=guest";
const app = {
  id: "/web",
  cmd: `seq -f '${text}' ${lines}; echo payment 4711 declined; exec sleep 9999`,
  instances: 3,
  cpus: 0.1,
  constraints: [["hostname", "UNIQUE"]],
  env: { CONTAINER_LOGGER_LOGROTATE_STDOUT_OPTIONS: "rotate 50" },
};
writeFileSync("app.json", JSON.stringify(app));
await until(() => sh(`${process.execPath} ${mesolite} apply app.json --marathon ${marathon}`));
const logs = "$(find agent?/slaves -type f -regex '.*/stdout[.0-9]*')";
await until(async () => (await sh(`tail -qn 1 ${logs} | grep -c declined`)).trim() === "3");
const files = await sh(`sync; echo ${logs}`);

const daemons = pidsMentioning(`_dir=${directory}/`).map((pid) => ({ pid, beforeMB: residentMB(pid) }));
if (daemons.length < 5) throw new Error("the daemons were not found");
let grownMB = 0;
setInterval(() => (grownMB = Math.max(grownMB, ...daemons.map(({ pid, beforeMB }) => residentMB(pid) - beforeMB))), 100);
const searches = [];
for (const [name, grep, ignoreCase = false] of [
  ["string", "payment 4711"],
  ["expression", "payment [0-9]+ declined"],
  ["ignoring case", "PAYMENT 4711", true],
]) {
  const [figures, floors] = [[], []];
  for (let round = 0; round < rounds; round++) {
    floors.push(await timed(() => sh(`LC_ALL=C grep -hE${ignoreCase ? "i" : ""} '${grep}' ${files}`)));
    figures.push(
      await timed(async () =>
        (await fetch(`${marathon}/v2/logs?${new URLSearchParams({ app: app.id, grep, ignoreCase })}`)).text(),
      ),
    );
  }
  searches.push({ name, figures, floors });
}
process.stdout.write(`${JSON.stringify({ searches, grownMB })}\n`, () => process.exit());
