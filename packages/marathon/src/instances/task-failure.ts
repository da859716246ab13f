import { recordHistory, taskFacts } from "../history/record-history.ts";
import type { Instance } from "../model/instance.ts";
import { podAt } from "../runspec/kinds.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { specOf } from "../state/spec-of.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";

/** Logs a task failure and stores it in the app's history and as its `lastTaskFailure`. */
export function recordTaskFailure(
  turn: Turn,
  instance: Instance,
  state: string,
  message: string,
  agentId?: string,
  reason?: string,
): void {
  const taskId = instance.task?.id ?? "";
  const host = instance.agent?.host;
  log(turn, "warn", `Task ${taskId} on ${host ?? "an unknown host"}: ${state}, ${message || "no message"}`);
  // Do not record a failure for a job run that was already removed, because nothing would ever delete the record.
  if (isRunSpecId(instance.appId) && !turn.state.jobs.runs.get(instance.appId)) return;
  const failure = {
    appId: instance.appId,
    host: host ?? "",
    message,
    state,
    taskId,
    timestamp: timestampOf(turn.nowMs),
    version: instance.runSpecVersion,
    slaveId: agentId ?? instance.agent?.agentId,
    startedAt: podAt(turn.state.root, instance.appId) && startedAt(instance),
  };
  turn.state.failures.set(instance.appId, failure);
  turn.state.failureReasons.set(instance.appId, reason);
  turn.persist(storeKeys.failure(instance.appId), failure);
  const facts = { ...taskFacts(instance), agentId: failure.slaveId, state, reason, detail: message };
  recordHistory(turn, instance.appId, { code: "taskFailed", ...facts });
}

export function recordPreemption(turn: Turn, instance: Instance, message: string): void {
  const { id, appId, task, agent } = instance;
  const [taskId, host] = [task?.id ?? "", agent?.host ?? ""];
  log(turn, "info", `Task ${taskId} on ${host} was preempted: ${message || "no message"}`);
  recordHistory(turn, appId, { code: "preempted", ...taskFacts(instance), detail: message });
  if (specOf(turn.state, appId)) turn.state.preemptions.set(appId, { instanceId: id, taskId, host, message, atMs: turn.nowMs });
}

function startedAt({ task, createdAtMs }: Instance): string {
  return timestampOf(task?.startedAtMs ?? task?.stagedAtMs ?? createdAtMs);
}
