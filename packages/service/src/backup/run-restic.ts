import { spawn } from "node:child_process";
import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { type BackupRepository, spanText } from "@mesolite/base";
import { onLines } from "@mesolite/runtime/read-lines";
import { resticCommand, ResticError, resticError, unreachableRepository } from "../restic.ts";
import { findKey } from "./find-key.ts";
import { watchRepository } from "./watch-repository.ts";

export interface ResticOptions {
  readonly cacheDir?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  readonly input?: string | Uint8Array | undefined;
  /** Receives the lines of both outputs. */
  readonly onLine?: ((line: string) => void) | undefined;
}

export interface ResticSnapshot {
  readonly id: string;
  readonly timeMs: number;
  readonly hostname: string;
  readonly tags: readonly string[];
}

/** More than the largest cluster backup, and than the list of 200,000 snapshots. */
const maxOutputBytes = 160 * 2 ** 20;
/** The time in which an interrupted restic removes its lock. */
const killDelayMs = 5_000;
const maxErrorLength = 65_536;
/** For each location with more keys than restic tries, the IDs of the keys by passphrase. */
const keyHints = new Map<string, Map<string, string>>();

/** Returns restic's standard output. @throws ResticError */
export async function runRestic(
  repository: BackupRepository,
  args: readonly string[],
  options: ResticOptions = {},
): Promise<Buffer> {
  const { location, passphrase, environment } = repository;
  const run = (hint = ""): Promise<Buffer> =>
    runOnce({ ...repository, environment: { ...environment, RESTIC_KEY_HINT: hint } }, args, options);
  const known = keyHints.get(location)?.get(passphrase) ?? environment["RESTIC_KEY_HINT"];
  try {
    if (known || !keyHints.has(location)) return await run(known);
  } catch (error) {
    if (!(error instanceof ResticError) || error.code !== "tooManyKeys") throw error;
  }
  const hints = keyHints.get(location) ?? new Map<string, string>();
  keyHints.set(location, hints);
  const hint = await findKey(repository, options.signal).catch((error: unknown) => {
    keyHints.delete(location); // The repository may have been replaced.
    throw error;
  });
  if (hint === undefined) throw resticError(repository, "no key found");
  hints.set(passphrase, hint);
  return run(hint);
}

async function runOnce(repository: BackupRepository, args: readonly string[], options: ResticOptions): Promise<Buffer> {
  const { cacheDir, signal, input, onLine, timeoutMs = 600_000 } = options;
  signal?.throwIfAborted();
  const command = await resticCommand(repository, { cacheDir, isNew: args[0] === "init" });
  // restic gets a process group, because its ssh would keep waiting for a server that hangs.
  const child = spawn("restic", [...command.args, ...args], { env: command.env, detached: true });
  const exited = new AbortController();
  const chunks: Buffer[] = [];
  let [stderr, outputBytes] = ["", 0];
  let stopReason: Error | undefined;
  const kill = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
    } catch {
      // The whole process group has exited.
    }
  };
  const stop = (reason: Error | undefined): void => {
    if (!reason || stopReason || exited.signal.aborted) return;
    stopReason = reason;
    child.kill("SIGINT");
    clearTimeout(timer);
    timer = setTimeout(kill, killDelayMs);
  };
  const cancel = (): void => stop(new ResticError("failed", "restic was cancelled"));
  let timer = setTimeout(() => stop(unreachableRepository(repository, `no response within ${spanText(timeoutMs)}`)), timeoutMs);
  const closed = once(child.on("exit", kill), "close").catch(({ message }: Error) => (stderr = message));
  try {
    signal?.addEventListener("abort", cancel);
    if (signal?.aborted) cancel();
    void watchRepository(repository, child.pid, exited.signal).then(stop);
    child.stdout.on("data", (chunk: Buffer) => {
      if ((outputBytes += chunk.length) <= maxOutputBytes) chunks.push(chunk);
      else stop(resticError(repository, "its output is too large"));
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr = (stderr + text).slice(-maxErrorLength)));
    if (onLine) for (const output of [child.stdout, child.stderr]) onLines(output, onLine);
    child.stdin.on("error", () => {}).end(input);
    await closed;
    // Older versions exit with status 0 when they are interrupted.
    if (child.exitCode === 0 && !stopReason) return Buffer.concat(chunks);
    const problem = resticError(repository, stderr);
    throw stopReason && problem.code === "failed" ? stopReason : problem;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", cancel);
    exited.abort();
    await command.close();
  }
}

/** Returns the snapshots, newest first. It takes no lock, so it also works during a prune. */
export async function listSnapshots(repository: BackupRepository, options?: ResticOptions): Promise<ResticSnapshot[]> {
  const output = await runRestic(repository, ["snapshots", "--json", "--no-lock"], options);
  const snapshots: ResticSnapshot[] = [];
  const last = output.lastIndexOf("]");
  // The list is parsed in pieces, because it can have many megabytes.
  for (let start = output.indexOf("[") + 1; start < last;) {
    const end = output.indexOf('},{"time":', start + 2 ** 18) + 1 || last;
    const piece = JSON.parse(`[${output.toString("utf8", start, end)}]`) as {
      id: string;
      time: string;
      hostname: string;
      tags?: string[];
    }[];
    for (const { id, time, hostname, tags } of piece)
      snapshots.push({ id, timeMs: Date.parse(time) || 0, hostname, tags: tags ?? [] });
    start = end + 1;
    await setImmediate();
  }
  return snapshots.sort((a, b) => b.timeMs - a.timeMs);
}
