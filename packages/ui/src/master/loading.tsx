import type { ReactNode } from "react";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";

/**
 * Renders a page only after data has arrived, because an empty table would be misleading. Tasks come last in the snapshot, so the
 * first task shows that all other data has arrived.
 */
export function Loading({ children }: { children: ReactNode }): ReactNode {
  const { cluster, connection } = useCluster();
  if (cluster.isComplete || cluster.tasks.size > 0) return children;
  return connection.kind === "lost" ? null : <div className="empty">{messages.loading}</div>;
}
