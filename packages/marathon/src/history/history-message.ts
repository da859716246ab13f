import { unreachable } from "@mesolite/base";
import type { HistoryFacts } from "../state/app-histories.ts";

const stopReasons: Readonly<Record<string, string>> = {
  cancelled: "Deployment was cancelled",
  deadlineExceeded: "Deployment exceeded its deadline",
  rolledBack: "Deployment was rolled back",
  stepFailed: "Deployment failed, because it could not copy a volume or isolate a service",
  taskFailed: "Deployment failed, because a task that it needs has failed",
  superseded: "Deployment was superseded by a forced change",
};

const taskOutcomes: Readonly<Record<string, string>> = {
  TASK_FAILED: "failed",
  TASK_FINISHED: "exited",
  TASK_KILLED: "was killed",
  TASK_ERROR: "was rejected",
  TASK_UNREACHABLE: "became unreachable",
};

/** Describes a history entry in English. Messages are not stored, so their wording can change. */
export function historyMessage(facts: HistoryFacts): string {
  return facts.detail === undefined ? summaryOf(facts) : `${summaryOf(facts)}: ${facts.detail}`;
}

function summaryOf({ code, fields = [], from, to, count, host, state = "", reason = "" }: HistoryFacts): string {
  const scaling = `from ${from} to ${instanceCount(to)}`;
  const andScaling = from === undefined ? "" : `, and scaled ${scaling}`;
  const place = host === undefined ? "" : ` on ${host}`;
  switch (code) {
    case "created":
      return to === undefined ? "Created" : `Created with ${instanceCount(to)}`;
    case "updated":
      return `Changed ${fields.join(", ")}${andScaling}`;
    case "restarted":
      return `Restarted${andScaling}`;
    case "rolledBack":
      return `Rolled back${fields.length > 0 ? ` ${fields.join(", ")}` : ""}${andScaling}`;
    case "deleted":
      return "Deleted";
    case "scaled":
      return `Scaled ${scaling}`;
    case "autoscaled":
      return `Autoscaled ${scaling}`;
    case "deployed":
      return "Deployment finished";
    case "deploymentStopped":
      return stopReasons[reason] ?? "Deployment stopped";
    case "promoted":
      return "Canary was promoted";
    case "completed":
      return `Task completed${place}`;
    case "taskFailed":
      return `Task ${taskOutcomes[state] ?? "was lost"}${place}`;
    case "unhealthy":
      return `Task became unhealthy${place}`;
    case "healthy":
      return `Task is healthy again${place}`;
    case "killed":
      return count === undefined ? `Task was killed on request${place}` : `${count} tasks were killed on request`;
    case "preempted":
      return `Task was preempted${place}`;
    case "moved":
      return `Instance was moved${host === undefined ? "" : ` off ${host}`}`;
    default:
      return unreachable(code);
  }
}

function instanceCount(count = 0): string {
  return count === 1 ? "1 instance" : `${count} instances`;
}
