/** Short jobs on the contents of a volume. Programs do them, so that millions of files cost the agent neither time nor memory. */
import { opendir } from "node:fs/promises";
import { oneLine } from "@mesolite/base";
import { diskFullError } from "./free-space.ts";
import { type ConfinedCommand, type ConfinedExit, runConfined, runUnconfined, volumeMount, volumeName } from "./run-confined.ts";
import { TransferError } from "./transfer-context.ts";

export function isDiskFull({ stderr }: ConfinedExit): boolean {
  return /No space left on device|Disk quota exceeded|Wrote only \d+ of/i.test(stderr);
}

/** @param action completes the sentence "Cannot ..." */
export function exitError(action: string, exit: ConfinedExit, isRetryable = false): TransferError {
  if (isDiskFull(exit)) return diskFullError();
  const lines = exit.stderr
    .replaceAll(`${volumeMount}/`, "")
    .split("\n")
    .slice(0, isRetryable ? 1 : 3)
    .join("; ");
  const cause = lines || (exit.code === undefined ? "the program was killed" : `exit code ${exit.code}`);
  return new TransferError(`Cannot ${action}: ${oneLine(cause, 500)}`, isRetryable);
}

/** Runs a shell script in the volume's directory, and returns the start of its output. */
export async function runScript(
  action: string,
  script: string,
  path: string,
  signal: AbortSignal,
  others: ConfinedCommand["volumes"] = [],
): Promise<string> {
  const volumes = [{ name: volumeName, path, isWritable: true }, ...others];
  const { child, exited } = runConfined({ program: "sh", args: ["-ec", `cd ${volumeMount}\n${script}`], volumes, signal });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output = (output + text).slice(0, 4096)));
  const exit = await exited;
  if (exit.code !== 0) throw exitError(action, exit);
  return output;
}

/** Makes the volume's contents durable. */
export async function syncVolume(path: string, signal: AbortSignal): Promise<void> {
  const exit = await runUnconfined("sync", ["-f", path], signal).exited;
  if (exit.code !== 0) throw exitError("write the volume to its disk", exit);
}

export async function emptyVolume(path: string, signal: AbortSignal): Promise<void> {
  const script = "find . -type d ! -writable -exec chmod u+rwx {} ';'; find . -mindepth 1 -delete";
  if (!(await isEmptyVolume(path))) await runScript("empty the new volume", script, path, signal);
}

/** Ignores what a new volume contains if it is a whole disk. */
export async function isEmptyVolume(path: string): Promise<boolean> {
  for await (const { name } of await opendir(path)) if (name !== "lost+found" && !name.startsWith(".destroyed-")) return false;
  return true;
}
