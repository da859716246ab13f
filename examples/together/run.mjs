import { spawn } from "node:child_process";
import { once } from "node:events";

/**
 * Starts a program in this example's directory, and copies its output to this process's output.
 * @returns {{ stdout: import("node:stream").Readable, exited: Promise<void> }} `exited` rejects if the program fails
 */
export function start(program, ...args) {
  const child = spawn(program, args, { cwd: import.meta.dirname, stdio: ["ignore", "pipe", "inherit"] });
  child.stdout.pipe(process.stdout, { end: false });
  const stop = () => child.kill();
  process.on("exit", stop);
  const exited = once(child, "close").then(([status]) => {
    process.off("exit", stop);
    if (status !== 0) throw new Error(`${program} ${args.join(" ")} exited with status ${status}`);
  });
  return { stdout: child.stdout, exited };
}

export function run(program, ...args) {
  return start(program, ...args).exited;
}

/** Runs an MPI job with one CPU for each rank. */
export function computePi(ranks, millionSteps) {
  const options = ["-n", String(ranks), "--cpus", "1", "--"];
  return run("mpi/submit", ...options, "python3", "mpi/pi.py", String(millionSteps));
}
