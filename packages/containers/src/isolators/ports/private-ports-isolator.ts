/**
 * Closes host ports to computers outside the cluster. The rules are in the kernel before a container is created, and stay there while
 * the agent is down. An access rule can change while its container runs, so those ports then follow the DNS server's list.
 */
import { readdir, readFile } from "node:fs/promises";
import {
  type ContainerSpec,
  type DockerPortMapping,
  err,
  errorMessage,
  type HostPort,
  labelOf,
  type MachineNetwork,
  ok,
  publishedPortsFileName,
  publishedPortsVariable,
  restrictedPortsFileName,
  type Result,
} from "@mesolite/base";
import { isAddressOrRange, PortFilter, watchRuleSet } from "@mesolite/host-network";
import type { LaunchPlan } from "../../launch-plan.ts";
import type { Isolator, PreparedContainer } from "../isolator.ts";
import { RestrictedPorts } from "./restricted-ports.ts";

interface PrivatePortsOptions {
  /** `--private_ports` */
  readonly scope: "none" | "compose" | "unpublished" | "all";
  /** `--private_ports_clients` */
  readonly clients: readonly string[];
  /** `--cluster_members_file` */
  readonly membersFile: string | undefined;
  /** `--resolver_dir` */
  readonly resolverDir?: string | undefined;
  /** `--cluster_network` */
  readonly clusterNetwork?: { readonly current: MachineNetwork | undefined };
  /** The agent's address. */
  readonly ip: string;
  /** Separates the tables of agents that share a machine. */
  readonly ownerTag: string;
  /** In the runtime directory. */
  readonly stateFile: string;
  readonly log: (message: string) => void;
}

export class PrivatePortsIsolator implements Isolator {
  readonly #options: PrivatePortsOptions;
  readonly #filter: PortFilter;
  readonly #containers = new Map<string, ContainerSpec>();
  /** All containers, because any of them can get an access rule. */
  readonly #all = new Map<string, ContainerSpec>();
  readonly #restricted: RestrictedPorts;
  /** The lines of the DNS server's list of published ports. */
  #published = new Set<string>();
  readonly #problems = new Map<"rules" | "members" | "state", string | undefined>();
  #members: readonly string[] = [];
  #stopWatching: (() => void) | undefined;
  #running: Promise<unknown> = Promise.resolve();
  #queued: Promise<Result<unknown>> | undefined;

  constructor(options: PrivatePortsOptions, nft?: ConstructorParameters<typeof PortFilter>[2]) {
    this.#options = options;
    this.#filter = new PortFilter(options.ownerTag, options.log, nft);
    this.#restricted = new RestrictedPorts(options.stateFile);
  }

