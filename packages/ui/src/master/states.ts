import type { Tone } from "../shared/state-word.tsx";
import type { AgentState, Cluster, FrameworkState } from "./cluster/cluster.ts";
import { messages } from "./messages.ts";

/** A state as people see it: the same words and colours on every page. */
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

/** @param health 0 when its check fails */
export function taskState(state: string, health = -1): ShownState {
  if (state === "TASK_RUNNING" && health === 0) return unhealthy;
  return ofTasks[state] ?? { text: state, tone: "idle" }; // Of a newer master.
}

const ofAgents: Readonly<Record<AgentState | "gone" | "unreachable", ShownState>> = {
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

export function hostOf({ agents, unreachable }: Cluster, agentId: string): string {
  return agents.get(agentId)?.host ?? (unreachable.find(({ id }) => id === agentId)?.host || shortAgentId(agentId));
}

/** "S12" of an agent's id: the part that tells it from the others. */
export function shortAgentId(id: string): string {
  return id.slice(id.lastIndexOf("-") + 1);
}
