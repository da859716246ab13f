import { isAuthenticationSession, viewersOf } from "@mesolite/http-api";
import { type ApiContext, Master, type MasterEvent, type MasterMessage, masterMessageNames } from "@mesolite/master";
import {
  attachedFiles,
  clusterUrl,
  type LibprocessMessage,
  type LibprocessNode,
  openLibprocessNode,
  originGuard,
  readMasterInfo,
  staticFiles,
} from "@mesolite/net";
import { mesosVersion, nodeEnv } from "@mesolite/runtime";
import {
  agentFilesProxy,
  buildInfo,
  type Candidacy,
  Cleanup,
  contentionError,
  type Coordinator,
  countRequests,
  type Daemon,
  decodeInternal,
  failureSwitch,
  forEveryTerm,
  hostOfPid,
  HttpAuthenticator,
  LeaderProxy,
  Leadership,
  listenError,
  LoggingToggle,
  memoryStore,
  openAuditLog,
  openTls,
  openWatchedStore,
  pageHeaders,
  standalone,
  systemStats,
  ThrottledLog,
  whatNow,
  zookeeperCoordinator,
} from "@mesolite/service";
import { MasterInfo } from "@mesolite/wire";
import { refuseLeader } from "./fault-domain.ts";
import { masterHttp } from "./http/master-http.ts";
import type { MasterOptions } from "./master-options.ts";
import { masterPaths } from "./coordination-paths.ts";
import { MasterTerm } from "./master-term.ts";
import { type TaskPlace, Terminals } from "./terminals/terminals.ts";

const messageNames: ReadonlySet<string> = new Set(masterMessageNames);
/** What a master that does not lead answers from. */
const nothingKnown = new Master();
const nothingMeasured = { gauges: new Map(), timersMs: new Map() };

/** Marathon's defaults for the same. */
const proxyTimeouts = { connectTimeoutMs: 5_000, readTimeoutMs: 10_000 };

/** Starts a master: listens, contends, and while it leads drives its core. @throws StartError */
export function startMaster(options: MasterOptions): Promise<Daemon> {
  const cleanup = new Cleanup();
  return cleanup.guard(() => start(options, cleanup));
}

