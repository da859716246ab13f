import type { ReactNode } from "react";
import { UsageHistoryCharts } from "../shared/usage-history/usage-history.tsx";
import { master } from "./client.ts";

/** Charts the usage of all tasks on an agent. */
export function AgentHistory({ agentId }: { agentId: string }): ReactNode {
  const path = `/agents/${encodeURIComponent(agentId)}/monitor/history`;
  return (
    <UsageHistoryCharts id={agentId} load={(signal, period) => master.connection.get(path, { signal, query: { period } })} />
  );
}
