import {
  type ClusterState,
  type MachineView,
  mastersOf,
  networkViewOf,
  storedUser,
  teamsOf,
  upgradeTurnOf,
  userOf,
} from "@mesolite/membership";
import { publicKeyOf } from "@mesolite/net";
import { sha256 } from "./certificates.ts";
import { acceptedKeys, advancedKeys } from "./key-generations.ts";
import type { ClusterKeys } from "./machine-config.ts";
import { serviceVerifiers } from "./passwords.ts";

/** Returns the part of the state that agent machines receive. It has no password hashes, join tokens or suspended accounts. */
export function viewOf(state: ClusterState, keys: ClusterKeys): MachineView {
  const { revision, clusterId, name, externalZooKeeper, users, rotation } = state;
  // All masters must send the same view for a revision, also one that has yet to save the keys for it.
  const [current = keys, other] = acceptedKeys(advancedKeys(keys, rotation));
  const masters = mastersOf(state);
  return {
    revision,
    clusterId,
    name,
    ...(externalZooKeeper !== undefined && { externalZooKeeper }),
    users: users
      .filter(({ suspension }) => !suspension)
      .map((user) => ({
        ...storedUser(userOf(user)),
        publicKey: user.publicKey,
        ...(user.sessions && { sessions: user.sessions.map(({ publicKey, expiresAtMs }) => ({ publicKey, expiresAtMs })) }),
        ...(user.token && {
          token: { expiresAtMs: user.token.expiresAtMs, ...(user.token.projects && { projects: user.token.projects }) },
        }),
      })),
    teams: teamsOf(state),
    masters,
    addresses: state.machines.map(({ ip }) => ip),
    serviceKeys: serviceVerifiers(state, current, publicKeyOf),
    otherServiceKeys: other && serviceVerifiers(state, other, publicKeyOf),
    rotation,
    servesIpv6: state.servesIpv6,
    network: networkViewOf(state),
    upgrade: upgradeTurnOf(state.upgrade),
  };
}

const digests = new WeakMap<object, string>();

/** Identifies the peers of the cluster network. They are most of a large view, so they are sent only when they have changed. */
export function peersDigest({ network }: MachineView): string | undefined {
  if (network && !digests.has(network.peers)) digests.set(network.peers, sha256(JSON.stringify(network.peers)));
  return network && digests.get(network.peers);
}

/** A stored view may lack these fields. The masters then have them at the same revision. */
export function isCompleteView({ addresses, settings, network }: MachineView): boolean {
  return addresses !== undefined && settings !== undefined && network !== undefined;
}