async function start(options: MasterOptions, cleanup: Cleanup): Promise<Daemon> {
  const { log } = options;
  const env = nodeEnv();
  const startedAtMs = env.now();
  const { failed, fail } = failureSwitch();
  await openTls({ program: "master", log, listens: true });
  const coordinator = await openCoordinator(options);
  cleanup.add(() => coordinator.close());
  const build = buildInfo();
  const logging = new LoggingToggle(log);
  const files = attachedFiles();
  const logFile = options.externalLogFile ?? log.file;
  if (logFile !== undefined) files.attach("/master/log", logFile);

  let leadership: Leadership<MasterTerm> | undefined;
  let leader: MasterInfo | undefined;
  let standby: LeaderProxy | undefined;
  const term = () => leadership?.term;
  const core = (): Master => term()?.core ?? nothingKnown;
  const proxy = (): LeaderProxy =>
    (standby ??= new LeaderProxy({
      self: hostPortOf(node.pid("master")),
      leader: () => leader && hostPortOf(leader.pid ?? ""),
      urlOf: clusterUrl,
      own: () => undefined,
      ...proxyTimeouts,
    }));
  const isFollowing = (): boolean =>
    leader !== undefined && roleOf(term() !== undefined, leader, () => node.pid("master")) === "following";
  cleanup.add(async () => standby?.close());
  const terminals = new Terminals((frameworkId, taskId) => placeOf(core(), frameworkId, taskId));
  cleanup.add(async () => terminals.closeAll());
  const viewerOf = viewersOf(options.core.acls);
  const audit = openAuditLog("master", options.auditLog, log, cleanup);
  const listener = masterHttp({
    leader: () => (isFollowing() ? proxy().listener : undefined),
    context: (principal) => ({
      viewer: viewerOf(principal),
      state: core().state,
      role: roleOf(term() !== undefined, leader, () => node.pid("master")),
      leader: term()?.core.state.masterInfo ?? leader,
      build,
      flags: options.flagTexts,
      nowMs: term()?.runner.nowMs() ?? env.now(),
      system: systemStats,
      allocator: core().allocator,
      startedAtMs,
      metrics: term()?.metrics() ?? nothingMeasured,
      loggingLevel: logging.level,
      initialLoggingLevel: 0,
    }),
    newId: () => env.newId(),
    term,
    files,
    agentFiles: agentFilesProxy((agentId) => agentAddress(core(), agentId)),
    terminals,
    page: staticFiles({ root: options.pagesDir, index: "master.html", headers: pageHeaders }),
    setLoggingLevel: (level, durationMs) => logging.set(level, durationMs),
    guardOrigin: options.guardOrigin,
    disabledEndpoints: options.disabledEndpoints ?? [],
    authenticator: new HttpAuthenticator(options.locks, log, audit),
    audit,
    acls: options.core.acls,
    viewerOf,
    log,
  });
  const dispatch = (event: MasterEvent): void => void term()?.runner.dispatch(event);
  const ofPeers = new ThrottledLog((line) => log.warn(line));
  const node = await listen(options, audit?.listener(listener) ?? listener, ofPeers, {
    dispatch,
    dispatchFact: (event) => term()?.runner.dispatchFact(event),
    authenticate: (message) => term()?.hearProof(message),
  });
  cleanup.add(() => node.close());
  const url = clusterUrl(`${options.hostname}:${options.advertisePort ?? node.port}`);
  log.info(`master listens at ${url}`);
  leadership = new Leadership({
    coordinator,
    newCandidacy: () => candidacy(options, node, env.newId(), ofPeers, fail),
    onLeader: (data) => {
      const before = leader;
      leader = data && readMasterInfo(data);
      if (leader || before) log.info(leader ? `the leading master is ${leader.pid}` : "no master leads now");
      const stranger = leader && refuseLeader(options.domain, leader);
      if (stranger !== undefined) fail(`The master stopped: ${stranger}`);
    },
    log,
    onFatal: (message) => fail(`The master stopped: ${message}. ${whatNow}`),
  });
  const leading = leadership;
  cleanup.add(() => leading.stop());
  await leading.start().catch((error: unknown) => {
    throw contentionError(error, "master");
  });
  return { url, failed, stop: () => cleanup.run() };
}

/** Each attempt has an id of its own: the numbers of agents, frameworks and offers start again with it. */
function candidacy(
  options: MasterOptions,
  node: LibprocessNode,
  id: string,
  ofPeers: ThrottledLog,
  fail: (message: string) => void,
): Candidacy<MasterTerm> {
  const masterInfo = infoOf(options, node, id);
  return {
    data: new TextEncoder().encode(MasterInfo.toJsonText(masterInfo)),
    begin: (start) =>
      MasterTerm.begin({
        ...start,
        node,
        masterInfo,
        flags: options.core,
        credentials: options.credentials,
        whitelist: options.whitelist,
        recordDir: options.recordDir,
        recordMaxBytes: options.recordMaxBytes,
        log: options.log,
        ofPeers,
        onExit: fail,
      }),
  };
}

async function openCoordinator(options: MasterOptions): Promise<Coordinator> {
  const { registry, workDir, zookeeper, log } = options;
  if (zookeeper) {
    const shared = zookeeperCoordinator({ ...zookeeper, ...masterPaths, log: (message) => log.warn(message) });
    return registry === "in_memory" ? { ...shared, openStore: async () => memoryStore() } : shared;
  }
  // One machine: the registry is opened at once, so that a directory that can't be used stops the start. It serves every term.
  const store =
    registry === "in_memory" || workDir === undefined
      ? memoryStore()
      : await openWatchedStore("master", `${workDir}/registry`, "work_dir", log);
  return { ...standalone(async () => forEveryTerm(store)), close: () => store.close() };
}

