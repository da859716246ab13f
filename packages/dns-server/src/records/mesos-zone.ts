import { toLabel, toLabels } from "@mesolite/base";
import type { ClusterFramework, ClusterTable } from "../cluster/cluster-table.ts";
import type { ClusterTask, IpSource } from "../cluster/cluster-task.ts";
import { isDnsName, relativeName, withTaskSuffix } from "./dns-names.ts";
import type { LocalBridges } from "./local-bridges.ts";
import { NameIndex } from "./name-index.ts";
import {
  addressRecords,
  type CacheLease,
  hasRecords,
  type Lookup,
  mergeRecords,
  noRecords,
  type RecordSet,
  type Soa,
  type SrvRecord,
  srvRecords,
  type Zone,
} from "./record-set.ts";
import type { IndexedTask, TaskIndex } from "./task-index.ts";

export interface MesosZoneSettings {
  readonly domain: string;
  readonly ttlSeconds: number;
  readonly soa: Soa;
  readonly ipSources: readonly IpSource[];
  readonly srvWeight: number;
  readonly enforcesRfc952: boolean;
}

/** The parts of a task's name: `[_PORT._]TASK[._PROTOCOL].FRAMEWORK[.slave]`. */
interface TaskName {
  readonly task: string;
  readonly framework: string;
  /** Whether the name has the label `slave`. */
  readonly isOnAgent: boolean;
  /** Present for SRV names. */
  readonly protocol?: string | undefined;
  readonly portName?: string | undefined;
}

interface AgentRecords {
  readonly epoch: number;
  readonly addresses: RecordSet;
  readonly srv: RecordSet;
}

const protocols = ["tcp", "udp"];

/** The names that mesos-dns serves. */
export class MesosZone implements Zone {
  readonly domain: string;
  readonly ttlSeconds: number;
  readonly negativeTtlSeconds: number;
  readonly isMesosDns = true;
  /** The addresses of this server, for the name server's A record. */
  ownAddresses: readonly string[] = [];

  readonly #settings: MesosZoneSettings;
  readonly #cluster: ClusterTable;
  readonly #tasks: TaskIndex;
  readonly #bridges: LocalBridges;
  readonly #nameServer: string | undefined;
  readonly #frameworks = new NameIndex<ClusterFramework>();
  /** The part of the names for each framework ID. */
  readonly #frameworkNames = new Map<string, string>();
  #agents: AgentRecords | undefined;

  constructor(settings: MesosZoneSettings, cluster: ClusterTable, tasks: TaskIndex, bridges: LocalBridges) {
    this.domain = settings.domain;
    this.ttlSeconds = this.negativeTtlSeconds = settings.ttlSeconds;
    this.#settings = settings;
    this.#cluster = cluster;
    this.#tasks = tasks;
    this.#bridges = bridges;
    this.#nameServer = relativeName(settings.soa.mname, settings.domain);
  }

