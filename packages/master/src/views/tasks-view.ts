import { arrayParts } from "@mesolite/http-api";
import { snapshotFrameworks } from "../snapshots/cluster-snapshot.ts";
import type { TaskRecord } from "../state/index.ts";
import type { ApiContext } from "./context.ts";
import { firstOf } from "./first-of.ts";
import { taskJson } from "./json/task-json.ts";
import { paused } from "./paused.ts";

const defaultLimit = 100;
/**
 * The number of tasks to scan between two yields. The scan takes about a millisecond if every task is kept as a candidate for the
 * requested page.
 */
const tasksPerPause = 2_000;

/**
 * GET /tasks: lists active, unreachable and completed tasks. They are sorted by the time of their first status, newest first
 * (oldest first with `order=asc`). Use `limit` and `offset` for pagination, and `framework_id` and `task_id` for filtering. As in
 * Mesos, a negative limit means unlimited, and a non-numeric limit is ignored.
 */
export function tasksParts(context: ApiContext, query: ReadonlyMap<string, string>): Generator<string, void, undefined> {
  const offset = count(query.get("offset"), 0);
  const limit = /^-\d{1,9}$/.test(query.get("limit") ?? "") ? Infinity : count(query.get("limit"), defaultLimit);
  const ascending = query.get("order") === "asc";
  const before = ascending
    ? (left: TaskRecord, right: TaskRecord) => startedAt(left) - startedAt(right)
    : (left: TaskRecord, right: TaskRecord) => startedAt(right) - startedAt(left);
  const lists = taskLists(context, query.get("framework_id"));
  const taskId = query.get("task_id");
  return (function* () {
    const first = firstOf(offset + limit, before);
    let scanned = 0;
    for (const list of lists) {
      for (const task of list) {
        if (taskId === undefined || task.id === taskId) first.add(task);
        if (++scanned % tasksPerPause === 0) yield "";
      }
    }
    const wanted = yield* paused(first.take(), "");
    yield '{"tasks":';
    yield* arrayParts(wanted.slice(offset), taskJson);
    yield "}";
  })();
}

function taskLists(context: ApiContext, frameworkId: string | undefined): (readonly TaskRecord[])[] {
  const { frameworks, completedFrameworks } = snapshotFrameworks(
    context.state,
    context.viewer,
    (id) => frameworkId === undefined || id === frameworkId,
  );
  return [...frameworks, ...completedFrameworks].flatMap(({ active, unreachable, completed }) => [
    active,
    unreachable,
    completed,
  ]);
}

/** Returns the time of a task's first status, in seconds. A task without a status sorts as the oldest. */
function startedAt(task: TaskRecord): number {
  return task.statuses[0]?.timestamp ?? 0;
}

function count(text: string | undefined, otherwise: number): number {
  return text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : otherwise;
}
