import { randomUUID } from "node:crypto";
import { errorMessage } from "@mesolite/base/error-message";
import {
  Master,
  type MasterEffect,
  type MasterEvent,
  type MasterFlags,
  type MetricSources,
  recordedMaster,
} from "@mesolite/master";
import { type Acls, AuthenticationServer, type Credentials, viewersOf } from "@mesolite/http-api";
import type { LibprocessMessage, LibprocessNode } from "@mesolite/net";
import {
  type CoreRunner,
  hostOfPid,
  type Log,
  mesosVersion,
  nodeEnv,
  recordCore,
  type RecordedCore,
  recordingLimits,
  recordingName,
  runCore,
  type ThrottledLog,
} from "@mesolite/runtime";
import {
  derivedFrom,
  encodeInternal,
  EventStreams,
  hmacMd5,
  PendingReplies,
  readAuthenticatee,
  type Reloading,
  type Term,
  type TermStart,
  watchSetting,
} from "@mesolite/service";
import { type MasterInfo, scheduler } from "@mesolite/wire";
import { encryptSecrets } from "./secrets/encrypt-secrets.ts";
import { MasterMeters } from "./metrics/master-meters.ts";
import { OperatorStreams } from "./http/operator-streams.ts";
import { watchWhitelist } from "./watch-whitelist.ts";
import { snapshotInChild } from "./recording/snapshot-in-child.ts";

export interface MasterTermParts extends TermStart {
  readonly node: LibprocessNode;
  readonly masterInfo: MasterInfo;
  readonly flags: MasterFlags;
  /** The rules of `--acls`. They replace those in `flags`. */
  readonly acls?: Reloading<Acls> | undefined;
  readonly restartingAgents?: Reloading<readonly string[]> | undefined;
  /** The credentials that agents and scheduler drivers may authenticate with. */
  readonly credentials?: Reloading<Credentials> | undefined;
  /**
   * The path of the agent whitelist, a file of hostnames. The master offers only the listed agents. If the path is absent or "*",
   * it offers all agents.
   */
  readonly whitelist?: string | undefined;
  /** The directory in which the master records its input events while it leads. */
  readonly recordDir?: string | undefined;
  readonly recordMaxBytes?: number | undefined;
  readonly log: Log;
  /** A rate-limited log for messages about peers, which could otherwise flood the log. */
  readonly peerLog: ThrottledLog;
  /** Called when the core requests that the process exit. */
  readonly onExit: (message: string) => void;
}

/**
 * One period of leadership (a term). It owns the master's state machine (the core), the runner that feeds it events, and the
 * event streams of the subscribed frameworks.
 */
export class MasterTerm implements Term {
  readonly core = new Master();
  readonly pending = new PendingReplies();
  readonly streams = new EventStreams(scheduler.Event);
  /** The subscribers to operator API events. */
  readonly subscribers: OperatorStreams;
  readonly runner: CoreRunner<MasterEvent>;
  readonly #authentication: AuthenticationServer;
  readonly #meters: MasterMeters;
  readonly #parts: MasterTermParts;
  #stopWhitelistWatch: (() => void) | undefined;
  #stopRestartsWatch: (() => void) | undefined;
  #stopAclsWatch: (() => void) | undefined;
  readonly #recorded: RecordedCore<MasterEvent, MasterEffect> | undefined;

