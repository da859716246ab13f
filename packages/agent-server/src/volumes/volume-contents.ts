import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { replaceFile } from "@mesolite/runtime/replace-file";
import { runUnconfined } from "./run-confined.ts";
import type { LocalVolume } from "./transfer-context.ts";
import type { VolumeGuard } from "./volume-guard.ts";
import { isEmptyVolume } from "./volume-scripts.ts";

type Verdict = "diverged" | "unchanged";

/** The paths whose files are being compared with the time of their replacement. */
const searching = new Set<string>();

/** Returns, by path, what Marathon needs to know about a copy whose operation it has lost. An idle volume with a task's data is omitted. */
export async function volumeContents(guard: VolumeGuard, volumes: readonly LocalVolume[]): Promise<ReadonlyMap<string, string>> {
  const contents = new Map<string, "partial" | "unused" | "mounted" | "outdated" | Verdict>();
  for (const volume of volumes) {
    const isEmpty = guard.diskProblem(volume) === undefined && (await isEmptyVolume(volume.path).catch(() => true));
    const marker = guard.stateDir(volume);
    if (existsSync(`${marker}.filling`)) contents.set(volume.path, "partial");
    else if (existsSync(`${marker}.outdated`)) contents.set(volume.path, (await verdictOf(guard, volume)) ?? "outdated");
    else if (guard.users([volume]).length > 0) contents.set(volume.path, "mounted");
    else if (isEmpty || existsSync(`${marker}.filled`)) contents.set(volume.path, "unused");
  }
  return contents;
}

/**
 * Whether an old copy was written after its replacement. Its marker has that time, and later the verdict. The search may take
 * minutes, so a later report has its result.
 */
async function verdictOf(guard: VolumeGuard, volume: LocalVolume): Promise<Verdict | undefined> {
  const [{ path }, marker] = [volume, `${guard.stateDir(volume)}.outdated`];
  const text = await readFile(marker, "utf8").catch(() => "");
  if (text === "diverged" || text === "unchanged") return text;
  if (text === "" || searching.has(path) || guard.users([volume]).length > 0 || guard.diskProblem(volume)) return undefined;
  const search = async (): Promise<void> => {
    const since = `@${Number(text) / 1000}`;
    const { child, exited } = runUnconfined(
      "find",
      ["-H", path, "-newermt", since, "-newerct", since, "-print", "-quit"],
      new AbortController().signal,
    );
    const [found, { code }] = await Promise.all([child.stdout.toArray(), exited]);
    if (found.length > 0 || code === 0)
      await replaceFile(marker, found.length > 0 ? "diverged" : "unchanged", { durability: "full" });
  };
  searching.add(path);
  // After a failure, the next report tries again.
  void search()
    .catch(() => {})
    .finally(() => searching.delete(path));
  return undefined;
}
