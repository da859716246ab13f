import type { AgentState, GcEntry, SandboxSummary } from "../state/agent-state.ts";
import { sandboxOf, type SandboxOwner } from "../state/sandbox-path.ts";
import { log, put, setTimer, type Turn } from "../state/turn.ts";
import { encodeRecord } from "../store/record-codec.ts";
import { completedKey } from "../store/store-keys.ts";
import { executorDirectoryOf } from "./sandbox-summary.ts";

/**
 * The maximum number of retained sandboxes, regardless of age. It keeps hundreds of short tasks per second from exhausting the
 * agent's resources.
 */
const maxSandboxes = 50_000;
/** The maximum number of sandbox removals that run concurrently. When one finishes, the next one starts. */
const maxConcurrentRemovals = 64;

/**
 * Returns the maximum age of a sandbox: `gcDelayMs * max(0, 1 - headroom - usage)`. The fuller the disk, the sooner sandboxes are
 * removed.
 * @param usage the used fraction of the disk, from 0 to 1
 * @param margin the age starts to fall when only this fraction of the disk is left above the headroom
 */
export function maxAgeMs(gcDelayMs: number, headroom: number, usage: number, margin = 1): number {
  return gcDelayMs * Math.min(1, Math.max(0, 1 - headroom - usage) / margin);
}

/**
 * Returns the sandboxes that are expired at the given disk usage, oldest first. The agent server uses this list to free disk
 * space while the store cannot commit.
 */
export function expiredSandboxes({ config, gc }: AgentState, usage: number, nowMs: number): readonly string[] {
  const oldestMs = nowMs - maxAgeMs(config.gcDelayMs, config.gcDiskHeadroom, usage, config.gcDiskMargin);
  return [...gc.values()].filter((entry) => entry.completedAtMs <= oldestMs).map((entry) => entry.path);
}

export function armDiskWatch(turn: Turn): void {
  setTimer(turn, "diskWatch", turn.nowMs + turn.state.config.diskWatchIntervalMs, { kind: "diskWatchDue" });
}

export function onDiskWatchDue(turn: Turn): void {
  turn.effects.push({ kind: "measureDisk" });
  armDiskWatch(turn);
}

export function onDiskUsage(turn: Turn, fraction: number): void {
  const { config } = turn.state;
  const ageMs = maxAgeMs(config.gcDelayMs, config.gcDiskHeadroom, Math.min(Math.max(fraction, 0), 1), config.gcDiskMargin);
  turn.state.gcMaxAgeMs = ageMs;
  log(
    turn,
    "info",
    `Disk usage is ${(fraction * 100).toFixed(2)}%: sandboxes are kept for at most ${(ageMs / 86_400_000).toFixed(3)} days`,
  );
  removeOlderThan(turn, turn.nowMs - ageMs);
}

function removeOlderThan(turn: Turn, completedBeforeMs: number): void {
  let inProgress = 0;
  for (const entry of turn.state.gc.values()) {
    // The map is sorted by completion time, so all later entries are newer.
    if (entry.completedAtMs > completedBeforeMs || inProgress >= maxConcurrentRemovals) break;
    if (!entry.removing && !isDue(turn, entry)) continue;
    inProgress++;
    if (!entry.removing) remove(turn, entry);
  }
}

function isDue({ nowMs }: Turn, { retryAtMs }: GcEntry): boolean {
  return retryAtMs === undefined || retryAtMs <= nowMs;
}

function remove(turn: Turn, entry: GcEntry): void {
  turn.state.gc.set(entry.path, { ...entry, removing: true });
  turn.effects.push({ kind: "removePath", path: entry.path });
}

/** The stored header of a completed executor. It is kept as long as the sandbox exists. */
export interface CompletedHeader {
  readonly executorId: string;
  readonly containerId: string;
  readonly path: string;
  readonly completedAtMs: number;
  readonly summary?: SandboxSummary | undefined;
}

/** Schedules the sandbox of a completed executor for GC, and stores `details` so that the API can still show the executor. */
export function scheduleSandboxGc(
  turn: Turn,
  owner: SandboxOwner,
  { completedAtMs, summary }: Pick<GcEntry, "completedAtMs" | "summary">,
  details: Uint8Array,
): void {
  const { executorId, containerId, frameworkId } = owner;
  const path = sandboxOf(owner, turn.state.config.workDir);
  const key = completedKey(frameworkId, containerId);
  const header: CompletedHeader = { executorId, containerId, path, completedAtMs, summary };
  put(turn, key, encodeRecord(header, details));
  if (turn.state.gc.has(path)) return;
  turn.state.gc.set(path, { path, completedAtMs, key, removing: false, summary });
  turn.state.newestSandboxes.set(executorDirectoryOf(path), path);
}

/** Removes the oldest sandbox if there are too many. */
export function evictOldest(turn: Turn): void {
  if (turn.state.gc.size <= maxSandboxes) return;
  for (const oldest of turn.state.gc.values()) {
    if (!oldest.removing && isDue(turn, oldest)) return remove(turn, oldest);
  }
}

export function onPathRemoved(turn: Turn, path: string, error: string | undefined): void {
  const { state } = turn;
  const entry = state.gc.get(path);
  if (!entry) return;
  if (error === undefined) {
    state.counters.gcSucceeded++;
    forget(turn, entry);
  } else onRemovalFailed(turn, entry, error);
  removeOlderThan(turn, turn.nowMs - state.gcMaxAgeMs);
}

/** Handles a failed sandbox removal by scheduling a retry for the next disk check. Nothing else would remove the sandbox. */
function onRemovalFailed(turn: Turn, entry: GcEntry, error: string): void {
  const { state } = turn;
  state.counters.gcFailed++;
  if (entry.retryAtMs === undefined) log(turn, "warn", `Could not remove the sandbox ${entry.path} yet: ${error}`);
  if (state.gc.size > maxSandboxes) return forget(turn, entry);
  state.gc.set(entry.path, { ...entry, removing: false, retryAtMs: turn.nowMs + state.config.diskWatchIntervalMs });
}

function forget(turn: Turn, entry: GcEntry): void {
  const { gc, newestSandboxes } = turn.state;
  const directory = executorDirectoryOf(entry.path);
  gc.delete(entry.path);
  if (newestSandboxes.get(directory) === entry.path) newestSandboxes.delete(directory);
  if (entry.key !== undefined) put(turn, entry.key, undefined);
}
