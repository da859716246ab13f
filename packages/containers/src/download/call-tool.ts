/** Runs a program of this machine for a fetch. What it says goes to the log, and its last words become the reason when it fails. */
import { spawn } from "node:child_process";

export interface ToolOptions {
  readonly log: (text: string) => void;
  readonly signal: AbortSignal;
  /** For a program that the machine lacks: what to do then. */
  readonly install: string;
  /** Why the program fails when it says nothing about it. */
  readonly silence?: string;
}

/** @throws with a sentence */
export function callTool(file: string, args: readonly string[], options: ToolOptions): Promise<void> {
  const { log, signal, install, silence } = options;
  return new Promise((resolve, reject) => {
    const env = { PATH: process.env["PATH"], LC_ALL: "C" }; // In the language that `reasonIn` knows.
    const child = spawn(file, args, { env, stdio: ["ignore", "pipe", "pipe"], signal, killSignal: "SIGKILL" });
    let said = "";
    const hear = (text: string): void => {
      log(text);
      said = (said + text).slice(-4096);
    };
    child.stdout.setEncoding("utf8").on("data", hear);
    child.stderr.setEncoding("utf8").on("data", hear);
    child.on("error", (error: NodeJS.ErrnoException) => {
      if (signal.aborted) reject(signal.reason as Error);
      else reject(error.code === "ENOENT" ? new Error(`the program "${file}" was not found on the agent: ${install}`) : error);
    });
    child.on("close", (status, killedBy) => {
      if (status === 0) return resolve();
      const how = killedBy === null ? `status ${status}` : killedBy;
      reject(new Error(reasonIn(said) ?? silence ?? `${file} failed with ${how} and no output`));
    });
  });
}

/** What GNU tar says after the reason. */
const afterwards = /: (Skipping to next header|Exiting with failure status|Error is not recoverable|Child returned status)/;

/** The last line that says something. */
export function reasonIn(said: string): string | undefined {
  const lines = said.split("\n").map((line) => line.trim());
  return lines.findLast((line) => line !== "" && !afterwards.test(line));
}
