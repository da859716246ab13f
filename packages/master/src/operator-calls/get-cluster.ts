import { must } from "@mesolite/base";
import { type HttpReply, missingPermissionsHeader } from "@mesolite/http-api";
import type { Resources } from "@mesolite/resources";
import { AgentInfo, master, Task } from "@mesolite/wire";
import { agentInfoText, agentMessage, agentText, visibleAgent, visibleAgentInfo } from "../snapshots/agent-message.ts";
import { briefAgent, briefTask } from "../snapshots/brief-messages.ts";
import { type ClusterSnapshot, type FrameworkSnapshot, snapshotCluster } from "../snapshots/cluster-snapshot.ts";
import { allocatedResources, frameworkMessage } from "../snapshots/framework-message.ts";
import { type AgentRecord, type ExecutorRecord, type TaskRecord, toTask } from "../state/index.ts";
import { listingBody } from "../views/listing/listing-body.ts";
import { type Listing, records } from "../views/listing/listing.ts";
import { type ReadRequest, respond } from "./call.ts";

const { Response_GetAgents, Response_GetExecutors, Response_GetFrameworks, Response_GetTasks } = master;
const { Response_GetAgents_Agent, Response_GetExecutors_Executor, Response_GetFrameworks_Framework } = master;

type ClusterCall = "GET_STATE" | "GET_AGENTS" | "GET_FRAMEWORKS" | "GET_EXECUTORS" | "GET_TASKS";

/** Serves GET_STATE and the calls for its parts from a snapshot of the cluster. */
export function getCluster(request: ReadRequest<ClusterCall>): HttpReply {
  const cluster = snapshotCluster(request.context.state, request.context.viewer);
  const listing = request.type === "GET_STATE" ? stateListing(cluster, request.isBrief) : parts[request.type](cluster);
  return respond(request, listingBody(request.type, listing, request.format), missingPermissionsHeaders(request));
}

/**
 * Returns a header that lists missing permissions, so that a client does not mistake a filtered task list for the complete one.
 */
function missingPermissionsHeaders({ type, context: { viewer } }: ReadRequest<ClusterCall>): Readonly<Record<string, string>> {
  if (viewer.seesAll || (type !== "GET_STATE" && type !== "GET_TASKS")) return {};
  const missing = (["view_frameworks", "view_tasks"] as const).filter((permission) => !viewer.mayAlways(permission));
  return missing.length === 0 ? {} : { [missingPermissionsHeader]: missing.join(", ") };
}

const parts: Readonly<Record<Exclude<ClusterCall, "GET_STATE">, (cluster: ClusterSnapshot) => Listing>> = {
  GET_TASKS: tasksListing,
  GET_EXECUTORS: executorsListing,
  GET_FRAMEWORKS: frameworksListing,
  GET_AGENTS: agentsListing,
};

/** Returns the content of GET_STATE as the field `get_state`. */
export function stateListing(cluster: ClusterSnapshot, isBrief = false): Listing {
  const members = isBrief
    ? [tasksListing(cluster, briefTask), frameworksListing(cluster), briefAgentsListing(cluster)]
    : [tasksListing(cluster), executorsListing(cluster), frameworksListing(cluster), agentsListing(cluster)];
  return { kind: "message", field: "get_state", members };
}

function tasksListing(cluster: ClusterSnapshot, toMessage = toTask): Listing {
  const list = (field: keyof master.Response_GetTasks, of: (framework: FrameworkSnapshot) => readonly TaskRecord[]): Listing =>
    records(Response_GetTasks, field, joined(allFrameworks(cluster).map(of)), Task, toMessage);
  const members = [
    list("tasks", (framework) => framework.active),
    list("unreachable_tasks", (framework) => framework.unreachable),
    list("completed_tasks", (framework) => framework.completed),
  ];
  return { kind: "message", field: "get_tasks", members };
}

function executorsListing(cluster: ClusterSnapshot): Listing {
  const executors = allFrameworks(cluster).flatMap((framework) => framework.executors);
  const toMessage = (executor: ExecutorRecord): master.Response_GetExecutors_Executor => ({
    executor_info: executor.info,
    agent_id: { value: executor.agentId },
  });
  const members = [records(Response_GetExecutors, "executors", executors, Response_GetExecutors_Executor, toMessage)];
  return { kind: "message", field: "get_executors", members };
}

function frameworksListing(cluster: ClusterSnapshot): Listing {
  const list = (field: keyof master.Response_GetFrameworks, frameworks: readonly FrameworkSnapshot[]): Listing => {
    const allocated = new Map<FrameworkSnapshot, Resources>();
    function* prepare(): Generator<void, void, undefined> {
      for (const framework of frameworks) {
        if (allocated.has(framework)) continue;
        allocated.set(framework, yield* allocatedResources(framework));
        yield;
      }
    }
    const toMessage = (framework: FrameworkSnapshot): master.Response_GetFrameworks_Framework =>
      frameworkMessage(framework, must(allocated.get(framework), "the resources of a framework"));
    return records(Response_GetFrameworks, field, frameworks, Response_GetFrameworks_Framework, toMessage, { batch: 1, prepare });
  };
  const members = [list("frameworks", cluster.frameworks), list("completed_frameworks", cluster.completedFrameworks)];
  return { kind: "message", field: "get_frameworks", members };
}

function agentsListing({ viewer, agents, recoveredAgents }: ClusterSnapshot): Listing {
  const toMessage = (agent: AgentRecord): master.Response_GetAgents_Agent => visibleAgent(viewer, agentMessage(agent));
  const members = [
    records(Response_GetAgents, "agents", agents, Response_GetAgents_Agent, toMessage, {
      toText: agentText,
      batch: 25, // Each agent takes about 50 µs.
    }),
    records(Response_GetAgents, "recovered_agents", recoveredAgents, AgentInfo, ({ info }) => visibleAgentInfo(viewer, info), {
      toText: agentInfoText,
    }),
  ];
  return { kind: "message", field: "get_agents", members };
}

function briefAgentsListing({ agents }: ClusterSnapshot): Listing {
  const members = [records(Response_GetAgents, "agents", agents, Response_GetAgents_Agent, briefAgent)];
  return { kind: "message", field: "get_agents", members };
}

function allFrameworks(cluster: ClusterSnapshot): readonly FrameworkSnapshot[] {
  return [...cluster.frameworks, ...cluster.completedFrameworks];
}

/** Concatenates lazily, to avoid copying up to 200,000 references. */
function joined<T>(lists: readonly (readonly T[])[]): Iterable<T> {
  return {
    *[Symbol.iterator]() {
      for (const list of lists) yield* list;
    },
  };
}
