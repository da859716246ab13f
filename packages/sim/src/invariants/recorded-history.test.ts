import { maxEntriesPerKind } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { type HistoryView, RecordedHistory } from "./recorded-history.ts";

/** A state in which the tasks `first` to `last` of one app have failed. */
function failed(first: number, last: number, count = last): HistoryView {
  const entries = Array.from({ length: last - first + 1 }, (_, i) => ({
    id: first + i,
    code: "taskFailed" as const,
    taskId: `t${first + i}`,
  }));
  return {
    root: { apps: new Map([["/a", { version: "2026" }]]) },
    failures: new Map([["/a", { taskId: "t1", timestamp: "2027" }]]),
    history: { restarts: new Map([["/a", { count }]]), appIds: () => ["/a"], of: () => entries },
  };
}

function acknowledged(state: HistoryView): RecordedHistory {
  const check = new RecordedHistory();
  check.checkRecovered(state);
  check.acknowledged(state, "t1");
  return check;
}

test("detects a failure that is not recorded, and a history that exceeds its limit", () => {
  expect(() => acknowledged(failed(2, 3))).toThrow(/failure of task t1 is missing/);
  expect(() => acknowledged(failed(1, maxEntriesPerKind + 1))).toThrow(/too many entries of the kind failure/);
});

test("detects an entry or a restart that is lost in a crash", () => {
  expect(() => acknowledged(failed(1, 2)).checkRecovered(failed(1, 1, 2))).toThrow(/lost the entry 2/);
  expect(() => acknowledged(failed(1, 2)).checkRecovered(failed(1, 2, 1))).toThrow(/fell from 2 to 1/);
});

test("an entry may be evicted by newer entries of its kind", () => {
  expect(() => acknowledged(failed(1, 2)).checkRecovered(failed(2, maxEntriesPerKind + 1))).not.toThrow();
});
