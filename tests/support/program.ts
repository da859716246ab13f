import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "./eventually.ts";

export const repository = join(import.meta.dirname, "../..");

/** Keeps commands away from the developer's contexts. vitest.config.ts sets the variable to a temporary directory. */
const ownContexts = { XDG_CONFIG_HOME: process.env["XDG_CONFIG_HOME"] };

/** A process that a test started, with its output so far. */
export interface Program {
  readonly child: ChildProcess;
  readonly pid: number;
  output(): string;
  /** Resolves when the output contains the text. */
  waitForOutput(text: string, timeoutMs?: number): Promise<void>;
  /** Sends the signal (SIGTERM by default) and waits for the exit. Escalates to SIGKILL after 10 s. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
  /** Resolves with the exit status, or null if a signal killed the process. */
  exited(timeoutMs?: number): Promise<number | null>;
}

interface Options {
  readonly env?: Record<string, string>;
  readonly cwd?: string;
  /** Lets `mesolite up` start its DNS server and proxy. Most tests need neither, and as root they change the machine's network. */
  readonly withServiceDiscovery?: boolean;
  /** The program runs another one and forwards no signals, as `nsenter --pid` does. `stop` then signals that child. */
  readonly isWrapper?: boolean;
}

/** Starts a program from the repository's `bin/`, or any program by absolute path. */
export function start(program: string, args: readonly string[], options: Options = {}): Program {
  const file = program.startsWith("/") ? program : join(repository, "bin", program);
  const without = options.withServiceDiscovery ? {} : { MESOLITE_NO_DNS: "1", MESOLITE_NO_PROXY: "1" };
  const child = spawn(file, args, {
    cwd: options.cwd ?? repository,
    env: { PATH: process.env["PATH"], HOME: process.env["HOME"], ...ownContexts, ...without, ...options.env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let text = "";
  const gather = (chunk: Buffer): void => {
    text = (text + chunk.toString()).slice(-1_000_000);
  };
  child.stdout.on("data", gather);
  child.stderr.on("data", gather);
  const ended = once(child, "exit").then(([code]) => code as number | null);
  ended.catch(() => {});
  const exited = async (timeoutMs = 30_000): Promise<number | null> => {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(
        () => reject(new Error(`${program} did not exit within ${timeoutMs} ms; its output:\n${text.slice(-3000)}`)),
        timeoutMs,
      );
    });
    return Promise.race([ended, late]).finally(() => clearTimeout(timer));
  };
  const kill = (signal: NodeJS.Signals): void => {
    try {
      const [wrapped] = options.isWrapper ? childrenOf(child.pid ?? -1) : [];
      if (wrapped === undefined) child.kill(signal);
      else process.kill(wrapped, signal);
    } catch {
      // The process has already exited.
    }
  };
  return {
    child,
    pid: child.pid ?? -1,
    output: () => text,
    exited,
    waitForOutput: async (wanted, timeoutMs) => {
      await eventually(
        () => `${program} prints "${wanted}"; its output:\n${text.slice(-3000)}`,
        () => text.includes(wanted),
        timeoutMs,
      );
    },
    stop: async (signal = "SIGTERM") => {
      if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
      kill(signal);
      const force = setTimeout(() => kill("SIGKILL"), 10_000);
      return exited(20_000).finally(() => clearTimeout(force));
    },
  };
}

/** Returns the direct children of a process. */
export function childrenOf(pid: number): number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean).map(Number);
}

/** Runs a program to completion. */
export async function runProgram(
  program: string,
  args: readonly string[],
  options: Options & { timeoutMs?: number } = {},
): Promise<{ status: number | null; output: string }> {
  const running = start(program, args, options);
  try {
    const status = await running.exited(options.timeoutMs ?? 30_000);
    return { status, output: running.output() };
  } finally {
    await running.stop("SIGKILL");
  }
}
