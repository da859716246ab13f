/**
 * Runs shell scripts in their own sessions through the launch helper, and receives their events through the event pipe. There are
 * two kinds of script. A supervisor runs a container's command, outlives the agent, and writes a record to disk. A tool runs a
 * short job, such as a fetch or one health check. It does not outlive the agent and writes no record.
 *
 * Every script first creates a claim file with O_EXCL, so it runs at most once. It is therefore safe to resubmit a script to a
 * new helper after the old helper has died.
 */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { shellWord } from "@mesolite/base";
import type { ProcessPlan } from "./apply-plan.ts";
import { type CommandText, commandText, environmentText } from "./launch-script.ts";
import { type EventPipe, openEventPipe } from "./event-pipe.ts";
import { LaunchHelper } from "./launch-helper.ts";
import { findRunningWith, processTree, readProcessTable } from "./process-table.ts";
import { inNamespaces } from "./namespaces.ts";
import { ResolverMounts } from "./resolver-mounts.ts";

export interface Tool extends CommandText {
  readonly joins?: readonly string[];
  /** See `CommandView`. */
  readonly readOnly?: readonly string[];
  readonly plan?: ProcessPlan | undefined;
  /** The pid of a process in the container. The tool joins the namespaces of this process. */
  readonly namespacePid?: number;
  /** Whether to return the output on success too. */
  readonly wantsOutput?: boolean;
  /** FIFOs for the standard streams of an interactive tool. The agent has already opened them. */
  readonly streams?: { readonly stdin: string; readonly stdout: string; readonly stderr: string };
  /** Called with the shell's pid once it has opened its streams. */
  readonly onStarted?: (pid: number) => void;
}

export type ToolOutcome =
  /**
   * `output` is the tail of the tool's output, unless the output was written to files. On success, it is empty unless
   * `wantsOutput` is set.
   */
  | { readonly kind: "ended"; readonly status: number; readonly output: string }
  /** The tool's AbortSignal aborted, and all its processes have been killed. */
  | { readonly kind: "aborted" };

export interface ScriptRunnerOptions {
  readonly runtimeDir: string;
  /** Distinguishes the agents that share a runtime directory. */
  readonly owner: string;
  /** The directory with the resolv.conf for scripts. Set it only if `canMountResolver` returns true. */
  readonly resolverDir?: string | undefined;
  readonly log: (message: string) => void;
}

interface RunningTool {
  pid?: number;
  readonly onStarted: Tool["onStarted"];
  readonly finish: (status: number) => void;
  /** Called when all the tool's output has been written to its file. */
  readonly outputKept: () => void;
}

/** How much output to keep from a tool without log files. Enough for the last few lines. */
const keptOutputBytes = 4096;
/**
 * How long to wait for a tool's remaining output after the tool has exited. A child process that it left behind may keep the pipe
 * open forever.
 */
const outputTimeoutMs = 500;

/** The delay before retrying a failed attempt to kill a tool. */
const abortRetryMs = 1000;

export class ScriptRunner {
  /** Receives the fields of a supervisor's event: started|ended|failed, container id, launch and pid. */
  onSupervisor: (fields: readonly string[]) => void = () => {};
  /** Returns the pids of the running supervisors. */
  supervisorPids: () => readonly number[] = () => [];
  readonly resolver: ResolverMounts | undefined;
  readonly #log: (message: string) => void;
  readonly #pipe: EventPipe;
  readonly #helper: LaunchHelper;
  readonly #toolsDir: string;
  #lastEventMs = performance.now();
  readonly #tools = new Map<string, RunningTool>();
  /** Scripts that were submitted but have not reported yet, keyed by the id that their first event will contain. */
  readonly #unconfirmed = new Map<string, string>();

