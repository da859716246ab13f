import { arrayParts } from "@mesolite/http-api";
import { type agent, ExecutorInfo, FrameworkInfo, Task } from "@mesolite/wire";
import type { TaskRecord } from "../../state/task-run.ts";
import { type ShownExecutor, shownExecutorInfo, viewExecutor } from "../executor-view.ts";
import { taskMessage } from "../../store/task-message.ts";
import type { AgentSnapshot } from "../snapshot.ts";

/** The lists of a response, as pairs of field name and items. Unlike in other v1 responses, empty lists are also serialized. */
type Lists<T> = readonly (readonly [name: string, items: readonly T[]])[];

function* objectParts<T>(lists: Lists<T>, write: (item: T) => string): Generator<string, void, undefined> {
  let separator = "{";
  for (const [name, items] of lists) {
    yield `${separator}"${name}":`;
    yield* arrayParts(items, write);
    separator = ",";
  }
  yield "}";
}

function everyExecutor(snapshot: AgentSnapshot): readonly ShownExecutor[] {
  return [...snapshot.frameworks, ...snapshot.completedFrameworks].flatMap(({ executors }) => executors);
}

function everyCompleted(snapshot: AgentSnapshot): readonly ShownExecutor[] {
  return [...snapshot.frameworks, ...snapshot.completedFrameworks].flatMap(({ completedExecutors }) => completedExecutors);
}

/**
 * A queued task is waiting for its container or executor, and a launched task is running. A terminal task is listed as terminated
 * until its final update is acknowledged, and as completed afterwards.
 */
function taskLists(snapshot: AgentSnapshot): Lists<TaskRecord> {
  const views = everyExecutor(snapshot).map((shown) => viewExecutor(shown, snapshot));
  const completedTasks = everyCompleted(snapshot).flatMap((shown) =>
    "task" in shown ? [shown.task] : shown.executor.completedTasks,
  );
  return [
    ["pending_tasks", []],
    ["queued_tasks", views.flatMap(({ queued }) => queued)],
    ["launched_tasks", views.flatMap(({ launched }) => launched)],
    ["terminated_tasks", views.flatMap(({ terminated }) => terminated)],
    ["completed_tasks", [...completedTasks.filter(snapshot.sees), ...views.flatMap(({ completed }) => completed)]],
  ];
}

function executorLists(snapshot: AgentSnapshot): Lists<ShownExecutor> {
  return [
    ["executors", everyExecutor(snapshot)],
    ["completed_executors", everyCompleted(snapshot)],
  ];
}

function frameworkLists(snapshot: AgentSnapshot): Lists<{ readonly info: FrameworkInfo }> {
  return [
    ["frameworks", snapshot.frameworks],
    ["completed_frameworks", snapshot.completedFrameworks],
  ];
}

export type ListingCall = "GET_TASKS" | "GET_EXECUTORS" | "GET_FRAMEWORKS" | "GET_STATE";

function tasksParts(snapshot: AgentSnapshot): Generator<string, void, undefined> {
  return objectParts(taskLists(snapshot), (task) => Task.toJsonText(taskMessage(task)));
}

function executorsParts(snapshot: AgentSnapshot): Generator<string, void, undefined> {
  const { launcherDir } = snapshot;
  return objectParts(
    executorLists(snapshot),
    (executor) => `{"executor_info":${ExecutorInfo.toJsonText(shownExecutorInfo(executor, launcherDir))}}`,
  );
}

function frameworksParts(snapshot: AgentSnapshot): Generator<string, void, undefined> {
  return objectParts(frameworkLists(snapshot), ({ info }) => `{"framework_info":${FrameworkInfo.toJsonText(info)}}`);
}

function* stateParts(snapshot: AgentSnapshot): Generator<string, void, undefined> {
  yield '{"get_tasks":';
  yield* tasksParts(snapshot);
  yield ',"get_executors":';
  yield* executorsParts(snapshot);
  yield ',"get_frameworks":';
  yield* frameworksParts(snapshot);
  yield "}";
}

const writers: Readonly<Record<ListingCall, (snapshot: AgentSnapshot) => Generator<string, void, undefined>>> = {
  GET_TASKS: tasksParts,
  GET_EXECUTORS: executorsParts,
  GET_FRAMEWORKS: frameworksParts,
  GET_STATE: stateParts,
};

/** Serializes a response such as `{"type":"GET_TASKS","get_tasks":{…}}` in chunks. */
export function* listingJson(type: ListingCall, snapshot: AgentSnapshot): Generator<string, void, undefined> {
  yield `{"type":"${type}","${type.toLowerCase()}":`;
  yield* writers[type](snapshot);
  yield "}";
}

/**
 * Builds the same response as `listingJson`, but as a single protobuf message. Building it all at once is affordable because an
 * agent has at most a few thousand records.
 */
export function listingMessage(type: ListingCall, snapshot: AgentSnapshot): agent.Response {
  const tasks = (lists: Lists<TaskRecord>) => Object.fromEntries(lists.map(([name, items]) => [name, items.map(taskMessage)]));
  const executors = (lists: Lists<ShownExecutor>) =>
    Object.fromEntries(
      lists.map(([name, items]) => [
        name,
        items.map((executor) => ({ executor_info: shownExecutorInfo(executor, snapshot.launcherDir) })),
      ]),
    );
  const get_tasks: agent.Response_GetTasks = tasks(taskLists(snapshot));
  const get_executors: agent.Response_GetExecutors = executors(executorLists(snapshot));
  const get_frameworks: agent.Response_GetFrameworks = Object.fromEntries(
    frameworkLists(snapshot).map(([name, items]) => [name, items.map(({ info }) => ({ framework_info: info }))]),
  );
  switch (type) {
    case "GET_TASKS":
      return { type, get_tasks };
    case "GET_EXECUTORS":
      return { type, get_executors };
    case "GET_FRAMEWORKS":
      return { type, get_frameworks };
    case "GET_STATE":
      return { type, get_state: { get_tasks, get_executors, get_frameworks } };
  }
}
