import type { ServiceEndpoint, ServiceStatus } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { marathon } from "../client.ts";

/** Marathon sends no event when a proxy connects, or when an instance starts to drain. */
const pollMs = 3000;

/** The service of an app or pod. The result is null if the app no longer exists. */
export const serviceQuery = (id: string) =>
  queryOptions({
    queryKey: ["services", id],
    queryFn: async ({ signal }) => (await marathon.services.list({ app: id, signal })).find((one) => one.id === id) ?? null,
    refetchInterval: pollMs,
  });

/** The IDs of the agents from which Marathon is moving its instances. */
export const evacuatedAgents = queryOptions({
  queryKey: ["evacuations"],
  queryFn: async ({ signal }) => (await marathon.evacuations.list({ signal })).map(({ agentId }) => agentId),
  refetchInterval: pollMs,
});

/** Whether a proxy or a virtual IP balances traffic over the instances. */
export function isBalanced({ routes, listeners, extendedListeners = [], ports }: ServiceStatus): boolean {
  return routes.length + listeners.length + extendedListeners.length > 0 || ports.some(({ vips }) => vips.length > 0);
}

export interface Traffic {
  readonly state: ServiceEndpoint["state"];
  /** The instance's share of new traffic, from 0 to 1. */
  readonly share: number;
  /** The instance's address on the cluster network. */
  readonly address: string | undefined;
}

/** Returns the traffic by task ID. All containers of a pod instance have the same entry. */
export function trafficByTask(endpoints: readonly ServiceEndpoint[]): ReadonlyMap<string, Traffic> {
  const weightOf = ({ state, weight }: ServiceEndpoint): number => (state === "serving" ? weight : 0);
  const total = endpoints.reduce((sum, endpoint) => sum + weightOf(endpoint), 0);
  return new Map(
    endpoints.flatMap((endpoint) => {
      const address = endpoint.networks?.length ? endpoint.ipAddress : undefined;
      const traffic = { address, state: endpoint.state, share: total === 0 ? 0 : weightOf(endpoint) / total };
      return (endpoint.taskIds ?? [endpoint.id]).map((taskId) => [taskId, traffic] as const);
    }),
  );
}
