import { randomUUID } from "node:crypto";
import type { RequestListener } from "node:http";
import { ok } from "@mesolite/base";
import { basicAuthorization } from "@mesolite/http-api";
import {
  Marathon,
  type MarathonConfig,
  type MarathonEffect,
  type MarathonEvent,
  type ProbeEffect,
  withSecretValues,
} from "@mesolite/marathon";
import { fetchText, createSchedulerClient, groupLocator, masterLocator, type SchedulerClient, staticFiles } from "@mesolite/net";
import { type CoreRunner, nodeEnv, readTextFile, runCore } from "@mesolite/runtime";
import {
  asMarathonError,
  trackWork,
  buildInfo,
  type HttpAuthenticator,
  OutageLog,
  pageHeaders,
  PendingReplies,
  type ReadNodes,
  StartError,
  type Term,
  type TermStart,
  ThrottledLog,
  watchMasters,
} from "@mesolite/service";
import type { scheduler } from "@mesolite/wire";
import { Webhooks } from "./events/webhooks.ts";
import { EventBus } from "./events/event-bus.ts";
import { exitStatus } from "./exit-status.ts";
import { detectOldMarathon } from "./import/detect-old-marathon.ts";
import { prepareStore } from "./backup/prepare-store.ts";
import { marathonHttp } from "./http/marathon-http.ts";
import type { MarathonOptions } from "./marathon-options.ts";
import { masterListener } from "./mesos/master-listener.ts";
import { Probes } from "./health/probe.ts";
import { listReservations } from "./mesos/list-reservations.ts";

/** Schedules of jobs are exact to the minute. */
const clockWatchMs = 10_000;
const clockBlurMs = 1_000;

export interface MarathonTermParts extends TermStart {
  readonly options: MarathonOptions;
  /** With the address that this Marathon is reached at. */
  readonly config: MarathonConfig;
  readonly authenticator: HttpAuthenticator;
  readonly diskShortage: () => string | undefined;
  readonly readNodes: ReadNodes | undefined;
  /** DELETE /v2/leader. */
  readonly onAbdicated: () => void;
  /** The core says that this process must end. */
  readonly onExit: (message: string, exitStatus: number) => void;
}

/** One term of leadership: a core, its connection to the master, and whoever listens to its events. */
export class MarathonTerm implements Term {
  readonly #core = new Marathon();
  readonly #pending = new PendingReplies(asMarathonError);
  readonly #probes = new Probes();
  readonly #client: SchedulerClient;
  readonly #events: EventBus;
  readonly #callbacks: Webhooks | undefined;
  readonly #runner: CoreRunner<MarathonEvent>;
  readonly #parts: MarathonTermParts;
  readonly #masters: ReturnType<typeof watchMasters> | undefined;
  readonly #outage: OutageLog;
  readonly listener: RequestListener;
  #isSubscribing = false;
  #isListing = false;
  /** The last logged failure to list reservations. The same failure is not logged again. */
  #listingProblem: string | undefined;
  /** How far the core believes the machine's clock to be ahead of its own. */
  #aheadMs = 0;
  readonly #clockWatch = setInterval(() => this.#compareClocks(), clockWatchMs).unref();

