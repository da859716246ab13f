import { labels, status, task } from "./fake-master.ts";

export * from "../../host-network/test/network-fixtures.ts";

/** Returns the running task of a lease, on agent `on`. */
export function leasedTask({ endpointId, address, networks }, on) {
  const network_infos = networks.map((id) => ({
    ip_addresses: [{ ip_address: address }],
    labels: labels({ "mesolite.network": id }),
  }));
  return task(endpointId, "app", {
    on,
    statuses: [status(endpointId, "TASK_RUNNING", { on, container_status: { network_infos } })],
  });
}
