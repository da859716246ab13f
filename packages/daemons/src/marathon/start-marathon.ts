import type { RequestListener } from "node:http";
import type { MarathonConfig } from "@mesolite/marathon";
import { clusterTls, writeAnswer } from "@mesolite/net";
import { Cleanup } from "../shared/cleanup.ts";
import { contentionError } from "../shared/contention-error.ts";
import { type Coordinator, standalone } from "../shared/coordinator.ts";
import { type Daemon, failureSwitch } from "../shared/daemon.ts";
import { openTls } from "../shared/daemon-tls.ts";
import { openAuditLog } from "../shared/audit-log.ts";
import type { DiskSpace } from "../shared/disk-space.ts";
import { Doorkeeper } from "../shared/doorkeeper.ts";
import { Leadership } from "../shared/leadership.ts";
import { whatNow } from "../shared/last-words.ts";
import { forEveryTerm, openWatchedStore } from "../shared/open-store.ts";
import { zookeeperCoordinator } from "../shared/zookeeper-coordinator.ts";
import { exitStatus } from "./exit-status.ts";
import { LeaderProxy } from "../shared/leader-proxy.ts";
import { limitRequests } from "./limit-requests.ts";
import { type MarathonDoors, openMarathonDoors } from "./marathon-doors.ts";
import { marathonLocks, wholeApi } from "./marathon-locks.ts";
import { marathonPlaces } from "./marathon-places.ts";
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
  const doorkeeper = new Doorkeeper(marathonLocks(options.credentials), log, audit);
  const answer: RequestListener = (request, response) => {
    const leading = own();
    if (leading) return leading(request, response);
    // Not left to the leader: it would see one address for all who guess passwords by way of this one.
    const { refusal } = request.method === "OPTIONS" ? {} : doorkeeper.enter(request, wholeApi);
    if (refusal) writeAnswer(request, response, refusal, { gzip: false, headers: {}, onBug: () => {} });
    else if (proxy) proxy.listener(request, response);
    else response.writeHead(503).end();
  };
  const limited = limitRequests(answer, options.maxRequests);
  const doors = await openMarathonDoors(options, audit?.listener(limited) ?? limited, tls, cleanup);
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
          doorkeeper,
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
function reachedAt(core: MarathonConfig, { httpPort, httpsPort }: MarathonDoors): MarathonConfig {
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
      ...marathonPlaces,
      log: (message) => log.warn(message),
    });
  }
  // One machine: the store is opened at once, so that a directory that can't be used stops the start. It serves every term.
  const store = await openWatchedStore("marathon", dataDir, "data_dir", log);
  return { ...standalone(async () => forEveryTerm(store)), close: () => store.close(), space: store.space };
}
