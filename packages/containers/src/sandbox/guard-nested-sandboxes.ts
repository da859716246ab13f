import { chmodSync, chownSync, lstatSync, mkdirSync, statSync } from "node:fs";
import { err, ok, type Result } from "@mesolite/base";

/** The user keeps write access through its group, but the sticky bit protects root's entries. */
export const guardedMode = 0o1770;

/**
 * Stops a running container from replacing the `containers` directory of its sandbox. The agent creates nested sandboxes there and
 * hands them to the container's user, so a symbolic link would give that user any directory of the machine.
 */
export function guardNestedSandboxes(parentSandbox: string): Result<void> {
  if (process.getuid?.() !== 0) return ok(undefined);
  if (statSync(parentSandbox).uid !== 0) {
    chownSync(parentSandbox, 0, -1);
    chmodSync(parentSandbox, guardedMode);
  }
  const path = `${parentSandbox}/containers`;
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (!found) mkdirSync(path, 0o755);
  else if (!found.isDirectory() || found.uid !== 0 || (found.mode & 0o022) !== 0)
    return err("the name 'containers' in the parent's sandbox is reserved for the agent; remove or rename that entry");
  return ok(undefined);
}
