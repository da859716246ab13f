/**
 * Runs the jobs of the log writer process, one job per container. The job files are the source of truth: requests from the agent
 * only make the writer act before its next scan. Log files are written synchronously, so the writer has no backlog in memory. A
 * slow disk slows tasks down just as if they wrote to the files directly.
 */
import { existsSync, lstatSync, readdirSync, readFileSync, renameSync, unlinkSync } from "node:fs";
import { errorMessage, type LogStream, logStreams, unreachable } from "@mesolite/base";
import { DockerOutput } from "../docker/docker-output.ts";
import type { LogFiles, OutputSource } from "./output-source.ts";
import { openPipeOutput } from "./pipe-output.ts";
import { RotatingFile } from "./rotating-file.ts";
import { jobPath, type JobState, jobStates, type LogJob, parseJobName, type WriterRequest } from "./writer-protocol.ts";

interface OpenJob {
  readonly source: OutputSource;
  readonly files: LogFiles;
  readonly isDocker: boolean;
}

/**
 * The maximum number of entries in `#unreported`. If it is full, dropped output is reported only in the agent's log and not in
 * the task's log file.
 */
const maxUnreportedFiles = 1000;
const unlimited = { maxBytes: Number.POSITIVE_INFINITY, rotatedFiles: 0 };

export class LogWriter {
  readonly #directory: string;
  readonly #warn: (message: string) => void;
  readonly #open = new Map<string, OpenJob>();
  /**
   * Maps log files of finished jobs to their sandbox directories. Each of these files lost output because the disk was full. The
   * line that reports the loss has not been written to the file yet.
   */
  readonly #unreported = new Map<RotatingFile, string>();
  /**
   * Containers whose job could not be opened. Every scan retries them, and this set ensures that the warning is sent only once.
   */
  readonly #failing = new Set<string>();

  constructor(directory: string, warn: (message: string) => void) {
    this.#directory = directory;
    this.#warn = warn;
  }

  get openJobs(): number {
    return this.#open.size;
  }

