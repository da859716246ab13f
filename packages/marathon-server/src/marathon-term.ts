import { randomUUID } from "node:crypto";
import type { RequestListener } from "node:http";
import { errorMessage, ok } from "@mesolite/base";
import { type Acls, basicAuthorization } from "@mesolite/http-api";
import {
  agentsWithVolumes,
  hostPathQueries,
  listNotices,
  Marathon,
  type MarathonConfig,
  type MarathonEffect,
  type MarathonEvent,
  type ProbeEffect,
  unmarkedOldCopies,
  withAcls,
  withSecretKeys,
  withSecretValues,
} from "@mesolite/marathon";
import { contentUses } from "@mesolite/marathon/stored-content";
import { createSchedulerClient, groupLocator, masterLocator, type SchedulerClient, staticFiles } from "@mesolite/net";
import { type CoreRunner, nodeEnv, readTextFile, runCore, ThrottledLog } from "@mesolite/runtime";
import {
  asMarathonError,
  type AuditLog,
  buildInfo,
  type HttpAuthenticator,
  OutageLog,
  pageHeaders,
  PendingReplies,
  type ReadNodes,
  StartError,
  type Term,
  type TermStart,
  trackWork,
  watchMasters,
  watchSetting,
} from "@mesolite/service";
import type { scheduler } from "@mesolite/wire";
import type { ArtifactStore } from "./artifacts/artifact-store.ts";
import { openArtifactStore } from "./artifacts/open-artifact-store.ts";
import type { Replicas } from "./artifacts/open-replicas.ts";
import { CertificateManager } from "./certificates/certificate-manager.ts";
import { Webhooks } from "./events/webhooks.ts";
import { EventBus } from "./events/event-bus.ts";
import { exitStatus } from "./exit-status.ts";
import { pullConfigOf } from "./images/image-route.ts";
import { ImageStore } from "./images/image-store.ts";
import { detectOldMarathon } from "./import/detect-old-marathon.ts";
import { inSlices } from "./in-slices.ts";
import { ContentBackup } from "./backup/content-backup.ts";
import { prepareStore } from "./backup/prepare-store.ts";
import { RepositoryKeeper } from "./backup/repository-keeper.ts";
import { saveCluster } from "./backup/save-cluster.ts";
import { marathonHttp } from "./marathon-http.ts";
import type { MarathonOptions } from "./marathon-options.ts";
import { masterListener } from "./mesos/master-listener.ts";
import { Probes } from "./health/probe.ts";
import { checkAgent } from "./mesos/check-agent.ts";
import { getAgent } from "./mesos/get-agent.ts";
import { listReservations } from "./mesos/list-reservations.ts";
import { MissingAgentsWatch } from "./mesos/missing-agents-watch.ts";
import { NetworkWatch } from "./mesos/network-watch.ts";
import { NoticeReporter } from "./mesos/notice-reporter.ts";
import { UsageCollector } from "./mesos/usage-collector.ts";
import { VolumeWatch } from "./mesos/volume-watch.ts";
import { Reencryptor } from "./reencryptor.ts";
import { ServiceFeed } from "./services/service-feed.ts";
import { reserveOnMaster } from "./volumes/reserve-on-master.ts";
import { TransferDriver } from "./volumes/transfer-driver.ts";

/**
 * The interval at which Marathon checks whether the system clock has been changed. That is frequent enough, because job schedules
 * have a resolution of one minute.
 */
const clockWatchMs = 10_000;
const clockToleranceMs = 1_000;

export interface MarathonTermParts extends TermStart {
  readonly options: MarathonOptions;
  /** Includes the address at which this Marathon is reachable. */
  readonly config: MarathonConfig;
  readonly authenticator: HttpAuthenticator;
  /** Undefined if the artifact store is disabled. */
  readonly replicas: Replicas | undefined;
  readonly audit: AuditLog | undefined;
  readonly diskShortage: () => string | undefined;
  readonly readNodes: ReadNodes | undefined;
  /** Returns the `host:port` of each Marathon that takes part in the election. */
  readonly marathons: () => readonly string[];
  /** Called after DELETE /v2/leader. */
  readonly onAbdicated: () => void;
  /** Called when the core requires this process to exit. */
  readonly onExit: (message: string, exitStatus: number) => void;
}

/**
 * Everything that exists only while this process is the leader: a core, its connection to the master, and its event subscribers.
 */
