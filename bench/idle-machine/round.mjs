// One round, in a sandbox. Prints the memory and the CPU use of both machines by process name.
import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { pidsMentioning, readOrEmpty } from "../process-memory.mjs";
import { addSecondNamespace, startCluster } from "../two-machines.mjs";

const [directory, program, settleMs, windowMs] = process.argv.slice(2);
const tickMs = 10;

process.chdir(directory);
await addSecondNamespace();
const ownPids = new Set(pidsMentioning(""));
const cluster = await startCluster([], program);
await cluster.addSecondMachine();
await sleep(Number(settleMs));
const before = sample();
await sleep(Number(windowMs));
const after = sample();

const result = { master: { memory: {}, CPU: {} }, agent: { memory: {}, CPU: {} } };
const add = (figures, name, value) => (figures[name] = (figures[name] ?? 0) + value);
for (const { machine, name, memoryMB, cpuMs } of before) {
  add(result[machine].memory, name, memoryMB);
  add(result[machine].CPU, name, (-100 * cpuMs) / Number(windowMs));
}
for (const { machine, name, cpuMs } of after) add(result[machine].CPU, name, (100 * cpuMs) / Number(windowMs));
console.log(JSON.stringify(result));
process.exit(0);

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