  /** Whether a command depends on this process. Docker keeps the output of its containers for the next writer. */
  get hasOpenPipes(): boolean {
    return [...this.#open.values()].some(({ isDocker }) => !isDocker);
  }

  /**
   * Opens the jobs that are not open yet, and retries writing the lines that report dropped output. Returns the number of jobs
   * that still cannot be opened.
   */
  scan(): number {
    const names = existsSync(this.#directory) ? readdirSync(this.#directory) : [];
    const active = new Set(names.map(parseJobName).flatMap((job) => (job && job.state !== "closed" ? [job.containerId] : [])));
    for (const [containerId, { source, files, isDocker }] of this.#open) {
      // If a Docker container's job file is missing, the runtime directory was deleted. Stop copying, because the next agent will
      // start a new log writer for that container.
      if (isDocker && !active.has(containerId)) source.close();
      for (const stream of logStreams) files[stream].reportDropped();
    }
    for (const [file, sandboxDir] of this.#unreported) {
      if (!existsSync(sandboxDir) || file.reportDropped()) this.#unreported.delete(file);
      file.close();
    }
    return [...active].filter((containerId) => !this.#tryOpen(containerId)).length;
  }

  async perform(request: WriterRequest): Promise<void> {
    const { containerId } = request;
    switch (request.kind) {
      case "open":
        return this.#openJob(containerId)?.source.ready;
      case "flush":
        return this.#openJob(containerId)?.source.flush();
      case "append":
        return this.#openJob(containerId)?.files[request.stream].write(Buffer.from(request.base64, "base64"));
      case "remove":
        return this.#remove(containerId);
      default:
        return unreachable(request);
    }
  }

  async #remove(containerId: string): Promise<void> {
    // Open the job first, because the container's supervisor may be blocked until the FIFOs have a reader.
    const job = this.#tryOpen(containerId);
    // Remove the job file last, so that the agent finds the job again if the writer dies during the removal.
    const paths = [...logStreams, ...jobStates].map((suffix) => jobPath(this.#directory, containerId, suffix));
    for (const path of paths) if (existsSync(path)) unlinkSync(path);
    this.#failing.delete(containerId);
    job?.source.close();
    await job?.source.ended;
  }

  #tryOpen(containerId: string): OpenJob | undefined {
    try {
      return this.#openJob(containerId);
    } catch (error) {
      // A syntax error means that the agent is still writing the job file.
      if (error instanceof SyntaxError || this.#failing.has(containerId)) return undefined;
      this.#failing.add(containerId);
      this.#warn(`cannot copy the output of container ${containerId} yet: ${errorMessage(error)}`);
      return undefined;
    }
  }

  /** Returns undefined if the job is closed or unknown, or if its process has not started yet. */
  #openJob(containerId: string): OpenJob | undefined {
    const known = this.#open.get(containerId);
    if (known) return known;
    const pathOf = (suffix: JobState | LogStream): string => jobPath(this.#directory, containerId, suffix);
    const state = (["new", "open"] as const).find((one) => existsSync(pathOf(one)));
    if (state === undefined) return undefined;
    const job = JSON.parse(readFileSync(pathOf(state), "utf8")) as LogJob;
    const files = this.#filesOf(containerId, job);
    const wasInterrupted = state === "open";
    const source = job.docker ? dockerOutputOf(job, job.docker, files, wasInterrupted) : openPipeOutput(pathOf, files);
    if (wasInterrupted && !job.docker)
      files.stderr.note(
        "the log writer was restarted; up to 64 KB of stdout or stderr written just before the restart may be missing",
      );
    if (!source) {
      if (wasInterrupted) this.#finish(containerId, job, files);
      return undefined;
    }
    const opened = { source, files, isDocker: job.docker !== undefined };
    this.#open.set(containerId, opened);
    if (!wasInterrupted) this.#changeState(containerId, "new", "open");
    void source.ended.then(() => this.#finish(containerId, job, files));
    return opened;
  }

  #filesOf(containerId: string, job: LogJob): LogFiles {
    const fileOf = (stream: LogStream): RotatingFile => {
      let hasWarned = false;
      return new RotatingFile(job, stream, job.rotation?.[stream] ?? unlimited, (reason) => {
        if (!hasWarned) this.#warn(`dropping ${stream} of container ${containerId}: ${reason}`);
        hasWarned = true;
      });
    };
    return { stdout: fileOf("stdout"), stderr: fileOf("stderr") };
  }

  #finish(containerId: string, { sandboxDir }: LogJob, files: LogFiles): void {
    this.#open.delete(containerId);
    for (const file of Object.values(files)) {
      if (!file.reportDropped() && this.#unreported.size < maxUnreportedFiles) this.#unreported.set(file, sandboxDir);
      file.close();
    }
    this.#changeState(containerId, "open", "closed");
  }

  #changeState(containerId: string, from: JobState, to: JobState): void {
    const path = jobPath(this.#directory, containerId, from);
    try {
      if (existsSync(path)) renameSync(path, jobPath(this.#directory, containerId, to));
    } catch (error) {
      this.#warn(`cannot record the state of the logs of container ${containerId}: ${errorMessage(error)}`);
    }
  }
}

function dockerOutputOf(
  { sandboxDir }: LogJob,
  docker: NonNullable<LogJob["docker"]>,
  files: LogFiles,
  wasInterrupted: boolean,
): DockerOutput {
  if (!wasInterrupted && !docker.isAdopted) return new DockerOutput(docker, files);
  return new DockerOutput(docker, files, (wasInterrupted ? undefined : docker.copied) ?? { sinceMs: lastWriteMs(sandboxDir) });
}

/** The tolerance for file timestamps, which come from a clock that lags by up to one kernel tick. */
const fileClockLagMs = 10;

/** Returns the time of the last write to the sandbox's logs, or 0. */
function lastWriteMs(sandboxDir: string): number {
  const stats = logStreams.map((stream) => lstatSync(`${sandboxDir}/${stream}`, { throwIfNoEntry: false }));
  return Math.max(...stats.map((one) => (one && one.size > 0 ? one.mtimeMs + fileClockLagMs : 0)));
}
