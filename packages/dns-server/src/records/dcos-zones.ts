/** The names that DC/OS serves in addition to those of mesos-dns. */
import { vipDomain } from "@mesolite/api";
import { toLabel } from "@mesolite/base";
import type { ClusterTable } from "../cluster/cluster-table.ts";
import type { IpSource } from "../cluster/cluster-task.ts";
import type { LocalBridges } from "./local-bridges.ts";
import { addressRecords, type Lookup, noRecords, type Zone } from "./record-set.ts";
import type { IndexedTask, TaskIndex } from "./task-index.ts";
import type { VirtualServices } from "./virtual-services.ts";

const ttls = { ttlSeconds: 5, negativeTtlSeconds: 1 };
const containerSources: readonly IpSource[] = ["netinfo", "mesos", "docker", "host"];

/** `TASK.FRAMEWORK.agentip`, `.containerip` and `.autoip`. */
export function dcosTaskZone(cluster: ClusterTable, tasks: TaskIndex, bridges: LocalBridges): Zone {
  const isNamed = (frameworkId: string, label: string): boolean =>
    toLabel(cluster.frameworks.get(frameworkId)?.name ?? "") === label;

  function* addresses(members: Iterable<IndexedTask>, name: string, framework: string, kind: string): Generator<string> {
    const matches = new Map<string, boolean>();
    for (const { task, names } of members) {
      if (!matches.has(task.frameworkId)) matches.set(task.frameworkId, isNamed(task.frameworkId, framework));
      const agent = cluster.agents.get(task.agentId)?.address;
      if (agent === undefined || names.dcos !== name || !matches.get(task.frameworkId)) continue;
      yield* kind === "agentip" || (kind === "autoip" && task.hasHostPort)
        ? [agent]
        : bridges.taskAddresses(task, agent, containerSources);
    }
  }

  return {
    domain: "dcos.thisdcos.directory",
    ...ttls,
    lookup(fullName): Lookup {
      if (!cluster.isLoaded) return "unknown";
      const [kind = "", framework, name, ...rest] = fullName.split(".").reverse();
      if (!/^(agent|container|auto)ip$/.test(kind) || rest.length > 0) return "absent";
      if (framework === undefined || name === undefined) return noRecords;
      const group = tasks.byName.get(name);
      const records = group?.records(
        () => `${framework}.${kind}`,
        cluster.epoch,
        () => addressRecords(addresses(group.members, name, framework, kind), [group]),
      );
      return records ?? "absent";
    },
  };
}

/** `NAME.FRAMEWORK.l4lb`: the virtual IPs that labels name. */
export function dcosVipZone(services: VirtualServices, isLoaded: () => boolean): Zone {
  return {
    domain: vipDomain,
    ...ttls,
    lookup(name): Lookup {
      const key = `${name}.${vipDomain}`;
      const address = services.addressOf(key);
      if (address !== undefined) return addressRecords([address]);
      if (services.published.get(key) || services.published.isParent(key)) return noRecords;
      return isLoaded() ? "absent" : "unknown";
    },
  };
}

/** `zk-1.zk` to `zk-5.zk`. With fewer than five servers the list repeats, because packages use all five names. */
export function zookeeperZone(cluster: ClusterTable, zookeeperHosts: () => readonly string[]): Zone {
  return {
    domain: "zk",
    ...ttls,
    lookup(name): Lookup {
      const configured = zookeeperHosts();
      const hosts = configured.length > 0 ? configured : cluster.masters.hosts;
      const number = Number(/^zk-([1-9])$/.exec(name)?.[1]);
      if (!(number <= Math.max(5, hosts.length))) return "absent";
      const addresses = cluster.addressesOf(hosts[(number - 1) % hosts.length]);
      return addresses.length > 0 ? addressRecords(addresses) : "unknown";
    },
  };
}
