import { writeErr } from "./terminal/print.ts";

/**
 * An error that is shown to the user as a message without a stack trace. Daemon errors that have an exit status are shown the
 * same way.
 */
export class CommandError extends Error {
  override readonly name = "CommandError";
  readonly exitStatus: number;

  constructor(message: string, exitStatus = 1) {
    super(message);
    this.exitStatus = exitStatus;
  }
}

/** A server has rejected the credentials. A command that polls must stop, because retries would count as password guesses. */
export class CredentialsError extends CommandError {}

/** Nothing accepts connections at the address of a server. */
export class UnreachableError extends CommandError {}

/**
 * Runs a command. If it throws an error that has an exit status, or a system call fails, prints the message and exits. Any other
 * error is a bug, and keeps its stack trace.
 */
export async function report(run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const { exitStatus = "syscall" in error ? 1 : undefined } = error as Partial<CommandError>;
    if (exitStatus === undefined) throw error;
    writeErr(`${inPlainWords(error.message)}\n`);
    process.exit(exitStatus);
  }
}

/** Removes the error codes of Node.js, and the names that ACLs have for the permissions on apps. */
export function inPlainWords(message: string): string {
  return message
    .replace(/(Cannot read (.+): )E[A-Z]+: (.+), \w+(?: '\2')?$/gim, "$1$3")
    .replace(/^E[A-Z]+: ([^,]+), \w+ '(.*)'$/s, "$2: $1")
    .replace(/Principal ('[^']+') is not authorized for (view|create|update|delete)_apps of/g, "$1 is not authorized to $2");
}
