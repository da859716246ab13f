import type { FrameworkID, OperationStatus, TaskID, TaskStatus, UUID } from "@mesolite/wire";

/** What happened in a world: its last lines for a failing seed's report, and one number for all of them. */
export class Trace {
  readonly #clock: { readonly nowMs: number };
  readonly #startMs: number;
  readonly #lines: string[] = [];
  #hash = 0x811c9dc5;

  constructor(clock: { readonly nowMs: number }) {
    this.#clock = clock;
    this.#startMs = clock.nowMs;
  }

  /** Stands for everything that was noted so far (FNV-1a). */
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

/** What is read of a message on the way. */
export interface MessageBody {
  readonly update?: { readonly status?: TaskStatus; readonly framework_id?: FrameworkID };
  /** Of an operation. */
  readonly status?: OperationStatus;
  /** Of an operation's status that is acknowledged. */
  readonly status_uuid?: UUID;
  readonly framework_id?: FrameworkID;
  readonly task_id?: TaskID;
  readonly task?: { readonly task_id?: TaskID };
}

/** Of what task a message is. */
export function subjectOf({ update, task_id, task }: MessageBody): string {
  const id = update?.status?.task_id ?? task_id ?? task?.task_id;
  return `${id ? ` ${id.value}` : ""}${update?.status ? ` ${update.status.state}` : ""}`;
}
