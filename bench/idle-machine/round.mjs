// One round, in a sandbox. Prints the memory and the CPU use of both machines by process name.
// The CPU use and the counts are those of the second period, and the memory is read after every second one.
import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { pidsMentioning, readOrEmpty } from "../process-memory.mjs";
import { addSecondNamespace, startCluster } from "../two-machines.mjs";

const [directory, program, period] = process.argv.slice(2);
const periodMs = Number(period);
const tickMs = 10;

process.chdir(directory);
await addSecondNamespace();
const ownPids = new Set(pidsMentioning(""));
const cluster = await startCluster([], program);
await cluster.addSecondMachine();
const results = [];
await sleep(periodMs);
const [before, countsBefore] = [sample(), counts()];
await sleep(periodMs);
report(
  "CPU",
  "percent",
  [...sample(), ...before.map((one) => ({ ...one, cpuMs: -one.cpuMs }))],
  ({ cpuMs }) => (100 * cpuMs) / periodMs,
);
for (const [name, count] of Object.entries(counts()))
  results.push({ name, unit: "per minute", parts: { all: ((count - countsBefore[name]) * 60_000) / periodMs } });
for (const periods of [2, 4, 6, 8]) {
  if (periods > 2) await sleep(2 * periodMs);
  report(`memory after ${(periods * periodMs) / 60_000} minutes`, "MB", sample(), ({ memoryMB }) => memoryMB);
}
console.log(JSON.stringify(results));
process.exit(0);

function report(quantity, unit, processes, figureOf) {
  for (const machine of ["master", "agent"]) {
    const parts = {};
    for (const one of processes) if (one.machine === machine) parts[one.name] = (parts[one.name] ?? 0) + figureOf(one);
    results.push({ name: `${machine}, ${quantity}`, unit, parts });
  }
  console.error(program, JSON.stringify(results.at(-2)));
}

function counts() {
  return {
    "both machines, new processes and threads": Number(readOrEmpty("/proc/loadavg").split(" ").at(-1)),
    "master, new connections": Number(/^Tcp:(?: -?\d+){4} (\d+)/m.exec(readOrEmpty("/proc/net/snmp"))[1]),
  };
}

function sample() {
  return pidsMentioning("").flatMap((pid) => {
    const stat = /\((.*)\) (.*)/.exec(readOrEmpty(`/proc/${pid}/stat`));
    const memory = /^Pss_Anon:\s+(\d+)/m.exec(readOrEmpty(`/proc/${pid}/smaps_rollup`));
    const network = networkOf(pid);
    if (ownPids.has(pid) || !stat || !memory || !network) return [];
    // The user and system time of the process, and of its children that have exited.
    const ticks = stat[2].split(" ").slice(11, 15);
    return {
      machine: network === networkOf(process.pid) ? "master" : "agent",
      name: stat[1],
      memoryMB: (Number(memory[1]) * 1024) / 1e6,
      cpuMs: ticks.reduce((sum, count) => sum + Number(count) * tickMs, 0),
    };
  });
}

function networkOf(pid) {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined; // The process has exited.
  }
}
