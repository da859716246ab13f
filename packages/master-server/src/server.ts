import type { RequestListener } from "node:http";
import { isAuthenticationSession, type Viewer, viewersOf } from "@mesolite/http-api";
import {
  agentMessageNames,
  type ApiContext,
  Master,
  type MasterMessage,
  masterMessageNames,
  messageReceived,
  probeSender,
} from "@mesolite/master";
import {
  attachedFiles,
  certifiedPeer,
  clusterUrl,
  type LibprocessNode,
  readMasterInfo,
  staticFiles,
  trustForwardedAddress,
} from "@mesolite/net";
import { mesosVersion, nodeEnv } from "@mesolite/runtime";
import {
  agentFilesProxy,
  buildInfo,
  type Candidacy,
  type Coordinator,
  type Daemon,
  derivedFrom,
  LeaderProxy,
  type Leadership,
  LoggingToggle,
  memoryStore,
  pageHeaders,
  type ServerContext,
  startServer,
  systemStats,
} from "@mesolite/service";
import { MasterInfo } from "@mesolite/wire";
import { leaderRegionError } from "./fault-domain.ts";
import { masterHttp } from "./master-http.ts";
import { MonitoringRoutes } from "./http/monitoring-routes.ts";
import type { MasterOptions } from "./master-options.ts";
import { masterPaths } from "./coordination-paths.ts";
import { MasterTerm } from "./master-term.ts";
import { NoticeBoard } from "./notices/notice-board.ts";
import { RunCredentials } from "./secrets/run-credentials.ts";
import { type TaskLocation, Terminals } from "./terminals/terminals.ts";

const messageNames: ReadonlySet<string> = new Set(masterMessageNames);
const ofAgents: ReadonlySet<string> = new Set(agentMessageNames);
/** The empty state from which a standby master serves requests. */
const emptyMaster = new Master();
const emptyMetrics = { gauges: new Map(), timersMs: new Map() };

/** The timeouts for proxying requests to the leader. They match the defaults of Marathon's leader proxy. */
const proxyTimeouts = { connectTimeoutMs: 5_000, readTimeoutMs: 10_000 };

/** Starts a master, which contends for leadership and runs its core while it leads. @throws StartError */
export function startMaster(options: MasterOptions): Promise<Daemon> {
  const { log, auditLog } = options;
  const trustedClients = options.flags?.trusted_clients;
  return startServer({ name: "master", subject: "The master", tls: { listens: true }, auditLog, trustedClients, log }, (server) =>
    start(options, server),
  );
}

async function start(options: MasterOptions, server: ServerContext): Promise<Pick<Daemon, "url">> {
  const { log } = options;
  const env = nodeEnv();
  const startedAtMs = env.now();
  const coordinator = await openCoordinator(options, server);
  const build = buildInfo();
  const logging = new LoggingToggle(log);
  const files = attachedFiles();
  const logFile = options.flags?.external_log_file ?? log.file;
  if (logFile !== undefined) files.attach("/master/log", logFile);

  let leader: MasterInfo | undefined;
  let standby: LeaderProxy | undefined;
  const leadership: Leadership<MasterTerm> = server.leadership({
    coordinator,
    newCandidacy: () => candidacy(options, server, node, env.newId()),
    onLeader: (data) => {
      const previous = leader;
      leader = data && readMasterInfo(data);
      if (leader || previous) log.info(leader ? `the leading master is ${leader.pid}` : "no master is the leader");
      const conflict = leader && leaderRegionError(options.domain, leader);
      if (conflict !== undefined) server.exit(`The master stopped: ${conflict}`);
    },
  });
  const term = () => leadership.term;
  const core = (): Master => term()?.core ?? emptyMaster;
  const proxy = (): LeaderProxy =>
    (standby ??= new LeaderProxy({
      self: hostPortOf(node.pid("master")),
      leader: () => leader && hostPortOf(leader.pid ?? ""),
      urlOf: clusterUrl,
      own: () => term() && listener,
      election: leadership,
      ...proxyTimeouts,
    }));
  const isFollowing = (): boolean =>
    leader !== undefined && roleOf(term() !== undefined, leader, () => node.pid("master")) === "following";
  server.onStop(() => standby?.close());
  const terminals = new Terminals((frameworkId, taskId) => locateTask(core(), frameworkId, taskId));
  server.onStop(() => terminals.closeAll());
  // The leader enforces the rules that its core has, so that both parts of a request are authorized by the same rules.
  const acls = {
    file: options.acls?.file,
    get current() {
      return term()?.core.state.flags.acls ?? options.acls?.current ?? options.core.acls;
    },
  };
  const viewers = derivedFrom(acls, viewersOf);
  const viewerOf = (principal: string | undefined): Viewer => viewers.current(principal);
  const masters = (): string[] => leadership.candidates.flatMap((data) => readMasterInfo(data)?.pid ?? []).map(hostPortOf);
  const { caFile, isEnabled } = server.tls.settings;
  const runCredentials = new RunCredentials({
    credentials: () => (options.auth?.realms.has("scheduler") ? (options.credentials?.current ?? new Map()) : undefined),
    frameworkOf: (frameworkId) => core().state.frameworks.get(frameworkId)?.info,
    masterUrls: () => [...new Set([hostPortOf(node.pid("master")), ...masters()])].map((address) => clusterUrl(address)),
    caFile: isEnabled ? caFile?.path : undefined,
  });
  const authenticator = server.authenticator(options.auth, { credentials: options.credentials, acls: options.acls && acls });
  authenticator.ownLogin = runCredentials.logIn;
  const listener: RequestListener = masterHttp({
    runCredentials,
    leadership,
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
      metrics: term()?.metrics() ?? emptyMetrics,
      loggingLevel: logging.level,
      initialLoggingLevel: 0,
    }),
    newId: () => env.newId(),
    term,
    files,
    agentFiles: agentFilesProxy((agentId) => agentAddress(core(), agentId)),
    monitoring: new MonitoringRoutes({
      agents: () => [...core().state.agents].map(([id, { pid }]) => ({ id, address: hostPortOf(pid) })),
      self: () => hostPortOf(node.pid("master")),
      masters,
    }),
    terminals,
    notices: new NoticeBoard((frameworkId) => core().state.frameworks.get(frameworkId)?.info),
    page: staticFiles({ root: options.pagesDir, index: "master.html", headers: pageHeaders }),
    setLoggingLevel: (level, durationMs) => logging.set(level, durationMs),
    guardOrigin: options.guardOrigin,
    disabledEndpoints: options.disabledEndpoints ?? [],
    authenticator,
    audit: server.audit,
    acls: acls.current && acls,
    viewerOf,
    log,
  });
  const node = await server.listenLibprocess<MasterMessage>(options, {
    listener(request, response) {
      // Marathon forwards the requests of the web UI with the certificate of a master machine.
      const peer = "x-forwarded-for" in request.headers && server.tls.settings.verifiesSenders && certifiedPeer(request.socket);
      if (peer && peer.ips.length > 0 && !peer.isAgentMachine) trustForwardedAddress(request);
      listener(request, response);
    },
    authenticatesMessages: options.flags?.authenticate_agents === true && options.flags.authenticate_frameworks,
    isProcess: (id) => id === "master" || id === probeSender || id.startsWith("slave-observer("),
    messageNames,
    isFromFramework: ({ name }) => !ofAgents.has(name),
    onMessage: (from, message, to) => void term()?.runner.dispatch(messageReceived(from, message, to)),
    isAuthenticationProcess: isAuthenticationSession,
    onAuthenticationMessage: (message) => term()?.onAuthenticationMessage(message),
    onLinkBroken: (pid) => term()?.runner.dispatchFact({ kind: "linkBroken", pid }),
  });
  server.onStop(() => standby?.closeWatches());
  const url = clusterUrl(`${options.hostname}:${options.advertisePort ?? node.port}`);
  log.info(`master listens at ${url}`);
  await server.contend(leadership);
  return { url };
}

