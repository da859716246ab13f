import { existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import type { AgentEffect } from "@mesolite/agent";
import { restrictVolume } from "@mesolite/containers";

type Steps = Extract<AgentEffect, { kind: "arrangeVolumes" }>["steps"];

/**
 * Makes directories of new volumes, and moves those of destroyed ones out of the way. At once, for a task on the volume may be the next thing
 * that is asked for. A step that was done before a crash is done again without harm.
 * @returns the ids of what is done, and a sentence for each step that failed
 */
export function arrangeVolumes(
  steps: Steps,
  rename: typeof renameSync = renameSync,
): { readonly done: readonly string[]; readonly problems: readonly string[] } {
  const done: string[] = [];
  const problems: string[] = [];
  for (const step of steps) {
    try {
      if (step.kind === "make") makeVolume(step.path);
      else moveAway(step, rename);
      done.push(step.id);
    } catch (error) {
      problems.push((error as Error).message);
    }
  }
  return { done, problems };
}

function makeVolume(path: string): void {
  mkdirSync(path, { recursive: true });
  restrictVolume(path);
}

/** Where `to` exists the step was done before, and at `path` may be a newer volume of the same name by now. */
function moveAway({ path, to, isMount }: Extract<Steps[number], { kind: "remove" }>, rename: typeof renameSync): void {
  if (existsSync(to)) return;
  mkdirSync(dirname(to), { recursive: true });
  if (!isMount && existsSync(path)) return rename(path, to);
  const names = existsSync(path) ? readdirSync(path).filter((name) => !name.startsWith(".destroyed-")) : [];
  const part = `${to}.part`; // Only a whole one has its name.
  mkdirSync(part, { recursive: true });
  for (const name of names) rename(join(path, name), join(part, name));
  rename(part, to);
}
