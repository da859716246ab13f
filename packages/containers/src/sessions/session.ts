import type { Result, TerminalSize } from "@mesolite/base";

export interface SessionOutput {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Uint8Array;
}

/** Sends input to the terminal of a container's main command. The terminal's output goes to the sandbox. */
export interface TerminalInput {
  /** Resolves when more input can be written, or when nothing reads the input any more. */
  write(bytes: Uint8Array): Promise<void>;
  /** The size is set before any later input is delivered. */
  resize(size: TerminalSize): void;
  /** Present if the command reads from a pipe instead of a terminal. */
  readonly endInput?: () => void;
  /** Detaches from the terminal. The command keeps running. */
  close(): void;
}

/** An interactive command that runs in a container alongside its main command. */
export interface Session {
  /** Resolves when the command can accept more input, or has stopped reading. */
  write(bytes: Uint8Array): Promise<void>;
  /** Sends EOF after everything written so far. */
  endInput(): void;
  /** The command's output, which ends when the session ends. A slow reader applies backpressure to the command. */
  readonly output: AsyncIterable<SessionOutput>;
  /** The size is set before any later input is delivered. Ignored without a terminal. */
  resize(size: TerminalSize): void;
  /**
   * The command's exit status. As in a shell, it is 128 + the signal number if a signal killed the command. When this promise
   * resolves, all of the command's output is available.
   */
  readonly ended: Promise<number>;
  /**
   * Sends a signal, by number, to the command.
   * @returns an error message if the signal could not be delivered
   */
  signal(signal: number): Promise<Result<undefined>>;
  /** Kills the session's processes immediately. */
  close(): void;
}
