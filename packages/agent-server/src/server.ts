import { readFileSync } from "node:fs";
import {
  Agent,
  type AgentEffect,
  type AgentEvent,
  type AgentInbound,
  agentInboundNames,
  countTasks,
  expiredSandboxes,
  hasExecutorAt,
  isAtMaster,
  locateVolumes,
  machineShutdownLimitMs,
  measuredTasks,
} from "@mesolite/agent";
import { errorMessage } from "@mesolite/base/error-message";
import { type Containerizer, NestedContainers, VolumeMeter, withPauses } from "@mesolite/containers";
import { AuthenticationClient, isAuthenticationClient } from "@mesolite/http-api";
import { clusterUrl, type LibprocessNode } from "@mesolite/net";
import { type CoreRunner, hostOfPid, nodeEnv, runCore } from "@mesolite/runtime";
import {
  type Daemon,
  diskShortage,
  encodeInternal,
  EventStreams,
  hmacMd5,
  notifySystemd,
  OutageLog,
  readAuthenticator,
  type ServerContext,
  StartError,
  startServer,
  stopInTime,
  watchMasters,
} from "@mesolite/service";
import { readAdoptionMark } from "@mesolite/service/adoption-mark";
import { executor } from "@mesolite/wire";
import { withOutputs } from "./containers/with-outputs.ts";
import { agentDirectories } from "./work-dir/agent-directories.ts";
import { agentHttp } from "./http/agent-http.ts";
import type { AgentOptions } from "./agent-options.ts";
import { agentSecrets } from "./secrets/agent-secrets.ts";
import { containerEffects } from "./containers/container-effects.ts";
import { AdoptedExecutors } from "./executors/adopted-executors.ts";
import { openExecutorSocket } from "./executors/executor-socket.ts";
import { rejectApacheVolumes } from "./work-dir/apache-volumes.ts";
import { DiskReporter } from "./work-dir/disk-usage.ts";
import { electedMaster, fixedMaster } from "./master-detection/master-finder.ts";
import { isIdentityRemoved, writeIdentityLink } from "./work-dir/identity-link.ts";
import { UsageSampler } from "./usage/usage-sampler.ts";
import { arrangeVolumes } from "./volumes/arrange-volumes.ts";
import { restrictVolumes } from "./volumes/restrict-volumes.ts";
import { Transfers } from "./volumes/transfers.ts";
import { volumeContents } from "./volumes/volume-contents.ts";
import { VolumeGuard } from "./volumes/volume-guard.ts";
import { openContainerizer } from "./containers/open-containerizer.ts";
import { removeSandbox } from "./work-dir/remove-sandbox.ts";
import { withSpaceReclamation } from "./work-dir/reclaim-space.ts";
import { withIdentityCopy } from "./work-dir/identity-copy.ts";
import { repairCheckpoint, volumeDirectories } from "./work-dir/repair-checkpoint.ts";
import { Guards } from "./guards.ts";
import { ExtraDisks } from "./volumes/extra-disks.ts";

const messageNames: ReadonlySet<string> = new Set(agentInboundNames);
/** The messages of executor drivers, and the one that a scheduler driver may send directly. */
const frameworkMessageNames: ReadonlySet<string> = new Set<(typeof agentInboundNames)[number]>([
  "mesos.internal.RegisterExecutorMessage",
  "mesos.internal.ReregisterExecutorMessage",
  "mesos.internal.StatusUpdateMessage",
  "mesos.internal.ExecutorToFrameworkMessage",
  "mesos.internal.FrameworkToExecutorMessage",
]);
/** systemd cuts a shutdown short after 30 minutes, and the other daemons and the file systems need some of that time. */
const maxShutdownMs = 25 * 60_000;
const processId = "slave(1)";
const pong = { name: "mesos.internal.PongSlaveMessage", body: { disk_full: true } } as const;

export interface AgentDaemon extends Daemon {
  /** Returns the number of non-terminal tasks. They keep running when the agent stops. */
  runningTasks(): number;
  /** A warning that says why tasks can exceed their requested resources. Undefined if they cannot. */
  readonly limitsWarning: string | undefined;
  /** Why command tasks cannot resolve cluster names. Undefined if they can. */
  readonly resolverNote: string | undefined;
  /** Repeats master detection immediately. Use this when a master starts after its agents. */
  redetectMaster(): void;
}

/**
 * Starts an agent, which recovers its containers, starts listening and registers with the master.
 * @throws StartError
 */
