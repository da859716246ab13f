/** The migrations of the cluster state, in ZooKeeper, on a master's disk and in backups, and of a machine's stored view of it. */
import { Migrations } from "@mesolite/base";
import type { ClusterState, MachineView } from "./cluster-state.ts";
import { newNetwork } from "./network/network-state.ts";
import { withPoliciesFor } from "./team-groups.ts";

/** 0.5.0 rejects every number but 1, which stays while all migrations follow that release. */
export const stateMigrations = new Migrations<(state: ClusterState) => ClusterState>("The cluster state", [
  { format: 2, after: "0.5.0", apply: storeImpliedTeams },
  { format: 3, after: "0.5.0", apply: addOpenNetwork },
]);

/** A view is replaced at each change and has no number. */
export const viewMigrations = new Migrations<(view: MachineView) => MachineView>("The machine's view", [
  { format: 2, after: "0.1.0", apply: storeImpliedTeams },
]);

/** Deployers are older than teams. Their groups had the strict policy, with the Unix users of their accounts. */
function storeImpliedTeams<Stored extends Pick<MachineView, "users" | "teams">>(stored: Stored): Stored {
  const teams = withPoliciesFor(stored.users, stored.teams ?? []);
  return teams.length === 0 ? stored : { ...stored, teams };
}

/** The containers of a cluster that is older than the cluster network could all reach each other. */
function addOpenNetwork(state: ClusterState): ClusterState {
  return state.network ? state : { ...state, network: { ...newNetwork, isolatesByDefault: false } };
}
