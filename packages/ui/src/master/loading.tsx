import type { ReactNode } from "react";
import { useCluster } from "./cluster/use-cluster.ts";
import { messages } from "./messages.ts";

/** Shows a page as soon as there is something to show: an empty table before the first answer would be a lie. Tasks are told last. */
export function Loading({ children }: { children: ReactNode }): ReactNode {
  const { cluster, connection } = useCluster();
  if (cluster.isComplete || cluster.tasks.size > 0) return children;
  return connection.kind === "lost" ? null : <div className="empty">{messages.loading}</div>;
}
