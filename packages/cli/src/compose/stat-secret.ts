import { statSync } from "node:fs";
import type { AppVolume } from "@mesolite/api";

/** Returns the mode and owner that a local container would see. Only on Linux do they limit who reads the file. */
export function statSecret(path: string): AppVolume["secretFile"] {
  const stats = process.platform === "linux" ? statSync(path, { throwIfNoEntry: false }) : undefined;
  if (!stats?.isFile()) return undefined;
  const { mode, uid, gid } = stats;
  // Any other owner was chosen for the container.
  const followsUser = [0, process.getuid?.()].includes(uid) && [0, process.getgid?.()].includes(gid);
  return { mode: mode & 0o777, uid, gid, followsUser };
}
