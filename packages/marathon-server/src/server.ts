import type { IncomingMessage, RequestListener } from "node:http";
import type { MarathonConfig } from "@mesolite/marathon";
import { applyBrowserSession, clusterTls, writeResponse } from "@mesolite/net";
import { type Daemon, LeaderProxy, type Leadership, mayHaveBody, type ServerContext, startServer } from "@mesolite/service";
import { openReplicas } from "./artifacts/open-replicas.ts";
import { isPeerRequest } from "./artifacts/peer-protocol.ts";
import { exitStatus } from "./exit-status.ts";
import { ClusterApiProxy, isClusterApiRequest } from "./http/cluster-api-proxy.ts";
import { limitRequests } from "./http/limit-requests.ts";
import { type MarathonListeners, openListeners } from "./http/listeners.ts";
import { marathonAuthConfig, wholeApi } from "./auth/marathon-auth.ts";
import { marathonPaths } from "./coordination-paths.ts";
import type { MarathonOptions } from "./marathon-options.ts";
import { MarathonTerm } from "./marathon-term.ts";
import { errorResponse } from "./http/error-response.ts";
import { DaemonTunnels } from "./web/daemon-tunnels.ts";
import { WebCertificate } from "./web/web-certificate.ts";
import { WebGateway } from "./web/web-gateway.ts";

/**
 * Starts Marathon. It runs its core while it is the leader, and otherwise forwards requests to the leader.
 * @throws StartError
 */
export function startMarathon(options: MarathonOptions): Promise<Daemon> {
  const { log, auditLog } = options;
  const trustedClients = options.flags?.trusted_clients;
  const tls = { listens: false, isEnabled: options.core.master.startsWith("https://") };
  return startServer({ name: "marathon", subject: "Marathon", exitStatus, tls, auditLog, trustedClients, log }, (server) =>
    start(options, server),
  );
}

async function start(options: MarathonOptions, server: ServerContext): Promise<Pick<Daemon, "url">> {
  const { log } = options;
  const coordinator = await server.openCoordinator({
    backend: options.zookeeper,
    paths: marathonPaths,
    embedded: { dir: options.dataDir, flag: "data_dir" },
  });
  let leader: string | undefined;
  let proxy: LeaderProxy | undefined;
  let self = options.core.leaderHostPort;
  const replicas = openReplicas(options, () => self);
  server.onStop(() => replicas?.close());
  const leadership: Leadership<MarathonTerm> = server.leadership({
    coordinator,
    newCandidacy: () => ({
      data: new TextEncoder().encode(config.leaderHostPort),
      begin: (term) =>
        MarathonTerm.begin({
          ...term,
          options,
          config,
          authenticator,
          replicas,
          audit: server.audit,
          diskShortage: () => coordinator.space?.shortage(),
          readNodes: coordinator.readNodes,
          marathons: () => leadership.candidates.map((data) => new TextDecoder().decode(data)),
          onAbdicated: () => leadership.abdicate(),
          onExit: server.exit,
        }),
    }),
    onLeader: (data) => {
      const previous = leader;
      leader = data && new TextDecoder().decode(data);
      if (leader !== undefined || previous !== undefined)
        log.info(leader === undefined ? "no Marathon is the leader" : `the leading Marathon is ${leader}`);
    },
  });
  // Connections are closed only after the core has the new rules. Otherwise a client could reconnect under the old ones.
  const acls = options.acls && {
    file: options.acls.file,
    get current() {
      return leadership.term?.acls ?? options.acls?.current;
    },
  };
  const { credentials } = options;
  const authenticator = server.authenticator(marathonAuthConfig(credentials), { credentials: credentials?.principals, acls });
  const plainOptions = { gzip: false, headers: {}, onBug: (): void => {} };
  const clusterApi = new ClusterApiProxy(options.clusterApi, server.tls);
  const webHost = options.flags?.web_host;
  const certificate = webHost
    ? new WebCertificate(webHost, options, { own: () => leadership.term?.webCertificate, leader: () => leader })
    : undefined;
  server.onStop(() => certificate?.stop());
  const hasLogins = options.clusterApi !== undefined && credentials !== undefined && options.https !== undefined;
  const gateway = hasLogins ? new WebGateway({ options, authenticator, term: () => leadership.term, certificate }) : undefined;
  server.onStop(() => gateway?.close());
  const own = (incoming: IncomingMessage): RequestListener | undefined => {
    if (gateway?.serves(incoming)) return gateway.listener;
    if (!mayHaveBody(incoming)) return leadership.termFor("read")?.listener;
    const term = leadership.termFor("write");
    if (!term) return undefined;
    return (request, response) => {
      leadership.trackWrite(response);
      term.listener(request, response);
    };
  };
  const handleRequest: RequestListener = (request, response) => {
    gateway?.clients.restore(request);
    if (gateway) applyBrowserSession(request);
    if (replicas?.listener && isPeerRequest(request)) return replicas.listener(request, response);
    if (isClusterApiRequest(request)) return clusterApi.listener(request, response);
    const leading = own(request);
    if (leading) return leading(request, response);
    // Authenticate on the standby before forwarding. Without a gateway, the leader cannot throttle password guessing per client,
    // because all forwarded requests come from the standby's address.
    const { refusal } = request.method === "OPTIONS" ? {} : authenticator.enter(request, wholeApi);
    gateway?.clients.sign(request);
    if (refusal) writeResponse(request, response, refusal, plainOptions);
    else if (proxy) proxy.listener(request, response);
    else writeResponse(request, response, errorResponse(503, "unavailable", "Marathon is starting; retry later"), plainOptions);
  };
  server.onStop(() => proxy?.close());
  const tunnels =
    gateway &&
    new DaemonTunnels({
      authenticate: (request) => {
        gateway.clients.restore(request);
        return authenticator.enter(request, wholeApi).principal;
      },
      isDaemon: (address, authorization) => clusterApi.isDaemon(address, authorization),
    });
  const listeners = await openListeners(
    options,
    server,
    limitRequests(handleRequest, options.maxRequests),
    certificate?.contextFor,
    tunnels?.onConnect,
  );
  const config = reachedAt(options.core, listeners);
  self = config.leaderHostPort;
  const { urlOfLeader: urlOf, toLeader } = listeners;
  proxy = new LeaderProxy({
    self,
    leader: () => leader,
    urlOf,
    tls: toLeader,
    own,
    election: leadership,
    ...options.proxyTimeouts,
  });
  server.onStop(() => {
    proxy?.closeWatches();
    gateway?.closeWatches();
  });
  await server.contend(leadership);
  log.info(`Marathon listens at ${config.leaderUrl}`);
  return { url: config.leaderUrl };
}

/** Updates the config with the actual ports, which are unknown in advance if port 0 was requested. */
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
