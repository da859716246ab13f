/** Hosts, disks and ZooKeeper ensembles for the simulation. They make no decision, and check the invariants of every change. */
import { assert, type Result } from "@mesolite/base";
import {
  type ClusterState,
  knownMachines,
  type MachineRecord,
  mastersOf,
  type Refusal,
  standingOf,
  type Survey,
  type Suspension,
  validateClusterState,
} from "../src/index.ts";

export interface Ensemble {
  voters: readonly number[];
  state: ClusterState;
  /** The agents that the master has drained. */
  readonly drained: Set<string>;
}

export type Config = MachineRecord & { readonly suspension?: Suspension | undefined };

/** The files of a machine that is set up. Each field is written atomically. */
export interface Disk {
  config: Config;
  state: ClusterState;
  certifiedIp: string;
  server?: { readonly ensemble: Ensemble; readonly id: number | undefined; readonly ip: string } | undefined;
  seed?: Ensemble | undefined;
}

/** A command. Anything can happen where it yields, including a power cut. It yields the name of the step that it has finished. */
export type Command = Generator<string, void>;

export interface Host {
  ip: string;
  key?: string | undefined;
  disk?: Disk | undefined;
  /** When the member daemon was started. Undefined while it is stopped. */
  runningSinceMs?: number | undefined;
  command?: { readonly steps: Command; lastStep?: string } | undefined;
}

export type SetUpHost = Host & { disk: Disk };

export class SimulatedHosts {
  readonly hosts: Host[] = [];
  nowMs = 1e12;
  /** The ensemble of the latest `init`, recovery or restore. Dropped masters may still run an earlier one. */
  current: Ensemble;
  #serial = 1;

  constructor(first: Ensemble) {
    this.current = first;
  }

  serial(): number {
    return ++this.#serial;
  }

  newAddress(): string {
    const n = this.serial();
    return `10.0.${n >> 8}.${n & 255}`;
  }

  get setUp(): SetUpHost[] {
    return this.hosts.filter((host): host is SetUpHost => host.disk !== undefined);
  }

  get running(): SetUpHost[] {
    return this.setUp.filter(({ runningSinceMs }) => runningSinceMs !== undefined);
  }

  isRunning({ id, ip }: Pick<Config, "id" | "ip">): boolean {
    return this.running.some((host) => host.ip === ip && host.disk.config.id === id);
  }

  serversOf(ensemble: Ensemble): SetUpHost[] {
    return this.running.filter(({ disk }) => disk.server?.ensemble === ensemble);
  }

  hasQuorum(ensemble: Ensemble, voters = ensemble.voters): boolean {
    return this.serversOf(ensemble).filter(({ disk }) => voters.includes(disk.server?.id ?? 0)).length > voters.length / 2;
  }

  /** Returns the ensemble of a running master if it has a quorum. */
  quorumOf({ disk, runningSinceMs }: Host): Ensemble | undefined {
    const ensemble = disk?.server?.ensemble;
    return runningSinceMs !== undefined && ensemble && this.hasQuorum(ensemble) ? ensemble : undefined;
  }

  /** Returns the running masters whose addresses are in the host's copy of the state, or in a new token. */
  mastersKnownTo(host: SetUpHost, hasToken = false): SetUpHost[] {
    const known = [...mastersOf(host.disk.state), ...(hasToken ? mastersOf(this.current.state) : [])];
    return this.running.filter(
      (one) => one !== host && one.disk.config.role === "master" && known.some(({ ip }) => ip === one.ip),
    );
  }

  survey(state: ClusterState): Survey {
    const hosts = this.running.filter(({ disk }) => standingOf(state, disk.config) === "listed");
    const ids = (of: SetUpHost[]): string[] => of.map(({ disk }) => disk.config.id);
    return { responding: ids(hosts), inQuorum: ids(hosts.filter((host) => this.quorumOf(host))) };
  }

  /**
   * Changes the state through a master.
   * @param cause the host on which the command runs, its start time, and the machine that the operator means to remove
   */
  commit(
    master: Host,
    change: (state: ClusterState) => Result<ClusterState, Refusal>,
    cause: { readonly host?: Host; readonly sinceMs?: number; readonly removes?: string } = {},
  ): ClusterState | undefined {
    const ensemble = this.quorumOf(master);
    const changed = ensemble && change(ensemble.state);
    if (!ensemble || !changed?.ok || !master.disk) return undefined;
    const before = ensemble.state;
    if (changed.value === before) return before;
    const after = { ...changed.value, revision: before.revision + 1 };
    checkIdentities(before, after, cause.removes);
    for (const host of this.running) {
      const isOriginal = host !== cause.host && (host.runningSinceMs ?? 0) < (cause.sinceMs ?? 0);
      const [was, is] = [before, after].map((state) => standingOf(state, host.disk.config));
      assert(!isOriginal || was !== "listed" || is === "listed", "a command on another host displaces no running machine");
    }
    return (master.disk.state = ensemble.state = after);
  }

  checkRunningHosts(): void {
    for (const { disk, ip } of this.running) {
      const { config, server, certifiedIp } = disk;
      assert(certifiedIp === ip, "a running machine has a certificate for its address");
      assert(!server || (server.id === config.zookeeperId && server.ip === ip), "ZooKeeper's files match the settings");
    }
    const ids = this.serversOf(this.current).map(({ disk }) => disk.server?.id);
    assert(new Set(ids).size === ids.length, "no two running servers have the same ID");
  }
}

export function checkIdentities(before: ClusterState, after: ClusterState, removedId?: string): void {
  assert(validateClusterState(after).ok, "the state is valid");
  assert(after.revision > before.revision, "the revision grows");
  const slots = [...knownMachines(after).flatMap(({ link }) => link?.slot ?? []), ...(after.network?.freedSlots ?? [])];
  assert(new Set(slots).size === slots.length, "a subnet is either free or belongs to one machine");
  for (const { id, state, agentId, link } of knownMachines(before)) {
    if (state !== "member" || id === removedId) continue;
    const kept = knownMachines(after).find((one) => one.id === id);
    assert(kept !== undefined && (agentId ?? kept.agentId) === kept.agentId, "only a removal ends an identity");
    assert((link?.slot ?? kept.link?.slot) === kept.link?.slot, "a machine keeps its subnet");
    assert(!after.goneAgentIds?.includes(agentId ?? ""), "only a removal abandons volumes");
  }
  const isRemoved = (state: ClusterState, id: string): boolean => standingOf(state, { id, ip: "" }) === "removed";
  assert(
    before.removedIds.every((id) => !isRemoved(before, id) || isRemoved(after, id)),
    "a removed machine never returns",
  );
}
