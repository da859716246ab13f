import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { BackupRepository, Transfer, TransferRequest, TransferStatus } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { type MarathonEvent, type TransferOrder, usesRepository } from "@mesolite/marathon";
import { agentAuthorization, clusterUrl, openUrl, readResponseText } from "@mesolite/net";

type OpenUrlOptions = NonNullable<Parameters<typeof openUrl>[1]>;

export interface TransferDriverParts {
  /** Resolves to the agent's `host:port`, or to undefined if it is not registered. */
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  readonly authorization: (() => string) | undefined;
  readonly repository: () => Promise<BackupRepository>;
  /** Returns the tags to save a backup with. @throws if the backup might not be restorable */
  readonly approveBackup?: (tags: readonly string[]) => readonly string[];
  /** Runs beside a backup, which is done only when this has resolved. The result is a warning. */
  readonly saveCluster?: (tags: readonly string[], signal: AbortSignal) => Promise<string | undefined>;
  readonly feed: (event: MarathonEvent) => void;
  readonly secretValue?: (name: string) => string | undefined;
  readonly warn: (message: string) => void;
}

/** The agent responds to a poll when the transfer ends, or after this time. */
const pollWaitMs = 1_000;
const minPollIntervalMs = 50;
/** A transfer continues without Marathon, so a short network fault must not restart it. */
const maxSilenceMs = 15_000;
/** How long an export or an import waits for its client. It blocks other operations on the volume meanwhile. */
const clientTimeoutMs = 300_000;
const maxResponseBytes = 2 ** 16;

/** A failure that another attempt would repeat. */
class PermanentError extends Error {}

interface Running {
  readonly controller: AbortController;
  /** Set when the agent has accepted the transfer. */
  url?: string;
  hasClient?: boolean;
}

/** Runs the core's transfers on agents, and reports their status. The core decides about retries. */
export class TransferDriver {
  readonly #parts: TransferDriverParts;
  readonly #running = new Map<string, Running>();
  #isClosed = false;

  constructor(parts: TransferDriverParts) {
    this.#parts = parts;
  }

