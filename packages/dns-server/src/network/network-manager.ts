import { existsSync } from "node:fs";
import { type AddressLease, err, type MachineNetwork, ok, type Result } from "@mesolite/base";
import {
  type AgentClaims,
  checkedLine,
  hasPorts,
  LeaseFile,
  type LeaseSocket,
  type LocalNetwork,
  LocalSubnet,
  type LocalSubnetParts,
  MemberTable,
  networkLayout,
  openLeaseSocket,
  outageText,
  parseCheckedLine,
  removeMachineNetwork,
  sharedRuns,
} from "@mesolite/host-network/network";
import { type Lock, tryLock } from "@mesolite/host-network/vips";
import { watchRuleSet } from "@mesolite/host-network";
import type { Log } from "@mesolite/runtime";
import { type Reloading, watchSetting } from "@mesolite/service";
import { CacheFile } from "@mesolite/service/discovery";

export interface NetworkManagerParts extends Pick<LocalSubnetParts, "resolver" | "isTarget"> {
  readonly file: Reloading<MachineNetwork | undefined>;
  /** The directory for the leases and the cached members. */
  readonly dir: string;
  /** Whether `members` follows the master. */
  readonly isConnected: () => boolean;
  readonly log: Log;
}

/** Follows the file in `--cluster_network`, and runs the subnet that it names. A failure is logged and retried. */
export class NetworkManager implements LocalNetwork {
  readonly members = new MemberTable((address) => {
    this.subnet?.noteMember(address);
    if (this.#stopWatching) this.#cache.markStale();
  });
  subnet: LocalSubnet | undefined;
  /** Why containers cannot use the network. */
  problem: string | undefined;
  /** Applies the file and repairs the kernel's state now. */
  readonly refresh = sharedRuns(() => this.#refresh());

  readonly #parts: NetworkManagerParts;
  readonly #cache: CacheFile;
  #applied: MachineNetwork | undefined;
  /** A server that is being replaced still answers the containers that it knew when it stopped managing the network. */
  #subnetAtStop: LocalSubnet | undefined;
  #lock: Lock | undefined;
  #socket: LeaseSocket | undefined;
  /** Set while the manager runs. */
  #stopWatching: (() => void) | undefined;

  constructor(parts: NetworkManagerParts) {
    this.#parts = parts;
    this.#cache = new CacheFile(`${parts.dir}/members`, "network members", parts.log, () => this.#memberLines());
  }

  get current(): MachineNetwork | undefined {
    return this.#parts.file.current;
  }

  leaseAt(address: string): AddressLease | undefined {
    return (this.subnet ?? this.#subnetAtStop)?.memberAt(address)?.held?.lease;
  }

  networksAt(address: string): readonly string[] | undefined {
    return (this.subnet ?? this.#subnetAtStop)?.memberAt(address)?.networks;
  }

  async start(): Promise<void> {
    await this.#cache.read(async (lines) => {
      for await (const line of lines) {
        const agent = parseCheckedLine(line) as AgentClaims | undefined;
        if (agent) this.members.setAgent(agent, "unconfirmed");
      }
    });
    const refresh = (): void => void this.refresh();
    const stops = [watchRuleSet(refresh), watchSetting(this.#parts.file, refresh)];
    this.#stopWatching = () => stops.forEach((stop) => stop());
    await this.refresh();
  }

  async stop(): Promise<void> {
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    await this.refresh();
    this.#subnetAtStop = this.subnet;
    await this.#close();
    await this.#cache.close();
  }

  *#memberLines(): Generator<string> {
    for (const agent of this.members.agents()) yield checkedLine(agent);
  }

  async #refresh(): Promise<void> {
    if (!this.#stopWatching) return;
    const network = this.current;
    if (network !== this.#applied) await this.#change(network);
    const served = network ? await this.#serve(network) : ok(undefined);
    const problem = served.ok ? this.subnet?.problem : served.error;
    if (problem !== this.problem) {
      if (problem === undefined) this.#parts.log.info("The cluster network is available again");
      else this.#parts.log.warn(outageText(problem));
    }
    this.problem = problem;
  }

  async #change(network: MachineNetwork | undefined): Promise<void> {
    this.#applied = network;
    const previous = this.subnet?.layout.network;
    if (previous && !(network && isSameSubnet(previous, network) && previous.leaseSocket === network.leaseSocket))
      await this.#close();
    if (!network) return;
    const layout = networkLayout(network);
    this.members.setMachines(network.machines, network.link === undefined ? layout.subnet : undefined);
    if (this.subnet) this.subnet.layout = layout;
  }

  async #serve(network: MachineNetwork): Promise<Result<unknown>> {
    const opened = this.subnet ? ok(this.subnet) : await this.#open(network);
    if (!opened.ok) return opened;
    const subnet = (this.subnet = opened.value);
    subnet.leases.tick(performance.now(), this.#parts.isConnected());
    await subnet.repair();
    if (this.#socket && existsSync(network.leaseSocket)) return opened;
    await this.#socket?.close();
    const socket = await openLeaseSocket(network.leaseSocket, subnet);
    this.#socket = socket.ok ? socket.value : undefined;
    return socket;
  }

  async #open(network: MachineNetwork): Promise<Result<LocalSubnet>> {
    const { dir, log } = this.#parts;
    if (process.getuid?.() !== 0) return err("the DNS server does not run as root");
    const file = new LeaseFile(dir);
    let saved = await file.read();
    if (saved && isExtension(saved.network, network)) {
      const removed = await removeMachineNetwork(saved.network, true);
      if (!removed.ok) return removed;
    } else if (saved && !isSameSubnet(saved.network, network)) {
      const removed = await removeMachineNetwork(saved.network);
      if (removed.ok) log.warn(`Removed the previous subnet ${saved.network.subnet}. Restart the tasks that still use it`);
      else log.warn(`Failed to remove the previous subnet ${saved.network.subnet}: ${removed.error}`);
      saved = undefined;
    }
    const layout = networkLayout(network);
    this.#lock = await tryLock("daemon", layout.subnet);
    if (!this.#lock) return err(`another DNS server on this machine uses the subnet ${network.subnet}`);
    const isLost = !saved && (await hasPorts(layout));
    if (isLost) log.error(`The leases in ${dir} are missing or damaged. Restart this machine's tasks on the cluster network`);
    log.info(`Containers get addresses from ${network.subnet}, on the bridge ${network.bridge}`);
    return ok(new LocalSubnet(network, isLost ? "lost" : saved, { ...this.#parts, members: this.members, file }));
  }

  async #close(): Promise<void> {
    await this.#socket?.close();
    await this.subnet?.stop();
    await this.#lock?.release();
    this.#socket = this.subnet = this.#lock = undefined;
  }
}

/** Whether the subnet of an adopted `up` has become part of a cluster's range. Its containers then keep their leases. */
function isExtension(before: MachineNetwork, now: MachineNetwork): boolean {
  return before.range !== now.range && isSameSubnet(before, { ...now, range: now.subnet });
}

function isSameSubnet(a: MachineNetwork, b: MachineNetwork): boolean {
  return a.range === b.range && a.subnet === b.subnet && a.bridge === b.bridge;
}
