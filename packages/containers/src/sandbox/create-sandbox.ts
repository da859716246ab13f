/** The directory a task runs in, and its two log files. */
import { chmodSync, chownSync, closeSync, constants, fchownSync, mkdirSync, openSync } from "node:fs";
import { mkdir, open } from "node:fs/promises";
import { dirname, isAbsolute, join, normalize } from "node:path";
import type { SystemUser } from "../process/system-user.ts";
import { linkLatest } from "./latest-links.ts";
import { makeEntry } from "./make-entry.ts";

export interface Sandbox {
  readonly directory: string;
  readonly stdout: string;
  readonly stderr: string;
}

/** Others may enter but not list, as in Mesos: a sandbox may hold credentials. */
const sandboxMode = 0o750;

/** Creates the directory, owned by `user`, and its parents. An existing sandbox is kept. */
export async function createSandbox(directory: string, user: SystemUser | undefined): Promise<Sandbox> {
  await makeDirectories(directory);
  // Microseconds of the kernel's, where a promise takes as long as the other directories together.
  chmodSync(directory, sandboxMode);
  if (user) chownSync(directory, user.uid, user.gid);
  await linkLatest(directory);
  return { directory, stdout: join(directory, "stdout"), stderr: join(directory, "stderr") };
}

/** A new executor lacks just these three. `recursive` would try the innermost first and come back to it. */
async function makeDirectories(sandbox: string): Promise<void> {
  const runs = dirname(sandbox);
  try {
    for (const directory of [dirname(runs), runs, sandbox])
      await makeEntry(
        () => mkdirSync(directory),
        () => mkdir(directory),
      );
  } catch {
    await mkdir(sandbox, { recursive: true });
  }
}

/** Creates the log files, owned by `user`, unless they exist. @throws ELOOP when one is a link: what is written there would land elsewhere. */
export async function openLogs(sandbox: Sandbox, user: SystemUser | undefined): Promise<void> {
  const flags = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  for (const path of [sandbox.stdout, sandbox.stderr]) {
    const create = (): void => {
      const fd = openSync(path, flags, 0o644);
      try {
        if (user) fchownSync(fd, user.uid, user.gid);
      } finally {
        closeSync(fd);
      }
    };
    // When creating is slow, another thread does it, and only the quick second open happens here.
    await makeEntry(create, async () => (await open(path, flags, 0o644)).close().then(create));
  }
}

/** Where a relative path of a task lies in its sandbox; undefined for absolute paths and those that lead outside. */
export function insideSandbox(directory: string, path: string): string | undefined {
  const inside = normalize(path);
  if (path === "" || path.includes("\0") || isAbsolute(path) || inside === ".." || inside.startsWith("../")) return undefined;
  return join(directory, inside);
}
