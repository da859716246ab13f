/**
 * A directory lock that needs no disk space. It is a listening socket in Linux's abstract namespace, which the kernel releases
 * when the process exits. The lock excludes only processes in the same network namespace, so it is used only while the lock file
 * cannot be written.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { realpath, stat } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { type DiskLock, errorCode, LockHeldError } from "./disk.ts";

/** How long to wait for the holder to send its pid. A suspended process never sends it, but still holds the lock. */
const pidTimeoutMs = 1_000;

/** @throws LockHeldError */
export async function takeSocketLock(dir: string): Promise<DiskLock> {
  const server = createServer((socket) => socket.on("error", () => {}).end(String(process.pid), () => socket.destroy()));
  try {
    await once(server.listen(await addressOf(dir)).unref(), "listening");
  } catch (error) {
    if (errorCode(error) !== "EADDRINUSE") throw error;
    throw new LockHeldError(`${dir}/lock`, (await socketLockHolder(dir)) ?? 0);
  }
  server.on("error", () => {}); // A failed accept does not release the lock.
  return { release: async () => void server.close() };
}

/** Returns the holder's pid, 0 when the holder does not send it, or undefined when the lock is free. */
export async function socketLockHolder(dir: string): Promise<number | undefined> {
  const socket = connect(await addressOf(dir));
  let pid: number | undefined;
  socket.on("connect", () => (pid = 0));
  socket.once("data", (data) => {
    pid = Number(data.toString()) || 0;
    socket.destroy();
  });
  socket.on("error", () => {}).setTimeout(pidTimeoutMs, () => socket.destroy());
  await new Promise((resolve) => socket.on("close", resolve));
  return pid;
}

async function addressOf(dir: string): Promise<string> {
  const identity = `${await realpath(dir)} ${(await stat(dir)).ino}`;
  return `\0mesolite-lock-${createHash("sha256").update(identity).digest("hex")}`;
}