  constructor(options: ScriptRunnerOptions) {
    const tag = ownerTag(options.owner);
    this.#log = options.log;
    this.#toolsDir = `${options.runtimeDir}/tools-${tag}`;
    mkdirSync(this.#toolsDir, { recursive: true, mode: 0o700 });
    this.#pipe = openEventPipe(`${options.runtimeDir}/events-${tag}`, (fields) => this.#onEvent(fields));
    this.#helper = new LaunchHelper({ log: options.log, onLost: () => this.#resubmit() });
    const { resolverDir, log } = options;
    if (resolverDir === undefined) return;
    const pids = (): readonly number[] => [this.#helper.pid ?? 0, ...this.supervisorPids()].filter((pid) => pid > 0);
    this.resolver = new ResolverMounts({
      resolverDir,
      log,
      pids,
      hasTasks: () => pids().some((pid) => pid !== this.#helper.pid),
      moveHelper: (wrapper) => this.#helper.reexecute(wrapper),
    });
  }

  get eventPipe(): string {
    return this.#pipe.path;
  }

  /**
   * The directory for the files of tools. Only the agent's user can access it. After a restart, {@link clearTools} removes any
   * files left there.
   */
  get directory(): string {
    return this.#toolsDir;
  }

  /** Milliseconds since the last event from any script. */
  get silentMs(): number {
    return performance.now() - this.#lastEventMs;
  }

  get helperPid(): number | undefined {
    return this.#helper.pid;
  }

  /** Kills the tools that an earlier run of this agent left behind, and removes their files. */
  async clearTools(): Promise<void> {
    const mine = new Set([...this.#tools.keys()]);
    const left = readdirSync(this.#toolsDir).filter((name) => !mine.has(name.split(".")[0] ?? ""));
    for (const name of left) rmSync(`${this.#toolsDir}/${name}`, { force: true });
    if (left.length === 0) return;
    for (const pid of await findRunningWith(`${this.#toolsDir}/`)) await killSession(pid);
  }

  /** Starts a supervisor. `key` is "<container id> <launch>". */
  runSupervisor(key: string, scriptFile: string): void {
    this.#unconfirmed.set(key, scriptFile);
    this.#submit(scriptFile);
  }

  /**
   * Prevents a supervisor's script from being resubmitted to a new launch helper. Call this after the agent has claimed the launch.
   */
  forgetSupervisor(key: string): void {
    this.#unconfirmed.delete(key);
  }

  runTool(tool: Tool, signal: AbortSignal): Promise<ToolOutcome> {
    if (signal.aborted) return Promise.resolve({ kind: "aborted" });
    const id = randomUUID();
    const file = `${this.#toolsDir}/${id}`;
    const environmentFile = tool.secretVariables && `${file}.environment`;
    const removeFiles = (): void => {
      for (const name of [file, `${file}.claim`, `${file}.output`, `${file}.environment`]) rmSync(name, { force: true });
    };
    try {
      if (environmentFile !== undefined) writeFileSync(environmentFile, environmentText(tool), { mode: 0o600 });
      writeFileSync(file, toolScript({ ...tool, environmentFile }, id, file, this.#pipe.path), { mode: 0o600 });
    } catch (error) {
      removeFiles(); // Without this cleanup, every health check on a full disk would leave an empty file behind.
      throw error;
    }
    return new Promise((resolve) => {
      const done = (outcome: ToolOutcome) => {
        signal.removeEventListener("abort", abort);
        this.#tools.delete(id);
        this.#unconfirmed.delete(id);
        removeFiles();
        resolve(outcome);
      };
      const abort = () => void this.#abortTool(id, file, done);
      signal.addEventListener("abort", abort, { once: true });
      let outputKept = (): void => {};
      const kept = new Promise<void>((resolve) => (outputKept = resolve));
      const finish = async (status: number): Promise<void> => {
        if (tool.stdout !== undefined || tool.streams || (status === 0 && !tool.wantsOutput))
          return done({ kind: "ended", status, output: "" });
        await Promise.race([kept, sleep(outputTimeoutMs, undefined, { ref: false })]);
        if (this.#tools.has(id)) done({ kind: "ended", status, output: readOutput(`${file}.output`) });
      };
      this.#tools.set(id, { onStarted: tool.onStarted, finish: (status) => void finish(status), outputKept });
      this.#unconfirmed.set(id, file);
      this.#submit(file);
    });
  }

  close(): void {
    this.resolver?.close();
    this.#helper.close();
    this.#pipe.close();
  }

  /**
   * Kills a tool. Retries until the kill succeeds or the tool exits, because the possible causes of failure (a full disk or a
   * lack of file descriptors) are temporary.
   */
  async #abortTool(id: string, file: string, done: (outcome: ToolOutcome) => void): Promise<void> {
    for (let attempt = 0; this.#tools.has(id); attempt++) {
      try {
        await this.#stopTool(id, file);
        return done({ kind: "aborted" });
      } catch (error) {
        if (attempt === 0) this.#log(`cannot kill a timed-out check or fetch yet: ${errorMessage(error)}`);
        await sleep(abortRetryMs, undefined, { ref: false });
      }
    }
  }

  /** Creates the tool's claim file, so that the tool cannot start. If it has already started, kills its processes. */
  async #stopTool(id: string, file: string): Promise<void> {
    if (claim(`${file}.claim`, "")) return;
    const pid = this.#tools.get(id)?.pid;
    const pids = pid === undefined ? await findRunningWith(file) : [pid];
    for (const found of pids) await killSession(found);
  }

  #onEvent(fields: readonly string[]): void {
    const [kind, id, third] = fields;
    this.#lastEventMs = performance.now();
    if (kind === undefined || id === undefined) return;
    if (kind === "tool") {
      this.#unconfirmed.delete(id);
      const tool = this.#tools.get(id);
      if (tool) tool.pid = Number(third);
      tool?.onStarted?.(Number(third));
    } else if (kind === "toolEnded") this.#tools.get(id)?.finish(Number(third));
    else if (kind === "toolOutput") this.#tools.get(id)?.outputKept();
    else {
      this.#unconfirmed.delete(`${id} ${third ?? ""}`);
      this.onSupervisor(fields);
    }
  }

  #submit(file: string): void {
    this.resolver?.beforeLaunch();
    this.#helper.run(file);
  }

  #resubmit(): void {
    this.resolver?.onHelperReplaced();
    for (const file of this.#unconfirmed.values()) this.#submit(file);
  }
}

export function ownerTag(owner: string): string {
  return createHash("sha256").update(owner).digest("hex").slice(0, 12);
}

/** Creates `file` with `text`. Returns false if the file already exists. */
export function claim(file: string, text: string): boolean {
  try {
    writeFileSync(file, text, { flag: "wx", mode: 0o600 });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/**
 * Sends SIGKILL to all processes of the session until none is left. Stops after twenty rounds, in case a process keeps forking.
 */
export async function killSession(session: number): Promise<void> {
  for (let round = 0; round < 20; round++) {
    const pids = processTree(await readProcessTable(), session);
    if (pids.length === 0) return;
    for (const pid of pids) signalProcess(pid, "SIGKILL");
  }
}

/** Best effort, because the process may have exited. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // ESRCH means that the process has exited. EPERM means a setuid program that the agent may not signal.
  }
}

function readOutput(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return ""; // The output can be missing, for example on a full disk. The exit status is what matters.
  }
}

function toolScript(tool: Tool, id: string, file: string, pipe: string): string {
  // The shell must survive a command that signals its whole process group. Signals are trapped instead of ignored, because the
  // command would inherit an ignored signal.
  const outlive = "trap : HUP INT QUIT TERM PIPE";
  const run = [
    "(",
    commandText({ ...tool, keepsInput: tool.streams !== undefined }),
    ")",
    `echo "toolEnded ${id} $?" 1<> ${shellWord(pipe)}`,
  ];
  // The exit is reported from the left side of the pipeline. The right side (`tail`) may finish much later, because it waits
  // until every leftover process has closed the output.
  const runAndKeep = [
    "{",
    outlive, // Each side of the pipeline is a separate shell, and needs its own trap.
    ...run,
    `} 2>&1 | (trap "" HUP INT QUIT TERM; exec tail -c ${keptOutputBytes} > ${shellWord(`${file}.output`)})`,
    `echo "toolOutput ${id}" 1<> ${shellWord(pipe)}`,
  ];
  const { streams } = tool;
  const names = streams && [streams.stdin, streams.stdout, streams.stderr].map(shellWord);
  const joins = (tool.joins ?? []).map((path) => `echo 0 > ${shellWord(path)}`);
  const claim = ["set -C", `: > ${shellWord(`${file}.claim`)} || exit 0`, "set +C"];
  return [
    ...inNamespaces(
      { readOnly: tool.readOnly ?? [], ipc: tool.linux?.ipc, plan: tool.plan },
      claim,
      `echo "toolEnded ${id} 126" 1<> ${shellWord(pipe)}; exit 1`,
      tool.namespacePid,
    ),
    outlive,
    ...(names ? [`exec < ${names[0]} > ${names[1]} 2> ${names[2]}`] : []),
    `echo "tool ${id} $$" 1<> ${shellWord(pipe)}`,
    ...joins,
    ...(tool.stdout === undefined && !streams ? runAndKeep : run),
    "",
  ].join("\n");
}
