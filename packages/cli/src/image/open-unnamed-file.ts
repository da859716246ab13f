import { randomUUID } from "node:crypto";
import { openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Returns the descriptor of a temporary file that leaves nothing behind, even if the process is killed. */
export function openUnnamedFile(): number {
  const path = join(tmpdir(), `mesolite-${randomUUID()}`);
  const fd = openSync(path, "wx+", 0o600);
  rmSync(path);
  return fd;
}
