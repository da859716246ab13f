/** The processes that are no longer supervised, and that serve until a successor has their ports and their clients have left. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { ComponentName } from "@mesolite/api";
import type { Layout } from "../machine/layout.ts";
import { runningPid, stopRecorded, writePidFile } from "./pid-file.ts";

export function recordRetired(layout: Layout, name: ComponentName, pid: number): void {
  for (const path of pidFilesOf(layout, name)) if (runningPid(path) === undefined) rmSync(path, { force: true });
  writePidFile(join(layout.run, `${name}.retired.${pid}`), pid);
}

/** Whether the daemon's PID file names a retired process. */
export function isRetired(layout: Layout, name: ComponentName): boolean {
  const pid = runningPid(layout.pidFile(name));
  return pid !== undefined && pidFilesOf(layout, name).some((path) => runningPid(path) === pid);
}

export async function stopRetired(layout: Layout, name: ComponentName): Promise<void> {
  await Promise.all(pidFilesOf(layout, name).map((path) => stopRecorded(path)));
}

function pidFilesOf({ run }: Layout, name: ComponentName): string[] {
  const files = existsSync(run) ? readdirSync(run) : [];
  return files.filter((file) => file.startsWith(`${name}.retired.`)).map((file) => join(run, file));
}
