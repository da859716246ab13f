import type { FrameworkID, OperationStatus, TaskID, TaskStatus, UUID } from "@mesolite/wire";

/** The event trace of a simulation. It keeps the most recent lines for failure reports, and a hash of all lines. */
export class Trace {
  readonly #clock: { readonly nowMs: number };
  readonly #startMs: number;
  readonly #lines: string[] = [];
  #hash = 0x811c9dc5;

  constructor(clock: { readonly nowMs: number }) {
    this.#clock = clock;
    this.#startMs = clock.nowMs;
  }

  /** The FNV-1a hash of all lines so far. */
  get hash(): number {
    return this.#hash >>> 0;
  }

  note(text: string): void {
    const line = `${((this.#clock.nowMs - this.#startMs) / 1000).toFixed(3)} ${text}`;
    for (let i = 0; i < line.length; i++) this.#hash = Math.imul(this.#hash ^ line.charCodeAt(i), 0x01000193);
    this.#lines.push(line);
    if (this.#lines.length > 400) this.#lines.splice(0, 200);
  }

  last(count: number): readonly string[] {
    return this.#lines.slice(-count);
  }
}

/** The fields of a network message that the simulator inspects. */
export interface MessageBody {
  readonly update?: { readonly status?: TaskStatus; readonly framework_id?: FrameworkID };
  /** An operation status. */
  readonly status?: OperationStatus;
  /** The UUID of an acknowledged operation status. */
  readonly status_uuid?: UUID;
  readonly framework_id?: FrameworkID;
  readonly task_id?: TaskID;
  readonly task?: { readonly task_id?: TaskID };
}

/** Returns the task ID and state of a message, for the trace. */
export function subjectOf({ update, task_id, task }: MessageBody): string {
  const id = update?.status?.task_id ?? task_id ?? task?.task_id;
  return `${id ? ` ${id.value}` : ""}${update?.status ? ` ${update.status.state}` : ""}`;
}
