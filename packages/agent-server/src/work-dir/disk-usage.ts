import { statfsSync } from "node:fs";
import type { AgentEvent } from "@mesolite/agent";

/** Reports the state of the work directory's disk to the agent's core. A full disk counts as wholly used, whatever it has run out of. */
export class DiskReporter {
  readonly #workDir: string;
  readonly #shortage: () => string | undefined;
  readonly #feed: (event: AgentEvent) => void;
  #wasFull = false;

  /** @param shortage returns why the disk counts as full, or undefined */
  constructor(workDir: string, shortage: () => string | undefined, feed: (event: AgentEvent) => void) {
    this.#workDir = workDir;
    this.#shortage = shortage;
    this.#feed = feed;
  }

  /** The used part of the disk, 0 to 1. */
  usage(): number {
    return this.#shortage() === undefined ? diskUsage(this.#workDir) : 1;
  }

  report(): void {
    const shortage = this.#shortage();
    this.#wasFull = shortage !== undefined;
    this.#feed({ kind: "diskUsage", fraction: this.#wasFull ? 1 : diskUsage(this.#workDir), shortage });
  }

  /** Reports only if the disk has become full or has free space again. It is synchronous, so the report precedes the caller's next event. */
  reportChange(): void {
    if ((this.#shortage() !== undefined) !== this.#wasFull) this.report();
  }
}

/** The used part of the file system of a directory, 0 to 1; 0 when it can't be told. */
function diskUsage(path: string): number {
  try {
    return usedShare(statfsSync(path));
  } catch {
    return 0;
  }
}

/** As the original counts: blocks that are kept for root are not used. */
export function usedShare({ blocks, bfree }: { readonly blocks: number; readonly bfree: number }): number {
  return blocks === 0 ? 0 : 1 - bfree / blocks;
}
