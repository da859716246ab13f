import type { Tone } from "../shared/state-label.tsx";
import type { AgentState, Cluster, FrameworkState } from "./cluster/cluster.ts";
import { isTerminal } from "./cluster/tasks.ts";
import { messages } from "./messages.ts";

/** The display form of a state, so that every page uses the same text and colour. */
export interface ShownState {
  readonly text: string;
  readonly tone: Tone;
}

const ofTasks: Readonly<Record<string, ShownState>> = {
  TASK_STAGING: { text: messages.starting, tone: "busy" },
  TASK_STARTING: { text: messages.starting, tone: "busy" },
  TASK_RUNNING: { text: messages.running, tone: "ok" },
  TASK_KILLING: { text: messages.stopping, tone: "wait" },
  TASK_FINISHED: { text: messages.finished, tone: "idle" },
  TASK_KILLED: { text: messages.killed, tone: "idle" },
  TASK_FAILED: { text: messages.failed, tone: "bad" },
  TASK_ERROR: { text: messages.invalid, tone: "bad" },
  TASK_LOST: { text: messages.lost, tone: "bad" },
  TASK_DROPPED: { text: messages.lost, tone: "bad" },
  TASK_UNREACHABLE: { text: messages.unreachable, tone: "bad" },
  TASK_GONE: { text: messages.gone, tone: "bad" },
  TASK_GONE_BY_OPERATOR: { text: messages.gone, tone: "idle" },
};
const unhealthy: ShownState = { text: messages.unhealthy, tone: "bad" };

/** @param health 0 if the task's health check is failing */
export function taskState(state: string, health = -1): ShownState {
  if (state === "TASK_RUNNING" && health === 0) return unhealthy;
  return ofTasks[state] ?? { text: state, tone: "idle" }; // A newer master may send unknown states.
}

const unconfirmed: ShownState = { text: messages.unconfirmed, tone: "wait" };

/** Whether the task in this row of `cluster.tasks` is active on a missing agent. */
export function isUnconfirmed({ tasks, missing }: Cluster, row: number): boolean {
  const state = tasks.state[row] ?? "";
  return missing.has(tasks.agentId[row] ?? "") && !isTerminal(state) && state !== "TASK_UNREACHABLE";
}

export function taskRowState(cluster: Cluster, row: number): ShownState {
  return isUnconfirmed(cluster, row) ? unconfirmed : taskState(cluster.tasks.state[row] ?? "", cluster.tasks.health[row]);
}

const ofAgents: Readonly<Record<AgentState | "gone" | "missing" | "unreachable", ShownState>> = {
  missing: { text: messages.missingAgent, tone: "bad" },
  unreachable: { text: messages.unreachable, tone: "bad" },
  active: { text: messages.active, tone: "ok" },
  deactivated: { text: messages.deactivated, tone: "idle" },
  disconnected: { text: messages.disconnected, tone: "bad" },
  draining: { text: messages.draining, tone: "wait" },
  drained: { text: messages.drained, tone: "idle" },
  gone: { text: messages.gone, tone: "bad" },
};

export function agentState(state: string): ShownState {
  return ofAgents[state as AgentState] ?? { text: state, tone: "idle" };
}

const ofFrameworks: Readonly<Record<FrameworkState, ShownState>> = {
  active: { text: messages.active, tone: "ok" },
  inactive: { text: messages.inactive, tone: "wait" },
  disconnected: { text: messages.disconnected, tone: "bad" },
  recovered: { text: messages.recovered, tone: "wait" },
  completed: { text: messages.completed, tone: "idle" },
};

export function frameworkState(state: string): ShownState {
  return ofFrameworks[state as FrameworkState] ?? { text: state, tone: "idle" };
}

export function hostOf({ agents, missing, unreachable }: Cluster, agentId: string): string {
  return (
    (agents.get(agentId) ?? missing.get(agentId))?.host ??
    (unreachable.find(({ id }) => id === agentId)?.host || shortAgentId(agentId))
  );
}

/** Returns the distinctive suffix of an agent id, such as "S12". */
export function shortAgentId(id: string): string {
  return id.slice(id.lastIndexOf("-") + 1);
}
