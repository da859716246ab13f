import type { ClusterLine } from "@mesolite/master";
import { taskName } from "./task-name.ts";

type TaskRow = NonNullable<ClusterLine["tasks"]>[number];
type TaskStateRow = NonNullable<ClusterLine["taskStates"]>[number];

/** The resources of a task. Memory and disk are in MiB. */
export interface Amounts {
  readonly cpus: number;
  readonly gpus: number;
  readonly mem: number;
  readonly disk: number;
}

/**
 * The maximum number of terminal tasks to keep in addition to those in the initial snapshot. It limits the memory use of a tab
 * that stays open for weeks.
 */
const maxNewTerminalTasks = 20_000;

const ended = new Set([
  "TASK_FINISHED",
  "TASK_FAILED",
  "TASK_KILLED",
  "TASK_ERROR",
  "TASK_LOST",
  "TASK_DROPPED",
  "TASK_GONE",
  "TASK_GONE_BY_OPERATOR",
]);

export function isTerminal(state: string): boolean {
  return ended.has(state);
}

/**
 * All tasks in columnar form, one row per task, because 100,000 task objects would take ten times as much memory. Strings that
 * many tasks share are interned. Row indexes are stable until `trim` drops the oldest terminal tasks.
 */
export class Tasks {
  id: string[] = [];
  /** The name to show, which for a task of Marathon is the ID of its app. */
  name: string[] = [];
  frameworkId: string[] = [];
  agentId: string[] = [];
  /** "" for a command task, whose executor has the task's id. */
  executorId: string[] = [];
  /** 1 for a task in a task group, whose files are in a subdirectory of the sandbox. */
  isInGroup: number[] = [];
  role: string[] = [];
  state: string[] = [];
  /** Milliseconds since the epoch. */
  sinceMs: number[] = [];
  /** 1 if the last health check passed, 0 if it failed, and -1 if the task is not checked. */
  health: number[] = [];
  /** The status message that describes the task's problem, or "". */
  message: string[] = [];
  cpus: number[] = [];
  gpus: number[] = [];
  mem: number[] = [];
  disk: number[] = [];
  /** The number of terminal tasks. */
  ended = 0;
  #maxTerminal = Number.POSITIVE_INFINITY;
  #rows = new Map<string, Map<string, number>>();
  readonly #shared = new Map<string, string>();

  get size(): number {
    return this.id.length;
  }

  /** Returns the row of a task, or undefined if the task is unknown. */
  find(frameworkId: string, taskId: string): number | undefined {
    return this.#rows.get(frameworkId)?.get(taskId);
  }

  put(task: TaskRow): void {
    const [id, name, frameworkId, agentId, executor, state, sinceMs, [cpus, gpus, mem, disk], role, health, message] = task;
    let ofFramework = this.#rows.get(frameworkId);
    if (!ofFramework) this.#rows.set(frameworkId, (ofFramework = new Map()));
    const known = ofFramework.get(id);
    // Do not let an older, terminated task overwrite a newer task with the same ID. The snapshot lists terminated tasks last, so
    // the older task can arrive second.
    if (known !== undefined && isTerminal(state) && (this.sinceMs[known] ?? 0) > sinceMs) return;
    const row = known ?? this.size;
    if (known === undefined) ofFramework.set(id, row);
    else if (isTerminal(this.state[row] ?? "")) this.ended--;
    if (isTerminal(state)) this.ended++;
    const isInGroup = executor.startsWith("/");
    this.id[row] = id;
    this.name[row] = name === id ? id : this.#share(taskName(id, name), this.name[row - 1]);
    this.frameworkId[row] = this.#share(frameworkId, this.frameworkId[row - 1]);
    this.agentId[row] = this.#share(agentId, this.agentId[row - 1]);
    this.executorId[row] = this.#share(isInGroup ? executor.slice(1) : executor, this.executorId[row - 1]);
    this.isInGroup[row] = isInGroup ? 1 : 0;
    this.role[row] = this.#share(role, this.role[row - 1]);
    this.state[row] = this.#share(state, this.state[row - 1]);
    this.sinceMs[row] = sinceMs;
    this.health[row] = health;
    this.message[row] = this.#share(message, this.message[row - 1]);
    this.cpus[row] = cpus;
    this.gpus[row] = gpus;
    this.mem[row] = mem;
    this.disk[row] = disk;
  }

  /** @returns the task's row, or undefined if the task is unknown */
  change([frameworkId, id, state, atMs, health, message]: TaskStateRow): number | undefined {
    const row = this.find(frameworkId, id);
    if (row === undefined) return undefined;
    const before = this.state[row] ?? "";
    this.ended += Number(isTerminal(state)) - Number(isTerminal(before));
    if (before !== state) this.sinceMs[row] = atMs;
    this.state[row] = this.#share(state);
    this.health[row] = health;
    this.message[row] = this.#share(message);
    if (this.ended > this.#maxTerminal) this.trim(this.#maxTerminal - maxNewTerminalTasks / 2);
    return row;
  }

  /** Marks the end of the initial snapshot, after which the number of terminal tasks is limited. */
  markSnapshotComplete(): void {
    this.#maxTerminal = this.ended + maxNewTerminalTasks;
  }

  /** Keeps only the newest `max` terminal tasks. */
  trim(max: number): void {
    const surplus = this.ended - max;
    if (surplus <= 0) return;
    const old = [...this.id.keys()]
      .filter((row) => isTerminal(this.state[row] ?? ""))
      .sort((a, b) => (this.sinceMs[a] ?? 0) - (this.sinceMs[b] ?? 0));
    const dropped = new Set(old.slice(0, surplus));
    const kept = <T>(column: T[]): T[] => column.filter((_, row) => !dropped.has(row));
    for (const name of columnNames) (this[name] as unknown[]) = kept<unknown>(this[name]);
    this.ended = max;
    this.#rows = new Map();
    for (const [row, id] of this.id.entries()) {
      const frameworkId = this.frameworkId[row] ?? "";
      const known = this.#rows.get(frameworkId);
      if (known) known.set(id, row);
      else this.#rows.set(frameworkId, new Map([[id, row]]));
    }
  }

  amounts(row: number): Amounts {
    return { cpus: this.cpus[row] ?? 0, gpus: this.gpus[row] ?? 0, mem: this.mem[row] ?? 0, disk: this.disk[row] ?? 0 };
  }

  /**
   * Interns a string.
   * @param near the value in the previous row, which is often the same; comparing it is cheaper than a map lookup
   */
  #share(text: string, near?: string): string {
    if (text === near) return near;
    const known = this.#shared.get(text);
    if (known !== undefined) return known;
    this.#shared.set(text, text);
    return text;
  }
}

const columnNames = [
  "id",
  "name",
  "frameworkId",
  "agentId",
  "executorId",
  "isInGroup",
  "role",
  "state",
  "sinceMs",
  "health",
  "message",
  "cpus",
  "gpus",
  "mem",
  "disk",
] as const satisfies readonly (keyof Tasks)[];
