import { err, ok } from "@mesolite/base";
import { openZkStore, readZkTree, ZkElection, ZkMembership, ZkSessions } from "@mesolite/coordination";
import { parseZooKeeperAddress } from "@mesolite/zookeeper";
import { watchSetting } from "../../auth/reloading.ts";
import { withoutCredentials } from "../address.ts";
import type { CoordinationBackend, CoordinationOptions } from "../coordinator.ts";

export const zookeeperBackend: CoordinationBackend = {
  scheme: "zk",

  parseAddress(address) {
    const parsed = parseZooKeeperAddress(address);
    if (!parsed.ok) return err(`: ${parsed.error}`);
    if (parsed.value.path === "/") return err(`=${missingPathText(address)}`);
    return ok({ firstHost: parsed.value.servers[0]?.host });
  },

  differsOnlyInServers(a, b, ignoresPassword) {
    const [one, other] = [parseZooKeeperAddress(a), parseZooKeeperAddress(b)];
    const compared = (login: string | undefined): string | undefined => (ignoresPassword ? login?.split(":")[0] : login);
    return (
      one.ok &&
      other.ok &&
      one.value.path === other.value.path &&
      compared(one.value.credentials) === compared(other.value.credentials)
    );
  },

  openCoordinator(options, { group, label, state }, log) {
    const { sessions, close } = openSessions(options, log);
    const at = (below: string): string =>
      below === "" ? sessions.path : `${sessions.path === "/" ? "" : sessions.path}/${below}`;
    const election = new ZkElection({ sessions, group: at(group), label });
    return {
      election,
      membership: new ZkMembership({ sessions, group: at(group) }),
      openStore: () => openZkStore({ sessions, root: at(state), fence: () => election.electionNode() }),
      outageMs: () => sessions.outageMs,
      readNodes: (below) => readZkTree(sessions, at(below)),
      close,
    };
  },

  watchMasters(options, log) {
    const { sessions, close } = openSessions(options, log);
    const membership = new ZkMembership({ sessions });
    return { watchLeader: (...listeners) => membership.watchLeader(...listeners), close };
  },
};

function openSessions({ latestAddress, ...options }: CoordinationOptions, log: (message: string) => void) {
  const sessions = new ZkSessions({ ...options, address: latestAddress?.current ?? options.address, log });
  const stopWatching = latestAddress && watchSetting(latestAddress, (address) => sessions.useAddress(address));
  const close = (): Promise<void> => {
    stopWatching?.();
    return sessions.close();
  };
  return { sessions, close };
}

/**
 * Returns the error message for a ZooKeeper address that has no path. If the address also lacks `zk://`, it is probably the
 * address of a master. On some agents, /etc/mesos/zk contains such an address.
 */
function missingPathText(address: string): string {
  const example = "zk://host1:2181,host2:2181/mesos";
  if (address.startsWith("zk://")) return `${withoutCredentials(address)}: expected a path after the servers, as in ${example}`;
  return `${address.replace(/.*@/, "…@")}: expected a ZooKeeper URL such as ${example}; to run without ZooKeeper, omit the flag and remove /etc/mesos/zk`;
}
