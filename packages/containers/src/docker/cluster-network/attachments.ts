/** Attaches containers to the cluster network. */
import { readFileSync, writeFileSync } from "node:fs";
import {
  type AddressLease,
  type ContainerNetwork,
  type ContainerSpec,
  err,
  gatewayAddress,
  type JoinedNetwork,
  type LeaseRequest,
  type MachineNetwork,
  must,
  ok,
  parseRange,
  type ResolverSettings,
  type Result,
} from "@mesolite/base";
import { readPublished } from "../../isolators/dns/dns-isolator.ts";
import { reportedNetwork } from "../docker-container.ts";
import type { Engine, EngineIdentity } from "../engine.ts";
import { type ContainerBody, needsContainerMacAddress } from "../run-options.ts";
import { SharedCalls } from "../shared-calls.ts";
import { checkOutsider, checkParameters, chooseNetworks } from "./choose-networks.ts";
import { ensureEngineNetwork } from "./engine-network.ts";
import { HeldLeases } from "../../cluster-network/held-leases.ts";
import { hostnameProblem, membershipOf } from "../../cluster-network/lease-settings.ts";
import { holdersIn, leaseLabel } from "./lease-holders.ts";
import {
  applyResolver,
  hideHostname,
  hostFiles,
  mountNameFiles,
  ownResolver,
  setDefaultVariable,
  writeNameFiles,
} from "./name-files.ts";
import { addPodmanInterface, prepareForPodman } from "./podman-interface.ts";

export interface AttachmentOptions {
  /** The agent's work directory. */
  readonly owner: string;
  /** `--cluster_network` */
  readonly clusterNetwork?: {
    readonly current: MachineNetwork | undefined;
    readonly sourceFor: (host: string) => string | undefined;
  };
  /** `--resolver_dir` */
  readonly resolverDir?: string | undefined;
  readonly log: (message: string) => void;
}

/** A container's place on the cluster network, which its nested containers share. It is stored as JSON. */
interface Attachment {
  readonly containerId: string;
  readonly address: string;
  readonly networks: readonly JoinedNetwork[];
  readonly hostname: string | undefined;
  /** The names of the files that are mounted in `/etc`. */
  readonly files: readonly string[];
}

interface Reservation {
  readonly machine: MachineNetwork;
  readonly engine: EngineIdentity;
  readonly gateway: string;
  readonly lease: AddressLease;
  readonly networks: readonly JoinedNetwork[];
  readonly resolver: ResolverSettings;
}

export class Attachments {
  readonly #engine: Engine;
  readonly #options: AttachmentOptions;
  readonly #leases: HeldLeases;
  readonly #attached = new Map<string, Attachment>();
  readonly #networkCalls = new SharedCalls<Result<string | undefined>>();
  #lastWarning: string | undefined;

  constructor(engine: Engine, options: AttachmentOptions) {
    this.#engine = engine;
    this.#options = options;
    this.#leases = new HeldLeases(options.owner, () => options.clusterNetwork?.current?.leaseSocket, holdersIn(engine));
  }

