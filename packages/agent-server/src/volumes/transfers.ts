/** The agent's running and recent transfers. They are not stored: after a restart, Marathon requests them again. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdir, readdir } from "node:fs/promises";
import { promisify } from "node:util";
import {
  type HostPathQuery,
  isOutOfSpace,
  oneLine,
  type TransferRequest,
  type TransferStatus,
  type VolumeLocation,
} from "@mesolite/base";
import { allowEndlessBody, HttpError, type HttpRequest } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { Grants } from "./copy/grants.ts";
import { diskFullError } from "./free-space.ts";
import { hasHostData } from "./host-paths.ts";
import { performTransfer, targetsOf } from "./perform-transfer.ts";
import { type TransferContext, TransferError } from "./transfer-context.ts";
import type { VolumeGuard } from "./volume-guard.ts";

interface TransfersOptions extends Pick<TransferContext, "containerizer" | "workDir" | "minFreeBytes"> {
  readonly guard: VolumeGuard;
  readonly agentId: () => string | undefined;
  readonly log: Pick<Log, "info" | "warn">;
}

interface Entry {
  status: TransferStatus;
  readonly targets: readonly string[];
  readonly abort: AbortController;
  readonly onEnd: Set<() => void>;
  readonly idleTimer: NodeJS.Timeout;
  /** Set while an import or export waits for the request with its content. */
  content?: { readonly method: string; readonly attach: (request: HttpRequest) => void } | undefined;
}

/** Each running transfer has several processes, and they all share the disk. */
const maxRunning = 16;
/** Beyond this, the oldest result is forgotten. */
const maxEntries = 256;
/** Longer than a failover of Marathon. It ends the transfers that Marathon has forgotten, and those of a stalled client. */
const idleTimeoutMs = 600_000;
const idleText = `${idleTimeoutMs / 60_000} minutes`;

export class Transfers {
  readonly grants: Grants;
  readonly #options: TransfersOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #scratchDir: string;
  /** Resolves when the scratch directories of the previous run are gone. */
  readonly #cleaned: Promise<unknown>;
  #isStopped = false;