export class MarathonTerm implements Term {
  readonly #core: Marathon;
  readonly #artifacts: ArtifactStore | undefined;
  readonly #pending = new PendingReplies(asMarathonError);
  readonly #probes: Probes;
  readonly #network: NetworkWatch | undefined;
  readonly #client: SchedulerClient;
  readonly #events: EventBus;
  readonly #services: ServiceFeed;
  readonly #callbacks: Webhooks | undefined;
  readonly #certificates: CertificateManager;
  readonly #reencryptor: Reencryptor | undefined;
  readonly #missingAgents: MissingAgentsWatch;
  readonly #usageCollector: UsageCollector;
  readonly #backups: RepositoryKeeper;
  readonly #content: ContentBackup | undefined;
  readonly #transfers: TransferDriver;
  readonly #volumeWatch: VolumeWatch;
  readonly #notices: NoticeReporter;
  readonly #runner: CoreRunner<MarathonEvent>;
  readonly #parts: MarathonTermParts;
  readonly #masters: ReturnType<typeof watchMasters> | undefined;
  readonly #outage: OutageLog;
  readonly listener: RequestListener;
  #stopAclsWatch: (() => void) | undefined;
  #isSubscribing = false;
  #isListing = false;
  /** The last logged failure to list reservations. The same failure is not logged again. */
  #listingProblem: string | undefined;
  /** The offset of the system clock from the core's clock, as last reported to the core. */
  #aheadMs = 0;
  readonly #clockWatch = setInterval(() => this.#compareClocks(), clockWatchMs).unref();

