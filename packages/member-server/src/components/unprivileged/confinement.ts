import { chmod, chown, mkdir, stat } from "node:fs/promises";
import type { ProcessSpec } from "../process-spec.ts";
import type { Launch } from "./launcher.ts";

/** How to run one daemon without root. */
export interface Confinement extends Launch {
  readonly spec: ProcessSpec;
  /** Arguments with which the daemon's program loads its code and exits successfully. */
  readonly trialArgs: readonly string[];
}

/** Creates a directory or corrects its owner and mode. It follows a link, so no daemon may be able to replace `path`. */
export async function ensureDirectory(path: string, uid: number, gid: number, mode: number): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  const before = found?.isDirectory() ? found : await mkdir(path, { recursive: true }).then(() => stat(path));
  if (before.uid !== uid || before.gid !== gid) await chown(path, uid, gid);
  if ((before.mode & 0o7777) !== mode) await chmod(path, mode);
}