  private constructor(parts: MasterTermParts, meters: MasterMeters) {
    this.#parts = parts;
    this.#meters = meters;
    const { node } = parts;
    this.#recorded = record(this.core, parts);
    const { core } = this;
    const aclsOfCore = {
      get current() {
        return core.state.flags.acls;
      },
    };
    const viewers = derivedFrom(aclsOfCore, viewersOf);
    this.subscribers = new OperatorStreams({
      sendToCore: (event) => this.runner.dispatchFact(event),
      state: () => this.core.state,
      nowMs: () => this.runner.nowMs(),
      viewerOf: (principal) => viewers.current(principal),
      log: parts.log,
    });
    this.#authentication = new AuthenticationServer({
      secrets: { credentials: { get: (principal) => parts.credentials?.current.get(principal) }, hmacMd5 },
      // The challenge has the same format as in Cyrus SASL.
      newChallenge: () => new TextEncoder().encode(`<${randomUUID()}.${Date.now()}@mesolite>`),
      send: (from, to, message) => node.send(from, to, message.name, encodeInternal(message)),
      ended: (outcome) => this.runner.dispatchFact({ kind: "authenticationEnded", ...outcome }),
    });
    this.runner = runCore<MasterEvent, MasterEffect>({
      core: meters.core(this.core, encryptSecrets(this.#recorded?.core ?? this.core)),
      store: parts.store,
      env: nodeEnv(),
      log: parts.log,
      mayAct: parts.mayAct,
      onFatal: parts.onBroken,
      onFull: (why) => this.pending.full(why),
      executors: {
        send: ({ to, from = "master", message }) => node.send(from, to, message.name, encodeInternal(message)),
        link: ({ to }) => node.link(to),
        unlink: ({ to }) => node.unlink(to),
        authenticate: (request) => this.#authentication.begin(request),
        endAuthentication: ({ number }) => this.#authentication.end(number),
        reply: ({ requestId, ...reply }) => this.pending.settle(requestId, reply),
        sendEvent: ({ streamId, event }) => this.streams.send(streamId, event),
        closeStream: ({ streamId }) => {
          this.streams.close(streamId);
          this.subscribers.close(streamId);
        },
        sendState: ({ streamId, cluster }) => this.subscribers.begin(streamId, cluster),
        publish: (published) => this.subscribers.publish(published),
        logPeer: ({ pid, message }) => parts.peerLog.write(hostOfPid(pid), message),
        exit: ({ message }) => parts.onExit(message),
      },
    });
  }

  /** Loads the registry and passes it to a new core. Resolves when the core has processed it. */
  static async begin(parts: MasterTermParts): Promise<MasterTerm> {
    // A partition can hold a reregistration that was sent to the standby, and its list of tasks may be outdated by now.
    parts.node.disconnect();
    const meters = new MasterMeters();
    const store = meters.store(parts.store);
    const recovered = await store.load();
    const term = new MasterTerm({ ...parts, store }, meters);
    const seed = nodeEnv().randomInt(2 ** 32);
    term.#stopAclsWatch =
      parts.acls && watchSetting(parts.acls, (acls) => term.runner.dispatchFact({ kind: "aclsChanged", acls }));
    const flags = { ...parts.flags, ...(parts.acls && { acls: parts.acls.current }) };
    term.runner.dispatchFact({ kind: "started", seed, recovered, masterInfo: parts.masterInfo, flags });
    if (parts.restartingAgents) {
      const announce = (agentIds: readonly string[]): void => term.runner.dispatchFact({ kind: "restartsAnnounced", agentIds });
      announce(parts.restartingAgents.current);
      term.#stopRestartsWatch = watchSetting(parts.restartingAgents, announce);
    }
    await term.#watchWhitelist();
    await term.runner.idleOrFull();
    parts.log.info("Elected as the leading master!"); // Scripts match on this exact Mesos wording.
    parts.log.info(`master ${parts.masterInfo.id} leads at ${parts.masterInfo.pid}`);
    return term;
  }

  /** Must run before the first agent registers. */
  async #watchWhitelist(): Promise<void> {
    const { whitelist: path = "*", log } = this.#parts;
    if (path === "*") return;
    const onHosts = (hosts: readonly string[]): void => this.runner.dispatchFact({ kind: "whitelistRead", hosts });
    this.#stopWhitelistWatch = await watchWhitelist(path, onHosts, log);
  }

  /** Handles a message from a peer that is authenticating. */
  onAuthenticationMessage(message: LibprocessMessage): void {
    const read = readAuthenticatee(message);
    if (read) this.#authentication.receive(message.from, message.to, read);
  }

  /** Returns the current metric values. */
  metrics(): MetricSources {
    return this.#meters.sources(this.core, this.runner.stats, this.#parts.node.stats);
  }

  /** Discards the core and closes its connections, so that clients look for the next leader. */
  async end(): Promise<void> {
    this.#stopWhitelistWatch?.();
    this.#stopAclsWatch?.();
    this.#stopRestartsWatch?.();
    this.streams.closeAll();
    this.subscribers.closeAll();
    // Disconnect all peers. If this process is elected again, it must not receive messages that were sent during its previous
    // period as leader.
    this.#parts.node.disconnect();
    this.pending.abandon();
    if (this.#parts.mayAct()) this.runner.dispatchFact({ kind: "stopping" });
    await this.runner.stop();
    await this.#recorded?.close();
  }
}

/**
 * Starts recording the core's events. If that fails, the error is logged and the master leads anyway, because a master without a
 * recording is better than no master.
 */
function record(
  core: Master,
  { recordDir: dir, recordMaxBytes: totalBytes, masterInfo, log }: MasterTermParts,
): RecordedCore<MasterEvent, MasterEffect> | undefined {
  if (dir === undefined) return undefined;
  const name = recordingName(nodeEnv().now(), masterInfo.id);
  const bounds = recordingLimits(totalBytes);
  try {
    const recorded = recordCore<MasterEvent, MasterEffect, Master>({
      core,
      recordable: recordedMaster,
      version: mesosVersion,
      dir,
      name,
      takeSnapshot: snapshotInChild,
      log,
      bounds,
    });
    log.info(`Recording this master's events in ${dir}/${name}`);
    return recorded;
  } catch (error) {
    log.error(`Failed to start recording: ${errorMessage(error)} (--record); the master continues without it`);
    return undefined;
  }
}
