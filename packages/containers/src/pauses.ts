import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Containerizer } from "./containerizer.ts";

/**
 * Makes `setPaused` invisible to the rest of the agent. Signals and new commands wait for the end of a pause, checks that overlap
 * with one do not count, and an agent that crashed during a pause ends it when it recovers.
 * @param directory holds one empty file for each paused container
 */
export function withPauses(inner: Containerizer, directory: string, warn: (message: string) => void): Containerizer {
  const pauses = new Map<string, { readonly ended: Promise<void>; readonly end: () => void }>();
  const counts = new Map<string, number>();

  async function resume(containerId: string): Promise<void> {
    try {
      await inner.setPaused?.(containerId, false);
      rmSync(join(directory, containerId), { force: true });
    } finally {
      pauses.get(containerId)?.end();
      pauses.delete(containerId);
    }
  }

  function afterPause<T>(containerId: string, run: () => Promise<T>): Promise<T> {
    return pauses.get(containerId)?.ended.then(() => afterPause(containerId, run)) ?? run();
  }

  async function pause(containerId: string): Promise<void> {
    let end = (): void => {};
    const ended = new Promise<void>((resolve) => (end = resolve));
    pauses.set(containerId, { ended, end });
    counts.set(containerId, (counts.get(containerId) ?? 0) + 1);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeFileSync(join(directory, containerId), "");
    await inner.setPaused?.(containerId, true);
  }

  return {
    ...inner,
    setPaused: (containerId, isPaused) => (isPaused ? afterPause(containerId, () => pause(containerId)) : resume(containerId)),
    kill: (containerId, signal) => afterPause(containerId, () => inner.kill(containerId, signal)),
    signal: (containerId, signal) => afterPause(containerId, () => inner.signal(containerId, signal)),
    openSession: (containerId, spec) => afterPause(containerId, () => inner.openSession(containerId, spec)),
    runProbe: (containerId, probe, timeoutMs) =>
      afterPause(containerId, async () => {
        const before = counts.get(containerId);
        const result = await inner.runProbe(containerId, probe, timeoutMs);
        if (counts.get(containerId) === before) return result;
        return { kind: "failed", message: "the container was paused for a backup", isInconclusive: true };
      }),
    destroy(containerId) {
      counts.delete(containerId);
      return inner.destroy(containerId);
    },
    async recover(specs) {
      const recovered = await inner.recover(specs);
      for (const { containerId } of specs)
        if (existsSync(join(directory, containerId)))
          await resume(containerId).catch((error: Error) => warn(`Cannot resume container ${containerId}: ${error.message}`));
      return recovered;
    },
  };
}
