// Draws, prints and shortens sequences of steps. Each step has its own seed, so it makes the same choices without the others.
import { Random } from "./random.ts";

export interface Step {
  readonly action: string;
  readonly seed: number;
}

/** An infinite sequence. Each batch has every action once, in random order. */
export function* drawSteps(actions: readonly string[], seed: number): Generator<Step, never> {
  const random = new Random(seed);
  for (;;) for (const action of random.shuffled(actions)) yield { action, seed: random.below(100_000) };
}

export function formatSteps(steps: readonly Step[]): string {
  return steps.map(({ action, seed }) => `${action}:${seed}`).join();
}

/** @param actions the actions that may follow each first one */
export function parseSteps(text: string, actions: Readonly<Record<string, readonly string[]>>): Step[] {
  return text.split(",").map((word, index) => {
    const [, action = "", seed] = /^(.+):(\d+)$/.exec(word) ?? [];
    const allowed = index === 0 ? Object.keys(actions) : (actions[text.replace(/:.*/, "")] ?? []);
    if (!allowed.includes(action)) throw new Error(`The step "${word}" is not ACTION:SEED with one of: ${allowed.join(", ")}`);
    return { action, seed: Number(seed) };
  });
}

/** Removes ever smaller runs of steps while the rest still fails. The first step, which creates the project, and the last one stay. */
export async function shrink<T>(
  steps: readonly T[],
  fails: (candidate: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  let shortest = steps;
  for (let size = steps.length - 2; size > 0; size = Math.floor(size / 2))
    for (let start = 1; start + size < shortest.length;) {
      const candidate = shortest.toSpliced(start, size);
      if (await fails(candidate)) shortest = candidate;
      else start += size;
    }
  return shortest;
}
