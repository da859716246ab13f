import type { ReactNode } from "react";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";

/**
 * Renders a page once there is data, because an empty table before the first response would be misleading. Tasks come last in the
 * snapshot, so all other data has arrived once there is a task.
 */
export function Loading({ children }: { children: ReactNode }): ReactNode {
  const { cluster, connection } = useCluster();
  if (cluster.isComplete || cluster.tasks.size > 0) return children;
  return connection.kind === "lost" ? null : <div className="empty">{messages.loading}</div>;
}
