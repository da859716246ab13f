/**
 * Attaches containers without an image to the cluster network. The namespace is a mount in the directory of the lease, until the
 * container's own supervisor holds it.
 */
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import {
  type CommandNetwork,
  type ContainerSpec,
  err,
  isRunnable,
  type JoinedNetwork,
  type MachineNetwork,
  ok,
  type Result,
} from "@mesolite/base";
import { addInterface, createNamespace, unmountNamespace } from "@mesolite/host-network";
import { HeldLeases } from "../../cluster-network/held-leases.ts";
import { hostnameProblem, joinedNetwork, membershipOf, searchDomainOf } from "../../cluster-network/lease-settings.ts";
import type { LaunchPlan } from "../../launch-plan.ts";
import { readPublished } from "../dns/dns-isolator.ts";
import type { Isolator, PreparedContainer, RunningContainer } from "../isolator.ts";

export interface CommandNetworksOptions {
  readonly workDir: string;
  /** `--cluster_network` */
  readonly clusterNetwork: { readonly current: MachineNetwork | undefined };
  /** The address of an agent that only its own machine can reach, if it has no `--cluster_network`. Its commands use it instead. */
  readonly loopbackAddress: string | undefined;
  readonly resolverDir: string | undefined;
}

/** A container's place on the network, which its nested containers share. It is stored as JSON. */
interface Attachment {
  readonly containerId: string;
  readonly address: string;
  readonly hostname: string;
  /** Empty for `loopbackAddress`. */
  readonly joined: readonly JoinedNetwork[];
}

export class CommandNetworks implements Isolator {
  readonly #options: CommandNetworksOptions;
  /** Docker's containers have the work directory itself as their owner. */
  readonly #owner: string;
  readonly #leases: HeldLeases;
  readonly #attached = new Map<string, Attachment>();
  /** The supervisors that hold the namespaces. */
  readonly #pids = new Map<string, number>();

  constructor(options: CommandNetworksOptions) {
    this.#options = options;
    this.#owner = `${options.workDir}/commands`;
    this.#leases = new HeldLeases(this.#owner, () => options.clusterNetwork.current?.leaseSocket);
  }

