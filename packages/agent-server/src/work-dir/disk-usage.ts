import { statfsSync } from "node:fs";
import type { AgentEvent } from "@mesolite/agent";

/**
 * Reports the usage of the work directory's disk to the agent core. A full disk is always reported as 100% used, even if it still
 * has free blocks and has only run out of inodes, for example.
 */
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

  /** Returns the used fraction of the disk, from 0 to 1. */
  usage(): number {
    return this.#shortage() === undefined ? diskUsage(this.#workDir) : 1;
  }

  report(): void {
    const shortage = this.#shortage();
    this.#wasFull = shortage !== undefined;
    this.#feed({ kind: "diskUsage", fraction: this.#wasFull ? 1 : diskUsage(this.#workDir), shortage });
  }

  /**
   * Sends a report only if the disk has become full or has free space again. This is synchronous, so the core receives the report
   * before the caller's next event.
   */
  reportChange(): void {
    if ((this.#shortage() !== undefined) !== this.#wasFull) this.report();
  }
}

/** Returns the used fraction of a directory's file system, from 0 to 1, or 0 if it cannot be determined. */
function diskUsage(path: string): number {
  try {
    return usedFraction(statfsSync(path));
  } catch {
    return 0;
  }
}

/** As in Apache Mesos, blocks that are reserved for root count as free. */
export function usedFraction({ blocks, bfree }: { readonly blocks: number; readonly bfree: number }): number {
  return blocks === 0 ? 0 : 1 - bfree / blocks;
}
