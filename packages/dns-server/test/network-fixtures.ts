import { request } from "node:http";
import { json } from "node:stream/consumers";
import { labels, status, task } from "./fake-master.ts";

/** Machine N has the address 10.0.0.N, like agent N of the fake master, and the subnet 10.89.N.0. */
export function machineNetwork(number, { count = 2, prefixLength = 24, ...fields } = {}) {
  const machines = Array.from({ length: count }, (_, index) => ({
    name: `m${index + 1}`,
    ip: `10.0.0.${index + 1}`,
    subnet: `10.89.${index + 1}.0/${prefixLength}`,
  }));
  const { subnet } = machines[number - 1];
  const devices = { mtu: 1420, bridge: "mesh0", link: "link0" };
  return { range: "10.89.0.0/16", subnet, ...devices, leaseSocket: "", isolation: true, isReady: true, machines, ...fields };
}

export function leaseRequest(id, networks, fields = {}) {
  return { owner: "/agent", endpointId: id, networks, isInternal: false, mappedPorts: [], ...fields };
}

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

export async function callSocket(socketPath, method, path, body) {
  const response = await new Promise((resolve, reject) => {
    request({ socketPath, method, path, agent: false }, resolve)
      .on("error", reject)
      .end(typeof body === "object" ? JSON.stringify(body) : body);
  });
  return { status: response.statusCode, body: await json(response) };
}
