// npm run sim -- [--seeds N] [--from S] [--jobs J] [--cells]: simulates clusters for the seeds S to S+N-1 in J processes.
//
// A seed that violates an invariant is reported with its last events and the command that replays it. The last line gives the
// number of seeds and events, the percentage of seeds with each fault, and the coverage of the (state, event) cells. --cells also
// lists the cells that were rarely or never reached.
//
// The exit status is 1 if a seed failed. For 200 seeds or more, it is also 1 if over 5 % of the cells were missed, or if a kind
// of fault or operation occurred in fewer than 5 % of the seeds.
import { fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { checkNode, ensureBuilt, ensureInstalled, fail } from "./prepare.mjs";

/** The number of seeds that a worker receives at a time. A small number lets all workers finish at about the same time. */
const seedsPerMessage = 2;
/** The number of failures that are reported in full. For later ones, only the line with the seed and the violation is printed. */
const maxReported = 10;
/** Almost everything that a step allocates is short-lived, so a larger young generation saves a sixth of the time. */
const execArgv = ["--max-semi-space-size=32"];

if (process.send) await runWorker();
else await runBatch();

/** A worker process: runs the seeds that it receives until the parent sends "end". */
async function runWorker() {
  const { runSeeds } = await import("@mesolite/sim");
  process.on("message", (message) => {
    if (message.kind === "end") return process.disconnect();
    process.send(runSeeds(message.from, message.seeds));
  });
  process.send("ready");
}

async function runBatch() {
  const { seeds, from, jobs, cells } = readFlags();
  checkNode();
  ensureInstalled();
  ensureBuilt();
  const { mergeBatches, rareCells, summarise } = await import("@mesolite/sim");
  let total = mergeBatches([]);
  let next = from;
  const take = () => {
    const count = Math.min(seedsPerMessage, from + seeds - next);
    next += count;
    return count > 0 ? { kind: "run", from: next - count, seeds: count } : { kind: "end" };
  };
  const startedMs = performance.now();
  const took = (batch) => {
    showProgress("");
    for (const [i, failure] of batch.failures.entries())
      console.error(total.failures.length + i < maxReported ? `${failure}\n` : failure.split("\n", 1)[0]);
    total = mergeBatches([total, batch]);
    const minutes = Math.ceil((((performance.now() - startedMs) / total.seeds) * (seeds - total.seeds)) / 60_000);
    showProgress(`${total.seeds} of ${seeds} seeds, ${total.failures.length} failed, about ${minutes} min to go`);
  };
  const codes = await Promise.all(
    Array.from({ length: Math.min(jobs, Math.ceil(seeds / seedsPerMessage)) }, () => work(take, took)),
  );
  showProgress("");
  const { line, problems } = summarise(total);
  for (const problem of problems) console.error(problem);
  if (codes.some((code) => code !== 0)) console.error("a worker process exited unexpectedly");
  if (cells) for (const cell of rareCells(total)) console.log(cell);
  console.log(line);
  process.exitCode = problems.length > 0 || codes.some((code) => code !== 0) ? 1 : 0;
}

/** Shows one progress line on a terminal, because thousands of seeds take an hour. Redirected output gets no progress. */
function showProgress(text) {
  if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
}

/**
 * Starts a worker and feeds it seeds until none are left.
 * @returns the worker's exit status
 */
function work(take, took) {
  const child = fork(fileURLToPath(import.meta.url), { execArgv });
  return new Promise((resolve) => {
    child.on("message", (message) => {
      if (message !== "ready") took(message);
      child.send(take());
    });
    child.on("exit", (code, signal) => resolve(code ?? signal));
  });
}

function readFlags() {
  const options = { seeds: { type: "string" }, from: { type: "string" }, jobs: { type: "string" }, cells: { type: "boolean" } };
  let values = {};
  try {
    ({ values } = parseArgs({ options }));
  } catch (error) {
    fail(`${error.message}. Usage: npm run sim -- [--seeds N] [--from S] [--jobs J] [--cells]`);
  }
  const number = (name, fallback) => {
    const value = Number(values[name] ?? fallback);
    if (!Number.isSafeInteger(value) || value < 1) fail(`--${name}=${values[name]}: expected a whole number of at least 1`);
    return value;
  };
  return {
    seeds: number("seeds", 1_000),
    from: number("from", 1),
    jobs: number("jobs", availableParallelism()),
    cells: values.cells === true,
  };
}
