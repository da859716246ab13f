import { type NamedMachine, setMachines } from "@mesolite/client";
import { queryOptions } from "@tanstack/react-query";
import { info } from "./api.ts";
import { marathon } from "./client.ts";

const pollMs = 30_000;

/** Loads the names of the machines, which only a cluster from `mesolite init` has. */
export const machines = queryOptions({
  queryKey: ["cluster", "machines"],
  queryFn: async ({ client }) => {
    if ((await client.ensureQueryData(info)).marathon_config["cluster_api"] !== true) return [];
    const { machines: listed = [] } = await marathon.connection.get<{ readonly machines?: readonly NamedMachine[] }>(
      "/v2/cluster/addresses",
      { query: { machines: true } },
    );
    setMachines(listed, location.hostname);
    return listed;
  },
  refetchInterval: pollMs,
});
