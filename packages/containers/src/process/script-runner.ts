/**
 * Runs shell scripts in sessions of their own through the launch helper, and hears of them through the event pipe. Two kinds:
 * supervisors, which outlive the agent and record on disk, and tools (extracting an archive, one health check), which do not.
 *
 * Every script begins by claiming itself (O_EXCL), so handing it to a second helper after the first one died is safe.
 */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { ProcessPlan } from "./apply-plan.ts";
import { type CommandText, commandText, environmentText } from "./launch-script.ts";
import { type EventPipe, openEventPipe } from "./event-pipe.ts";
import { LaunchHelper } from "./launch-helper.ts";
import { findRunningWith, processTree, readProcessTable } from "./process-table.ts";
import { inOwnPlace } from "./own-place.ts";
import { shellQuote } from "./shell-quote.ts";

export interface Tool extends CommandText {
  readonly joins?: readonly string[];
  /** See `OwnPlace`. */
  readonly readOnly?: readonly string[];
  readonly plan?: ProcessPlan | undefined;
  /** A process of the container whose place it shares. */
  readonly beside?: number;
  /** Its output is wanted when it succeeds, too. */
  readonly wantsOutput?: boolean;
  /** FIFOs for its standard streams, which the agent has opened: somebody talks to it. */
  readonly streams?: { readonly stdin: string; readonly stdout: string; readonly stderr: string };
  /** Told its shell's pid, once it has opened its streams. */
  readonly onStarted?: (pid: number) => void;
}

export type ToolOutcome =
  /** `said`: the end of what it wrote, where that has no files of its own; of one that succeeded only where it is wanted. */
  | { readonly kind: "ended"; readonly status: number; readonly said: string }
  /** Stopped by its AbortSignal; all of its processes are gone. */
  | { readonly kind: "aborted" };

export interface ScriptRunnerOptions {
  readonly runtimeDir: string;
  /** Distinguishes the agents that share a runtime directory. */
  readonly owner: string;
  readonly log: (message: string) => void;
}

interface RunningTool {
  pid?: number;
  readonly onStarted: Tool["onStarted"];
  readonly finish: (status: number) => void;
  /** All that it wrote lies in its file. */
  readonly outputKept: () => void;
}

/** Of the output of a tool that has no files for it: enough for the last lines. */
const keptOutputBytes = 4096;
/** How long a failed tool is asked for its output: something that it left running may hold it open for ever. */
const outputTimeoutMs = 500;

/** Between two attempts to end a tool, when the first one failed. */
const abortRetryMs = 1000;

export class ScriptRunner {
  /** Gets the words of a supervisor's line: started|ended|failed, container id, launch, pid. */
  onSupervisor: (words: readonly string[]) => void = () => {};
  readonly #log: (message: string) => void;
  readonly #pipe: EventPipe;
  readonly #helper: LaunchHelper;
  readonly #toolsDir: string;
  #heardMs = performance.now();
  readonly #tools = new Map<string, RunningTool>();
  /** Scripts handed over and not heard of, by what their first line will name. */
  readonly #unheard = new Map<string, string>();

