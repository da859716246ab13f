/** Runs a host program for a fetch. Its output is logged, and if it fails, its last meaningful line becomes the error message. */
import { spawn } from "node:child_process";

export interface ToolOptions {
  readonly log: (text: string) => void;
  readonly signal: AbortSignal;
  /** Installation advice, added to the error if the program is not found. */
  readonly install: string;
  /** The error message to use if the program fails without output. */
  readonly silence?: string;
}

/** @throws an error with a user-facing message */
export function callTool(file: string, args: readonly string[], options: ToolOptions): Promise<void> {
  const { log, signal, install, silence } = options;
  return new Promise((resolve, reject) => {
    const env = { PATH: process.env["PATH"], LC_ALL: "C" }; // `reasonIn` matches English messages.
    const child = spawn(file, args, { env, stdio: ["ignore", "pipe", "pipe"], signal, killSignal: "SIGKILL" });
    let output = "";
    const onOutput = (text: string): void => {
      log(text);
      output = (output + text).slice(-4096);
    };
    child.stdout.setEncoding("utf8").on("data", onOutput);
    child.stderr.setEncoding("utf8").on("data", onOutput);
    child.on("error", (error: NodeJS.ErrnoException) => {
      if (signal.aborted) reject(signal.reason as Error);
      else reject(error.code === "ENOENT" ? new Error(`the program "${file}" was not found on the agent: ${install}`) : error);
    });
    child.on("close", (status, killedBy) => {
      if (status === 0) return resolve();
      const how = killedBy === null ? `status ${status}` : killedBy;
      reject(new Error(reasonIn(output) ?? silence ?? `${file} failed with ${how} and no output`));
    });
  });
}

/** Generic lines that GNU tar prints after the actual error. */
const tarTrailer = /: (Skipping to next header|Exiting with failure status|Error is not recoverable|Child returned status)/;

/** Returns the last meaningful line of a tool's output. */
export function reasonIn(output: string): string | undefined {
  const lines = output.split("\n").map((line) => line.trim());
  return lines.findLast((line) => line !== "" && !tarTrailer.test(line));
}
