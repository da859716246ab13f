import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { ComponentName, ComponentStatus } from "@mesolite/api";
import { daemonNames, daemons } from "@mesolite/base/daemons";
import { awaitsRestart, nextExpiryMs, isRotating } from "@mesolite/membership";
import type { LossRecovery } from "../backup/loss-recovery.ts";
import { componentSpecs, reservationFlagsOf, type ServiceComponent } from "../components/component-specs.ts";
import { operatorFlag } from "../components/operator-flags.ts";
import type { ProcessSpec } from "../components/process-spec.ts";
import { type Runner, serialQueue, stopOrder } from "../components/runner.ts";
import type { Identity } from "../machine/identity.ts";
import { saveSpareCopies } from "../machine/spare-copies.ts";
import type { Replica } from "../store/replica.ts";
import type { ManagedZooKeeper } from "../zookeeper/managed-zookeeper.ts";
import { writeConfigFiles } from "./config-files.ts";

const recheckIntervalMs = 30_000;

/** Keeps the configuration files and the daemons of this machine in line with the replica. */
export class Daemons {
  /** Undefined if this machine runs no ZooKeeper server. */
  readonly lossRecovery: LossRecovery | undefined;
  readonly #identity: Identity;
  readonly #replica: Replica;
  readonly #runner: Runner;
  readonly #zookeeper: ManagedZooKeeper | undefined;
  readonly #enqueue = serialQueue();
  #writtenView: Replica["view"] | undefined;
  #writtenFlags: Identity["config"]["flags"] | undefined;
  /** When a session or a token in the written files expires. */
  #writtenUntilMs = 0;
  #writtenSecrets: readonly string[] | undefined;
  #zookeeperRevision = 0;
  #hasStarted = false;
  #ensured: { readonly inputs: readonly unknown[]; readonly untilMs: number } | undefined;
  readonly #enqueueWrite = serialQueue();
  readonly #specs = new Map<ServiceComponent, { readonly words: readonly string[]; readonly spec: ProcessSpec }>();

  constructor(
    identity: Identity,
    replica: Replica,
    runner: Runner,
    zookeeper: ManagedZooKeeper | undefined,
    lossRecovery?: LossRecovery,
  ) {
    this.#identity = identity;
    this.#replica = replica;
    this.#runner = runner;
    this.#zookeeper = zookeeper;
    this.lossRecovery = lossRecovery;
  }

  status(): ComponentStatus[] {
    return this.#runner.status();
  }

  /** Whether the daemons that a machine needs to join are running. The DNS server and the proxy are not among them. */
  get areRunning(): boolean {
    const needed: ComponentName[] = this.#identity.keys ? ["master", "marathon", "agent"] : ["agent"];
    const running = this.status().filter(({ isRunning }) => isRunning);
    return needed.every((name) => running.some((one) => one.name === name));
  }

  get writtenRevision(): number {
    return this.#writtenView?.revision ?? 0;
  }

  /** The revision of the cluster state to which the running ZooKeeper server conforms. */
  get zookeeperRevision(): number {
    return this.#zookeeperRevision;
  }

