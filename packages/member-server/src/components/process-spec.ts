/** How to run one of a machine's daemons. */
export interface ProcessSpec {
  /** An absolute path. */
  readonly command: string;
  /** Other users of the machine can see the arguments and a unit's variables, so secrets belong in files. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Whether the daemon may listen on a port below 1024 after it has given up root. */
  readonly bindsLowPorts?: boolean;
  /** Whether the daemon keeps serving on SIGTERM until a new process takes over its ports. SIGINT stops it. */
  readonly handsOverPorts?: boolean;
  /** Runs before every start and restart. If it fails, the start has failed. */
  readonly check?: Pick<ProcessSpec, "command" | "args">;
}
