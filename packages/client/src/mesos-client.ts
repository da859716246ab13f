/** Clients for the HTTP APIs of the Mesos master and agents. */
import type { ClusterUsage, OfferExplanation, UsageQuery, UsageReport } from "@mesolite/api";
import type { agent, master } from "@mesolite/wire";
import { type CallOptions, type ClientOptions, Connection } from "./connection.ts";
import { reconnecting, recordEvents, type StreamItem, type StreamOptions } from "./event-stream.ts";
import { searchLogs } from "./log-search.ts";

/** A Mesos message in its JSON form, in which bytes are base64 strings. */
export type Json<Message> = Message extends Uint8Array
  ? string
  : Message extends object
    ? { readonly [Field in keyof Message]: Json<Message[Field]> }
    : Message;

export interface OperatorResult<Response> {
  /** Empty for a call that returns nothing. */
  readonly response: Json<Response>;
  /** The ACL actions that the caller may not perform on some or all objects. The response may omit those objects. */
  readonly lackedPermissions: readonly string[];
}

/** An agent in the response of `GET /slaves`. These are the fields that identify it and describe its state. */
export interface AgentSummary {
  readonly id: string;
  readonly hostname: string;
  readonly port?: number;
  /** The agent's libprocess address, `slave(1)@IP:port`. Absent for the agents in `recovered_slaves`. */
  readonly pid?: string;
  /** Connected, and not deactivated. */
  readonly active?: boolean;
  readonly deactivated?: boolean;
  /** When the agent was reported as missing, in seconds since the epoch. Absent while it responds. Mesolite only. */
  readonly missing_since?: number;
  readonly drain_info?: { readonly state: string };
  readonly attributes?: Readonly<Record<string, string | number>>;
  /** The total resources. Scalars are numbers, and ranges and sets are text. */
  readonly resources?: Readonly<Record<string, string | number>>;
  readonly domain?: {
    readonly fault_domain?: { readonly region?: { readonly name: string }; readonly zone?: { readonly name: string } };
  };
}

/** The agents that do not respond or have not reregistered, but are not marked unreachable yet. */
export interface MissingAgentList {
  /** Absent if the master is Apache Mesos. */
  readonly missing_agents?: readonly {
    readonly id: string;
    readonly hostname: string;
    readonly missing_since: number;
    /** The master waits without a timeout until the agent's machine runs `mesolite join --adopt`. */
    readonly awaits_adoption?: true;
  }[];
  /** Present while `--agent_removal_pause_threshold` keeps the master from marking agents unreachable. */
  readonly removal_pause?: {
    readonly missing: number;
    readonly total: number;
    /** When the pause ends, in seconds since the epoch. Absent while too many agents are missing. */
    readonly resumes_at?: number;
    readonly text: string;
  };
}

export interface UnreachableAgentList {
  /** The time is in seconds since the epoch. The list is absent if the master is Apache Mesos. */
  readonly unreachable_agents?: readonly { readonly id: string; readonly unreachable_since: number }[];
}

export interface AgentList {
  readonly slaves: readonly AgentSummary[];
  /** Agents in the registry that have not reregistered since the master was elected. */
  readonly recovered_slaves?: readonly AgentSummary[];
}

export interface FilePage {
  readonly offset: number;
  readonly data: string;
  /**
   * For each line in `data`, when it was written, in milliseconds since the epoch, or null if that is unknown. Absent unless it
   * was requested and the agent records times.
   */
  readonly times?: readonly (number | null)[];
}

export interface ReadFileOptions extends CallOptions {
  /** Requests the times of the lines of a task log. */
  readonly times?: boolean | undefined;
  /** Skips the lines of a task log that are older than this time. */
  readonly sinceMs?: number | undefined;
}

/** A terminated task whose sandbox still exists. */
export interface SandboxTask {
  readonly task_id: string;
  readonly framework_id: string;
  readonly executor_id: string;
  readonly state: string;
  /** When the task terminated, in seconds since the epoch. */
  readonly timestamp: number;
  readonly message?: string;
  /** The task's directory for the `/files` endpoints. */
  readonly path: string;
}

/**
 * The methods that the master client and the agent client share. Every method reports a failure by rejecting with a
 * `ClientError`.
 */
export class MesosClient<Call extends { readonly type?: string | undefined }, Response> {
  /** Use this for endpoints that have no method in this class. */
  readonly connection: Connection;

  constructor(service: "master" | "agent", options: ClientOptions) {
    this.connection = new Connection(service, options);
  }

