/** The routes for clients that cannot reach the machines' own addresses. */
import { publicAddressRequestSchema } from "@mesolite/api";
import { machinePrincipal, machineWithDaemonAt, setPublicAddress } from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import { ClusterError } from "../cluster-error.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { readJsonBody, type Routes } from "./route.ts";

export const addressRoutes = {
  checkDaemonAddress({ params: { address = "" } }, _caller, { replica }) {
    const machine = machineWithDaemonAt(replica.state, address);
    if (machine) return jsonResponse({ machine: machine.name });
    throw new ClusterError("machineNotFound", "No daemon of the cluster has that address");
  },
  async setPublicAddress(request, caller, { store }) {
    const { name = "" } = request.params;
    // A master's proxy has the machine's password too, and must not be able to open Marathon's port on other interfaces.
    const isAgent = store.current.machines.some((one) => one.name === name && one.role === "agent");
    if (caller.role !== "admin" && !(isAgent && caller.principal === machinePrincipal(name)))
      throw new ClusterError("forbidden", "Only administrators may change the addresses of masters and of other machines");
    const { publicAddress } = await readJsonBody(request, publicAddressRequestSchema, 1_000);
    await store.change((state) => setPublicAddress(state, name, publicAddress));
    return { status: 204 };
  },
} satisfies Routes<MasterContext>;
