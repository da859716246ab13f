import { parseRange } from "@mesolite/base";
import { accessOf, LeaseTable, MemberTable } from "@mesolite/host-network/network";
import { clusterAgentOf, ClusterTable } from "../src/cluster/cluster-table.ts";
import { clusterTaskOf } from "../src/cluster/cluster-task.ts";
import { replaceMembers, updateMembers } from "../src/network/follow-members.ts";
import { agent } from "./fake-master.ts";
import { leasedTask, leaseRequest } from "./network-fixtures.ts";

export const taskAdded = (lease, on) => ({ task_added: { task: leasedTask(lease, on) } });
export const agentAdded = (...args) => ({ agent_added: { agent: agent(...args) } });
export const agentRemoved = (number) => ({ agent_removed: { agent_id: agent(number).agent_info.id } });

/** The decisions of one machine's DNS server about the cluster network, without I/O. */
export function machineView(network, saved) {
  const cluster = new ClusterTable({ taskChanged() {}, agentChanged() {}, frameworkChanged() {} });
  const members = new MemberTable((address) => leases.noteMember(address));
  const leases = new LeaseTable(parseRange(network.subnet), saved, members, () => {});
  members.setMachines(network.machines);
  return {
    members,
    leases,
    subscribe(agentNumbers, tasks = []) {
      const agents = agentNumbers.map((number) => clusterAgentOf(agent(number)));
      const state = { agents, recoveredAgentIds: [], frameworks: [], tasks: tasks.map(clusterTaskOf) };
      Array.from(cluster.replace(state));
      Array.from(replaceMembers(members, cluster, state));
      return this;
    },
    apply(...events) {
      for (const event of events) {
        cluster.apply(event);
        updateMembers(members, cluster, event);
      }
    },
    grant: (id, networks = ["/shop"], { isTarget = () => false, ...fields } = {}) =>
      leases.grant({ ...leaseRequest(id, networks, fields), containerId: id, macAddress: "06:00:00:00:00:01" }, isTarget),
    release(lease) {
      leases.revoke(lease);
      leases.free(lease);
    },
    access: (from, to) => accessOf(network, (address) => leases.memberAt(address), from, to),
    restarted() {
      const next = machineView(network, leases.saved);
      for (const cached of members.agents()) next.members.setAgent(cached, "unconfirmed");
      return next;
    },
  };
}