  /** Sends a call of the v1 operator API. With the view `brief`, a Mesolite master shortens its response to GET_STATE. */
  async call(
    call: Json<Call>,
    { view, ...options }: CallOptions & { readonly view?: "brief" } = {},
  ): Promise<OperatorResult<Response>> {
    const isReadOnly = /^(GET|LIST|READ)_/.test((call as Call).type ?? "");
    const request = { ...options, query: { view }, body: call, isReadOnly };
    const { body, headers } = await this.connection.request<Json<Response> | undefined>("POST", "/api/v1", request);
    const lackedPermissions = headers["mesolite-lacked-rights"]?.split(", ") ?? [];
    return { response: body ?? ({} as Json<Response>), lackedPermissions };
  }

  /** The flags that the daemon runs with. Undefined if the response has none. */
  async flags(options?: CallOptions): Promise<Readonly<Record<string, string>> | undefined> {
    return (await this.connection.get<{ readonly flags?: Readonly<Record<string, string>> }>("/flags", options)).flags;
  }

  /** Reads part of a file. The offset -1 returns the size of the file as `offset`. */
  readFile(
    path: string,
    offset: number,
    length: number,
    { times, sinceMs, ...options }: ReadFileOptions = {},
  ): Promise<FilePage> {
    return this.connection.get("/files/read", { ...options, query: { path, offset, length, times, since: sinceMs } });
  }
}

/** A client for the leading master. A standby master redirects to the leader. */
export class MasterClient extends MesosClient<master.Call, master.Response> {
  constructor(options: ClientOptions) {
    super("master", options);
  }

  /** The registered agents, or the one with the given ID. */
  agents({ id, signal }: CallOptions & { readonly id?: string | undefined } = {}): Promise<AgentList> {
    return this.connection.get("/slaves", { signal, query: { slave_id: id } });
  }

  missingAgents(options?: CallOptions): Promise<MissingAgentList> {
    return this.connection.get("/slaves", { ...options, query: { view: "missing" } });
  }

  unreachableAgents(options?: CallOptions): Promise<UnreachableAgentList> {
    return this.connection.get("/slaves", { ...options, query: { view: "unreachable" } });
  }

  /** Explains why a framework, or the frameworks of a role, receive no offers, or for whom a task was preempted. */
  explain(
    of: { readonly frameworkId?: string; readonly role?: string; readonly taskId?: string },
    options?: CallOptions,
  ): Promise<OfferExplanation> {
    return this.connection.get("/explain", {
      ...options,
      query: { framework_id: of.frameworkId, role: of.role, task_id: of.taskId },
    });
  }

  /** Reports the CPU, memory and GPU hours of roles or frameworks in a period. */
  usage({ groupBy, since, until, role, limit, step }: UsageQuery = {}, options?: CallOptions): Promise<UsageReport> {
    return this.connection.get("/usage", { ...options, query: { since, until, role, group_by: groupBy, limit, step } });
  }

  /** The current resource usage of each agent. The master queries all agents, so poll at most every few seconds. */
  resourceUsage(options?: CallOptions): Promise<ClusterUsage> {
    return this.connection.get("/monitor/usage", options);
  }

  /**
   * Follows the events of the operator API until the signal aborts or the caller leaves the loop. Every connection, including one
   * to a new leader, starts with a SUBSCRIBED event that contains the whole state, so this stream never yields `missed`.
   */
  events(options: StreamOptions = {}): AsyncGenerator<StreamItem<Json<master.Event>>, void> {
    return reconnecting(
      (call) => this.connection.open("POST", "/api/v1", { ...call, body: { type: "SUBSCRIBE" }, isReadOnly: true }),
      recordEvents<Json<master.Event>>,
      options,
    );
  }
}

/** A client for one agent. The URL may also be the proxy that the master and Marathon provide at `/agents/AGENT_ID`. */
export class AgentClient extends MesosClient<agent.Call, agent.Response> {
  constructor(options: ClientOptions) {
    super("agent", options);
  }

  /** Returns the newest terminated tasks that match an ID pattern, in which `*` matches any text. Mesolite only. */
  async sandboxes(taskId: string, options?: CallOptions): Promise<readonly SandboxTask[]> {
    const query = { task_id: taskId };
    const list = await this.connection.get<{ readonly tasks?: readonly SandboxTask[] }>("/files/sandboxes", {
      ...options,
      query,
    });
    return list.tasks ?? [];
  }

  /** Searches the logs of the tasks of a Marathon. Mesolite only. */
  logs(options: Parameters<typeof searchLogs>[2]): ReturnType<typeof searchLogs> {
    return searchLogs(this.connection, "/files/search", options);
  }
}
