import type { ClusterStatus, ClusterWarning, MachineHealth } from "@mesolite/api";

type Row = ClusterStatus["machines"][number];

/** The leading master's view of a machine's agent. */
export interface AgentObservation {
  /** `recovered`: the agent has not reregistered since the election. */
  readonly state: "connected" | "recovered" | "lost";
  /** On the leader's clock. */
  readonly missingSinceMs?: number | undefined;
  /** Whether an operator has drained or deactivated the agent. */
  readonly isDeactivated?: boolean;
  readonly attributes: Readonly<Record<string, string | number>>;
}

export type AgentLink = "connected" | "registering" | "lost";

/** The time that an agent has to register after its own start, or after an election. */
const registrationMs = 20_000;

/** @param agent undefined if the master does not list the agent @param nowMs on the leader's clock */
export function agentLinkOf({ report }: Row, agent: AgentObservation | undefined, nowMs: number): AgentLink {
  if (agent?.state === "connected") return "connected";
  const missingMs = agent?.missingSinceMs === undefined ? undefined : nowMs - agent.missingSinceMs;
  if (!report?.isReady || (agent?.state === "recovered" && (missingMs ?? 0) < registrationMs)) return "registering";
  const { uptimeMs = Infinity, isStarting } = report.components.find(({ name }) => name === "agent") ?? {};
  const wasLostBeforeStart = (missingMs ?? Infinity) >= uptimeMs;
  return wasLostBeforeStart && (isStarting || uptimeMs < registrationMs) ? "registering" : "lost";
}

/** The warnings that keep a machine from being ready. */
const failingCodes = [
  "daemonFailing",
  "daemonUnresponsive",
  "agentLost",
  "dockerFailing",
  "diskFull",
  "diskFailing",
  "zookeeperDamaged",
];
const degradedCodes = [
  "diskLow",
  "daemonDisconnected",
  "memberFailing",
  "containerNetwork",
  "overcommitted",
  "partFailing",
  "networkFailing",
  "networkUnreachable",
];

/** @param warnings those of this machine @param link undefined if no master leads */
export function machineHealth({ state, report }: Row, warnings: readonly ClusterWarning[], link?: AgentLink): MachineHealth {
  const has = (codes: readonly string[]): boolean => warnings.some(({ code }) => codes.includes(code));
  if (state === "joining") return "joining";
  if (!report) return "missing";
  if (
    has(failingCodes) ||
    report.components.some(({ isRunning, problem }) => !isRunning || failingCodes.includes(problem?.code ?? ""))
  )
    return "failing";
  if (!report.isReady || link === "registering" || report.components.some(({ isStarting }) => isStarting)) return "starting";
  return has(degradedCodes) || report.zookeeper === "down" ? "degraded" : "ready";
}