  /** Such an agent has no members on other machines. It binds the ports to its address, which requires no privileges. */
  get #isOnLoopback(): boolean {
    return this.#options.ip.startsWith("127.");
  }

  /** Without a DNS server, a port would stay closed after the removal of its rule. */
  get #followsAccessRules(): boolean {
    return this.#options.scope !== "none" && !this.#isOnLoopback && Boolean(this.#options.resolverDir);
  }

  async prepare({ spec }: Pick<PreparedContainer, "spec">): Promise<Result<Partial<LaunchPlan>>> {
    this.#all.set(spec.containerId, spec);
    const ports = this.#privatePortsOf(spec);
    if (ports.length + this.#restrictedPortsOf(spec).length === 0) return ok({});
    if (this.#isOnLoopback) return ok({ portBinding: { address: this.#options.ip, ports } });
    this.#containers.set(spec.containerId, spec);
    const updated = await this.#update();
    return updated.ok ? ok({}) : updated;
  }

  recover(spec: ContainerSpec): void {
    this.#all.set(spec.containerId, spec);
    const ports = this.#privatePortsOf(spec);
    const isBound = this.#isOnLoopback && !isOfEarlierRelease(spec);
    if (ports.length > 0 && !isBound) this.#containers.set(spec.containerId, spec);
  }

  /** Call this when all containers are recovered. An earlier update would open the ports of the remaining ones. */
  async start(): Promise<void> {
    this.#stopWatching ??= watchRuleSet(() => void this.#update());
    await this.#update();
  }

  async release(containerId: string): Promise<void> {
    const spec = this.#all.get(containerId);
    this.#all.delete(containerId);
    const hadPorts = this.#containers.delete(containerId) || (spec && this.#restrictedPortsOf(spec).length > 0);
    if (hadPorts && this.#stopWatching) await this.#update();
  }

  /** Leaves the rules in place, because the containers keep running. */
  async close(): Promise<void> {
    this.#stopWatching?.();
    await this.#running;
  }

  #privatePortsOf(spec: ContainerSpec): readonly DockerPortMapping[] {
    const { scope } = this.#options;
    // On loopback, the agent has no members to admit, and binds only Docker's ports.
    const mappings =
      scope === "none" ? [] : ((spec.docker ?? (this.#isOnLoopback ? undefined : spec.network))?.portMappings ?? []);
    const published = spec.environment[publishedPortsVariable]?.split(",");
    if (scope === "all") return mappings;
    if (published) return mappings.filter(({ hostPort, protocol }) => !published.includes(`${hostPort}/${protocol}`));
    const appId = spec.environment["MARATHON_APP_ID"];
    if (isOfEarlierRelease(spec))
      return mappings.filter(({ hostPort, protocol }) => !this.#published.has(`${appId} ${hostPort}/${protocol}`));
    return scope === "unpublished" ? mappings : [];
  }

  #restrictedPortsOf(spec: ContainerSpec): readonly HostPort[] {
    return this.#followsAccessRules ? this.#restricted.of(spec) : [];
  }

  /** Updates run one at a time, and all callers that arrive during one share the next. */
  #update(): Promise<Result<unknown>> {
    this.#queued ??= this.#running.then(async () => {
      this.#queued = undefined;
      const applied = await this.#apply().catch((error: Error) => err(error.message));
      const problem = applied.ok
        ? undefined
        : `cannot close private ports to computers outside the cluster: ${applied.error}. The agent needs root privileges and nftables. To leave such ports open, set the agent flag --private_ports=none`;
      this.#report("rules", problem);
      return problem === undefined ? applied : err(problem);
    });
    return (this.#running = this.#queued);
  }

  async #apply(): Promise<Result<unknown>> {
    if ([...this.#containers.values()].some(isOfEarlierRelease))
      this.#published = new Set(await this.#readList(publishedPortsFileName));
    if (this.#all.size > 0 && this.#followsAccessRules) {
      const list = await this.#readList(restrictedPortsFileName);
      this.#restricted.follow(this.#all.values(), list);
      this.#report("state", await this.#restricted.save().then(() => undefined, errorMessage));
    }
    const ports = [
      ...[...this.#containers.values()].flatMap((spec) => this.#privatePortsOf(spec)),
      ...[...this.#all.values()].flatMap((spec) => this.#restrictedPortsOf(spec)),
    ];
    if (ports.length === 0) return ok(await this.#filter.clear());
    await this.#readMembers();
    const interfaces = await readdir("/proc/sys/net/ipv4/conf").catch(() => []);
    return this.#filter.apply({
      ports,
      clients: [...this.#members, ...this.#options.clients],
      interfaces,
      bridge: this.#options.clusterNetwork?.current?.bridge,
    });
  }

  async #readList(name: string): Promise<readonly string[]> {
    const { resolverDir } = this.#options;
    try {
      return resolverDir ? (await readFile(`${resolverDir}/${name}`, "utf8")).split("\n") : [];
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
      throw error; // The previous rules then stay.
    }
  }

  async #readMembers(): Promise<void> {
    const { membersFile } = this.#options;
    if (membersFile === undefined) return;
    try {
      const members = (await readFile(membersFile, "utf8")).split(/\s+/).filter((word) => word !== "");
      if (!members.every(isAddressOrRange)) throw new Error("expected one IP address or CIDR range on each line");
      this.#members = members;
      this.#report("members", undefined);
    } catch (error) {
      const effect = `Private ports accept only the ${this.#members.length} members that were read before`;
      this.#report("members", `cannot read --cluster_members_file=${membersFile}: ${errorMessage(error)}. ${effect}`);
    }
  }

  #report(subject: "rules" | "members" | "state", problem: string | undefined): void {
    if (problem !== undefined && problem !== this.#problems.get(subject)) this.#options.log(problem);
    this.#problems.set(subject, problem);
  }
}

/** Whether this is a Compose service that Marathon launched before it listed the published ports. */
function isOfEarlierRelease({ environment }: ContainerSpec): boolean {
  return `MARATHON_APP_LABEL_${labelOf("composeService")}` in environment && !(publishedPortsVariable in environment);
}
