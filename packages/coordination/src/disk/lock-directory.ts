import { randomUUID } from "node:crypto";
import { type FileHandle, link, open, readdir, readFile, readlink, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { isOutOfSpace } from "@mesolite/base";
import { type DiskLock, errorCode, LockHeldError } from "./disk.ts";
import { socketLockHolder, takeSocketLock } from "./socket-lock.ts";

/**
 * The age at which a takeover marker counts as stale. Taking over a lock takes microseconds, so an older marker was left by a
 * process that crashed.
 */
const takeoverStaleMs = 10_000;

export interface LockTiming {
  /** The interval at which the holder updates the lock file's modification time. */
  readonly touchMs: number;
  /** A holder whose pid cannot be checked is considered dead if it has not touched the lock file for this long. */
  readonly silentMs: number;
}

/** `silentMs` is five times `touchMs`, so that a holder on a busy machine does not lose its lock. */
const defaultTiming: LockTiming = { touchMs: 2_000, silentMs: 10_000 };

/**
 * Locks a directory with a lock file or, if the disk is full, with a socket lock. In both cases the process first takes its own
 * kind of lock and then checks the other kind, so two processes cannot both succeed.
 */
export async function lockDirectory(dir: string, timing = defaultTiming): Promise<DiskLock> {
  let lock: DiskLock;
  try {
    lock = await takeFileLock(dir, timing);
  } catch (error) {
    if (isOutOfSpace(error)) return lockOnFullDisk(dir, timing);
    throw error;
  }
  const holder = await socketLockHolder(dir);
  if (holder === undefined) return lock;
  await lock.release();
  throw new LockHeldError(join(dir, "lock"), holder);
}

/**
 * Takes the socket lock, and also creates the lock file as soon as the disk has space for it. The lock file is still needed
 * because processes in other containers cannot see the socket lock.
 */
async function lockOnFullDisk(dir: string, timing: LockTiming): Promise<DiskLock> {
  const socket = await takeSocketLock(dir);
  try {
    await deadHolder(join(dir, "lock"), timing);
  } catch (error) {
    await socket.release();
    throw error;
  }
  let file = Promise.resolve<DiskLock | undefined>(undefined);
  const retry = setInterval(() => {
    file = file.then((taken) => taken ?? takeFileLock(dir, timing).catch(() => undefined));
  }, timing.touchMs).unref();
  return {
    release: async () => {
      clearInterval(retry);
      await (await file)?.release();
      await socket.release();
    },
  };
}

/**
 * Creates a lock file that identifies its holder by pid and start time, because Node has no flock. A crash needs no manual
 * cleanup: the lock is taken over if the holder has exited or its pid has been reused. Without /proc, a reused pid cannot be
 * detected, and the lock is assumed to be held.
 *
 * The pid of a holder in another container cannot be checked. In that case this process watches the file until the holder touches
 * it or the timeout expires.
 */
async function takeFileLock(dir: string, timing: LockTiming): Promise<DiskLock> {
  const path = join(dir, "lock");
  const mine = `${process.pid} ${(await startTime(process.pid)) ?? "?"} ${randomUUID()} ${(await pidNamespace()) ?? "?"}\n`;
  const draft = join(dir, `lock.${randomUUID()}`);
  const file = await open(draft, "wx", 0o600);
  let taken = false;
  try {
    await file.writeFile(mine);
    for (let attempt = 0; attempt < 20 && !taken; attempt++) {
      taken = await linkIfFree(draft, path);
      if (!taken) await removeDead(dir, path, timing);
    }
    if (!taken) throw new Error(`cannot acquire the lock ${path}: other processes keep acquiring it first`);
  } finally {
    await rm(draft, { force: true });
    if (!taken) await file.close();
  }
  return hold(path, mine, file, timing);
}

/** @param file the open lock file, which stays valid even if its path is replaced */
function hold(path: string, mine: string, file: FileHandle, { touchMs }: LockTiming): DiskLock {
  const touch = async (): Promise<void> => {
    const now = new Date();
    await file.utimes(now, now).catch(() => {}); // Retried at the next interval.
  };
  const touching = setInterval(() => void touch(), touchMs);
  touching.unref();
  return {
    release: async () => {
      clearInterval(touching);
      await file.close();
      await releaseLock(path, mine);
    },
  };
}

async function removeDead(dir: string, path: string, timing: LockTiming): Promise<void> {
  const holder = await deadHolder(path, timing);
  if (holder) await removeStale(dir, path, holder);
}

/**
 * @returns undefined if there is no lock file
 * @throws LockHeldError if the holder is alive
 */
async function deadHolder(path: string, timing: LockTiming): Promise<Holder | undefined> {
  const holder = await readHolder(path);
  if (!holder) return undefined;
  const isHeld = (await isElsewhere(holder)) ? await isTouched(path, timing) : await isAlive(holder, path);
  if (isHeld) throw new LockHeldError(path, holder.pid);
  return holder;
}

/** link() creates the lock file together with its content, so no process can read a half-written lock. */
async function linkIfFree(draft: string, path: string): Promise<boolean> {
  try {
    await link(draft, path);
    return true;
  } catch (error) {
    if (errorCode(error) === "EEXIST") return false;
    throw error;
  }
}

async function releaseLock(path: string, mine: string): Promise<void> {
  const current = await readFile(path, "utf8").catch(() => undefined);
  if (current === mine) await rm(path, { force: true });
}

/**
 * Removes a stale lock. Only one process at a time may do this, and that process rereads the lock first. Otherwise it could
 * remove a lock that another process has just acquired.
 */
async function removeStale(dir: string, path: string, dead: Holder): Promise<void> {
  const marker = join(dir, "lock.takeover");
  try {
    await (await open(marker, "wx", 0o600)).close();
  } catch (error) {
    if (errorCode(error) !== "EEXIST") throw error;
    const age = Date.now() - ((await stat(marker).catch(() => undefined))?.mtimeMs ?? Date.now());
    if (age > takeoverStaleMs) await rm(marker, { force: true });
    await pause(20);
    return;
  }
  try {
    if ((await readHolder(path))?.text === dead.text) await rm(path, { force: true });
  } finally {
    await rm(marker, { force: true });
  }
}

interface Holder {
  /** The full content of the lock file, which is unique for each acquisition. */
  readonly text: string;
  readonly pid: number;
  readonly startTime: string;
  readonly namespace: string | undefined;
}

async function readHolder(path: string): Promise<Holder | undefined> {
  const text = await readFile(path, "utf8").catch((error: unknown) => {
    if (errorCode(error) === "ENOENT") return undefined;
    throw error;
  });
  if (text === undefined) return undefined;
  const [pid = "", started = "", , namespace] = text.trim().split(" ");
  // A malformed lock file (such as an empty file after a power loss) gets pid 0, which is always treated as dead.
  return { text, pid: /^\d+$/.test(pid) ? Number(pid) : 0, startTime: started, namespace };
}

/**
 * Whether the holder runs in another container, which has its own pid namespace. A holder from before the last reboot does not
 * count.
 */
async function isElsewhere({ startTime: theirs, namespace = "?" }: Holder): Promise<boolean> {
  const ours = await pidNamespace();
  if (ours === undefined || namespace === "?" || namespace === ours) return false;
  return theirs.split(":")[0] === (await startTime(process.pid))?.split(":")[0];
}

/**
 * Watches the lock file and returns whether its modification time changes before the timeout. The modification time is not compared
 * with the local clock, because a remote file system may use a different clock.
 */
async function isTouched(path: string, { touchMs, silentMs }: LockTiming): Promise<boolean> {
  const touchedMs = async (): Promise<number | undefined> => (await stat(path).catch(() => undefined))?.mtimeMs;
  const first = await touchedMs();
  const deadlineMs = performance.now() + silentMs;
  while (performance.now() < deadlineMs) {
    await pause(touchMs / 4);
    const now = await touchedMs();
    if (now === undefined) return false; // The lock was released.
    if (now !== first) return true;
  }
  return false;
}

/** Returns the pid namespace, such as `pid:[4026531836]`, which identifies a container. Undefined without /proc. */
async function pidNamespace(): Promise<string | undefined> {
  return readlink("/proc/self/ns/pid").catch(() => undefined);
}

async function isAlive(holder: Holder, path: string): Promise<boolean> {
  if (holder.pid === 0) return false;
  try {
    process.kill(holder.pid, 0);
  } catch (error) {
    if (errorCode(error) === "ESRCH") return false;
  }
  const started = await startTime(holder.pid);
  if (started === undefined || holder.startTime === "?") return true;
  return started === holder.startTime && (holder.pid !== process.pid || (await isOpenHere(path)));
}

/**
 * Whether a thread of this process holds the lock. A holder keeps the lock file open, and Node closes a thread's files when the
 * thread exits, so this function looks for an open file descriptor. Returns true if /proc is unavailable.
 */
async function isOpenHere(path: string): Promise<boolean> {
  const lock = await stat(path).catch(() => undefined);
  const descriptors = await readdir("/proc/self/fd").catch(() => undefined);
  if (!lock || !descriptors) return lock !== undefined;
  for (const descriptor of descriptors) {
    const file = await stat(`/proc/self/fd/${descriptor}`).catch(() => undefined); // The descriptor may have been closed since the listing.
    if (file?.ino === lock.ino && file.dev === lock.dev) return true;
  }
  return false;
}

/** Returns the boot ID and the start time in clock ticks since boot, or undefined without /proc. */
async function startTime(pid: number): Promise<string | undefined> {
  try {
    const text = await readFile(`/proc/${pid}/stat`, "utf8");
    // The command name in parentheses may contain anything: count fields after the last ")". Start time is field 22.
    const ticks = text.slice(text.lastIndexOf(")") + 2).split(" ")[19];
    const boot = await readFile("/proc/sys/kernel/random/boot_id", "utf8");
    return `${boot.trim()}:${ticks}`;
  } catch {
    return undefined;
  }
}