  start(operationId: string, order: TransferOrder): void {
    if (this.#isClosed || this.#running.has(order.id)) return;
    const running: Running = { controller: new AbortController() };
    this.#running.set(order.id, running);
    const report = (status: TransferStatus): void => {
      if (running.controller.signal.aborted) return;
      // A client sends or receives the content only once.
      const reported = running.hasClient ? { ...status, isRetryable: false } : status;
      this.#parts.feed({ kind: "transferReported", operationId, transferId: order.id, status: reported });
    };
    this.#run(order, running, report).catch((error: unknown) => {
      const message = errorMessage(error);
      report({ state: "failed", doneBytes: 0, message, isRetryable: !(error instanceof PermanentError) });
    });
  }

  /** Stops a transfer if it is still running, and lets the agent forget it. */
  async end({ id, agentId }: Pick<TransferOrder, "id" | "agentId">): Promise<void> {
    const running = this.#running.get(id);
    running?.controller.abort();
    this.#running.delete(id);
    try {
      await this.#request(running?.url ?? transferUrl(await this.#addressOf(agentId), id), { method: "DELETE" });
    } catch (error) {
      this.#parts.warn(`Cannot stop the transfer ${id}: ${errorMessage(error)}`);
    }
  }

  /** Stops watching. The transfers continue, and the next leader takes them over. */
  close(): void {
    this.#isClosed = true;
    for (const { controller } of this.#running.values()) controller.abort();
    this.#running.clear();
  }

  /** Whether the agent is waiting for the request for the content, or a client has already sent it. */
  contentState(transferId: string): "pending" | "ready" | "taken" | "closed" {
    if (this.#isClosed) return "closed";
    const running = this.#running.get(transferId);
    if (running?.url === undefined) return "pending";
    return running.hasClient ? "taken" : "ready";
  }

  /** Sends the request for the content of a transfer that is `ready`. */
  openContent(transferId: string, options: OpenUrlOptions): Promise<IncomingMessage> {
    const running = this.#running.get(transferId);
    if (running?.url === undefined) return Promise.reject(new Error("the transfer has ended"));
    running.hasClient = true;
    return this.#open(`${running.url}/content`, options);
  }

  async #run(order: TransferOrder, running: Running, report: (status: TransferStatus) => void): Promise<void> {
    const { signal } = running.controller;
    const { agentId, transfer } = order;
    if (transfer.kind === "outdate") {
      const base = `${clusterUrl(await this.#addressOf(agentId))}/volumes/outdated`;
      for (const id of transfer.persistenceIds)
        await this.#call(`${base}?${new URLSearchParams({ id })}`, { method: "PUT", signal });
      return report({ state: "done", doneBytes: 0 });
    }
    const [address, request] = await Promise.all([this.#addressOf(agentId), this.#requestOf(transfer, agentId, signal)]);
    const url = transferUrl(address, order.id);
    signal.throwIfAborted();
    const response = await this.#request(url, { method: "PUT", json: JSON.stringify(request), signal });
    let status = statusOf(bodyOf(url, response));
    if (status.state === "running") running.url = url;
    const { kind } = transfer;
    const clientDeadlineMs = ["export", "import", "download"].includes(kind) ? performance.now() + clientTimeoutMs : Infinity;
    const saving = kind === "backup" ? this.#parts.saveCluster?.(transfer.tags, signal) : undefined;
    while (status.state === "running") {
      report(status);
      if (!running.hasClient && performance.now() > clientDeadlineMs)
        throw new PermanentError(`No client ${kind === "import" ? "uploaded" : "downloaded"} the file within 5 minutes`);
      const interval = sleep(minPollIntervalMs);
      status = await this.#poll(url, signal);
      if (status.state === "running") await interval;
    }
    const warning = status.state === "done" ? await saving : undefined;
    report({ ...status, message: [status.message, warning].filter(Boolean).join(". ") || undefined });
  }

  async #poll(url: string, signal: AbortSignal): Promise<TransferStatus> {
    for (const deadlineMs = performance.now() + maxSilenceMs; ; await sleep(pollWaitMs, undefined, { signal })) {
      const response = await this.#request(`${url}?waitMs=${pollWaitMs}`, { signal }).catch((error: unknown) => {
        if (performance.now() > deadlineMs) throw error;
      });
      if (response?.status === 404) throw new Error(`The agent at ${new URL(url).host} restarted during the transfer`);
      if (response) return statusOf(bodyOf(url, response));
    }
  }

  async #requestOf(transfer: Transfer, agentId: string, signal: AbortSignal): Promise<TransferRequest> {
    if (transfer.kind === "pull") return { transfer, pullConfig: transfer.secret && this.#parts.secretValue?.(transfer.secret) };
    if (transfer.kind === "copy" && transfer.sourceAgentId !== agentId) {
      const address = await this.#addressOf(transfer.sourceAgentId);
      const grant = await this.#call(`${clusterUrl(address)}/volumes/grants`, { json: JSON.stringify(transfer), signal });
      return { transfer, source: { address, grant } };
    }
    if (!usesRepository(transfer.kind)) return { transfer };
    try {
      const repository = await this.#parts.repository();
      if (transfer.kind !== "backup") return { transfer, repository };
      return { transfer: { ...transfer, tags: this.#parts.approveBackup?.(transfer.tags) ?? transfer.tags }, repository };
    } catch (error) {
      throw new PermanentError(errorMessage(error));
    }
  }

  async #addressOf(agentId: string): Promise<string> {
    const address = await this.#parts.agentAddress(agentId).catch((error: unknown) => {
      throw new Error(`Cannot look up agent ${agentId} on the master: ${errorMessage(error)}`);
    });
    if (address === undefined) throw new Error(`Agent ${agentId} is not registered with the master`);
    return address;
  }

  async #call(url: string, options: OpenUrlOptions): Promise<string> {
    return bodyOf(url, await this.#request(url, options));
  }

  async #request(url: string, options: OpenUrlOptions): Promise<AgentResponse> {
    try {
      const message = await this.#open(url, options);
      return { status: message.statusCode ?? 0, text: await readResponseText(message, maxResponseBytes) };
    } catch (error) {
      throw new Error(`Cannot reach the agent at ${new URL(url).host}: ${errorMessage(error)}`, { cause: error });
    }
  }

  #open(url: string, options: OpenUrlOptions): Promise<IncomingMessage> {
    return openUrl(url, { ...options, maxRedirects: 0, authorization: agentAuthorization(this.#parts.authorization?.(), url) });
  }
}

interface AgentResponse {
  readonly status: number;
  readonly text: string;
}

function transferUrl(address: string, id: string): string {
  return `${clusterUrl(address)}/volumes/transfers/${id}`;
}

function bodyOf(url: string, { status, text }: AgentResponse): string {
  if (status < 300) return text;
  const agent = `The agent at ${new URL(url).host}`;
  if (status === 404 || status === 405)
    throw new PermanentError(`${agent} cannot transfer volumes, because it runs Apache Mesos`);
  const message = `${agent} responded with ${status}: ${text.slice(0, 500).trim()}`;
  throw status >= 500 || status === 409 || status === 429 ? new Error(message) : new PermanentError(message);
}

/** The core stores parts of the status, so it gets only the known fields. */
function statusOf(body: string): TransferStatus {
  const { state, doneBytes, totalBytes, message, isRetryable, snapshotId } = (JSON.parse(body) ?? {}) as Readonly<
    Record<string, unknown>
  >;
  if (state !== "running" && state !== "done" && state !== "failed") throw new Error("The agent sent an invalid transfer status");
  return {
    state,
    doneBytes: typeof doneBytes === "number" ? doneBytes : 0,
    totalBytes: typeof totalBytes === "number" ? totalBytes : undefined,
    message: typeof message === "string" ? message.slice(0, 1_000) : undefined,
    isRetryable: isRetryable === true,
    snapshotId: typeof snapshotId === "string" ? snapshotId.slice(0, 64) : undefined,
  };
}
