import type { ClusterAddresses, Machine, MachinePorts } from "@mesolite/api";
import type { ClusterState, MachineView } from "./cluster-state.ts";

type Topology = Pick<MachineView, "clusterId" | "name" | "externalZooKeeper" | "masters">;

export function hostAndPort(ip: string, port: number): string {
  return `${ip.includes(":") ? `[${ip}]` : ip}:${port}`;
}

export function machineUrl({ ip, ports }: Pick<Machine, "ip" | "ports">, daemon: keyof MachinePorts): string {
  return `https://${hostAndPort(ip, ports[daemon])}`;
}

/** Returns the URL at which users reach a master's Marathon. */
export function loginUrlOf({ ip, publicAddress = ip, ports }: Pick<Machine, "ip" | "publicAddress" | "ports">): string {
  return machineUrl({ ip: publicAddress, ports }, "marathon");
}

/** Looks up IP:PORT among the ports that authenticate users. Those of ZooKeeper and of tasks rely on the firewall. */
export function machineWithDaemonAt({ machines }: Pick<ClusterState, "machines">, address: string): Machine | undefined {
  return machines.find(
    ({ ip, role, state, ports: { cluster, agent, master, marathon } }) =>
      state === "member" &&
      [cluster, agent, ...(role === "master" ? [master, marathon] : [])].some((port) => hostAndPort(ip, port) === address),
  );
}

/** Returns the masters that clients may use. A machine that is still joining is in no address list. */
export function memberMasters({ masters }: Pick<MachineView, "masters">): readonly Machine[] {
  return masters.filter(({ state }) => state === "member");
}

/**
 * Returns the zk:// address of the masters' election, of Marathon's state, or of the cluster state.
 * @param login `USER:PASSWORD`
 */
export function zookeeperUrl(view: Topology, node: "mesos" | "marathon" | "cluster", login?: string): string {
  const base =
    view.externalZooKeeper?.slice("zk://".length) ??
    memberMasters(view)
      .map(({ ip, ports }) => hostAndPort(ip, ports.zookeeper))
      .join(",");
  return `zk://${login === undefined ? "" : `${login}@`}${base}/${node}`;
}

export function addressesOf(view: Topology): ClusterAddresses {
  const urls = (daemon: keyof MachinePorts): string[] => memberMasters(view).map((master) => machineUrl(master, daemon));
  const publicMarathon = memberMasters(view).flatMap((master) => (master.publicAddress ? loginUrlOf(master) : []));
  return {
    clusterId: view.clusterId,
    name: view.name,
    cluster: urls("cluster"),
    marathon: urls("marathon"),
    ...(publicMarathon.length > 0 && { publicMarathon }),
    master: urls("master"),
    zookeeper: zookeeperUrl(view, "mesos"),
  };
}

/** Returns the address of the web UI: the public one, or else that of a master. */
export function webUrlOf({ settings, machines }: ClusterState, master: Pick<Machine, "ip" | "ports">): string {
  const host = settings?.values["proxy.web_host"];
  const port = settings?.values["proxy.https_port"] ?? "443";
  return host
    ? `https://${host}${port === "443" ? "" : `:${port}`}`
    : loginUrlOf(machines.find(({ ip }) => ip === master.ip) ?? master);
}