  private constructor(parts: MarathonTermParts, core: Marathon, images: ImageStore | undefined) {
    this.#artifacts = images?.artifacts;
    this.#core = core;
    this.#parts = parts;
    const { options } = parts;
    const { masterZooKeeper, log } = options;
    this.#masters = masterZooKeeper && watchMasters(masterZooKeeper, (message) => log.warn(message));
    this.#outage = new OutageLog((message) => log.warn(message));
    this.#client = this.#schedulerClient();
    const peerLog = new ThrottledLog((line) => log.warn(line));
    this.#events = new EventBus({
      term: randomUUID(),
      maxWaitingFrames: options.eventStreamFrames,
      onAttached: (remoteAddress, principal) => this.#feed({ kind: "eventStreamAttached", remoteAddress, principal }),
      onDetached: (remoteAddress, isSlow, principal) => {
        if (isSlow) peerLog.write(remoteAddress, `Closed the event stream of ${remoteAddress}: the client reads too slowly`);
        this.#feed({ kind: "eventStreamDetached", remoteAddress, principal });
      },
    });
    this.#services = new ServiceFeed({
      feed: (event) => this.#feed(event),
      dispatch: (event) => this.#runner.dispatch(event),
      frameworkId: () => this.#core.state.frameworkId,
      warn: (client, message) => peerLog.write(client, message),
    });
    this.#callbacks = options.callbacks && new Webhooks({ ...options.callbacks, log: (message) => log.warn(message) });
    this.#certificates = new CertificateManager({
      webHost: options.flags?.web_host,
      state: () => this.#core.state,
      box: options.secrets,
      acme: options.acme,
      store: (change) => this.#store({ kind: "acmeRecordChanged", requestId: randomUUID(), change }),
      report: (changed, removed, passwordProblems) =>
        this.#feed({ kind: "certificatesChecked", changed, removed, passwordProblems }),
      log,
    });
    this.#reencryptor =
      options.secrets &&
      new Reencryptor({
        box: options.secrets,
        state: () => this.#core.state,
        embedded: images?.embedded,
        onKeysChanged: (keyIds) => this.#feed({ kind: "secretKeysChanged", keyIds }),
        store: (records) => this.#store({ kind: "recordsReencrypted", requestId: randomUUID(), records }),
        log,
      });
    this.#runner = this.#drive();
    const { masterCredential } = options;
    const authorization = masterCredential && (() => basicAuthorization(masterCredential));
    this.#probes = new Probes(options.network?.sourceFor);
    this.#network =
      options.network &&
      new NetworkWatch({
        file: options.network,
        listAgents: async () =>
          this.#client.masterUrl ? listReservations(this.#client.masterUrl, authorization?.()) : undefined,
        feed: (event) => this.#feed(event),
      });
    this.#missingAgents = new MissingAgentsWatch({
      masterUrl: () => this.#client.masterUrl,
      authorization,
      feed: (event) => this.#feed(event),
    });
    const agentAddress = async (agentId: string): Promise<string | undefined> =>
      (await getAgent(this.#client.masterUrl, agentId, authorization?.()))?.pid.split("@")[1];
    this.#usageCollector = new UsageCollector({
      agentAddress,
      authorization,
      frameworkId: () => this.#core.state.frameworkId,
      feed: (event) => this.#feed(event),
    });
    // Only a cluster from `mesolite init`, which has peers, also saves the definitions that refer to the content.
    this.#content =
      images &&
      options.repository &&
      options.artifacts?.peers &&
      new ContentBackup(images.artifacts, options.artifacts.directory);
    this.#backups = new RepositoryKeeper({
      options,
      content: this.#content,
      state: () => this.#core.state,
      feed: (event) => this.#feed(event),
    });
    this.#transfers = new TransferDriver({
      agentAddress,
      authorization,
      repository: () => this.#backups.repository(),
      approveBackup: (tags) => this.#backups.approveBackup(tags),
      saveCluster: async (tags, signal) => {
        const warning = await saveCluster(this.#core.state, options.dataDir, tags, signal);
        await images?.collector.findCurrent();
        return warning ?? this.#backups.saveContent();
      },
      feed: (event) => this.#feed(event),
      warn: (message) => log.warn(message),
      secretValue: (name) => pullConfigOf(this.#core.state, options, name),
    });
    this.#volumeWatch = new VolumeWatch({
      agentIds: (scope) => agentsWithVolumes(this.#core.state, scope),
      unmarked: (agentId) => unmarkedOldCopies(this.#core.state, agentId, this.#runner.nowMs()),
      hostPathQueries: () => hostPathQueries(this.#core.state),
      known: (agentId) => this.#core.state.volumes.reports.ofAgent(agentId),
      agentAddress,
      masterUrl: () => this.#client.masterUrl,
      authorization,
      feed: (event) => this.#feed(event),
      idle: () => this.#runner.idle(),
    });
    this.#notices = new NoticeReporter({
      masterUrl: () => this.#client.masterUrl,
      frameworkId: () => this.#core.state.frameworkId,
      authorization,
      list: () => inSlices(listNotices(this.#core.state, this.#runner.nowMs())),
    });
    this.listener = marathonHttp({
      options: { ...options, core: parts.config },
      state: () => this.#core.state,
      nowMs: () => this.#runner.nowMs(),
      dispatch: (event) => this.#runner.dispatch(event),
      newId: () => nodeEnv().newId(),
      pending: this.#pending,
      diskShortage: parts.diskShortage,
      readNodes: parts.readNodes,
      marathons: parts.marathons,
      events: this.#events,
      volumeWatch: this.#volumeWatch,
      services: this.#services,
      page: staticFiles({ root: options.pagesDir, index: "marathon.html", headers: pageHeaders }),
      agentAddress,
      authorization,
      authenticator: parts.authenticator,
      certificates: this.#certificates,
      idle: () => this.#runner.idleOrFull(),
      reencryptor: this.#reencryptor,
      transfers: this.#transfers,
      audit: parts.audit,
      artifacts: this.#artifacts,
      images,
    });
  }

  /** Starts a new core with the contents of the store. Resolves when the core has processed them. */
  static async begin(parts: MarathonTermParts): Promise<MarathonTerm> {
    const { zookeeper, log } = parts.options;
    const build = (): string => String(buildInfo().timeSeconds);
    const recovered = await prepareStore(parts.store, {
      location: parts.options.core.backupLocation,
      build,
      self: parts.config.leaderHostPort,
      log,
    });
    if (zookeeper && parts.readNodes) await detectOldMarathon(zookeeper.address, parts.readNodes, recovered, log);
    const core = new Marathon();
    await inSlices(core.preload(recovered));
    const artifacts = parts.replicas && (await openArtifactStore(parts, parts.replicas, recovered, () => core.state.config.acls));
    const content = { uses: () => contentUses(core.state), delayMs: parts.options.artifacts?.gcDelayMs ?? Infinity };
    const images =
      artifacts && (await ImageStore.open({ ...content, store: artifacts, secrets: parts.options.secrets, log }, recovered));
    const term = new MarathonTerm(parts, core, images);
    await term.#content?.findAwaited();
    const restoring = (): Record<string, true> | undefined => images?.contentWith(term.#content?.awaited);
    const onChanged = (): void => term.#feed({ kind: "imagesChanged", platforms: images?.platforms(), restoring: restoring() });
    if (images) images.catalog.onChanged = onChanged;
    if (term.#content) term.#content.onAwaitedChanged = onChanged;
    const { acls: file } = parts.options;
    term.#stopAclsWatch = file && watchSetting(file, (acls) => term.#feed({ kind: "aclsChanged", acls }));
    term.#network?.start();
    const withNetwork = term.#network ? { ...parts.config, network: term.#network.current } : parts.config;
    const config = file ? withAcls(withNetwork, file.current) : withNetwork;
    term.#feed({
      kind: "started",
      seed: nodeEnv().randomInt(2 ** 32),
      recovered,
      config: {
        ...withSecretKeys(config, parts.options.secrets?.keyIds ?? []),
        imagePlatforms: images?.platforms(),
        restoringContent: restoring(),
      },
    });
    await term.#runner.idleOrFull();
    // Otherwise the first request that needs the claims would index all of them in one step.
    await inSlices(term.#core.indexClaims());
    if (term.#content?.awaited.size) await images?.collector.findCurrent();
    term.#certificates.start();
    term.#reencryptor?.start();
    term.#missingAgents.start();
    term.#notices.start();
    term.#backups.start();
    term.#volumeWatch.start();
    artifacts?.start();
    images?.start();
    return term;
  }

  /** The ACLs that the core enforces. */
  get masterUrl(): string | undefined {
    return this.#client.masterUrl;
  }

  get webCertificate(): string | undefined {
    return this.#certificates.webCertificate;
  }

  get acls(): Acls | undefined {
    return this.#core.state.config.acls;
  }

  /** Discards the core. The framework stays registered until its failover timeout. */
  async end(): Promise<void> {
    clearInterval(this.#clockWatch);
    this.#stopAclsWatch?.();
    this.#network?.stop();
    this.#certificates.stop();
    this.#reencryptor?.stop();
    this.#artifacts?.stop();
    this.#missingAgents.stop();
    this.#usageCollector.stop();
    this.#transfers.close();
    this.#backups.stop();
    this.#notices.stop();
    this.#volumeWatch.stop();
    this.#client.close();
    this.#outage.clear();
    this.#events.closeAll();
    this.#services.close();
    this.#callbacks?.close();
    this.#pending.abandon();
    await this.#runner.stop();
    this.#probes.close();
    await this.#masters?.close();
  }

  #compareClocks(): void {
    const aheadMs = Date.now() - this.#runner.nowMs();
    if (Math.abs(aheadMs - this.#aheadMs) < clockToleranceMs) return;
    this.#aheadMs = aheadMs;
    this.#feed({ kind: "clockSet", aheadMs });
  }

  #feed(event: MarathonEvent): void {
    this.#runner.dispatchFact(event);
  }

  #drive(): CoreRunner<MarathonEvent> {
    const { store, mayAct, onBroken, onAbdicated, onExit, options } = this.#parts;
    const client = this.#client;
    return runCore<MarathonEvent, MarathonEffect>({
      core: this.#core,
      store,
      mayAct,
      env: nodeEnv(),
      log: options.log,
      onFatal: onBroken,
      onFull: (why) => this.#pending.full(why),
      isUrgent,
      onStepped: () => this.#certificates.wake(),
      executors: {
        reply: ({ requestId, ...reply }) => this.#pending.settle(requestId, reply),
        // The client reconnects by itself, so `subscribe` effects after the first one only update the subscription.
        subscribe: ({ frameworkInfo, suppressedRoles }) => {
          if (this.#isSubscribing) return client.updateSubscription({ frameworkInfo, suppressedRoles });
          this.#isSubscribing = true;
          client.subscribe({ frameworkInfo, suppressedRoles });
        },
        callScheduler: ({ call }) => {
          void client.call(this.#withSecrets(call)).then((outcome) => {
            if (outcome.kind === "accepted") return;
            this.#feed({ kind: "schedulerCallFailed", call, outcome: outcome.kind, message: outcome.message });
          });
        },
        publish: (event) => {
          if (event.eventType === "scheduler_registered_event") this.#services.checkFrameworkId();
          this.#events.publish(event);
          this.#callbacks?.publish(event, this.#core.state.callbackUrls);
        },
        updateServices: ({ update }) => this.#services.update(update),
        servicesSynced: () => this.#services.markSynced(),
        checkAgent: (check) => void this.#checkAgent(check),
        probe: (probe) => void this.#probe(probe),
        listReservations: () => void this.#listReservations(),
        measureUsage: ({ agentIds }) => this.#usageCollector.measure(agentIds),
        startTransfer: ({ operationId, order }) => this.#transfers.start(operationId, order),
        endTransfer: (transfer) => void this.#transfers.end(transfer),
        reserveOnMaster: ({ calls }) => {
          const authorization = options.masterCredential && basicAuthorization(options.masterCredential);
          reserveOnMaster(client.masterUrl, authorization, calls).catch((error: unknown) =>
            options.log.warn(`Cannot change the reservations of a volume operation: ${errorMessage(error)}`),
          );
        },
        abdicate: onAbdicated,
        exit: ({ message, code }) => onExit(message, code),
      },
    });
  }

  /** Inserts the decrypted secret values. The core holds only their names and ciphertexts. */
  #withSecrets(call: scheduler.Call): scheduler.Call {
    const { secrets, log } = this.#parts.options;
    return withSecretValues(this.#core.state, call, (encrypted, name) => {
      const value = secrets?.decrypt(encrypted, name);
      if (!value) log.error(`The stored secret ${name} is corrupt: set it again with \`mesolite secret set ${name}\``);
      return value;
    });
  }

  /** Resolves when the change is durable. @throws if the term has ended or the core is overloaded */
  async #store(event: Extract<MarathonEvent, { kind: "acmeRecordChanged" | "recordsReencrypted" }>): Promise<void> {
    const { status } = await this.#pending.request(event.requestId, undefined, () => this.#runner.dispatch(event), true);
    if (status !== 204) throw new Error("Marathon could not write to its store");
  }

  async #checkAgent({ agentId, checkId, call }: Extract<MarathonEffect, { kind: "checkAgent" }>): Promise<void> {
    const { masterCredential } = this.#parts.options;
    const access = { masterUrl: this.#client.masterUrl, authorization: masterCredential && basicAuthorization(masterCredential) };
    this.#feed({ kind: "agentChecked", agentId, checkId, ...(await checkAgent(access, agentId, call)) });
  }

  async #probe(probe: ProbeEffect): Promise<void> {
    const end = trackWork(() => `probing ${probe.protocol}://${probe.host}:${probe.port}${probe.path ?? ""}`);
    const result = await this.#probes.run(probe);
    end();
    this.#feed({ kind: "probeFinished", probeId: probe.probeId, result });
  }

  async #listReservations(): Promise<void> {
    const { masterCredential, log } = this.#parts.options;
    const { masterUrl } = this.#client;
    if (masterUrl === undefined || this.#isListing) return;
    this.#isListing = true;
    const agents = await listReservations(masterUrl, masterCredential && basicAuthorization(masterCredential)).catch(
      (error: unknown) => {
        const problem = `Cannot list the reservations at ${masterUrl}/slaves: ${errorMessage(error)}`;
        if (problem !== this.#listingProblem)
          log.warn(`${problem}. Marathon can discover unknown persistent volumes only when they appear in offers`);
        this.#listingProblem = problem;
        return undefined;
      },
    );
    this.#isListing = false;
    this.#feed({ kind: "reservationsListed", agents });
  }

  #schedulerClient(): SchedulerClient {
    const { options } = this.#parts;
    const { master } = options.core;
    const locator = this.#masters ? ok(groupLocator(this.#masters)) : masterLocator(master, { readFile: readTextFile });
    if (!locator.ok) throw new StartError(`marathon: --master: ${locator.error}`, exitStatus.invalidFlag);
    return createSchedulerClient({
      locator: locator.value,
      credential: options.masterCredential,
      ...(options.heartbeatsMissed === undefined ? {} : { heartbeatsMissed: options.heartbeatsMissed }),
      // Keep the backoff short, so that launches resume quickly. A single scheduler cannot overload the master.
      maxBackoffMs: 4_000,
      ...masterListener(master, this.#outage, (event) => this.#feed(event)),
    });
  }
}

/**
 * Whether an event is processed ahead of a backlog of status updates from the master. API requests and watchers are independent of
 * status updates, so their relative order does not matter.
 */
function isUrgent(event: MarathonEvent): boolean {
  if (event.kind === "watchOpened" || event.kind === "watchClosed" || event.kind === "watchReported") return true;
  return event.kind === "apiRequest" || (event.kind === "timer" && event.timer.kind === "changeContinued");
}