  constructor(options: ScriptRunnerOptions) {
    const tag = ownerTag(options.owner);
    this.#log = options.log;
    this.#toolsDir = `${options.runtimeDir}/tools-${tag}`;
    mkdirSync(this.#toolsDir, { recursive: true, mode: 0o700 });
    this.#pipe = openEventPipe(`${options.runtimeDir}/events-${tag}`, (words) => this.#hear(words));
    this.#helper = new LaunchHelper({ log: options.log, onLost: () => this.#handOverAgain() });
  }

  get eventPipe(): string {
    return this.#pipe.path;
  }

  /** Of this agent's user alone. What lies there is removed by the next agent's {@link clearTools}. */
  get directory(): string {
    return this.#toolsDir;
  }

  /** Milliseconds since a script last told something. */
  get silentMs(): number {
    return performance.now() - this.#heardMs;
  }

  get helperPid(): number | undefined {
    return this.#helper.pid;
  }

  /** Kills tools that an earlier agent of the same owner left behind, and removes their files. */
  async clearTools(): Promise<void> {
    const mine = new Set([...this.#tools.keys()]);
    const left = readdirSync(this.#toolsDir).filter((name) => !mine.has(name.split(".")[0] ?? ""));
    for (const name of left) rmSync(`${this.#toolsDir}/${name}`, { force: true });
    if (left.length === 0) return;
    for (const pid of await findRunningWith(`${this.#toolsDir}/`)) await killSession(pid);
  }

  /** Starts a supervisor. `key` is "<container id> <launch>". */
  runSupervisor(key: string, scriptFile: string): void {
    this.#unheard.set(key, scriptFile);
    this.#helper.run(scriptFile);
  }

  /** A supervisor that was claimed away must not be handed over again. */
  forgetSupervisor(key: string): void {
    this.#unheard.delete(key);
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
      removeFiles(); // On a full disk, every health check would leave an empty file behind.
      throw error;
    }
    return new Promise((resolve) => {
      const done = (outcome: ToolOutcome) => {
        signal.removeEventListener("abort", abort);
        this.#tools.delete(id);
        this.#unheard.delete(id);
        removeFiles();
        resolve(outcome);
      };
      const abort = () => void this.#abortTool(id, file, done);
      signal.addEventListener("abort", abort, { once: true });
      let outputKept = (): void => {};
      const kept = new Promise<void>((resolve) => (outputKept = resolve));
      const finish = async (status: number): Promise<void> => {
        if (tool.stdout !== undefined || tool.streams || (status === 0 && !tool.wantsOutput))
          return done({ kind: "ended", status, said: "" });
        await Promise.race([kept, sleep(outputTimeoutMs, undefined, { ref: false })]);
        if (this.#tools.has(id)) done({ kind: "ended", status, said: readOutput(`${file}.output`) });
      };
      this.#tools.set(id, { onStarted: tool.onStarted, finish: (status) => void finish(status), outputKept });
      this.#unheard.set(id, file);
      this.#helper.run(file);
    });
  }

  close(): void {
    this.#helper.close();
    this.#pipe.close();
  }

  /** Until it has worked or the tool has ended: a full disk or a want of descriptors passes. */
  async #abortTool(id: string, file: string, done: (outcome: ToolOutcome) => void): Promise<void> {
    for (let attempt = 0; this.#tools.has(id); attempt++) {
      try {
        await this.#stopTool(id, file);
        return done({ kind: "aborted" });
      } catch (error) {
        if (attempt === 0) this.#log(`cannot kill a timed-out check or fetch yet: ${(error as Error).message}`);
        await sleep(abortRetryMs, undefined, { ref: false });
      }
    }
  }

  /** Claims the tool; when it had claimed itself, kills what it started. */
  async #stopTool(id: string, file: string): Promise<void> {
    if (claim(`${file}.claim`, "")) return;
    const pid = this.#tools.get(id)?.pid;
    const pids = pid === undefined ? await findRunningWith(file) : [pid];
    for (const found of pids) await killSession(found);
  }

  #hear(words: readonly string[]): void {
    const [kind, id, third] = words;
    this.#heardMs = performance.now();
    if (kind === undefined || id === undefined) return;
    if (kind === "tool") {
      this.#unheard.delete(id);
      const tool = this.#tools.get(id);
      if (tool) tool.pid = Number(third);
      tool?.onStarted?.(Number(third));
    } else if (kind === "toolEnded") this.#tools.get(id)?.finish(Number(third));
    else if (kind === "toolOutput") this.#tools.get(id)?.outputKept();
    else {
      this.#unheard.delete(`${id} ${third ?? ""}`);
      this.onSupervisor(words);
    }
  }

  #handOverAgain(): void {
    for (const file of this.#unheard.values()) this.#helper.run(file);
  }
}

export function ownerTag(owner: string): string {
  return createHash("sha256").update(owner).digest("hex").slice(0, 12);
}

/** Creates `file` with `text` unless it exists. False: somebody else was first. */
export function claim(file: string, text: string): boolean {
  try {
    writeFileSync(file, text, { flag: "wx", mode: 0o600 });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/** SIGKILL to all processes of the session until none is left; twenty rounds bound the fight against a process that forks. */
export async function killSession(session: number): Promise<void> {
  for (let round = 0; round < 20; round++) {
    const pids = processTree(await readProcessTable(), session);
    if (pids.length === 0) return;
    for (const pid of pids) signalProcess(pid, "SIGKILL");
  }
}

/** Best effort: the process may have ended. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // ESRCH: it ended; EPERM: a set-user-id program that is not ours to kill.
  }
}

function readOutput(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return ""; // A full disk, say: the status is what counts.
  }
}

function toolScript(tool: Tool, id: string, file: string, pipe: string): string {
  // Caught, not ignored, for the command must have them as they are: one that signals its whole group must not end this shell.
  const outlive = "trap : HUP INT QUIT TERM PIPE";
  const run = [
    "(",
    commandText({ ...tool, keepsInput: tool.streams !== undefined }),
    ")",
    `echo "toolEnded ${id} $?" 1<> ${shellQuote(pipe)}`,
  ];
  // The end is told by the left side: the right one waits for whatever the command left running with its output.
  const runAndKeep = [
    "{",
    outlive, // Each side is a shell of its own.
    ...run,
    `} 2>&1 | (trap "" HUP INT QUIT TERM; exec tail -c ${keptOutputBytes} > ${shellQuote(`${file}.output`)})`,
    `echo "toolOutput ${id}" 1<> ${shellQuote(pipe)}`,
  ];
  const { streams } = tool;
  const names = streams && [streams.stdin, streams.stdout, streams.stderr].map(shellQuote);
  const joins = (tool.joins ?? []).map((path) => `echo $$ > ${shellQuote(path)}`);
  const claim = ["set -C", `: > ${shellQuote(`${file}.claim`)} || exit 0`, "set +C"];
  return [
    ...inOwnPlace(
      { readOnly: tool.readOnly ?? [], ipc: tool.linux?.ipc, plan: tool.plan },
      claim,
      `echo "toolEnded ${id} 126" 1<> ${shellQuote(pipe)}; exit 1`,
      tool.beside,
    ),
    outlive,
    ...(names ? [`exec < ${names[0]} > ${names[1]} 2> ${names[2]}`] : []),
    `echo "tool ${id} $$" 1<> ${shellQuote(pipe)}`,
    ...joins,
    ...(tool.stdout === undefined && !streams ? runAndKeep : run),
    "",
  ].join("\n");
}
