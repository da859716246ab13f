/** Runs command checks inside Docker containers, like `docker exec`. */
import { setTimeout as sleep } from "node:timers/promises";
import { type CheckProbe, type CheckResult, isRunnable, oneLine } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";
import { commandResult, commandTimedOut } from "../probe/command-result.ts";
import { killSession } from "../process/script-runner.ts";
import type { SessionOutput } from "../sessions/session.ts";
import type { Engine } from "./engine.ts";
import { OutputFrames } from "./output-frames.ts";

/** How much of a check's output is kept. This is enough for the last few lines. */
const keptOutputBytes = 4096;
/** The timeout for killing a check's command, so that a hung engine does not delay the check result for long. */
const killTimeoutMs = 5_000;

interface ExecState {
  readonly Pid: number;
  readonly Running: boolean;
  readonly ExitCode: number | null;
}

/** @param keep receives all of the command's output as it arrives */
export async function probeByExec(
  engine: Engine,
  container: string,
  probe: Extract<CheckProbe, { kind: "command" }>,
  timeoutMs: number,
  keep?: (output: SessionOutput) => Promise<void>,
): Promise<CheckResult> {
  const { command, environment } = probe;
  if (!isRunnable(command)) return { kind: "failed", message: "a command check must specify a command" };
  const Cmd = command.kind === "shell" ? ["/bin/sh", "-c", command.value] : [command.file, ...command.argv.slice(1)];
  const Env = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  return within(timeoutMs, (signal) => execToEnd(engine, container, { Cmd, Env }, signal, keep)).then(
    ({ exitCode, output }) => commandResult(exitCode, output),
    (error: Error) =>
      error.name === "TimeoutError" ? commandTimedOut(timeoutMs) : { kind: "failed", message: oneLine(error.message) },
  );
}

interface ExecEnd {
  readonly exitCode: number;
  /** The last lines. */
  readonly output: string;
}

/** Runs a command, and kills it if `signal` aborts. @param settings fields of the engine's exec request */
export async function execToEnd(
  engine: Engine,
  container: string,
  settings: object,
  signal: AbortSignal,
  keep?: (output: SessionOutput) => Promise<void>,
): Promise<ExecEnd> {
  const created = await engine.call<{ Id: string }>({
    method: "POST",
    path: `/containers/${container}/exec`,
    body: { ...settings, AttachStdout: true, AttachStderr: true },
    signal,
  });
  const ended = new AbortController();
  try {
    return await unlessAborted(runExec(engine, created.Id, ended.signal, keep), signal);
  } finally {
    if (signal.aborted) await within(killTimeoutMs, (timeout) => killExec(engine, created.Id, timeout)).catch(() => undefined);
    ended.abort();
  }
}

/**
 * Kills a command that was started with the engine's exec API. The engine has no API for that, so this signals the command's host
 * pid.
 */
export async function killExec(engine: Engine, id: string, signal: AbortSignal): Promise<void> {
  const pid = await pidOfExec(engine, id, signal);
  if (pid !== undefined) await killSession(pid);
}

/**
 * Returns undefined if the command has ended without a pid. The engine confirms a start before it knows the pid, and has no
 * notification for that, so this asks again until `signal` aborts.
 */
export async function pidOfExec(engine: Engine, id: string, signal: AbortSignal): Promise<number | undefined> {
  for (let pauseMs = 10; ; pauseMs *= 2) {
    const { Pid, Running, ExitCode } = await engine.call<ExecState>({ method: "GET", path: `/exec/${id}/json`, signal });
    if (Pid > 0) return Pid;
    if (!Running && ExitCode !== null) return undefined;
    await sleep(Math.min(pauseMs, 200), undefined, { signal });
  }
}

async function runExec(
  engine: Engine,
  id: string,
  signal: AbortSignal,
  keep?: (output: SessionOutput) => Promise<void>,
): Promise<ExecEnd> {
  const output = await engine.stream({
    method: "POST",
    path: `/exec/${id}/start`,
    body: { Detach: false, Tty: false },
    signal,
  });
  const frames = new OutputFrames();
  let last: Buffer = Buffer.alloc(0);
  for await (const chunk of output) {
    const pieces = frames.push(chunk);
    if (keep) for (const piece of pieces) await keep(piece);
    const combined = Buffer.concat([last, ...pieces.map(({ bytes }) => bytes)]);
    last = combined.subarray(-keptOutputBytes);
  }
  // The output stream normally ends when the command exits.
  const { ExitCode, Running } = await engine.call<ExecState>({
    method: "GET",
    path: `/exec/${id}/json`,
  });
  if (ExitCode === null || Running) throw new Error("the command closed its output but is still running");
  return { exitCode: ExitCode, output: last.toString("utf8") };
}
