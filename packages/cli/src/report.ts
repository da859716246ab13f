import { writeErr } from "./terminal/print.ts";

/** A sentence for who typed the command, instead of a stack. Errors of daemons that carry an exit status are shown the same way. */
export class CommandError extends Error {
  override readonly name = "CommandError";
  readonly exitStatus: number;

  constructor(message: string, exitStatus = 1) {
    super(message);
    this.exitStatus = exitStatus;
  }
}

/** Runs a command: one sentence and an exit status instead of a stack. */
export async function report(run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    if (!(error instanceof Error && "exitStatus" in error && typeof error.exitStatus === "number")) throw error;
    writeErr(`${error.message}\n`);
    process.exit(error.exitStatus);
  }
}