interface Listeners {
  readonly dispatch: (event: MasterEvent) => void;
  readonly dispatchFact: (event: MasterEvent) => void;
  /** For a session that proves who somebody is. */
  readonly authenticate: (message: LibprocessMessage) => void;
}

async function listen(
  options: MasterOptions,
  listener: ReturnType<typeof masterHttp>,
  ofPeers: ThrottledLog,
  { dispatch, dispatchFact, authenticate }: Listeners,
): Promise<LibprocessNode> {
  const { ip, port, advertiseIp, advertisePort } = options;
  try {
    return await openLibprocessNode({
      host: ip,
      port,
      advertiseIp,
      ...(advertisePort === undefined ? {} : { advertisePort }),
      listener: countRequests(listener),
      guard: options.guardOrigin && originGuard(options.guardOrigin),
      knows: (id) => id === "master" || id.startsWith("slave-observer(") || isAuthenticationSession(id),
      onMessage: (message) => {
        if (isAuthenticationSession(message.to)) return authenticate(message);
        const { from, name, body } = message;
        const decoded = decodeInternal<MasterMessage>(messageNames, name, body);
        if ("message" in decoded) dispatch({ kind: "messageReceived", from, message: decoded.message });
        else ofPeers.tell(hostOfPid(from), `a message from ${from} is dropped: ${decoded.dropped}`);
      },
      onLinkBroken: (pid) => dispatchFact({ kind: "linkBroken", pid }),
      onNote: (message, peer) => ofPeers.tell(peer, message),
    });
  } catch (error) {
    throw listenError(error, "master", ip, port, { address: "--ip", port: "--port" });
  }
}

function infoOf({ advertiseIp, advertisePort, hostname, domain }: MasterOptions, node: LibprocessNode, id: string): MasterInfo {
  const port = advertisePort ?? node.port;
  return {
    id,
    ip: networkOrder(advertiseIp),
    port,
    pid: node.pid("master"),
    hostname,
    version: mesosVersion,
    address: { hostname, ip: advertiseIp, port },
    capabilities: [{ type: "AGENT_UPDATE" }, { type: "AGENT_DRAINING" }, { type: "QUOTA_V2" }],
    ...(domain === undefined ? {} : { domain }),
  };
}

/** The four bytes of an IPv4 address in network order, read as a little-endian number: what MasterInfo.ip has held since ever. */
function networkOrder(ip: string): number {
  const [a = 0, b = 0, c = 0, d = 0] = ip.split(".").map(Number);
  return (((d << 24) >>> 0) + (c << 16) + (b << 8) + a) >>> 0;
}

/** @param ownPid asked only when somebody leads: before that this master may not listen yet */
export function roleOf(hasTerm: boolean, leader: MasterInfo | undefined, ownPid: () => string): ApiContext["role"] {
  if (hasTerm) return "leading";
  // Elected, and still reading the registry; or deposed, with its own announcement still there. To redirect would be a loop.
  return leader !== undefined && leader.pid === ownPid() ? "recovering" : "following";
}

function hostPortOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}

function agentAddress(core: Master, agentId: string): string | undefined {
  const agent = core.state.agents.get(agentId);
  return agent && hostPortOf(agent.pid);
}

/** The container of a task that runs, and its agent's address. */
function placeOf(core: Master, frameworkId: string, taskId: string): TaskPlace | undefined {
  const task = core.state.tasks.get(frameworkId)?.active.get(taskId);
  const container = task?.statuses.findLast((status) => status.container_status?.container_id)?.container_status?.container_id;
  const address = task && agentAddress(core, task.agentId);
  return container && address !== undefined ? { container, address } : undefined;
}
