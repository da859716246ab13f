import type { Cluster, Framework } from "./cluster.ts";

/** Returns the connected Marathon that has registered the URL of a web UI. */
export function marathonOf({ frameworks }: Cluster): Framework | undefined {
  return [...frameworks.values()].find(({ name, state, webUi }) => name === "marathon" && state === "active" && webUi !== "");
}
