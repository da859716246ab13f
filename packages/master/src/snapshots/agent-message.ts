import { visibleResources, type Viewer } from "@mesolite/http-api";
import { toEndpoint } from "@mesolite/resources";
import { AgentInfo, type AgentInfo_Capability, master } from "@mesolite/wire";
import { drainInfo } from "../state/agent.ts";
import { type AgentRecord, isActive } from "../state/index.ts";
import { timeInfo } from "../state/task-status.ts";

type Agent = master.Response_GetAgents_Agent;

/** Converts an agent to its GET_AGENTS format. */
export function agentMessage(agent: AgentRecord): Agent {
  return {
    agent_info: agent.info,
    active: isActive(agent),
    deactivated: agent.deactivated,
    version: agent.version,
    pid: agent.pid,
    registered_time: timeInfo(agent.registeredAtMs),
    reregistered_time: agent.reregisteredAtMs === undefined ? undefined : timeInfo(agent.reregisteredAtMs),
    total_resources: toEndpoint(agent.total),
    allocated_resources: toEndpoint(agent.used),
    offered_resources: toEndpoint(agent.offered),
    capabilities: [...agent.capabilities].map((type) => ({ type: type as AgentInfo_Capability["type"] })),
    drain_info: drainInfo(agent.drain),
    estimated_drain_start_time: agent.drain?.startedAtMs === undefined ? undefined : timeInfo(agent.drain.startedAtMs),
  };
}

/** Removes the resources reserved for or allocated to roles that the viewer may not see. */
export function visibleAgent(viewer: Viewer, agent: Agent): Agent {
  if (viewer.seesAll) return agent;
  return {
    ...agent,
    agent_info: visibleAgentInfo(viewer, agent.agent_info),
    total_resources: visibleResources(viewer, agent.total_resources),
    allocated_resources: visibleResources(viewer, agent.allocated_resources),
    offered_resources: visibleResources(viewer, agent.offered_resources),
  };
}

/** Like `visibleAgent`, but for an `AgentInfo`. */
export function visibleAgentInfo(viewer: Viewer, info: AgentInfo): AgentInfo {
  return viewer.seesAll ? info : { ...info, resources: visibleResources(viewer, info.resources) };
}

/**
 * Serializes an `AgentInfo` for the master's JSON responses, which include the `checkpoint` field. The codec omits that field
 * from JSON, because scheduler events carry it only in protobuf. This function therefore appends the field.
 */
export function agentInfoText(info: AgentInfo): string {
  const text = AgentInfo.toJsonText(info);
  return info.checkpoint === undefined ? text : `${text.slice(0, -1)},"checkpoint":${info.checkpoint}}`;
}

/** Serializes {@link agentMessage} as JSON, using {@link agentInfoText} for the info. */
export function agentText(agent: Agent): string {
  const text = master.Response_GetAgents_Agent.toJsonText(agent);
  const plain = `{"agent_info":${AgentInfo.toJsonText(agent.agent_info)}`;
  return text.startsWith(plain) ? `{"agent_info":${agentInfoText(agent.agent_info)}${text.slice(plain.length)}` : text;
}
