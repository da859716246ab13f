import { execFile } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { type BackupRepository, spanText } from "@mesolite/base";
import { resticCommand, resticError, unreachableRepository } from "../restic.ts";
import { watchRepository } from "./watch-repository.ts";

export interface ResticOptions {
  readonly cacheDir?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  readonly input?: string | Uint8Array | undefined;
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

/** Returns restic's standard output. @throws ResticError */
export async function runRestic(
  repository: BackupRepository,
  args: readonly string[],
  options: ResticOptions = {},
): Promise<Buffer> {
  const { cacheDir, signal, input, timeoutMs = 600_000 } = options;
  const command = await resticCommand(repository, { cacheDir, isNew: args[0] === "init" });
  const exited = new AbortController();
  let outage: Error | undefined;
  const output = new Promise<Buffer>((resolve, reject) => {
    signal?.throwIfAborted();
    const settings = { env: command.env, encoding: "buffer", maxBuffer: maxOutputBytes } as const;
    const child = execFile("restic", [...command.args, ...args], settings, (error, stdout, stderr) => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", interrupt);
      // Older versions exit with status 0 when they are interrupted.
      if (!error && !child.killed) return resolve(stdout);
      if (outage) return reject(outage);
      const problem = resticError(repository, stderr.subarray(-65_536).toString() || (error?.message ?? ""));
      const isSilent = child.killed && problem.code === "failed";
      reject(isSilent ? unreachableRepository(repository, `no response within ${spanText(timeoutMs)}`) : problem);
    });
    const kill = (): void => {
      child.kill("SIGKILL");
      child.stderr?.destroy(); // ssh may still hold it open.
    };
    const interrupt = (): void => {
      child.kill("SIGINT");
      clearTimeout(timer);
      timer = setTimeout(kill, killDelayMs);
    };
    let timer = setTimeout(interrupt, timeoutMs);
    signal?.addEventListener("abort", interrupt);
    void watchRepository(repository, exited.signal).then((error) => (outage = error) && interrupt());
    child.stdin?.on("error", () => {}).end(input);
  });
  try {
    return await output;
  } finally {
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
