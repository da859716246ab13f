import { type ClusterState, type MachineView, mastersOf, storedUser, teamsOf, userOf } from "@mesolite/membership";
import { publicKeyOf } from "@mesolite/net";
import type { ClusterKeys } from "./machine-config.ts";
import { serviceVerifiers } from "./passwords.ts";

/** Returns the part of the state that agent machines receive. It has no password hashes and no join tokens. */
export function viewOf(state: ClusterState, keys: ClusterKeys): MachineView {
  const { revision, clusterId, name, externalZooKeeper, users } = state;
  const masters = mastersOf(state);
  return {
    revision,
    clusterId,
    name,
    ...(externalZooKeeper !== undefined && { externalZooKeeper }),
    users: users.map((user) => ({ ...storedUser(userOf(user)), publicKey: user.publicKey })),
    teams: teamsOf(state),
    masters,
    addresses: state.machines.map(({ ip }) => ip),
    serviceKeys: serviceVerifiers(state, keys, publicKeyOf),
  };
}
