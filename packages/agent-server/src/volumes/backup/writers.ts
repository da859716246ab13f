/** Runs the backup commands in a volume's containers, and pauses its writers. */
import { addAbortListener } from "node:events";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { type BackupHook, errorMessage, isGoodResult } from "@mesolite/base";
import { type PauseWatchdog, startPauseWatchdog } from "@mesolite/containers";
import { type LocalVolume, type TransferContext, TransferError } from "../transfer-context.ts";

export interface ConsistentRead {
  readonly volumes: readonly LocalVolume[];
  readonly hooks: readonly BackupHook[];
  /** With 0, the containers are never paused. */
  readonly maxPauseMs?: number | undefined;
}

interface PauseOptions {
  /** Runs just before the pause, and shortens it. */
  readonly prepare?: () => Promise<void>;
  /** The process that saves the data, if it would do so without the agent. */
  readonly readerPid?: number | undefined;
}

const defaultMaxPauseMs = 60_000;
const resumeAttempts = 30;
const maxTimerMs = 2 ** 31 - 1;
/** A container is in one pause at a time, so that the watchdog of one transfer cannot end the pause of another. */
const pauses = new Map<string, Promise<unknown>>();

/** An `after` command also runs if its `before` command or the work has failed, because it may have to release a lock. */
export async function withHooks<T>(context: TransferContext, read: ConsistentRead, work: () => Promise<T>): Promise<T> {
  const [hook, ...hooks] = read.hooks;
  if (!hook) return work();
  let result: T;
  try {
    await runHook(context, read, hook, "before");
    result = await withHooks(context, { ...read, hooks }, work);
  } catch (error) {
    await runHook(context, read, hook, "after").catch(({ message }: Error) => context.warn(message));
    throw error;
  }
  await runHook(context, read, hook, "after");
  return result;
}

async function runHook(
  context: TransferContext,
  { volumes }: ConsistentRead,
  hook: BackupHook,
  when: "before" | "after",
): Promise<void> {
  const script = hook[when];
  if (script === undefined) return;
  const spec = context
    .users(volumes)
    .find(
      (user) =>
        user.spec.taskId === hook.taskId && user.spec.frameworkId === hook.frameworkId && user.spec.command.kind !== "none",
    )?.spec;
  if (!spec) throw new TransferError(`The command backup.${when} cannot run, because task ${hook.taskId} has stopped`, true);
  const { containerId, environment, sandboxDir } = spec;
  const probe = {
    kind: "command",
    command: { kind: "shell", value: script },
    environment,
    sandboxDir,
    keepsOutput: true,
  } as const;
  const result = await context.containerizer.runProbe(containerId, probe, hook.timeoutMs);
  if (!isGoodResult(result))
    throw new TransferError(
      `The command backup.${when} failed in task ${hook.taskId}: ${result.message ?? "see the task's log"}`,
    );
}

/** Returns how long the work in a pause may take. Without writers, a pause only delays launches, and has no limit. */
export function pauseLimitMs(context: TransferContext, { volumes, maxPauseMs = defaultMaxPauseMs }: ConsistentRead): number {
  return context.users(volumes).some(({ isWriter }) => isWriter) ? Math.min(maxPauseMs, maxTimerMs) : Infinity;
}

/** @param estimateMs undefined if the pause has reached its limit */
export function longPauseError(limitMs: number, estimateMs?: number): TransferError {
  const cause =
    estimateMs === undefined
      ? `The last changes could not be saved within a pause of ${limitMs / 1000} s`
      : `The app was not paused, because saving its last changes would take about ${Math.ceil(estimateMs / 100) / 10} s, and the limit is ${limitMs / 1000} s`;
  return new TransferError(
    `${cause}. Raise backup.maxPauseSeconds in the volume's definition, or shorten the pause with XFS: run "sudo mesolite volume-disk" on ${hostname()}`,
  );
}

/**
 * Runs `work` while no container can write to the volumes.
 * @param work must have stopped reading when it settles. Its signal is aborted when the pause reaches its limit
 */
export async function whilePaused<T>(
  context: TransferContext,
  read: ConsistentRead,
  work: (signal: AbortSignal) => Promise<T>,
  { prepare, readerPid }: PauseOptions = {},
): Promise<T> {
  const { volumes } = read;
  if (read.maxPauseMs === 0) return work(context.signal);
  let watchdog = prepare && startPauseWatchdog();
  let allowLaunches;
  try {
    await prepare?.();
    while (context.users(volumes).some(({ isStarted, isWriter }) => isWriter && !isStarted))
      await sleep(100, undefined, { signal: context.signal });
    allowLaunches = context.delayLaunches(volumes);
    const writers = context
      .users(volumes)
      .flatMap(({ isWriter, spec }) => (isWriter ? [spec.containerId] : []))
      .sort();
    if (writers.length === 0) return await work(context.signal);
    const limitMs = pauseLimitMs(context, read);
    for (let others; (others = writers.flatMap((id) => pauses.get(id) ?? [])).length > 0;) await Promise.allSettled(others);
    watchdog ??= startPauseWatchdog();
    const pause = pauseFor(context, { writers, limitMs, watchdog, readerPid }, work).finally(() => {
      for (const id of writers) pauses.delete(id);
    });
    for (const id of writers) pauses.set(id, pause);
    return await pause;
  } finally {
    watchdog?.stop();
    allowLaunches?.();
  }
}

interface Pause extends Pick<PauseOptions, "readerPid"> {
  readonly writers: readonly string[];
  readonly limitMs: number;
  readonly watchdog: PauseWatchdog;
}

async function pauseFor<T>(
  context: TransferContext,
  { writers, limitMs, watchdog, readerPid }: Pause,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { containerizer } = context;
  const deadlineMs = await watchdog.arm({
    targets: writers.flatMap((id) => containerizer.resumeTarget?.(id) ?? []),
    limitMs,
    readerPid,
  });
  context.signal.throwIfAborted();
  const limit = new AbortController();
  const tooLong = longPauseError(limitMs);
  const timer = setTimeout(() => limit.abort(tooLong), limitMs);
  const cancellation = addAbortListener(context.signal, () => limit.abort(context.signal.reason));
  const paused: string[] = [];
  try {
    for (const id of writers) {
      paused.push(id);
      await containerizer.setPaused?.(id, true).catch(({ message }: Error) => {
        throw new TransferError(`Cannot pause container ${id}: ${message}`, true);
      });
    }
    const result = await work(limit.signal);
    // After a hang, the result can arrive before the timer fires.
    if (performance.now() > deadlineMs) throw tooLong;
    return result;
  } catch (error) {
    throw limit.signal.reason === tooLong || performance.now() > deadlineMs ? tooLong : error;
  } finally {
    clearTimeout(timer);
    cancellation[Symbol.dispose]();
    await Promise.all(paused.map((id) => resume(context, id)));
  }
}

async function resume(context: TransferContext, containerId: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await context.containerizer.setPaused?.(containerId, false);
    } catch (error) {
      if (attempt === resumeAttempts)
        throw new TransferError(`Container ${containerId} stays paused until the agent restarts: ${errorMessage(error)}`);
      await sleep(1_000);
    }
  }
}
