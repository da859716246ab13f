import type { MachinePorts } from "@mesolite/api";
import { type ClientOptions, MarathonClient, MasterClient } from "@mesolite/client";
import { machineUrl, memberMasters, zookeeperUrl } from "@mesolite/membership";
import type { Log } from "@mesolite/runtime";
import { clusterTransport } from "../machine/cluster-transport.ts";
import { type Identity, rootCredential } from "../machine/identity.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";
import type { MemberContext } from "../member-context.ts";
import type { Replica } from "../store/replica.ts";
import { digestsOf, externalSecurity, loginOf } from "../store/zookeeper-access.ts";
import { ZooKeeperStateStore } from "../store/zookeeper-state-store.ts";
import { ManagedZooKeeper } from "../zookeeper/managed-zookeeper.ts";
import { MachineLink } from "./machine-link.ts";

/** The resources of a master machine, including those that only the membership routes use. */
export interface MasterContext extends MemberContext {
  readonly store: ZooKeeperStateStore;
  readonly replica: Replica;
  readonly machines: MachineLink;
  /** Undefined if the cluster uses an existing ensemble. */
  readonly ensemble: ManagedZooKeeper | undefined;
}

/** The caller must close the store. */
export function openMaster({ layout, config, access }: Identity, keys: ClusterKeys, replica: Replica, log: Log): MasterContext {
  const isManaged = replica.view.externalZooKeeper === undefined;
  const transportSecurity = isManaged ? { tls: () => ({ ca: access.ca }) } : externalSecurity(config.flags, log);
  const security = { ...transportSecurity, digests: () => digestsOf(keys) };
  const urlOf = (node: "mesos" | "marathon" | "cluster"): string => zookeeperUrl(replica.view, node, loginOf(keys));
  const store = new ZooKeeperStateStore({ replica, security, url: () => urlOf("cluster") });
  const transport = clusterTransport({ ca: () => access.ca });
  const clientOptions = (daemon: keyof MachinePorts, timeoutMs: number | undefined): ClientOptions => {
    const masters = [config, ...memberMasters(replica.view).filter(({ id }) => id !== config.id)];
    return {
      url: masters.map((master) => machineUrl(master, daemon)),
      credential: rootCredential(config, keys),
      transport,
      timeoutMs,
    };
  };
  const context = {
    layout,
    config,
    keys,
    log,
    store,
    zookeeper: () => ({ master: urlOf("mesos"), marathon: urlOf("marathon"), security }),
    master: (timeoutMs?: number) => new MasterClient(clientOptions("master", timeoutMs)),
    marathon: (timeoutMs?: number) => new MarathonClient(clientOptions("marathon", timeoutMs)),
  };
  const ensemble = isManaged ? new ManagedZooKeeper({ layout, config, keys, log }) : undefined;
  return { ...context, replica, machines: new MachineLink(context), ensemble };
}