  frameworkChanged(before: ClusterFramework | undefined, after: ClusterFramework | undefined): void {
    if (before) {
      this.#frameworks.delete(this.#frameworkNames.get(before.id) ?? "", before);
      this.#frameworkNames.delete(before.id);
    }
    const name = toLabels(after?.name ?? "", this.#settings.enforcesRfc952);
    if (!after || !isDnsName(name)) return;
    this.#frameworks.add(name, after);
    this.#frameworkNames.set(after.id, name);
  }

  lookup(name: string): Lookup {
    if (!this.#cluster.isLoaded) return "unknown";
    const ofTasks = name.startsWith("_") ? this.#lookupSrv(name) : this.#lookupAddresses(name);
    return mergeRecords(ofTasks, this.#lookupCluster(name)) ?? (this.#isParent(name) ? noRecords : "absent");
  }

  /** Returns the names of the masters, agents and frameworks, relative to the domain. */
  clusterNames(): string[] {
    const names = ["leader", "_leader._tcp", "_leader._udp", "master", "slave", "_slave._tcp", this.#nameServer ?? ""];
    names.push(...this.#masterHosts().map((_, index) => `master${index}`));
    for (const name of this.#frameworks.names()) names.push(name, `_framework._tcp.${name}`);
    return names;
  }

  /** Returns the records that one task contributes. `isShared` is false for the names that belong to the task alone. */
  *taskRecords(indexed: IndexedTask): Generator<readonly [name: string, records: RecordSet, isShared: boolean]> {
    const framework = this.#frameworkNames.get(indexed.task.frameworkId);
    if (framework === undefined) return;
    for (const task of indexed.names.mesos)
      for (const isOnAgent of [false, true]) {
        const scope = isOnAgent ? `${framework}.slave` : framework;
        const addresses = this.#derive([indexed], { task, framework, isOnAgent });
        yield [`${task}.${scope}`, addresses, true];
        yield [`${withTaskSuffix(task, indexed.suffix)}.${scope}`, addresses, false];
        for (const [prefix, port] of srvVariants(indexed.task, task, isOnAgent))
          yield [`${prefix}.${scope}`, this.#derive([indexed], { task, framework, isOnAgent, ...port }), true];
      }
  }

  #lookupAddresses(name: string): RecordSet | undefined {
    let found: RecordSet | undefined;
    // Both the task's part and the framework's part may contain dots, so any dot can be the boundary.
    for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1))
      for (const { framework, isOnAgent } of this.#scopes(name.slice(dot + 1))) {
        const parts = { task: name.slice(0, dot), framework, isOnAgent };
        found = mergeRecords(found, mergeRecords(this.#ofGroup(parts), this.#ofOneTask(parts)));
        if (!found && this.#tasks.byName.isParent(parts.task)) found = noRecords;
      }
    return found;
  }

  #lookupSrv(name: string): RecordSet | undefined {
    const [, head = "", protocol, rest = ""] = /^_(.+)\._([^.]+)\.(.+)$/.exec(name) ?? [];
    const portEnd = head.indexOf("._");
    let found: RecordSet | undefined;
    for (const scope of this.#scopes(rest)) {
      found = mergeRecords(found, this.#ofGroup({ task: head, protocol, ...scope }));
      if (portEnd < 0) continue;
      const [portName, task] = [head.slice(0, portEnd), head.slice(portEnd + 2)];
      found = mergeRecords(found, this.#ofGroup({ task, protocol, portName, ...scope }));
    }
    return found;
  }

  /** Returns the meanings of `FRAMEWORK` or `FRAMEWORK.slave`. */
  #scopes(text: string): Pick<TaskName, "framework" | "isOnAgent">[] {
    const scopes = this.#frameworks.get(text) ? [{ framework: text, isOnAgent: false }] : [];
    const framework = relativeName(text, "slave");
    if (framework && this.#frameworks.get(framework)) scopes.push({ framework, isOnAgent: true });
    return scopes;
  }

  #ofGroup(name: TaskName): RecordSet | undefined {
    const group = this.#tasks.byName.get(name.task);
    const variant = (): string => `${name.framework} ${name.isOnAgent} ${name.protocol ?? ""} ${name.portName ?? ""}`;
    return group?.records(variant, this.#cluster.epoch, () => this.#derive(group.members, name, [group]));
  }

  #ofOneTask(name: TaskName): RecordSet | undefined {
    const suffixStart = name.task.lastIndexOf("-") - 5;
    if (suffixStart < 1 || name.task[suffixStart - 1] !== "-") return undefined;
    const suffix = name.task.slice(suffixStart);
    for (const indexed of this.#tasks.withSuffix(suffix)) {
      const task = indexed.names.mesos.find((each) => withTaskSuffix(each, suffix) === name.task);
      const records = task === undefined ? noRecords : this.#derive([indexed], { ...name, task }, [indexed]);
      if (hasRecords(records)) return records;
    }
    return undefined;
  }

  #derive(candidates: Iterable<IndexedTask>, name: TaskName, leases: readonly CacheLease[] = []): RecordSet {
    return name.protocol === undefined
      ? addressRecords(this.#addresses(candidates, name), leases)
      : srvRecords(this.#srv(candidates, name), leases);
  }

  /** Returns the address of the task's agent if the task has this name. */
  #agentIfNamed({ task, names }: IndexedTask, name: TaskName): string | undefined {
    const hasName = this.#frameworkNames.get(task.frameworkId) === name.framework && names.mesos.includes(name.task);
    return hasName ? this.#cluster.agents.get(task.agentId)?.address : undefined;
  }

  #addresses(candidates: Iterable<IndexedTask>, name: TaskName): string[] {
    const addresses: string[] = [];
    for (const indexed of candidates) {
      const agent = this.#agentIfNamed(indexed, name);
      if (agent === undefined) continue;
      addresses.push(...(name.isOnAgent ? [agent] : this.#bridges.taskAddresses(indexed.task, agent, this.#settings.ipSources)));
    }
    return addresses;
  }

  *#srv(candidates: Iterable<IndexedTask>, name: TaskName): Generator<SrvRecord> {
    const { ipSources, srvWeight: weight } = this.#settings;
    for (const indexed of candidates) {
      const agent = this.#agentIfNamed(indexed, name);
      if (agent === undefined) continue;
      const { task, suffix } = indexed;
      const discovery = name.isOnAgent ? undefined : task.discovery;
      const target = `${withTaskSuffix(name.task, suffix)}.${name.framework}${discovery ? "" : ".slave"}.${this.domain}`;
      if (!isDnsName(target)) continue;
      if (discovery) {
        const addresses = this.#bridges.taskAddresses(task, agent, ipSources);
        for (const port of discovery.ports)
          if (protocolsOf(port).includes(name.protocol ?? "") && (!name.portName || name.portName === toLabel(port.name ?? "")))
            yield { target, port: port.number, weight, addresses };
      } else if (!name.portName && protocols.includes(name.protocol ?? ""))
        for (const [first, last] of task.portRanges)
          for (let port = first; port <= last; port++) yield { target, port, weight, addresses: [agent] };
    }
  }

  #lookupCluster(name: string): RecordSet | undefined {
    const srvName = name.startsWith("_framework._tcp.") ? name.slice("_framework._tcp.".length) : undefined;
    const frameworks = this.#frameworks.get(srvName ?? name)?.members;
    const ofFrameworks = frameworks && this.#ofHosts([...frameworks], srvName);
    return mergeRecords(ofFrameworks, name === this.#nameServer ? addressRecords(this.ownAddresses) : this.#ofMachines(name));
  }

  #ofMachines(name: string): RecordSet | undefined {
    const { leader } = this.#cluster.masters;
    if (name === "leader") return leader && this.#ofHosts([leader]);
    if (name === "_leader._tcp" || name === "_leader._udp") return leader && this.#ofHosts([leader], "leader");
    if (name === "slave") return this.#ofAgents().addresses;
    if (name === "_slave._tcp") return this.#ofAgents().srv;
    const match = /^master(0|[1-9]\d*)?$/.exec(name);
    if (!match) return undefined;
    const hosts = this.#masterHosts().filter((_, index) => match[1] === undefined || index === Number(match[1]));
    return hosts.length > 0 ? this.#ofHosts(hosts.map((host) => ({ host }))) : undefined;
  }

  /** Returns the addresses of the hosts, or with `srvTarget` the SRV records of their ports. */
  #ofHosts(hosts: readonly Pick<ClusterFramework, "host" | "port">[], srvTarget?: string): RecordSet {
    const addresses = hosts.flatMap(({ host }) => this.#cluster.addressesOf(host));
    if (srvTarget === undefined) return addressRecords(addresses);
    const record = { target: `${srvTarget}.${this.domain}`, weight: this.#settings.srvWeight, addresses };
    return srvRecords(hosts.flatMap(({ port }) => (port === undefined ? [] : [{ ...record, port }])));
  }

  #ofAgents(): AgentRecords {
    const { agents, epoch } = this.#cluster;
    if (this.#agents?.epoch === epoch) return this.#agents;
    const all = [...agents.values()];
    const record = {
      target: `slave.${this.domain}`,
      weight: this.#settings.srvWeight,
      addresses: all.map(({ address }) => address),
    };
    const srv = srvRecords([...new Set(all.map(({ port }) => port))].map((port) => ({ ...record, port })));
    return (this.#agents = { epoch, addresses: addressRecords(record.addresses), srv });
  }

  /** Returns the masters in the configured order, followed by the leader if it is not among them. */
  #masterHosts(): readonly string[] {
    const { leader, hosts } = this.#cluster.masters;
    const isLeader = (host: string): boolean =>
      host === leader?.host || this.#cluster.addressesOf(host).includes(leader?.host ?? "");
    return !leader || hosts.some(isLeader) ? hosts : [...hosts, leader.host];
  }

  /** Whether the name may have children. NXDOMAIN would make some resolvers assume that the children do not exist (RFC 8020). */
  #isParent(name: string): boolean {
    if (name === "_tcp" || name === "_udp") return true;
    const scope = name.replace(/^(?:[^_].*\.)?_(?:tcp|udp)\./, "");
    return this.#scopes(scope).length > 0 || this.#frameworks.isParent(scope.replace(/\.slave$/, ""));
  }
}

function protocolsOf({ protocol }: { readonly protocol?: string | undefined }): readonly string[] {
  const label = protocol === "tcp" || protocol === "udp" ? protocol : toLabel(protocol ?? "");
  return label === "" ? protocols : [label];
}

/** Returns the first labels of each SRV name of a task, with the protocol and port that they select. */
function srvVariants(task: ClusterTask, name: string, isOnAgent: boolean): Map<string, Pick<TaskName, "protocol" | "portName">> {
  const variants = new Map<string, Pick<TaskName, "protocol" | "portName">>();
  const ports = task.discovery && !isOnAgent ? task.discovery.ports : [{ name: undefined, protocol: undefined }];
  for (const port of ports)
    for (const protocol of protocolsOf(port)) {
      const portName = toLabel(port.name ?? "");
      variants.set(`_${name}._${protocol}`, { protocol });
      if (portName !== "") variants.set(`_${portName}._${name}._${protocol}`, { protocol, portName });
    }
  return variants;
}
