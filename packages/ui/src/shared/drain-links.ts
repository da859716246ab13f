/**
 * A drain involves two daemons, and a page can send requests only to its own daemon. The master's UI therefore deactivates the
 * agent and opens Marathon's UI, which evacuates the agent and then returns to the master's UI. Each daemon checks the user's own
 * permissions. A link only opens a confirmation, and never changes anything.
 */
import type { EvacuationRequest } from "@mesolite/api";
import { defaultStringifySearch } from "@tanstack/react-router";
import { pageAt } from "./rail.ts";

/** The parameters of Marathon's page for an evacuation. */
export interface EvacuationSearch {
  readonly host?: string | undefined;
  readonly graceSeconds?: number | undefined;
  readonly otherAgents?: EvacuationRequest["otherAgents"];
}

/** The parameters of the master's page for an agent. `confirm` names the dialog to open. */
export interface AgentSearch {
  readonly confirm?: "drain" | "reactivate" | undefined;
  readonly graceSeconds?: number | undefined;
}

export function evacuationUrl(marathonUrl: string, agentId: string, search: EvacuationSearch): string | undefined {
  return pageAt(marathonUrl, `/evacuations/${encodeURIComponent(agentId)}${defaultStringifySearch(search)}`);
}

export function agentUrl(masterUrl: string, agentId: string, search: AgentSearch): string | undefined {
  return pageAt(masterUrl, `/agents/${encodeURIComponent(agentId)}${defaultStringifySearch(search)}`);
}
