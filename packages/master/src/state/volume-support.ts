/**
 * The version that agents of the first Mesolite release report. Such an agent ignores all operations, and runs tasks without
 * their persistent volumes. From the registration alone, the master cannot distinguish it from a Mesos 1.12.0 agent without
 * reservations. The master therefore sends a probe that only a Mesos agent responds to, and rejects reservations and volumes on
 * the agent until the response arrives. See `volume-probe.ts`.
 */
import { checkpointedOf } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import type { AgentRecord } from "./agent.ts";

const firstReleaseVersion = "1.12.0";

/**
 * Whether an agent may be running the first Mesolite release. That release never lists operations or checkpointed resources in a
 * registration, even if the agent was downgraded from a later release.
 */
export function mayBeFirstRelease(
  agent: Pick<AgentRecord, "version" | "capabilities" | "checkpointed" | "listsOperations">,
): boolean {
  const { version, capabilities, checkpointed, listsOperations } = agent;
  return (
    version === firstReleaseVersion && capabilities.has("RESOURCE_PROVIDER") && !listsOperations && checkpointed.length === 0
  );
}

/** Returns an error message if the resources include a dynamic reservation or a persistent volume that the agent would not store. */
export function volumeSupportProblem(
  { id, info, mayIgnoreVolumes }: AgentRecord,
  resources: readonly Resource[] = [],
): string | undefined {
  if (!mayIgnoreVolumes || checkpointedOf(resources).length === 0) return undefined;
  return `Agent ${id} (${info.hostname}) does not support reservations or persistent volumes: upgrade the agent`;
}