  private constructor(parts: MarathonTermParts) {
    this.#parts = parts;
    const { options } = parts;
    const { masterZooKeeper, log } = options;
    this.#masters = masterZooKeeper && watchMasters(masterZooKeeper, (message) => log.warn(message));
    this.#outage = new OutageLog((message) => log.warn(message));
    this.#client = this.#schedulerClient();
    const ofPeers = new ThrottledLog((line) => log.warn(line));
    this.#events = new EventBus({
      term: randomUUID(),
      maxWaitingFrames: options.eventStreamFrames,
      onAttached: (remoteAddress) => this.#feed({ kind: "eventStreamAttached", remoteAddress }),
      onDetached: (remoteAddress, isSlow) => {
        if (isSlow) ofPeers.tell(remoteAddress, `Closed the event stream of ${remoteAddress}: the client reads too slowly`);
        this.#feed({ kind: "eventStreamDetached", remoteAddress });
      },
    });
    this.#callbacks = options.callbacks && new Webhooks({ ...options.callbacks, log: (message) => log.warn(message) });
    this.#runner = this.#drive();
    const { masterCredential } = options;
    const authorization = masterCredential && basicAuthorization(masterCredential);
    this.listener = marathonHttp({
      options: { ...options, core: parts.config },
      state: () => this.#core.state,
      nowMs: () => this.#runner.nowMs(),
      dispatch: (event) => this.#runner.dispatch(event),
      newId: () => nodeEnv().newId(),
      pending: this.#pending,
      diskShortage: parts.diskShortage,
      events: this.#events,
      page: staticFiles({ root: options.pagesDir, index: "marathon.html", headers: pageHeaders }),
      agentAddress: (agentId) => agentAddress(this.#client.masterUrl, agentId, authorization),
      authorization,
      authenticator: parts.authenticator,
    });
  }

  /** Hands what the store holds to a fresh core. Resolves when the core has taken it in. */
  static async begin(parts: MarathonTermParts): Promise<MarathonTerm> {
    const { zookeeper, log, core } = parts.options;
    const build = (): string => String(buildInfo().timeSeconds);
    const recovered = await prepareStore(parts.store, { location: core.backupLocation, build, log });
    if (zookeeper && parts.readNodes) await detectOldMarathon(zookeeper.address, parts.readNodes, recovered, log);
    const term = new MarathonTerm(parts);
    term.#feed({ kind: "started", seed: nodeEnv().randomInt(2 ** 32), recovered, config: parts.config });
    await term.#runner.idleOrFull();
    return term;
  }

  /** The core is discarded; its framework stays registered for its failover timeout. */
  async end(): Promise<void> {
    clearInterval(this.#clockWatch);
    this.#client.close();
    this.#outage.over();
    this.#events.closeAll();
    this.#callbacks?.close();
    this.#pending.abandon();
    await this.#runner.stop();
    this.#probes.close();
    await this.#masters?.close();
  }

  #compareClocks(): void {
    const aheadMs = Date.now() - this.#runner.nowMs();
    if (Math.abs(aheadMs - this.#aheadMs) < clockBlurMs) return;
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
      executors: {
        reply: ({ requestId, ...reply }) => this.#pending.settle(requestId, reply),
        // The client reconnects by itself: later effects only change what it subscribes with.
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
          this.#events.publish(event);
          this.#callbacks?.publish(event, this.#core.state.callbackUrls);
        },
        probe: (probe) => void this.#probe(probe),
        listReservations: () => void this.#listReservations(),
        abdicate: onAbdicated,
        exit: ({ message, code }) => onExit(message, code),
      },
    });
  }

  /** The core knows the names of secrets, and what the box has made of their values. */
  #withSecrets(call: scheduler.Call): scheduler.Call {
    const { secrets, log } = this.#parts.options;
    return withSecretValues(this.#core.state, call, (closed, name) => {
      const value = secrets?.open(closed, name);
      if (!value) log.error(`The stored secret ${name} is corrupt: set it again with \`mesolite secret set ${name}\``);
      return value;
    });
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
        const problem = `Cannot list the reservations at ${masterUrl}/slaves: ${(error as Error).message}`;
        if (problem !== this.#listingProblem) log.warn(`${problem}. Unknown persistent volumes are found only through offers`);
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
      // One scheduler more or less is no crowd: it is back soon after the master is, and launches.
      maxBackoffMs: 4_000,
      ...masterListener(master, this.#outage, (event) => this.#feed(event)),
    });
  }
}

/** Where an agent listens, as the master knows it: also a real Mesos master tells. */
async function agentAddress(
  masterUrl: string | undefined,
  agentId: string,
  authorization: string | undefined,
): Promise<string | undefined> {
  if (masterUrl === undefined) return undefined;
  const url = `${masterUrl}/slaves?slave_id=${encodeURIComponent(agentId)}`;
  const { status, text } = await fetchText(url, { deadlineMs: 5_000, authorization });
  if (status !== 200) throw new Error(`the master responded with ${status} ${text.slice(0, 200)}`.trim());
  const { slaves } = JSON.parse(text) as { slaves: readonly { pid: string }[] };
  return slaves[0]?.pid.split("@")[1];
}

/** Whoever asks does not wait for the thousands of updates that a master may have sent meanwhile: neither knows of the other. */
function isUrgent(event: MarathonEvent): boolean {
  return event.kind === "apiRequest" || (event.kind === "timer" && event.timer.kind === "changeContinued");
}