  /** Whether `ensure` has been called. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  writeFiles(): Promise<void> {
    return this.#enqueueWrite(async () => {
      const [{ view }, { flags }] = [this.#replica, this.#identity.config];
      const { secrets } = this.#identity.access;
      const isSame = view === this.#writtenView && flags === this.#writtenFlags && secrets === this.#writtenSecrets;
      if (isSame && Date.now() < this.#writtenUntilMs) return;
      const untilMs = nextExpiryMs(view.users, Date.now());
      await this.#replica.save();
      await writeConfigFiles(this.#identity, this.#replica);
      await this.#runner.refreshFiles?.();
      await saveSpareCopies(this.#identity.layout);
      this.#writtenView = view;
      this.#writtenFlags = flags;
      this.#writtenSecrets = secrets;
      this.#writtenUntilMs = untilMs;
    });
  }

  /**
   * Starts the daemons, and restarts those whose flags have changed. A failure does not prevent the others from starting.
   * @param hasQuorum allows a short cut while nothing has changed, because checking ZooKeeper's files takes dozens of system calls
   */
  ensure(hasQuorum = false): Promise<void> {
    this.#hasStarted = true;
    return this.#enqueue(async () => {
      if (this.#replica.isRemoved) return;
      const { layout, keys } = this.#identity;
      const inputs = hasQuorum ? this.#inputs() : undefined;
      const previous = this.#ensured;
      if (previous && performance.now() < previous.untilMs && inputs?.every((one, i) => one === previous.inputs[i])) {
        await this.#runner.ensure("proxy", this.#specOf("proxy"));
        return this.#zookeeper?.recordProgress();
      }
      this.#ensured = undefined;
      const failures: unknown[] = [];
      const fail = (error: unknown): void => void failures.push(error);
      // No machine knows the addresses of a forgotten master, so it must not become the leader. Its tasks keep running.
      const { isForgottenMaster } = this.#replica;
      let runsLeaders = keys !== undefined && !isForgottenMaster;
      if (isForgottenMaster) {
        fail(new Error("the cluster does not know this master. Run `mesolite join` again, with a new token"));
        await this.#stopMasterDaemons().catch(fail);
      } else if (await this.lossRecovery?.mustWait(() => this.#runner.stop("zookeeper")).catch(fail)) {
        // Another master may restore a backup at any time. The only master keeps Marathon, which serves the web UI and logins.
        runsLeaders = this.#replica.view.masters.length === 1;
        await (runsLeaders ? this.#runner.stop("zookeeper") : this.#stopMasterDaemons()).catch(fail);
      } else {
        await this.lossRecovery?.leadIfOnlyIntact(() => this.#stopMasterDaemons()).catch(fail);
        await this.#ensureZooKeeper().catch(fail);
      }
      // The master and Marathon must not see ZooKeeper before it has the content of a restored cluster.
      if (!existsSync(layout.seed)) {
        await this.lossRecovery?.restoreFrameworkId().catch((error: unknown) => {
          runsLeaders = false;
          fail(error);
        });
        const names = daemonNames.filter((name) => runsLeaders || daemons[name].runsOn === "all");
        for (const name of names) await this.#runner.ensure(name, this.#specOf(name)).catch(fail);
        if (runsLeaders) void this.lossRecovery?.recordFrameworkId();
      }
      await this.#zookeeper?.recordProgress();
      if (failures.length > 0) throw failures[0];
      if (inputs && runsLeaders) this.#ensured = { inputs, untilMs: performance.now() + recheckIntervalMs };
    });
  }

  /** Returns what the work of `ensure` depends on, or undefined while some of it is changing. */
  #inputs(): readonly unknown[] | undefined {
    const [{ view }, { config, layout }, status] = [this.#replica, this.#identity, this.status()];
    const files = this.#zookeeper?.signature();
    const isSettled = status.every(({ isRunning }) => isRunning) && !isRotating(view.rotation) && !existsSync(layout.seed);
    return isSettled && files && this.lossRecovery?.hasFrameworkId
      ? [view, config.flags, JSON.stringify(status), files]
      : undefined;
  }

  /**
   * Stops ZooKeeper, calls `work`, and starts ZooKeeper again. The master and Marathon are stopped too, because they may have data
   * that the recovered server lacks. The next `ensure` starts them.
   */
  withZooKeeperStopped(work: () => Promise<void>): Promise<void> {
    return this.#enqueue(async () => {
      await this.#stopMasterDaemons();
      await work();
      await this.#ensureZooKeeper();
    });
  }

  /**
   * Stops all daemons and tasks of a removed machine.
   * @param leaveEnsemble resolves when ZooKeeper may be stopped
   */
  stopAll(leaveEnsemble: () => Promise<void>): Promise<void> {
    const { ip, ports } = this.#identity.config;
    return this.#enqueue(async () => {
      for (const name of stopOrder) {
        if (name === "zookeeper") await leaveEnsemble();
        await (name === "agent" ? this.#runner.stopAgentAndTasks({ ip, port: ports.agent }) : this.#runner.stop(name));
      }
    });
  }

  /** A spec also depends on the host's memory and on the path of Node.js, whose changes must not restart a daemon. */
  #specOf(name: ServiceComponent): ProcessSpec {
    const { config } = this.#identity;
    const webHost = name === "marathon" ? operatorFlag(config.flags, "proxy", "web_host") : undefined;
    const isPublic = name === "marathon" && this.#replica.view.masters.some((one) => one.id === config.id && one.publicAddress);
    const words = [...(config.flags[name] ?? []), ...reservationFlagsOf(name, config), webHost ?? "", String(isPublic)];
    const known = this.#specs.get(name);
    if (known && isDeepStrictEqual(known.words, words)) return known.spec;
    const spec = componentSpecs(this.#identity, isPublic)[name];
    this.#specs.set(name, { words, spec });
    return spec;
  }

  async #stopMasterDaemons(): Promise<void> {
    for (const name of ["marathon", "master", "zookeeper"] as const) await this.#runner.stop(name);
  }

  async #ensureZooKeeper(): Promise<void> {
    const [{ keys, config }, { view }] = [this.#identity, this.#replica];
    const { rotation, masters } = view;
    if (this.#zookeeper && keys) {
      const isOwnTurn = rotation?.turns.at(-1) === config.id && this.#zookeeperRevision < rotation.revision;
      if (isOwnTurn) await this.#zookeeper.handOver(masters, () => this.#runner.stop("zookeeper"));
      const serverKeys = awaitsRestart(rotation, config.id) ? (keys.previous ?? keys) : keys;
      await this.#runner.ensure("zookeeper", await this.#zookeeper.prepare(masters, { ...serverKeys }));
    }
    this.#zookeeperRevision = view.revision;
  }
}
