import type { ExecutorRecord } from "@mesolite/agent";
import type { AgentNode } from "../nodes/agent-node.ts";
import type { World } from "../world.ts";
import { lastMinuteMs } from "./near-timeout.ts";

/** A message that is delayed this long may be overtaken by messages on a new connection. */
const lateMs = 5_000;

/**
 * Short or rare situations in which a fault is most likely to expose a bug. Randomly timed faults almost never hit them. Each
 * function returns the affected machine if the cluster is currently in that situation.
 */
export const moments = {
  agentRecovers: ({ agents }) => agents.find(({ agent }) => agent?.state.phase === "recovering"),
  agentLooksForMaster: ({ agents }) => agents.find(({ agent }) => agent?.state.phase === "disconnected"),
  agentRegisters: ({ agents }) => agents.find(({ agent }) => agent?.state.phase === "registering"),
  containerLaunches: ({ agents }) => agents.find((node) => executorsOf(node).some(({ phase }) => phase === "launching")),
  containerIsKilled: ({ agents }) =>
    agents.find((node) => executorsOf(node).some(({ phase, kill }) => kill !== undefined && phase !== "ended")),
  executorStarts: (world) => withExecutor(world, ({ hasSubscribed, phase }) => phase === "running" && !hasSubscribed),
  executorIsAway: (world) => withExecutor(world, ({ hasSubscribed, connection }) => hasSubscribed && !connection),
  executorIsKilled: (world) => withExecutor(world, ({ kill }) => kill !== undefined),
  groupStarts: (world) => withExecutor(world, ({ phase }) => phase === "launching", "default"),
  masterGivesUpAgent: agentNearTimeout,
  masterGivesUpFramework: ({ agents, leadingMaster }) =>
    dueSoon(leadingMaster).some(({ kind }) => kind === "failoverTimedOut") ? agents[0] : undefined,
  firstUpdateIsLate: (world) => world.agents.find((node) => isFirstUpdateLate(world, node)),
  instanceProvisioned: (world) => withInstance(world, "Provisioned"),
  instanceStaging: (world) => withInstance(world, "Staging"),
  instanceStarting: (world) => withInstance(world, "Starting"),
  instanceKilling: (world) => withInstance(world, "Killing"),
  instanceUnreachable: (world) => withInstance(world, "Unreachable"),
  instanceInactive: (world) => withInstance(world, "UnreachableInactive"),
} as const satisfies Record<string, (world: World) => AgentNode | undefined>;

export type Moment = keyof typeof moments;

/** Moments in the lifecycle of a Marathon task. */
export const launchMoments: readonly Moment[] = [
  "containerLaunches",
  "containerIsKilled",
  "instanceProvisioned",
  "instanceStaging",
  "instanceStarting",
  "instanceKilling",
];

function dueSoon(master: World["leadingMaster"]) {
  return master ? [...master.process.dueWithin(lastMinuteMs(master))] : [];
}

function agentNearTimeout({ agents, leadingMaster }: World): AgentNode | undefined {
  for (const event of dueSoon(leadingMaster)) {
    if (event.kind !== "agentReregisterTimedOut") continue;
    const pid = leadingMaster?.master?.state.agents.get(event.agentId)?.pid;
    if (pid !== undefined) return agents.find((agent) => agent.pid === pid);
  }
  return undefined;
}

function isFirstUpdateLate({ masters, network }: World, { address, agent }: AgentNode): boolean {
  if (agent?.state.phase !== "running" || !masters.some((master) => network.isLate(address, master.address, lateMs)))
    return false;
  return [...agent.state.streams.values()].some(({ pending }) => pending[0]?.update.status.state === "TASK_STARTING");
}

function executorsOf({ agent }: AgentNode) {
  return [...(agent?.state.frameworks.values() ?? [])].flatMap(({ runs }) => [...runs.values()]);
}

function withExecutor(
  { agents }: World,
  isWanted: (executor: ExecutorRecord) => boolean,
  kind: ExecutorRecord["kind"] = "custom",
): AgentNode | undefined {
  return agents.find(({ agent }) =>
    [...(agent?.state.frameworks.values() ?? [])].some(({ executors }) =>
      [...executors.values()].some((executor) => executor.kind === kind && executor.phase !== "ended" && isWanted(executor)),
    ),
  );
}

function withInstance({ agents, leadingMarathon }: World, condition: string): AgentNode | undefined {
  for (const instance of leadingMarathon?.marathon?.state.instances.all() ?? [])
    if (instance.condition === condition) return agents.find(({ hostname }) => hostname === instance.agent?.host);
  return undefined;
}
