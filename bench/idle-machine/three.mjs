// Three idle servers of one system, each with a Docker Engine, in a sandbox. The parts add up to the average machine.
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../../scripts/prepare.mjs";
import { bootMachines } from "../peers/machines.mjs";
import { sh } from "../two-machines.mjs";

const [directory, system, period] = process.argv.slice(2);
const periodMs = Number(period);
process.chdir(directory);
const machines = await bootMachines(3);
await (await import(`../peers/${system}.mjs`)).startCluster({ machines });
if (system === "mesolite") {
  createServer((_, response) => response.end()).listen(80, "10.77.0.254");
  for (const words of ["team add acme", "notify add http://10.77.0.254"])
    await sh(`${root}/bin/mesolite ${words} --dir m1/mesolite`);
}
await sleep(periodMs);
const before = machines.map(({ cpuMs }) => cpuMs());
await sleep(periodMs);
const [cpu, memory] = [{}, {}];
for (const [index, machine] of machines.entries()) {
  cpu[machine.name] = (100 * (machine.cpuMs() - before[index])) / periodMs / machines.length;
  memory[machine.name] = (await machine.privateMB()) / machines.length;
}
console.log(
  JSON.stringify([
    { name: "one of three masters, CPU", unit: "percent", parts: cpu },
    { name: "one of three masters, memory", unit: "MB", parts: memory },
  ]),
);
process.exit(0);
