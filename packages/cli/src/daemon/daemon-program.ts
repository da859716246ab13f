import type { Daemon } from "@mesolite/service";
import type { Flags, FlagTable, Logger } from "@mesolite/runtime";

export interface DaemonProgram<Table extends FlagTable> {
  /** Under which it may be started, the usual one first. Log files, messages and the process itself have the name that was used. */
  readonly names: readonly [string, ...string[]];
  readonly specs: Table;
  readonly style: "stout" | "marathon";
  readonly version: string;
  /** When it ends by an exception. */
  readonly brokenStatus: number;
  /** Loads the daemon too: `--version`, `--help` and a wrong flag are answered without it. */
  readonly start: (flags: Flags<Table>, log: Logger) => Promise<Daemon>;
}

/** What files had to say about the daemon's flags, before it started. */
export interface ReadBefore {
  /** What was read from where, in one line. */
  readonly line: string;
  readonly warnings: readonly string[];
}
