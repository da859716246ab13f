/** The loops that keep a machine in line with its cluster. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { ok } from "@mesolite/base";
import { ClientError } from "@mesolite/client";
import { dropStaleJoins, markMember } from "@mesolite/membership";
import type { Log } from "@mesolite/runtime";
import { applySeed } from "../backup/seed.ts";
import type { HealthMonitor } from "../health/health-monitor.ts";
import type { StateStore } from "../member-context.ts";
import { advanceNetwork } from "../network/advance-network.ts";
import type { NetworkLink } from "../network/network-link.ts";
import { followSettings } from "./follow-settings.ts";
import type { LocalSettings } from "../settings/local-settings.ts";
import type { Replica } from "../store/replica.ts";
import { drainLostAgents, markAgentsGone, reactivateReturnedAgents, refreshAgentIds } from "./agent-records.ts";
import { type ManagedZooKeeper, maxStateAgeMs } from "../zookeeper/managed-zookeeper.ts";
import type { Daemons } from "./daemons.ts";
import type { Loops } from "../loops.ts";
import type { MachineCertificate } from "./machine-certificate.ts";
import type { MasterLink } from "./master-link.ts";
import type { MasterContext } from "../masters/open-master.ts";

/** The interval of the loops that `init` and `join` wait for, until the machine is ready. */
const startingIntervalMs = 250;
const leaveTimeoutMs = 20_000;
/** A master that is down delays the start of the daemons by at most this time. */
const firstCheckTimeoutMs = 1_500;

export interface SynchronizerOptions {
  readonly replica: Replica;
  readonly daemons: Daemons;
  readonly link: MasterLink;
  readonly certificate: MachineCertificate;
  readonly master: MasterContext | undefined;
  readonly settings: LocalSettings;
  readonly monitor: HealthMonitor;
  readonly network: NetworkLink;
  readonly loops: Loops;
  readonly log: Log;
}

export class Synchronizer {
  /** Resolves when the machine is a member, its daemons have been started, and its ZooKeeper server votes. */
  readonly ready: Promise<void>;
  readonly #options: SynchronizerOptions;
  readonly #loops: Loops;
  #isReady = false;
  #resolveReady = (): void => {};

  constructor(options: SynchronizerOptions) {
    this.#options = options;
    this.#loops = options.loops;
    this.ready = new Promise((resolve) => (this.#resolveReady = resolve));
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  start(): void {
    const { replica, daemons, link, certificate, master, network, log } = this.#options;
    const loops = this.#loops;
    replica.onChange(loops.start("write the configuration files", 2_000, () => daemons.writeFiles()));
    // An outdated copy of a machine must learn that before its daemons contact the cluster.
    const firstCheck = link.checkPeers(AbortSignal.timeout(firstCheckTimeoutMs));
    replica.onChange(
      loops.start("start the daemons", this.#interval(2_000), async (signal) => {
        await firstCheck;
        if (!signal.aborted) await daemons.ensure(this.#isReady && master?.store.hasQuorum);
      }),
    );
    network.start(loops, firstCheck);
    loops.start("use this machine's address", 5_000, () => link.checkOwnAddress());
    // With a wrong clock, a new certificate is due again immediately.
    let hasRenewed = false;
    const renewalIntervalMs = (): number => (hasRenewed ? 60_000 : 5_000);
    loops.start("renew the machine's certificate", renewalIntervalMs, async (signal) => {
      hasRenewed = await certificate.renewIfDue(signal);
      if (hasRenewed) log.info("Renewed the machine's certificate");
    });
    followSettings(loops, this.#options);
    if (master) this.#startMaster(master);
    else this.#startAgent();
  }

  /** Waits until this server no longer votes. If it stopped earlier, an ensemble of two would lose its quorum. */
  async leaveEnsemble(): Promise<void> {
    const { ensemble, store } = this.#options.master ?? {};
    if (!ensemble || !store) return;
    const deadlineMs = performance.now() + leaveTimeoutMs;
    while (performance.now() < deadlineMs && !(await ensemble.reconcile(() => store.read(2_000))))
      await sleep(startingIntervalMs);
  }

  #startAgent(): void {
    const { replica, daemons, link } = this.#options;
    let hasFailed = false;
    this.#loops.start(
      "reach a master",
      () => (hasFailed ? 1_000 : 100),
      async (signal) => {
        hasFailed = true;
        await link.poll(signal);
        hasFailed = false;
      },
    );
    this.#loops.start("finish joining", this.#interval(60_000), async (signal) => {
      if (!daemons.areRunning) return;
      if (!replica.isMember) await link.reportReady(signal);
      this.#becomeReady();
    });
  }

