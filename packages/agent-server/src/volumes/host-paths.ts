/** Checks the machine's own directories before a task writes to them, and before they are saved or restored. */
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { stat } from "node:fs/promises";
import { hostname } from "node:os";
import { basename, dirname, join } from "node:path";
import { createHash } from "node:crypto";
import type { ContainerVolume, HostPathQuery } from "@mesolite/base";
import { mountPointOf } from "../work-dir/remove-sandbox.ts";
import { TransferError } from "./transfer-context.ts";
import { isEmptyVolume } from "./volume-scripts.ts";

export function isBelow(path: string, directory: string): boolean {
  return join(path, "/").startsWith(join(directory, "/"));
}

export function mountPoints(): readonly string[] {
  return readFileSync("/proc/self/mountinfo", "utf8").trim().split("\n").map(mountPointOf);
}

/** The progress of a path's restore is in this file. With the suffix `.partial`, it marks a directory that must not be used. */
export function restoreMarker(workDir: string, path: string): string {
  return `${workDir}/host-restores/${createHash("sha256").update(path).digest("hex").slice(0, 32)}`;
}

/** Returns why a task would not find its data at a path. */
export function hostPathProblem(workDir: string, path: string): string | undefined {
  const directory = dirname(restoreMarker(workDir, path));
  const marker = (existsSync(directory) ? readdirSync(directory) : [])
    .map((name) => join(directory, name))
    .find((file) => file.endsWith(".partial") && isBelow(path, readFileSync(file, "utf8")));
  return marker === undefined
    ? unmountedDisk(path)
    : `The restore of ${path} has not finished. Restore it again, or delete ${marker} to use it as it is`;
}

export function missingHostPath({ hostPath = "", mustExist }: ContainerVolume): string | undefined {
  if (!mustExist || existsSync(hostPath)) return undefined;
  return `The host path ${hostPath} does not exist on ${hostname()}, and the definition does not let Docker create it. Mount its disk, or create it`;
}

/** A machine boots without an optional disk or a network file system, and the data would then land below its mount point. */
export function unmountedDisk(path: string, fstab = "/etc/fstab"): string | undefined {
  for (const line of existsSync(fstab) ? readFileSync(fstab, "utf8").split("\n") : []) {
    const [device = "", escaped = "", type = "", options = ""] = line.trim().split(/\s+/);
    const point = escaped.replaceAll("\\040", " ");
    const isOptional = /\b(nofail|_netdev|nfs4?|cifs)\b/.test(`${type},${options}`) && !/\bnoauto\b/.test(options);
    if (device.startsWith("#") || !point.startsWith("/") || !isOptional || !isBelow(path, point)) continue;
    // The link is resolved last, because a network file system may hang.
    const isMounted = (at: string): boolean => mountPoints().some((one) => join(one, "/") === join(at, "/"));
    if (!isMounted(point) && !isMounted(resolved(point)))
      return `The disk of ${path} is not mounted. Run "mount ${point}", or remove it from ${fstab}`;
  }
  return undefined;
}

/** Resolves the links in the part of a path that exists. */
function resolved(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(resolved(dirname(path)), basename(path));
}

/** @throws TransferError unless the path is absent, or is a directory that can be saved and replaced as a whole */
export function requirePlainDirectory(workDir: string, path: string): void {
  const inner = mountPoints().find((point) => point !== path && isBelow(point, path));
  const problem = [
    unmountedDisk(path),
    resolved(path) !== path && `It has a symbolic link. Mount ${resolved(path)} instead`,
    lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === false && "It is not a directory. Mount a directory instead",
    (isBelow(workDir, path) || isBelow(path, workDir)) && "It overlaps the agent's work directory",
    inner !== undefined && `Another file system is mounted at ${inner}. Mount each of them separately`,
  ].find(Boolean);
  if (problem) throw new TransferError(`Cannot save or restore ${path} on ${hostname()}. ${problem}`);
}

/** An empty directory counts only on the machine that the earlier agent ran on, which still has its sandboxes. */
export async function hasHostData(workDir: string, { path, agentId }: HostPathQuery): Promise<boolean> {
  const isSameMachine = existsSync(join(workDir, "slaves", agentId));
  if (!path.startsWith("/")) return isSameMachine;
  const found = hostPathProblem(workDir, path) === undefined ? await stat(path).catch(() => undefined) : undefined;
  if (!found) return false;
  return isSameMachine || (found.isDirectory() ? !(await isEmptyVolume(path).catch(() => true)) : found.size > 0);
}
