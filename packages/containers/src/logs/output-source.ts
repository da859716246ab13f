import type { LogStream } from "@mesolite/base";
import type { RotatingFile } from "./rotating-file.ts";

export type LogFiles = Readonly<Record<LogStream, RotatingFile>>;

/**
 * Copies the output of one container to its log files. It runs in the log writer process. One implementation reads from FIFOs,
 * and the other from the Docker Engine.
 */
export interface OutputSource {
  /** Resolves when the container may start without losing output. */
  readonly ready: Promise<void>;
  /** Resolves when the output has ended or the source is closed. Never rejects. */
  readonly ended: Promise<void>;
  /** See the `flush` command in writer-protocol.ts. */
  flush(): Promise<void>;
  close(): void;
}