export function startAgent(options: AgentOptions): Promise<AgentDaemon> {
  const { log, auditLog } = options;
  const trustedClients = options.flags?.trusted_clients;
  return startServer({ name: "agent", subject: "The agent", tls: { listens: true }, auditLog, trustedClients, log }, (server) =>
    start(options, server),
  );
}

async function start(options: AgentOptions, server: ServerContext): Promise<Omit<AgentDaemon, "failed" | "stop">> {
  const { log, core: config } = options;
  const env = nodeEnv();
  const warn = (message: string): void => log.warn(message);
  const { workDir } = config;
  const { repairsCheckpoint, minFreeDiskBytes: minFreeBytes = 0 } = options;
  await rejectApacheVolumes(workDir);
  if (repairsCheckpoint) await repair(options);
  const store = await server.openStore(`${workDir}/meta`, "work_dir");
  const checkpoint = repairsCheckpoint ? withIdentityCopy(store, workDir, warn) : store;
  if (repairsCheckpoint) server.onStop(() => checkpoint.close());
  const disks = new ExtraDisks(workDir, options.info.resources ?? [], log);
  server.onStop(() => disks.stop());
  await disks.mountVolumeDisk();
  const {
    containerizer: backends,
    clusterNetwork,
    uploads,
    fetches,
    pruneImages,
    inspectImage,
    isolation,
    limitsWarning,
    resolverNote,
  } = await openContainerizer(options, {
    hasRebooted: () => core.state.rebooted,
    onChange: (isFailing) => feed({ kind: "dockerChanged", isFailing }),
  });
  server.onStop(() => backends.close());
  const secrets = agentSecrets(options);
  const core = new Agent();
  const guards = new Guards(backends, {
    options,
    volumeDisk: disks.volumeDisk?.mountPoint,
    state: () => core.state,
    feed: (event) => feed(event),
  });
  server.onStop(() => guards.stop());
  const volumeGuard = new VolumeGuard(workDir, () => locateVolumes(core.state), disks);
  const containerizer = volumeGuard.watch(
    withPauses(secrets.containers(guards.containers), `${options.runtimeDir}/paused`, warn),
  );
  const transfers = new Transfers({
    guard: volumeGuard,
    containerizer,
    workDir,
    minFreeBytes,
    agentId: () => core.state.info.id?.value,
    log,
  });
  const nested = new NestedContainers(containerizer, { runtimeDir: options.runtimeDir, owner: config.workDir });
  const stopping = new AbortController();
  server.onStop(() => stopping.abort());
  const ownContainers: Containerizer = {
    ...containerizer,
    onExit: (listener) => nested.onExit(listener),
    recover: async (specs) => {
      const found = await nested.recover(specs, config.recover === "reconnect");
      // An earlier baseline would count all data of the recovered containers as growth.
      guards.start(() => disk.reportChange());
      return found;
    },
  };
  const recovered = await checkpoint.load();
  const volumes = repairsCheckpoint ? await volumeDirectories(workDir) : undefined;

  let runner: CoreRunner<AgentEvent> | undefined;
  const feed = (event: AgentEvent): void => runner?.dispatchFact(event);
  let reportedRange: string | undefined;
  /** Dispatches a message or call. The core checks an executor's statuses against the current range. */
  const dispatch = (event: AgentEvent): boolean => {
    if (!runner) return false;
    const range = clusterNetwork.current?.range;
    if (range !== reportedRange) feed({ kind: "clusterRangeChanged", range });
    reportedRange = range;
    return runner.dispatch(event);
  };
  const disk = new DiskReporter(config.workDir, () => store.space.shortage() ?? guards.diskShortage(), feed);
  /**
   * Whether the core is blocked by a full disk. This happens when the last state change cannot be persisted, even after the store
   * has used its reserved disk space.
   */
  let isBlocked = false;
  const masters = options.zookeeper && watchMasters(options.zookeeper, (message) => log.warn(message));
  if (masters) server.onStop(() => masters.close());
  const outage = new OutageLog((message) => log.warn(message));
  const finder = masters ? electedMaster(options.master, masters, outage) : fixedMaster(options.master, outage);
  server.onStop(() => finder.stop());
  const flagTexts = isolation === undefined ? options.flagTexts : new Map(options.flagTexts).set("isolation", isolation);
  const streams = new EventStreams(executor.Event);
  const sampler = new UsageSampler({
    dir: `${config.workDir}/usage`,
    proxyAdminUrl: options.proxyAdminUrl,
    containerizer,
    tasks: () => (core.state.phase === "recovering" ? undefined : measuredTasks(core.state)),
    // The containerizers stamp their measurements with this clock.
    nowMs: Date.now,
    isDiskFull: () => store.space.shortage() !== undefined,
    warn: (message) => log.warn(message),
  });
  server.onStop(() => sampler.stop());
  const volumeMeter = new VolumeMeter();
  server.onStop(() => volumeMeter.close());
  const adopted = new AdoptedExecutors(readAdoptionMark(`${workDir}/meta`), () =>
    core.hasStarted ? core.state.containers : undefined,
  );
  const listener = agentHttp({
    adopted,
    audit: server.audit,
    authenticator: server.authenticator(options.auth, { credentials: options.httpCredentials, acls: options.acls }),
    options: { ...options, flagTexts },
    core,
    containerizer,
    nested,
    nowMs: () => runner?.nowMs() ?? env.now(),
    newId: () => env.newId(),
    masterHostname: () => finder.hostname(),
    fetches,
    sampler,
    volumeMeter,
    volumeContents: () => volumeContents(volumeGuard, locateVolumes(core.state)),
    diskProblemOf: (path) => disks.problemOf(path),
    uploads,
    transfers,
    pruneImages,
    inspectImage,
    executors: { streams, dispatch, feed },
  });
  server.onStop(() => streams.closeAll());
  // The message queue is bounded (see limits.md): if a message is dropped, its sender retries or reconciles. Local events, such
  // as a container exit, are never repeated, so they bypass the limit.
  const onMessage = (from: string, message: AgentInbound): void => {
    if (message.name === "mesos.internal.RunTaskMessage" || message.name === "mesos.internal.RunTaskGroupMessage")
      disk.reportChange();
    // Reply to pings even while the core is blocked, or the master would mark all tasks unreachable. A pong acknowledges nothing,
    // so it need not wait for the commit.
    if (isBlocked && message.name === "mesos.internal.PingSlaveMessage" && isAtMaster(core.state, from))
      node.send(processId, from, pong.name, encodeInternal(pong));
    dispatch({ kind: "messageReceived", from, message: secrets.encryptInbound(message) });
  };
  const authentication =
    options.credential &&
    new AuthenticationClient({
      proof: { credential: options.credential, hmacMd5 },
      pid: () => node.pid(processId),
      send: (from, to, message) => node.send(from, to, message.name, encodeInternal(message)),
      ended: (outcome) => feed({ kind: "authenticationEnded", ...outcome }),
    });
  const node: LibprocessNode = await server.listenLibprocess(options, {
    listener,
    authenticatesMessages: server.tls.settings.verifiesSenders,
    isPeer: (address) => core.state.masterPid !== undefined && hostOfPid(core.state.masterPid) === address,
    isProcess: (id) => id === processId,
    messageNames,
    isFromFramework: ({ to, name }) => to === processId && frameworkMessageNames.has(name),
    onMessage,
    isAuthenticationProcess: isAuthenticationClient,
    onAuthenticationMessage: (message) => {
      const decoded = readAuthenticator(message);
      if (decoded) authentication?.receive(message.from, message.to, decoded);
    },
    // A sender chooses the address for replies, so only executors are contacted from the address that passes isolation.
    sourceFor: (host) => (hasExecutorAt(core.state, host) ? clusterNetwork.sourceFor(host) : undefined),
    plainPeers: adopted,
    onLinkBroken: (pid) => feed({ kind: "linkBroken", pid }),
  });
  if (config.domainSocket !== undefined) {
    const hasOperatorApi = options.auth?.realms.has("readwrite") === true && options.auth.tokens !== undefined;
    const socket = await openExecutorSocket(config.domainSocket, config.switchUser, hasOperatorApi, listener);
    server.onStop(() => socket.close());
  }
  const sandboxes = {
    find: async () => expiredSandboxes(core.state, disk.usage(), runner?.nowMs() ?? env.now()),
    remove: removeSandbox,
  };
  let onTasksStopped: (() => void) | undefined;
  const running = runCore<AgentEvent, AgentEffect>({
    core,
    isUrgent,
    store: withSpaceReclamation(checkpoint, sandboxes, log),
    env,
    log,
    onFatal: (error) => server.crash(error.message),
    onFull: (why) => (isBlocked = why !== undefined),
    executors: {
      send: ({ to, message }) => node.send(processId, to, message.name, encodeInternal(secrets.decryptOutbound(message))),
      link: ({ to }) => node.link(to),
      unlink: ({ to }) => node.unlink(to),
      sendToExecutor: ({ streamId, event }) => streams.send(streamId, secrets.decryptForExecutor(event)),
      closeExecutorStream: ({ streamId }) => streams.close(streamId),
      authenticate: (request) => authentication?.begin(request),
      detectMaster: () => finder.refresh(),
      ...containerEffects(
        withOutputs(ownContainers, options.fetcher.artifacts, stopping.signal),
        feed,
        log,
        (cause) => server.crash(`failed to recover its containers: ${cause.message}`),
        () => diskShortage(options.runtimeDir),
        options.executorTokens,
      ),
      arrangeVolumes: ({ steps }) => feed({ kind: "volumesArranged", ...arrangeVolumes(steps, { disks }) }),
      removePath: ({ path }) =>
        guards.hasRecentLogs(path)
          ? feed({ kind: "pathRemoved", path, error: "it has the logs of a task that filled the disk" })
          : void removeSandbox(path).then((error) =>
              feed({ kind: "pathRemoved", path, ...(error === undefined ? {} : { error }) }),
            ),
      showIdentity: ({ agentId }) => {
        try {
          writeIdentityLink(config.workDir, agentId);
        } catch (error) {
          log.warn(`Failed to create the symlink ${config.workDir}/meta/slaves/latest: ${errorMessage(error)}`);
        }
      },
      measureDisk: () => disk.report(),
      exit: ({ message, code }) => {
        if (!onTasksStopped) return server.exit(message, code);
        log.info(message);
        onTasksStopped();
      },
    },
  });
  runner = running;
  server.onStop(() => running.stop());
  server.onStop(() => transfers.stop());
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  const agentInfo = { ...options.info, port: options.advertisePort ?? node.port };
  running.dispatchFact({
    kind: "started",
    seed: env.randomInt(2 ** 32),
    recovered,
    agentInfo,
    config,
    pid: node.pid(processId),
    bootId,
    volumeDirectories: volumes,
    isForgotten: isIdentityRemoved(config.workDir),
  });
  await running.idleOrFull();
  server.onStop(adopted.forwardTo(options.ip, node.port, warn));
  restrictVolumes(core.state, log);
  feed({ kind: "agentDirectoriesFound", directories: await agentDirectories(config.workDir) });
  store.space.onChange = () => disk.reportChange();
  disk.reportChange();
  await finder.start((pid, isBack = false) =>
    feed(pid === undefined ? { kind: "masterDetected" } : { kind: "masterDetected", pid, isBack }),
  );
  const url = clusterUrl(`${options.info.hostname}:${node.port}`);
  log.info(`agent listens at ${url}`);
  return {
    url,
    leave: () => feed({ kind: "unregisterRequested" }),
    async stopTasks() {
      const limitMs = Math.ceil(Math.min(machineShutdownLimitMs(core.state), maxShutdownMs));
      const stopped = new Promise<void>((resolve) => (onTasksStopped = resolve));
      feed({ kind: "machineStopping" });
      await notifySystemd(`EXTEND_TIMEOUT_USEC=${limitMs * 1000}`, log);
      await stopInTime(stopped, warn, limitMs);
    },
    limitsWarning,
    resolverNote,
    redetectMaster: () => finder.refresh(),
    runningTasks: () => countTasks(core.state),
  };
}

async function repair({ core, info, advertisePort, port, log }: AgentOptions): Promise<void> {
  const aside = await repairCheckpoint(core.workDir, { ...info, port: advertisePort ?? port }).catch((error: Error) => {
    throw new StartError(`agent: cannot check or repair the checkpoint in ${core.workDir}: ${error.message}`, 1, "storeFailed");
  });
  if (aside !== undefined)
    log.error(`The checkpoint was damaged, and was moved to ${aside}. The agent keeps its ID and volumes, and kills its tasks`);
}

/**
 * Whether an event is processed ahead of others. In a burst of a thousand launches, this lets the first task be reported as
 * running before the last launch is processed.
 */
function isUrgent(event: AgentEvent): boolean {
  if (event.kind === "containerAddressed" || event.kind === "containerStarted") return true;
  return event.kind === "messageReceived" && event.message.name === "mesos.internal.StatusUpdateAcknowledgementMessage";
}
