import type { Result, TerminalSize } from "@mesolite/base";

export interface SessionOutput {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Uint8Array;
}

/** The terminal of a container's own command, to type on. Its output is in the sandbox. */
export interface TerminalInput {
  /** Resolves when there is room for more; also when nobody reads any more. */
  write(bytes: Uint8Array): Promise<void>;
  /** The size is set before any later input is delivered. */
  resize(size: TerminalSize): void;
  /** Lets go of it; the command goes on. */
  close(): void;
}

/** A command that runs beside a container's own, for somebody who talks to it. */
export interface Session {
  /** Resolves when the command has room for more; also when it takes nothing any more. */
  write(bytes: Uint8Array): Promise<void>;
  /** The command reads to the end of what was written, and then its end. */
  endInput(): void;
  /** Ends with the session. Nothing is kept for a reader who is slow: the command waits for it. */
  readonly output: AsyncIterable<SessionOutput>;
  /** The size is set before any later input is delivered. Ignored without a terminal. */
  resize(size: TerminalSize): void;
  /** The command's exit status as a shell tells it: 128 + the signal that ended it. All of its output can be read then. */
  readonly ended: Promise<number>;
  /** Sends a signal, by its number, to the command. @returns why it did not hear it */
  signal(signal: number): Promise<Result<undefined>>;
  /** Kills what it runs, at once. */
  close(): void;
}
