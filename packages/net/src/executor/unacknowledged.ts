import { type executor, isTerminal, type TaskInfo, TaskStatus } from "@mesolite/wire";

/**
 * The default size limit for buffered updates. All updates and tasks must fit into one SUBSCRIBE call, and agents accept at most
 * 64 MiB.
 */
const defaultMaxBytes = 16 * 1024 * 1024;
/** The approximate memory overhead of an update beyond its encoded size. */
const overheadBytes = 256;
/** When the buffer is full, a terminal update's message is truncated to this length. */
const maxMessageChars = 1_000;

/** An executor's tasks and updates that the agent may not have stored yet. They are resent when the executor resubscribes. */
export class Unacknowledged {
  readonly #maxBytes: number;
  readonly #tasks = new Map<string, TaskInfo>();
  /** Keyed by uuid, in creation order. */
  readonly #updates = new Map<string, TaskStatus>();
  #bytes = 0;

  constructor(maxBytes = defaultMaxBytes) {
    this.#maxBytes = maxBytes;
  }

  get updateCount(): number {
    return this.#updates.size;
  }

  launched(task: TaskInfo): void {
    this.#tasks.set(task.task_id.value, task);
  }

  /**
   * Buffers an update. A terminal update is always kept, because the framework would otherwise never learn that the task ended,
   * but its data is dropped if the buffer is full.
   * @returns the update as it was stored, or undefined if the buffer is full
   */
  add(status: TaskStatus): TaskStatus | undefined {
    const fits = this.#bytes + bytesOf(status) <= this.#maxBytes;
    if (!fits && !isTerminal(status.state)) return undefined;
    const kept = fits ? status : bareOf(status);
    this.#updates.set(keyOf(status.uuid), kept);
    this.#bytes += bytesOf(kept);
    return kept;
  }

  /** Records that the agent has stored the update, which implies that it knows the task. */
  acknowledged(taskId: string, uuid: Uint8Array | undefined): void {
    this.#tasks.delete(taskId);
    this.forget(uuid);
  }

  forget(uuid: Uint8Array | undefined): void {
    const key = keyOf(uuid);
    const update = this.#updates.get(key);
    if (update) this.#bytes -= bytesOf(update);
    this.#updates.delete(key);
  }

  toSubscribe(): executor.Call_Subscribe {
    return {
      unacknowledged_tasks: [...this.#tasks.values()],
      unacknowledged_updates: [...this.#updates.values()].map((status) => ({ status })),
    };
  }
}

function bytesOf(status: TaskStatus): number {
  return TaskStatus.encode(status).length + overheadBytes;
}

function bareOf({ task_id, state, reason, message, source, executor_id, agent_id, timestamp, uuid }: TaskStatus): TaskStatus {
  return { task_id, state, reason, message: message?.slice(0, maxMessageChars), source, executor_id, agent_id, timestamp, uuid };
}

function keyOf(uuid: Uint8Array | undefined): string {
  return Buffer.from(uuid ?? []).toString("hex");
}
