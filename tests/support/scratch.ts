import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates a temporary directory, and returns it with a function that removes it. */
export function scratchDir(name: string): { path: string; remove: () => void } {
  const path = mkdtempSync(join(tmpdir(), `mesolite-${name}-`));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}

/**
 * The kernel assigns ephemeral ports from 32768 up, so another test could take such a port before a daemon listens on it.
 * Instead, each worker has its own range of 100 lower ports. Concurrent test runs usually get different ranges.
 */
const firstPort = 20_000;
const portsEach = 100;
const worker = (process.ppid % 11) * 10 + (Number(process.env["VITEST_POOL_ID"] ?? 0) % 10);
let taken = 0;

/** Returns distinct ports that are free on 127.0.0.1. */
export async function freePorts(count: number): Promise<number[]> {
  const found: number[] = [];
  for (let tries = 0; found.length < count; tries++) {
    if (tries === portsEach) throw new Error(`needed ${count} free ports, but found only ${found.length}`);
    const port = firstPort + worker * portsEach + (taken++ % portsEach);
    if (await isFree(port)) found.push(port);
  }
  return found;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.on("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