/**
 * The master gets a new ID each time it contends for leadership, because the counters for agent, framework and offer IDs restart
 * after each election.
 */
function candidacy(options: MasterOptions, server: ServerContext, node: LibprocessNode, id: string): Candidacy<MasterTerm> {
  const masterInfo = infoOf(options, node, id);
  return {
    data: new TextEncoder().encode(MasterInfo.toJsonText(masterInfo)),
    begin: (start) =>
      MasterTerm.begin({
        ...start,
        node,
        masterInfo,
        flags: options.core,
        acls: options.acls,
        restartingAgents: options.restartingAgents,
        credentials: options.credentials,
        whitelist: options.whitelist,
        recordDir: options.recordDir,
        recordMaxBytes: options.recordMaxBytes,
        log: options.log,
        peerLog: server.peerLog,
        onExit: server.exit,
      }),
  };
}

async function openCoordinator({ registry, workDir, zookeeper }: MasterOptions, server: ServerContext): Promise<Coordinator> {
  const isDurable = registry === "durable";
  const embedded = isDurable && workDir !== undefined ? { dir: `${workDir}/registry`, flag: "work_dir" } : undefined;
  const coordinator = await server.openCoordinator({ backend: zookeeper, paths: masterPaths, embedded });
  return isDurable ? coordinator : { ...coordinator, openStore: async () => memoryStore() };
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

/** Converts an IPv4 address to the format of MasterInfo.ip: the four bytes in network order, read as a little-endian number. */
function networkOrder(ip: string): number {
  const [a = 0, b = 0, c = 0, d = 0] = ip.split(".").map(Number);
  return (((d << 24) >>> 0) + (c << 16) + (b << 8) + a) >>> 0;
}

/**
 * @param ownPid returns this master's pid. It is called only if there is a leader, because this master may not be listening
 * before then
 */
export function roleOf(hasTerm: boolean, leader: MasterInfo | undefined, ownPid: () => string): ApiContext["role"] {
  if (hasTerm) return "leading";
  // The election may name this master as the leader although it is not leading: it is still loading the registry, or has just
  // lost leadership. It must not act as a follower then, because it would redirect clients to itself.
  return leader !== undefined && leader.pid === ownPid() ? "recovering" : "following";
}

function hostPortOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}

function agentAddress(core: Master, agentId: string): string | undefined {
  const agent = core.state.agents.get(agentId);
  return agent && hostPortOf(agent.pid);
}

/** Returns the container of a running task and the address of its agent. */
function locateTask(core: Master, frameworkId: string, taskId: string): TaskLocation | undefined {
  const task = core.state.tasks.get(frameworkId)?.active.get(taskId);
  const container = task?.statuses.findLast((status) => status.container_status?.container_id)?.container_status?.container_id;
  const address = task && agentAddress(core, task.agentId);
  return container && address !== undefined ? { container, address } : undefined;
}
