/**
 * Marathon runs a drain, and a page can send requests only to its own daemon. The master's UI therefore links to the plan in
 * Marathon's UI. A link only opens a confirmation, and never changes anything.
 */
import { defaultStringifySearch } from "@tanstack/react-router";
import { pageAt } from "./rail.ts";

/** The parameters of Marathon's page for an evacuation. */
export interface EvacuationSearch {
  readonly host?: string | undefined;
  readonly graceSeconds?: number | undefined;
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
