import { addAbortListener } from "node:events";
import type { BackupRepository } from "@mesolite/base";
import { onLines } from "@mesolite/runtime/read-lines";
import { resticCommand, ResticError, resticError, watchRepository, withoutLogins } from "@mesolite/service";
import { type ConfinedCommand, runConfined } from "../run-confined.ts";
import { type TransferContext, TransferError } from "../transfer-context.ts";

interface ResticRun extends Pick<ConfinedCommand, "args" | "volumes" | "environment"> {
  readonly onLine?: (line: string) => void;
  readonly onErrorLine?: (line: string) => void;
  /** Whether it is acceptable that some files cannot be read. */
  readonly maySkipFiles?: boolean;
  /** The volumes in which files may vanish. */
  readonly liveNames?: readonly string[];
}

export interface ResticProcess {
  readonly pid: number | undefined;
  /** Settles when restic has exited. */
  readonly finished: Promise<void>;
  readonly stop: () => void;
}

export type StartRestic = (run: ResticRun) => ResticProcess;

/** A file of the volume, or its previous version in the repository, cannot be read. */
export class UnreadableFileError extends TransferError {}

/** The exit status of a backup in which some files could not be read. */
const incomplete = 3;

/** Prepares the repository's credentials for any number of runs. @throws TransferError */
export async function withRestic<T>(
  repository: BackupRepository,
  context: TransferContext,
  use: (start: StartRestic) => Promise<T>,
): Promise<T> {
  try {
    // The files with the credentials are removed with this directory.
    const tempDir = await context.scratch();
    const command = await resticCommand(repository, { cacheDir: `${context.workDir}/restic-cache`, tempDir });
    const common = { ...command.env, TMPDIR: tempDir, RESTIC_PROGRESS_FPS: "2" };
    return await use(({ args, volumes, environment, onLine = () => {}, onErrorLine, maySkipFiles, liveNames = [] }) => {
      const stopping = new AbortController();
      const { signal } = stopping;
      context.signal.throwIfAborted();
      const cancellation = addAbortListener(context.signal, () => stopping.abort(context.signal.reason));
      // restic removes its lock only after SIGINT.
      const { child, exited } = runConfined({
        program: "restic",
        args: [...command.args, "--cleanup-cache", ...args],
        volumes,
        seesHost: true,
        environment: { ...common, ...environment },
        signal,
        stopSignal: "SIGINT",
      });
      onLines(child.stdout, onLine);
      // Otherwise restic would save a snapshot without the file, which would look like a good backup.
      onLines(child.stderr, (line) => {
        onErrorLine?.(line);
        if (liveNames.some((name) => line.includes(`"item":"/volumes/${name}/`))) return;
        if (!maySkipFiles && line.includes('"message_type":"error"'))
          stopping.abort(new UnreadableFileError(`restic cannot read a file: ${withoutLogins(line).slice(0, 500)}`));
      });
      void watchRepository(repository, child.pid, signal).then((outage) => outage && stopping.abort(outage));
      const finished = exited
        .finally(() => {
          cancellation[Symbol.dispose]();
          stopping.abort();
        })
        .then(({ code, stderr }) => {
          if (code === 0 || (code === incomplete && (maySkipFiles || liveNames.length > 0))) return;
          // The FIFO that holds a backup until its pause causes this line in each run.
          throw resticError(repository, stderr.replaceAll(/^invalid signature in exclusion tagfile.*/gm, ""));
        });
      finished.catch(() => {}); // The caller may do other work first.
      return { pid: child.pid, finished, stop: () => stopping.abort() };
    });
  } catch (error) {
    throw error instanceof ResticError ? new TransferError(error.message, error.isRetryable) : error;
  }
}
