// A well-behaved task: it computes continuously, and starts a process and writes a file ten times a second. Its HTTP response
// reports its CPU time, the number of attempts, and how many of them succeeded.
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";

const [port, heldMiB] = process.argv.slice(2).map(Number);
const held = Buffer.alloc(heldMiB * 2 ** 20, 1);
const data = Buffer.alloc(2 ** 18, 1);
let asked = 0;
let served = 0;

createServer((_request, response) => {
  response.end(JSON.stringify({ cpuMs: cpuMs(), asked, served }));
}).listen(port, "127.0.0.1");

setInterval(() => void serve(), 100);
compute();

async function serve() {
  asked++;
  const outcomes = await Promise.allSettled([writeFile("data", data), startProcess()]);
  if (outcomes.every(({ status }) => status === "fulfilled")) served++;
}

/** Includes the CPU time of exited child processes. /proc/self/stat counts in hundredths of a second. */
function cpuMs() {
  const fields = readFileSync("/proc/self/stat", "latin1")
    .replace(/^.*\) /s, "")
    .split(" ");
  return fields.slice(11, 15).reduce((sum, ticks) => sum + 10 * Number(ticks), 0);
}

function startProcess() {
  return new Promise((resolve, reject) => {
    const child = spawn("true", { stdio: "ignore" });
    child.on("error", reject);
    child.on("exit", (status) => (status === 0 ? resolve() : reject(new Error(`status ${status}`))));
  });
}

function compute() {
  const endMs = performance.now() + 5;
  while (performance.now() < endMs) held[asked % held.length]++;
  setImmediate(compute);
}
