/** The agent's side of task logs. Creates a job for each container, and sends requests about it to the log writer. */
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { type ContainerSpec, type LogStream, logStreams, ok, type Result } from "@mesolite/base";
import type { LogPipes } from "../process/launch-script.ts";
import { ownerTag, type ScriptRunner } from "../process/script-runner.ts";
import type { Owner } from "../sandbox/directory-handle.ts";
import {
  defaultLoggerSettings,
  type LoggerSettings,
  type LogRotation,
  taskRotationOf,
  type WithWarnings,
} from "./log-rotation.ts";
import { SpareFifos } from "./spare-fifos.ts";
import { WriterConnection } from "./writer-connection.ts";
import { type DockerSource, jobPath, type LogJob, parseJobName, type WriterCommand } from "./writer-protocol.ts";

export interface TaskLogsOptions {
  readonly runtimeDir: string;
  readonly owner: string;
  /** With "sandbox", logs are not rotated and processes write directly to their files. If absent, the default settings apply. */
  readonly logger?: LoggerSettings | "sandbox" | undefined;
  /** The cgroups that the log writer joins in order to outlive the agent's systemd unit. See `executorsSlice`. */
  readonly writerCgroups?: readonly string[];
  readonly log: (message: string) => void;
}

export class TaskLogs {
  readonly outlivingCgroups: readonly string[];
  readonly #directory: string;
  readonly #logger: LoggerSettings | "sandbox";
  readonly #log: (message: string) => void;
  readonly #writer: WriterConnection;
  readonly #spares: SpareFifos;
  /** The containers that have a job file. A request for any other container is ignored, and does not start the log writer. */
  readonly #jobs: Set<string>;

  constructor(
    { runtimeDir, owner, logger = defaultLoggerSettings, writerCgroups = [], log }: TaskLogsOptions,
    runner: ScriptRunner,
  ) {
    const directory = `${runtimeDir}/logs-${ownerTag(owner)}`;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.outlivingCgroups = writerCgroups;
    this.#directory = directory;
    this.#logger = logger;
    this.#log = log;
    this.#spares = new SpareFifos(directory, runner);
    this.#jobs = new Set(readdirSync(directory).flatMap((name) => parseJobName(name)?.containerId ?? []));
    const isNeeded = (): boolean => this.#jobs.size > 0;
    this.#writer = new WriterConnection({ directory, outlivingCgroups: writerCgroups, isNeeded, log });
    if (isNeeded()) this.#writer.start();
  }

  /**
   * Returns the log rotation limits for a container, or null if its logs are not rotated. Returns an error message if one of the
   * task's rotation variables is invalid.
   */
  rotationOf(spec: ContainerSpec): Result<WithWarnings<LogRotation | null>> {
    return this.#logger === "sandbox" ? ok({ value: null, warnings: [] }) : taskRotationOf(this.#logger, spec);
  }

  has(containerId: string): boolean {
    return this.#jobs.has(containerId);
  }

  /**
   * Creates the log job of a container. The sandbox must exist.
   * @throws if the job cannot be stored or the writer does not respond
   */
  async add(spec: ContainerSpec, user: Owner | undefined, rotation: LogRotation | null, docker?: DockerSource): Promise<void> {
    const { containerId, sandboxDir } = spec;
    await this.remove(containerId); // Remove any job that was left by an earlier launch attempt that never started.
    const { problem } = this.#writer;
    if (problem !== undefined) throw new Error(problem);
    const owner = user && { uid: user.uid, gid: user.gid };
    const job: LogJob = { sandboxDir, sandboxInode: statSync(sandboxDir).ino, owner, rotation, ...(docker && { docker }) };
    this.#jobs.add(containerId);
    writeFileSync(jobPath(this.#directory, containerId, "new"), JSON.stringify(job), { mode: 0o600 });
    this.#writer.start();
    if (!docker) for (const stream of logStreams) await this.#spares.take(jobPath(this.#directory, containerId, stream));
  }

  /** Returns undefined for a container that writes directly to its files. */
  pipesOf(containerId: string): LogPipes | undefined {
    const pathOf = (stream: LogStream): string => jobPath(this.#directory, containerId, stream);
    return existsSync(pathOf("stdout")) ? { stdout: pathOf("stdout"), stderr: pathOf("stderr") } : undefined;
  }

  /** Makes the writer start copying now instead of at its next scan. */
  open(containerId: string): Promise<Result<void>> {
    return this.#request(containerId, { kind: "open" });
  }

  /**
   * Resolves when all output so far is in the sandbox, or when the writer has failed. For a Docker container, call this only
   * after it has exited.
   */
  async flush(containerId: string): Promise<void> {
    const flushed = await this.#request(containerId, { kind: "flush" });
    if (!flushed.ok) this.#log(`the output of container ${containerId} may be incomplete: ${flushed.error}`);
  }

  /** Adds output that does not come from the container's own command. Best effort. */
  async append(containerId: string, stream: LogStream, bytes: Uint8Array): Promise<void> {
    await this.#request(containerId, { kind: "append", stream, base64: Buffer.from(bytes).toString("base64") });
  }

  /**
   * Ends a container's log job. If it is a process container that has exited, all its output is in the sandbox when the promise
   * resolves.
   */
  async remove(containerId: string): Promise<void> {
    const removed = await this.#request(containerId, { kind: "remove" });
    if (removed.ok) this.#jobs.delete(containerId);
    else this.#log(`the output of container ${containerId} may be incomplete: ${removed.error}`);
  }

  /** Disconnects from the writer, which keeps running as long as any container is running. */
  close(): Promise<void> {
    this.#spares.close();
    return this.#writer.close();
  }

  #request(containerId: string, command: WriterCommand): Promise<Result<void>> {
    return this.#jobs.has(containerId) ? this.#writer.request(containerId, command) : Promise.resolve(ok(undefined));
  }
}