  /**
   * Leases an address if the container needs one. The launch continues in the meantime.
   * @param body with the task's own settings only
   * @throws EngineError
   */
  async reserve(spec: ContainerSpec, body: ContainerBody, signal: AbortSignal): Promise<Result<Reservation | undefined>> {
    const docker = must(spec.docker, "the Docker settings of a container");
    const machine = this.#options.clusterNetwork?.current;
    if (docker.networkOwner !== undefined) return ok(undefined);
    if (this.#sharedBy(spec)) return checkParameters(docker);
    const chosen = await chooseNetworks(this.#engine, docker, machine !== undefined);
    if (!chosen.ok) return chosen;
    if (!machine) return ok(undefined);
    const networks = chosen.value;
    if (networks.length === 0) return checkOutsider(this.#engine, body);
    const checked = checkParameters(docker);
    if (!checked.ok) return checked;
    const resolver = ownResolver(body, networks, readPublished(this.#options.resolverDir));
    const invalid = [...resolver.nameservers, ...resolver.search, ...resolver.options].find(
      (word) => !/^[\w.:%-]{1,253}$/.test(word),
    );
    if (invalid !== undefined) return err(`"${invalid}" is not a valid name server, search domain or resolver option`);
    const request = { ...leaseRequest(spec, body, networks, resolver), owner: this.#options.owner };
    const engine = await this.#engine.ping();
    const gateway = gatewayAddress(must(parseRange(machine.subnet), "the machine's subnet"));
    const lease = await this.#leases.acquire(machine.leaseSocket, spec.containerId, request, signal);
    return lease.ok ? ok({ machine, engine, gateway, lease: lease.value, networks, resolver }) : lease;
  }

  /** Completes the request that creates the container. @throws EngineError */
  async attach(spec: ContainerSpec, body: ContainerBody, reservation: Reservation | undefined): Promise<Result<void>> {
    const found = reservation ? await this.#join(body, reservation) : ok(this.#sharedBy(spec));
    if (!found.ok) return found;
    if (!found.value) return ok(undefined);
    const { containerId, address, hostname, files } = found.value;
    this.#attached.set(spec.containerId, found.value);
    mountNameFiles(body, this.#leases.directoryOf(containerId), files);
    if (hostname) setDefaultVariable(body, "HOSTNAME", hostname);
    setDefaultVariable(body, "MESOS_CONTAINER_IP", address);
    // An executor's driver listens on this address, and the agent's does not exist in the container.
    const agentIp = spec.environment["MESOS_AGENT_ENDPOINT"]?.replace(/:\d+$/, "");
    body.Env = body.Env.map((entry) => (agentIp && entry === `LIBPROCESS_IP=${agentIp}` ? `LIBPROCESS_IP=${address}` : entry));
    return ok(undefined);
  }

  /** Call this between creating and starting the container. @throws EngineError */
  async connect(engineId: string, reservation: Reservation | undefined): Promise<Result<unknown>> {
    return reservation?.engine.isPodman ? addPodmanInterface(this.#engine, engineId, reservation) : ok(undefined);
  }

  started(containerId: string): void {
    void this.#leases.started(containerId);
  }

  /** Returns undefined unless the container is on the cluster network. */
  networkOf(containerId: string): ContainerNetwork | undefined {
    const attachment = this.#attached.get(containerId);
    if (!attachment) return undefined;
    return { ...reportedNetwork([attachment.address]), ...(attachment.networks.length > 0 && { joined: attachment.networks }) };
  }

  /** The daemon address passes isolation, so a check must not use it when it is redirected to another container. */
  probeSource(containerId: string, host: string): string | undefined {
    return this.#attached.get(containerId)?.address === host ? this.#options.clusterNetwork?.sourceFor(host) : undefined;
  }

  /** Keeps the leases of these containers, and releases the agent's other leases in the background. */
  recover(specs: readonly ContainerSpec[]): void {
    const ids = specs.filter(({ docker }) => docker?.networks).map(({ containerId }) => containerId);
    for (const containerId of this.#leases.recover(ids)) {
      try {
        this.#attached.set(containerId, JSON.parse(readFileSync(this.#recordOf(containerId), "utf8")) as Attachment);
      } catch {
        // The container was not created, or did not survive the power cut that damaged the file.
      }
    }
    for (const spec of specs) {
      const shared = this.#sharedBy(spec);
      if (shared) this.#attached.set(spec.containerId, shared);
    }
  }

  /** Never rejects. A release that fails is repeated later. */
  release(containerId: string): Promise<void> {
    this.#attached.delete(containerId);
    return this.#leases.release(containerId);
  }

  close(): Promise<void> {
    return this.#leases.close();
  }

  #sharedBy({ parent, docker }: ContainerSpec): Attachment | undefined {
    const owner = this.#attached.get(docker?.networkOwner ?? "");
    // A sidecar reports no networks, because the DNS servers must find only its owner at this address.
    if (owner) return { ...owner, networks: [] };
    return parent === undefined || docker?.network === "HOST" ? undefined : this.#attached.get(parent);
  }

  #recordOf(containerId: string): string {
    return `${this.#leases.directoryOf(containerId)}/attachment.json`;
  }

  async #join(body: ContainerBody, reservation: Reservation): Promise<Result<Attachment>> {
    const { lease, networks, resolver, gateway, engine } = reservation;
    const { containerId, address } = lease;
    // Podman does not know the address, so it cannot put a default hostname into /etc/hosts.
    if (engine.isPodman) body["Hostname"] ||= containerId.slice(-12);
    const hostname = body["Hostname"] as string | undefined;
    const problem = hostnameProblem(hostname);
    if (problem !== undefined) return err(problem);
    // The launch plan may have been made before the DNS server had started.
    const published = readPublished(this.#options.resolverDir);
    const files = {
      ...(published && applyResolver(body, resolver, published, !engine.isPodman)),
      ...(hostname ? hostFiles(body, hostname, address, gateway) : {}),
    };
    const directory = this.#leases.directoryOf(containerId);
    writeNameFiles(directory, files);
    const attachment: Attachment = { containerId, address, networks, hostname, files: Object.keys(files) };
    writeFileSync(this.#recordOf(containerId), JSON.stringify(attachment));
    body.Labels[leaseLabel] = containerId;
    const prepared = await (engine.isPodman
      ? prepareForPodman(body, lease, this.#leases)
      : this.#prepareForDocker(body, reservation));
    return prepared.ok ? ok(attachment) : prepared;
  }

  async #prepareForDocker(body: ContainerBody, { machine, lease, engine }: Reservation): Promise<Result<unknown>> {
    const ensured = await this.#networkCalls.run(machine.subnet, () =>
      ensureEngineNetwork(this.#engine, machine, engine.apiMinor),
    );
    if (!ensured.ok) return ensured;
    if (ensured.value !== undefined && this.#lastWarning === undefined) this.#options.log(ensured.value);
    this.#lastWarning = ensured.value;
    const endpoint = { IPAMConfig: { IPv4Address: lease.address }, MacAddress: lease.macAddress };
    body.HostConfig.NetworkMode = machine.bridge;
    body.NetworkingConfig = { EndpointsConfig: { [machine.bridge]: endpoint } };
    if (needsContainerMacAddress(engine)) body["MacAddress"] = lease.macAddress;
    hideHostname(body);
    return ensured;
  }
}

function leaseRequest(
  { taskId }: ContainerSpec,
  { HostConfig, ExposedPorts }: ContainerBody,
  networks: readonly JoinedNetwork[],
  { search, nameservers }: ResolverSettings,
): Omit<LeaseRequest, "owner"> {
  return {
    endpointId: taskId,
    ...membershipOf(networks),
    mappedPorts: Object.keys(HostConfig["PublishAllPorts"] ? ExposedPorts : HostConfig.PortBindings).flatMap((text) => {
      const [port, protocol] = text.split("/");
      return protocol === "tcp" || protocol === "udp" ? [{ port: Number(port), protocol }] : [];
    }),
    searchDomain: search.find((domain) => domain !== "."),
    ...(nameservers.length > 0 && { hasOwnNameServers: true }),
  };
}
