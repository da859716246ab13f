import { existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import type { AgentEffect } from "@mesolite/agent";
import { errorMessage } from "@mesolite/base/error-message";
import { restrictVolume } from "@mesolite/containers";
import type { ExtraDisks } from "./extra-disks.ts";

type Steps = Extract<AgentEffect, { kind: "arrangeVolumes" }>["steps"];

/**
 * Creates the directories of new volumes and moves the directories of destroyed volumes aside. This is synchronous, because the
 * next effect may launch a task on a new volume. Each step is idempotent, so it can be repeated after a crash.
 * @returns the IDs of the completed steps, and an error message for each failed step
 */
export function arrangeVolumes(
  steps: Steps,
  { disks, rename = renameSync }: { readonly disks?: ExtraDisks; readonly rename?: typeof renameSync } = {},
): { readonly done: readonly string[]; readonly problems: readonly string[] } {
  const done: string[] = [];
  const problems: string[] = [];
  for (const step of steps) {
    try {
      disks?.checkChange(step.path);
      if (step.kind === "make") makeVolume(step.path);
      else moveAway(step, rename);
      done.push(step.id);
    } catch (error) {
      problems.push(errorMessage(error));
    }
  }
  return { done, problems };
}

function makeVolume(path: string): void {
  mkdirSync(path, { recursive: true });
  restrictVolume(path);
}

/** If `to` exists, the step has already been performed, and `path` may now hold a newer volume with the same name. */
function moveAway({ path, to, isMount }: Extract<Steps[number], { kind: "remove" }>, rename: typeof renameSync): void {
  if (existsSync(to)) return;
  mkdirSync(dirname(to), { recursive: true });
  if (!isMount && existsSync(path)) return rename(path, to);
  const names = existsSync(path) ? readdirSync(path).filter((name) => !name.startsWith(".destroyed-")) : [];
  const part = `${to}.part`; // Renamed to `to` only when the move is complete.
  mkdirSync(part, { recursive: true });
  for (const name of names) rename(join(path, name), join(part, name));
  rename(part, to);
}
