/** A drain's messages for the master's operator API. The scheduler API can neither change nor report an agent's state. */
import type { Evacuation, evacuationRequestSchema, Parsed } from "@mesolite/api";
import type { master } from "@mesolite/wire";

export type AgentState = NonNullable<Evacuation["agentState"]>;

/** Asks the driver to send `call`, if there is one, and then to look up the agent. It responds with one `agentChecked`. */
export interface CheckAgentEffect {
  readonly kind: "checkAgent";
  readonly agentId: string;
  readonly checkId: number;
  readonly call?: master.Call | undefined;
}

export interface AgentCheckedEvent {
  readonly kind: "agentChecked";
  readonly agentId: string;
  readonly checkId: number;
  /** The master's response to the call. Absent if there was no call, or no response. */
  readonly response?: { readonly type: master.Call["type"]; readonly status: number; readonly text: string } | undefined;
  /** Absent if a request failed, and `error` then has the reason. */
  readonly agent?: { readonly state: AgentState; readonly isMissing: boolean } | undefined;
  readonly error?: string | undefined;
}

/** The master's state, as read by the server before it passes on a request that starts or cancels a drain. */
export interface DrainFacts {
  /** The step up to which the permissions were checked. */
  readonly lastStep?: string | undefined;
  /** Why the master could not be asked. */
  readonly error?: string | undefined;
  /** The master's message if it denies the caller one of the calls. */
  readonly denial?: string | undefined;
  /** Why Marathon cannot send the calls on behalf of the caller. */
  readonly manualBecause?: string | undefined;
  readonly agentState?: AgentState | undefined;
  readonly otherAgents?: Parsed<typeof evacuationRequestSchema>["otherAgents"];
}