  constructor(options: TransfersOptions) {
    this.#options = options;
    this.#scratchDir = `${options.workDir}/volumes/scratch`;
    this.#cleaned = readdir(this.#scratchDir).then(
      () => this.#remove(this.#scratchDir),
      () => {},
    );
    this.grants = new Grants(options.guard, (message) => options.log.warn(message));
  }

  /** @throws TransferError */
  directoryOf(location: VolumeLocation): string {
    return this.#options.guard.volume(location).path;
  }

  markOutdated(persistenceId: string, ageMs: number | undefined): Promise<void> {
    return this.#options.guard.markOutdated(persistenceId, ageMs);
  }

  hasHostData(query: HostPathQuery): Promise<boolean> {
    return hasHostData(this.#options.workDir, query);
  }

  /** @throws HttpError */
  start(id: string, request: TransferRequest): TransferStatus {
    const known = this.#entries.get(id);
    if (known && !known.status.isRetryable) return this.#find(id).status;
    if (this.#isStopped) throw new HttpError(503, "The agent is stopping");
    const running = [...this.#entries.values()].filter(isRunning);
    if (running.length >= maxRunning) throw new HttpError(503, `The agent already runs ${maxRunning} transfers: retry later`);
    for (const [oldId, old] of this.#entries)
      if (this.#entries.size >= maxEntries && !isRunning(old)) this.#entries.delete(oldId);
    const targets = targetsOf(request.transfer).map(({ role, persistenceId }) => `${role} ${persistenceId}`);
    const entry: Entry = {
      status: { state: "running", doneBytes: 0 },
      targets,
      abort: new AbortController(),
      onEnd: new Set(),
      idleTimer: setTimeout(() => void stop(entry, `Marathon did not poll the transfer for ${idleText}`, true), idleTimeoutMs),
    };
    this.#entries.set(id, entry);
    const replaced = running.filter((other) => other.targets.some((target) => targets.includes(target)));
    void this.#run(id, entry, request, replaced);
    return entry.status;
  }

  /** Waits until the transfer ends, but at most `waitMs`. */
  async status(id: string, waitMs: number): Promise<TransferStatus> {
    const entry = this.#find(id);
    await ended(entry, waitMs);
    return entry.status;
  }

  /** The entry is kept, so that a delayed request does not start the transfer again. */
  async cancel(id: string): Promise<void> {
    const entry = this.#entries.get(id);
    if (entry) await stop(entry, "The transfer was cancelled");
  }

  /** Connects an import or export to the request that carries its content, and returns the final status. */
  async attach(id: string, request: HttpRequest): Promise<TransferStatus> {
    const entry = this.#find(id);
    if (entry.status.state === "failed") return entry.status;
    if (entry.content?.method !== request.method)
      throw new HttpError(409, `The transfer is not waiting for a ${request.method} request for its content`);
    const { raw, response } = request;
    allowEndlessBody(raw);
    response.once("close", () => void stop(entry, "The connection was closed before the whole archive was transferred"));
    const onTimeout = (): void => {
      // The connection is also silent while the agent prepares an export or finishes an import.
      if (!raw.complete || response.writableNeedDrain) void stop(entry, `The client transferred no data for ${idleText}`);
    };
    response.setTimeout(idleTimeoutMs, onTimeout);
    entry.content.attach(request);
    entry.content = undefined;
    await ended(entry);
    return entry.status;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all([
      this.grants.stop(),
      ...[...this.#entries.values()].map((entry) => stop(entry, "The agent stopped", true)),
    ]);
  }

  async #remove(path: string): Promise<void> {
    // Node's `rm` would hold all entries of a large directory in memory.
    await promisify(execFile)("/bin/rm", ["-rf", "--", path]).catch((error: Error) =>
      this.#options.log.warn(oneLine(error.message, 500)),
    );
  }

  async #makeScratch(): Promise<string> {
    await this.#cleaned;
    const path = `${this.#scratchDir}/${randomUUID()}`;
    await mkdir(this.#scratchDir, { recursive: true });
    await mkdir(path, { recursive: true, mode: 0o700 });
    return path;
  }

  #find(id: string): Entry {
    const entry = this.#entries.get(id);
    if (!entry) throw new HttpError(404, "The agent does not know this transfer");
    if (isRunning(entry)) entry.idleTimer.refresh();
    return entry;
  }

  async #run(id: string, entry: Entry, request: TransferRequest, replaced: readonly Entry[]): Promise<void> {
    const { guard, agentId, log, ...agent } = this.#options;
    const { signal } = entry.abort;
    const { kind } = request.transfer;
    const subject = `Volume ${kind} ${oneLine(id, 200)}`;
    const cleanups: (() => void)[] = [() => clearTimeout(entry.idleTimer)];
    const content = new Promise<HttpRequest>((attach, reject) => {
      if (kind !== "import" && kind !== "export" && kind !== "download") return;
      entry.content = { method: kind === "import" ? "PUT" : "GET", attach };
      const timer = setTimeout(() => reject(new TransferError(`No client connected within ${idleText}`)), idleTimeoutMs);
      cleanups.push(() => clearTimeout(timer));
      signal.addEventListener("abort", () => reject(signal.reason as Error));
    });
    content.catch(() => {}); // The transfer may fail before it waits for the content.
    let scratch: Promise<string> | undefined;
    const context: TransferContext = {
      ...agent,
      signal,
      volume: (location) => guard.volume(location),
      users: (volumes) => guard.users(volumes),
      delayLaunches: (volumes) => {
        const end = guard.delayLaunches(volumes);
        cleanups.push(end);
        return end;
      },
      scratch: () => (scratch ??= this.#makeScratch()),
      progress: (doneBytes, totalBytes = entry.status.totalBytes) => (entry.status = { ...entry.status, doneBytes, totalBytes }),
      warn: (message) => log.warn(`${subject}: ${message}`),
    };
    try {
      await Promise.all(replaced.map((other) => stop(other, "A newer transfer fills the same volume")));
      signal.throwIfAborted();
      const snapshotId = await performTransfer(request, context, { guard, agentId: agentId(), content, abort: entry.abort });
      entry.status = { ...entry.status, state: "done", snapshotId };
      log.info(`${subject} is done`);
    } catch (thrown) {
      const error = (signal.aborted ? signal.reason : isOutOfSpace(thrown) ? diskFullError() : thrown) as Error;
      const isRetryable = error instanceof TransferError && error.isRetryable;
      entry.status = { ...entry.status, state: "failed", message: error.message, isRetryable };
      log.warn(`${subject} failed: ${error.message}`);
    }
    entry.content = undefined;
    entry.abort.abort();
    for (const call of [...cleanups, ...entry.onEnd]) call();
    await scratch?.then(
      (path) => this.#remove(path),
      () => {},
    );
  }
}

function isRunning({ status }: Entry): boolean {
  return status.state === "running";
}

function stop(entry: Entry, reason: string, isRetryable = false): Promise<void> {
  entry.abort.abort(new TransferError(reason, isRetryable));
  return ended(entry);
}

function ended(entry: Entry, timeoutMs?: number): Promise<void> {
  return new Promise((resolve) => {
    if (!isRunning(entry)) return resolve();
    const done = (): void => {
      clearTimeout(timer);
      entry.onEnd.delete(done);
      resolve();
    };
    const timer = timeoutMs === undefined ? undefined : setTimeout(done, timeoutMs);
    entry.onEnd.add(done);
  });
}
