import type { ClusterUsage } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import { usagePollMs } from "../shared/measured-usage.tsx";
import { master } from "./client.ts";

/** Lengthens the interval in a large cluster, so that an open page causes at most 20 requests to agents per second. */
const pollMsPerAgent = 50;

/** Returns the measured usage of all agents. After a failed request, the earlier amounts are dropped because they are stale. */
export function useUsage(): { readonly usage: ClusterUsage | undefined; readonly error: Error | null } {
  const { data, error } = useQuery({
    queryKey: ["measuredUsage"],
    queryFn: ({ signal }) => master.resourceUsage({ signal }),
    staleTime: usagePollMs,
    refetchInterval: ({ state: { data: last } }) =>
      Math.max(usagePollMs, last ? pollMsPerAgent * (last.agents.length + last.unavailable.length) : 0),
  });
  return { usage: error ? undefined : data, error };
}