  #startMaster(master: MasterContext): void {
    const { replica, daemons, link, settings } = this.#options;
    const { store, ensemble, machines, config } = master;
    const loops = this.#loops;
    store.onChange = loops.start("read the cluster state", this.#interval(2_000), async () => {
      const state = await store.read();
      if (existsSync(master.layout.seed)) await finishSeeding(master);
      if (dropStaleJoins(state, Date.now()) !== state) await store.change((latest) => ok(dropStaleJoins(latest, Date.now())));
    });
    const isUnsettled = (): boolean => !this.#isReady || !store.hasQuorum;
    const updateMembership = loops.startOnDemand(
      "update this master's membership",
      this.#interval(3_000),
      isUnsettled,
      async () => {
        if (!store.hasQuorum || replica.isForgottenMaster) return;
        if (!replica.isMember) {
          // A server becomes a voter only after it has copied the data and the machine has joined. A join that is interrupted before
          // that point therefore cannot cost the ensemble its quorum.
          if (!daemons.areRunning || (await ensemble?.status())?.state === "down") return;
          await store.change((state) => markMember(state, config.id));
        }
        if (settings.withInitFlags(store.current) !== store.current)
          await store.change((state) => ok(settings.withInitFlags(state)));
        if (ensemble) await keepVoting(ensemble, store, this.#isReady ? maxStateAgeMs : 0);
        if (daemons.areRunning) this.#becomeReady();
      },
    );
    replica.onChange(updateMembership);
    if (ensemble) ensemble.onModeChange = updateMembership;
    loops.start("check the other masters", 5_000, (signal) => link.checkPeers(signal));
    loops.start("send this master's address to the other machines", this.#interval(5_000), async (signal) => {
      if (replica.isMember && store.hasQuorum) await machines.sendHints(signal);
    });
    const followAgents = (
      purpose: string,
      list: `${"gone" | "lost" | "returned"}AgentIds`,
      step: (signal: AbortSignal) => Promise<void>,
    ): void => void replica.onChange(loops.startOnDemand(purpose, 1_000, () => Boolean(store.current[list]?.length), step));
    followAgents("mark the agents of removed machines as gone", "goneAgentIds", (signal) => markAgentsGone(master, signal));
    followAgents("drain the agents of lost masters", "lostAgentIds", async (signal) => {
      if (this.#isReady) await drainLostAgents(master, signal);
    });
    followAgents("reactivate the agents of returned masters", "returnedAgentIds", async (signal) => {
      if (this.#isReady) await reactivateReturnedAgents(master, signal);
    });
    // Until the network is ready, a step may contact every machine.
    const networkIntervalMs = (): number => 2_000 + 50 * store.current.machines.length;
    replica.onChange(
      loops.startOnDemand(
        "set up the cluster network",
        networkIntervalMs,
        () => isUnsettled() || !store.current.network?.isReady,
        async () => {
          if (replica.isMember && store.hasQuorum) await advanceNetwork(master);
        },
      ),
    );
    const lacksAgentId = (): boolean => store.current.machines.some(({ agentId }) => agentId === undefined);
    let refreshedMs = -Infinity;
    loops.start("record the IDs of the agents", 5_000, async (signal) => {
      if (!this.#isReady || !store.hasQuorum || (!lacksAgentId() && performance.now() - refreshedMs < 30_000)) return;
      try {
        await refreshAgentIds(master, signal);
        refreshedMs = performance.now();
      } catch (error) {
        // An election is no failure of this daemon, and the status already reports a missing leader.
        if (!(error instanceof ClientError && error.isTransient)) throw error;
      }
    });
  }

  #interval(readyMs: number): () => number {
    return () => (this.#isReady ? readyMs : startingIntervalMs);
  }

  #becomeReady(): void {
    if (this.#isReady) return;
    this.#isReady = true;
    this.#options.log.info(`This machine is a member of the cluster ${this.#options.replica.view.name}`);
    this.#resolveReady();
  }
}

/** Updates the voters. It throws while the ensemble tolerates fewer failures than the list of masters suggests. */
async function keepVoting(ensemble: ManagedZooKeeper, store: StateStore, maxAgeMs: number): Promise<void> {
  const isReconciled = await ensemble.reconcile(() => store.read());
  const { state } = await ensemble.status(maxAgeMs);
  if (state === "down") throw new Error("its ZooKeeper server is not in the quorum. Check the log of ZooKeeper, and its ports");
  if (state === "observer" || !isReconciled)
    throw new Error("the voters of ZooKeeper differ from the masters. Check the log of the member daemon");
}

/** Completes `init`, once ZooKeeper has the cluster state. */
async function finishSeeding(master: MasterContext): Promise<void> {
  const { layout, config, log } = master;
  const { machines } = master.store.current;
  await applySeed({ layout, clusterId: config.clusterId, machines, zookeeper: master.zookeeper(), log });
  await rm(layout.seed, { force: true });
}
