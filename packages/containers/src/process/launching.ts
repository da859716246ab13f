/** What both makers need to prepare a launch: one helper process, one fetcher and one log writer for the whole agent. */
import { Fetcher, type FetcherOptions } from "../fetcher/fetcher.ts";
import { TaskLogs, type TaskLogsOptions } from "../logs/task-logs.ts";
import { ScriptRunner } from "./script-runner.ts";

export interface LaunchingOptions extends Pick<TaskLogsOptions, "logger" | "writerCgroups"> {
  /** `--runtime_dir`; several agents may share one. */
  readonly runtimeDir: string;
  /** Distinguishes this agent from others on the machine, and is the same after a restart: its work_dir. */
  readonly owner: string;
  readonly fetcher: Omit<FetcherOptions, "runtimeDir" | "owner" | "log">;
  readonly log: (message: string) => void;
}

export interface Launching {
  readonly runner: ScriptRunner;
  readonly fetcher: Fetcher;
  readonly logs: TaskLogs;
  close(): Promise<void>;
}

/** Starts the launch helper: do it before the heap grows. @throws when a directory can't be written */
export function startLaunching(options: LaunchingOptions): Launching {
  const { runtimeDir, owner, log } = options;
  const runner = new ScriptRunner(options);
  const fetcher = new Fetcher({ ...options.fetcher, runtimeDir, owner, log }, runner);
  const logs = new TaskLogs(options, runner);
  let closed: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    await fetcher.close();
    await logs.close();
    runner.close();
  };
  // Once: a second time the numbers of its descriptors may be somebody else's.
  return { runner, fetcher, logs, close: () => (closed ??= close()) };
}