  async prepare({ spec, signal, progress }: PreparedContainer): Promise<Result<Partial<LaunchPlan> | void>> {
    const found = spec.network ? await this.#attach(spec, spec.network, signal) : ok(this.#attached.get(spec.parent ?? ""));
    if (!found.ok) return found;
    if (!found.value) return ok(undefined);
    const { address, joined } = found.value;
    this.#attached.set(spec.containerId, found.value);
    if (spec.network && joined.length > 0)
      progress?.({ kind: "addressed", network: { ipAddresses: [address], labels: [], joined } });
    return ok(this.#planOf(spec, found.value));
  }

  started({ containerId, network }: ContainerSpec, { pid }: RunningContainer): void {
    if (!network || pid === undefined || !this.#attached.get(containerId)?.joined.length) return;
    this.#pids.set(containerId, pid);
    // Every mount namespace of a task has a copy of each mount.
    void unmountNamespace(this.#leases.namespaceOf(containerId));
  }

  recover(spec: ContainerSpec, container: RunningContainer): void {
    const own = spec.network && (this.#onLoopback(spec) ?? this.#read(spec.containerId));
    const attachment = own ?? this.#attached.get(spec.parent ?? "");
    if (attachment) this.#attached.set(spec.containerId, attachment);
    this.started(spec, container);
  }

  /** Keeps the leases of these containers, and releases the others in the background. Call it before the containers are recovered. */
  recoverLeases(specs: readonly ContainerSpec[]): void {
    this.#leases.recover(specs.filter(({ network }) => network).map(({ containerId }) => containerId));
  }

  release(containerId: string): Promise<void> {
    this.#attached.delete(containerId);
    this.#pids.delete(containerId);
    return this.#leases.release(containerId);
  }

  close(): Promise<void> {
    return this.#leases.close();
  }

  #planOf({ command }: ContainerSpec, { containerId, address, hostname, joined }: Attachment): Partial<LaunchPlan> {
    // An executor's driver listens on LIBPROCESS_IP.
    const env = { MESOS_CONTAINER_IP: address, LIBPROCESS_IP: address };
    if (joined.length === 0) return { env, addresses: [address] };
    if (!isRunnable(command)) return { addresses: [address], joined };
    const pid = this.#pids.get(containerId);
    // The launch helper has its own mount namespace, which may not have the new mount.
    const path = pid ? `/proc/${pid}/ns/net` : `/proc/${process.pid}/root${this.#leases.namespaceOf(containerId)}`;
    const domain = searchDomainOf(joined);
    const search = [domain, ...(readPublished(this.#options.resolverDir)?.search ?? [])];
    return {
      env: { ...env, ...(domain && { LOCALDOMAIN: search.join(" ") }) },
      addresses: [address],
      joined,
      hostname,
      namespaces: { network: { kind: "join", path }, uts: { kind: "new" } },
      mounts: [{ hostPath: `${this.#leases.directoryOf(containerId)}/hosts`, containerPath: "/etc/hosts", readOnly: true }],
    };
  }

  #onLoopback({ containerId }: ContainerSpec): Attachment | undefined {
    const { loopbackAddress: address } = this.#options;
    return address === undefined ? undefined : { containerId, address, hostname: address, joined: [] };
  }

  async #attach(spec: ContainerSpec, network: CommandNetwork, signal: AbortSignal): Promise<Result<Attachment>> {
    const joined: JoinedNetwork[] = [];
    for (const requested of network.networks) {
      const one = joinedNetwork(requested);
      if (!one.ok) return one;
      joined.push(one.value);
    }
    const problem = hostnameProblem(network.hostname);
    if (problem !== undefined) return err(problem);
    const local = this.#onLoopback(spec);
    const machine = this.#options.clusterNetwork.current;
    if (local && network.portMappings.every(({ hostPort, containerPort }) => hostPort === containerPort)) return ok(local);
    if (machine) return this.#join(machine, spec, network, joined, signal);
    return err(
      `cannot join the network "${joined[0]?.name}"${local ? " with a host port" : ""}: this agent has no cluster network`,
    );
  }

  async #join(
    machine: MachineNetwork,
    { containerId, taskId }: ContainerSpec,
    { portMappings, hostname: wanted }: CommandNetwork,
    joined: readonly JoinedNetwork[],
    signal: AbortSignal,
  ): Promise<Result<Attachment>> {
    const mappedPorts = portMappings.map(({ containerPort: port, protocol }) => ({ port, protocol }));
    const request = {
      endpointId: taskId,
      ...membershipOf(joined),
      mappedPorts,
      searchDomain: searchDomainOf(joined),
      owner: this.#owner,
    };
    const namespace = this.#leases.namespaceOf(containerId);
    const leasing = this.#leases.acquire(machine.leaseSocket, containerId, request, signal);
    const [lease, created] = await Promise.all([leasing, signal.aborted ? leasing : createNamespace(namespace)]);
    if (!lease.ok) return lease;
    const added = created.ok ? await addInterface(machine, lease.value, namespace) : created;
    const mapped = added.ok ? await this.#leases.mapPorts(lease.value, portMappings) : added;
    if (!mapped.ok) return mapped;
    void this.#leases.started(containerId);
    const { address } = lease.value;
    // Many programs give their host name to their peers, and an address needs no DNS record.
    const attachment = { containerId, address, hostname: wanted ?? address, joined };
    const directory = this.#leases.directoryOf(containerId);
    const own = wanted === undefined ? "" : `${address}\t${wanted}\n`;
    writeFileSync(`${directory}/hosts`, own + readFileSync("/etc/hosts", "utf8"));
    chmodSync(`${directory}/hosts`, 0o644);
    writeFileSync(`${directory}/attachment.json`, JSON.stringify(attachment));
    return ok(attachment);
  }

  #read(containerId: string): Attachment | undefined {
    try {
      return JSON.parse(readFileSync(`${this.#leases.directoryOf(containerId)}/attachment.json`, "utf8")) as Attachment;
    } catch {
      return undefined;
    }
  }
}
