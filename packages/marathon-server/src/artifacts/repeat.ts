import { setTimeout as sleep } from "node:timers/promises";
import type { Log } from "@mesolite/runtime";

/** Runs `work` until the signal aborts, with a pause after each run. The same failure is not logged twice in a row. */
export async function repeat(work: () => Promise<void>, pauseMs: () => number, signal: AbortSignal, log: Log): Promise<void> {
  let lastProblem: string | undefined;
  while (!signal.aborted) {
    const problem = await work().then(
      () => undefined,
      (error: Error) => error.message,
    );
    if (problem !== undefined && problem !== lastProblem && !signal.aborted)
      log.warn(`Cannot maintain the artifact store: ${problem}`);
    lastProblem = problem;
    await sleep(pauseMs(), undefined, { signal, ref: false }).catch(() => undefined);
  }
}
