import { type ClusterState, type MachineView, marathonPrincipal, mastersOf, rootPrincipal } from "@mesolite/membership";
import { sha256 } from "./certificates.ts";
import { derivedPassword } from "./derived-secrets.ts";
import type { ClusterKeys } from "./machine-config.ts";

/** Returns the part of the state that agent machines receive. */
export function viewOf(state: ClusterState, keys: ClusterKeys): MachineView {
  const { revision, clusterId, name, externalZooKeeper, users } = state;
  const masters = mastersOf(state);
  const serviceHashes = Object.fromEntries([
    [marathonPrincipal, sha256(derivedPassword(keys, "marathon"))],
    ...masters.map((master) => [rootPrincipal(master.name), sha256(derivedPassword(keys, `root/${master.id}`))]),
  ]) as Record<string, string>;
  return {
    revision,
    clusterId,
    name,
    ...(externalZooKeeper !== undefined && { externalZooKeeper }),
    users,
    masters,
    serviceHashes,
  };
}
