import type { RequestListener } from "node:http";
import type { MarathonConfig } from "@mesolite/marathon";
import { clusterTls, writeAnswer } from "@mesolite/net";
import {
  Cleanup,
  contentionError,
  type Coordinator,
  type Daemon,
  type DiskSpace,
  failureSwitch,
  forEveryTerm,
  HttpAuthenticator,
  LeaderProxy,
  Leadership,
  openAuditLog,
  openTls,
  openWatchedStore,
  standalone,
  whatNow,
  zookeeperCoordinator,
} from "@mesolite/service";
import { exitStatus } from "./exit-status.ts";
import { limitRequests } from "./http/limit-requests.ts";
import { type MarathonListeners, openListeners } from "./http/listeners.ts";
import { marathonLocks, wholeApi } from "./auth/marathon-auth.ts";
import { marathonPaths } from "./coordination-paths.ts";
import type { MarathonOptions } from "./marathon-options.ts";
import { MarathonTerm } from "./marathon-term.ts";

/** Starts a Marathon: listens, contends, and while it leads drives its core; otherwise it passes requests on. @throws StartError */
export function startMarathon(options: MarathonOptions): Promise<Daemon> {
  const cleanup = new Cleanup();
  return cleanup.guard(() => start(options, cleanup));
}

async function start(options: MarathonOptions, cleanup: Cleanup): Promise<Daemon> {
  const { log } = options;
  const { failed, fail } = failureSwitch();
  const isEnabled = options.core.master.startsWith("https://");
  const tls = await openTls({ program: "marathon", log, listens: false, isEnabled, exitStatus: exitStatus.invalidFlag });
  const coordinator = await openCoordinator(options);
  cleanup.add(() => coordinator.close());
  const diskShortage = (): string | undefined => coordinator.space?.shortage();
  let leadership: Leadership<MarathonTerm> | undefined;
  let leader: string | undefined;
  let proxy: LeaderProxy | undefined;
  const own = (): RequestListener | undefined => leadership?.term?.listener;
  const audit = openAuditLog("marathon", options.auditLog, log, cleanup);
  const authenticator = new HttpAuthenticator(marathonLocks(options.credentials), log, audit);
  const answer: RequestListener = (request, response) => {
    const leading = own();
    if (leading) return leading(request, response);
    // Not left to the leader: it would see one address for all who guess passwords by way of this one.
    const { refusal } = request.method === "OPTIONS" ? {} : authenticator.enter(request, wholeApi);
    if (refusal) writeAnswer(request, response, refusal, { gzip: false, headers: {}, onBug: () => {} });
    else if (proxy) proxy.listener(request, response);
    else response.writeHead(503).end();
  };
  const limited = limitRequests(answer, options.maxRequests);
  const doors = await openListeners(options, audit?.listener(limited) ?? limited, tls, cleanup);
  const config = reachedAt(options.core, doors);
  const self = config.leaderHostPort;
  const { urlOfLeader: urlOf, toLeader } = doors;
  const standby = new LeaderProxy({ self, leader: () => leader, urlOf, tls: toLeader, own, ...options.proxyTimeouts });
  proxy = standby;
  cleanup.add(() => standby.close());
  const leading = new Leadership<MarathonTerm>({
    coordinator,
    newCandidacy: () => ({
      data: new TextEncoder().encode(self),
      begin: (term) =>
        MarathonTerm.begin({
          ...term,
          options,
          config,
          authenticator,
          diskShortage,
          readNodes: coordinator.readNodes,
          onAbdicated: () => leading.abdicate(),
          onExit: fail,
        }),
    }),
    onLeader: (data) => {
      const before = leader;
      leader = data && new TextDecoder().decode(data);
      if (leader !== undefined || before !== undefined)
        log.info(leader === undefined ? "no Marathon leads now" : `the leading Marathon is ${leader}`);
    },
    log,
    onFatal: (message) => fail(`Marathon stopped: ${message}. ${whatNow}`, exitStatus.uncaught),
  });
  leadership = leading;
  cleanup.add(() => leading.stop());
  await leading.start().catch((error: unknown) => {
    throw contentionError(error, "marathon", exitStatus.noZooKeeper);
  });
  log.info(`Marathon listens at ${config.leaderUrl}`);
  return { url: config.leaderUrl, failed, stop: () => cleanup.run() };
}

/** What was put together before the ports were known: 0 takes a free one. */
function reachedAt(core: MarathonConfig, { httpPort, httpsPort }: MarathonListeners): MarathonConfig {
  const leaderHostPort = `${core.hostname}:${httpPort ?? httpsPort}`;
  const leaderUrl = `${httpPort === undefined ? "https" : "http"}://${leaderHostPort}`;
  const webuiUrl = core.webuiUrl === core.leaderUrl ? leaderUrl : core.webuiUrl;
  const ports = {
    ...(httpPort !== undefined && { http_port: httpPort }),
    ...(httpsPort !== undefined && { https_port: httpsPort }),
  };
  const info = { ...core.info, http: { ...core.info.http, ...ports } };
  return { ...core, leaderHostPort, leaderUrl, webuiUrl, masterScheme: clusterTls().settings.isEnabled ? "https" : "http", info };
}

async function openCoordinator({
  zookeeper,
  dataDir,
  log,
}: MarathonOptions): Promise<Coordinator & { readonly space?: DiskSpace }> {
  if (zookeeper) {
    return zookeeperCoordinator({
      ...zookeeper,
      ...marathonPaths,
      log: (message) => log.warn(message),
    });
  }
  // One machine: the store is opened at once, so that a directory that can't be used stops the start. It serves every term.
  const store = await openWatchedStore("marathon", dataDir, "data_dir", log);
  return { ...standalone(async () => forEveryTerm(store)), close: () => store.close(), space: store.space };
}
