import type { Socket } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { listenersOf, type ServiceListener, watchProtocol } from "@mesolite/api";
import { type ListeningSocket, nodeProblem } from "@mesolite/net";
import { AddressRanges } from "@mesolite/net/address-ranges";
import type { Log } from "@mesolite/runtime";
import {
  clusterNetworkFile,
  type Daemon,
  makeDir,
  marathonUrlsFlag,
  reloadingCredentialFlag,
  type ServerContext,
  StartError,
  startServer,
  OptionalParts,
} from "@mesolite/service";
import { followServices, marathonClientFromFlags, type ServiceFollower } from "@mesolite/service/discovery";
import { RateLimiter } from "./access/rate-limiter.ts";
import type { ProxyExtension } from "./extension.ts";
import type { ProxyFlags } from "./flags.ts";
import { Frontend } from "./frontend.ts";
import { AccessLog } from "./monitoring/access-log.ts";
import { adminListener } from "./monitoring/admin-server.ts";
import { FailedRequests } from "./monitoring/failed-requests.ts";
import { RequestRates } from "./monitoring/request-rates.ts";
import { RouteMetrics } from "./monitoring/route-metrics.ts";
import { ServiceCounts } from "./monitoring/service-counts.ts";
import { DedicatedPorts } from "./ports/dedicated-ports.ts";
import { openHostReader } from "./ports/host-reader.ts";
import { listenAtFlag } from "./ports/listen-at-flag.ts";
import { lowestPermittedPort } from "./ports/machine-limits.ts";
import type { Limits, ProxyContext } from "./proxy-context.ts";
import { reasons } from "./reasons.ts";
import { RouteTable } from "./routing/route-table.ts";
import { openTlsExtension } from "./tls/tls-extension.ts";
import { traefikExtension } from "./traefik/traefik-extension.ts";
import type { Traffic } from "./traffic.ts";
import { WebUiRelay } from "./web-ui-relay.ts";

export interface ProxyDaemon extends Daemon {
  readonly port: number;
  readonly httpsPort: number | undefined;
  readonly adminPort: number;
}

/**
 * @param moreExtensions take precedence over the built-in extensions
 * @param needsAllPorts for `up`, which responds to a taken port by choosing another
 * @throws StartError
 */
export function startProxy(
  flags: ProxyFlags,
  log: Log,
  moreExtensions: readonly ProxyExtension[] = [],
  needsAllPorts = false,
): Promise<ProxyDaemon> {
  const options = { name: "proxy", subject: "The proxy", tls: { listens: false }, trustedClients: flags.trusted_clients, log };
  return startServer(options, async (server) => {
    const unsupported = await nodeProblem("upgrades");
    if (unsupported !== undefined) throw new StartError(`proxy: ${unsupported}`);
    const balancers = { trusted: rangesAt(flags, "trusted_proxies"), proxyProtocol: rangesAt(flags, "proxy_protocol") };
    if (flags.group.length === 0) throw new StartError("proxy: --group is empty: specify a group such as external, or *");
    if (flags.work_dir !== undefined) makeDir("proxy", "work_dir", flags.work_dir);
    else log.warn("--work_dir is not set, so the proxy has no routes if it restarts while Marathon is down");
    const marathon = marathonClientFromFlags(flags, server.tls, { program: "proxy", log });
    const handover = await server.beginHandover(flags.work_dir);
    const accessLog = openAccessLog(flags, log);
    const metrics = new RouteMetrics(flags.max_route_metrics);
    const counts = new ServiceCounts();
    const requestRates = new RequestRates();
    const failedRequests = new FailedRequests();
    const extensions = [...moreExtensions];
    let follower: ServiceFollower | undefined;

    const listensEverywhere = ["0.0.0.0", "::"].includes(flags.ip);
    const host = flags.hostname ?? (listensEverywhere ? hostname() : flags.ip);
    const hostReader = openHostReader(log);
    const dedicatedPorts: DedicatedPorts = new DedicatedPorts({
      ip: flags.ip || "::",
      host,
      listening: handover.sockets,
      hostReader,
      log,
      reservations: () => reservations,
      listenerOf: (listen) => routes.atPort(listen)?.primary?.rule as ServiceListener | undefined,
      accept: (socket, listen) => frontend.acceptDedicated(socket, listen),
      receiverOf: (listen) => frontend.receiverOf(listen),
    });
    const routes = new RouteTable(
      flags.group,
      {
        onPortClaimed: (port) => dedicatedPorts.open(port),
        onPortReleased: (port) => dedicatedPorts.close(port),
        onClaimRemoved: (claim) => metrics.remove(claim),
      },
      clusterNetworkFile(flags.cluster_network, log).sourceFor,
    );
    const context: ProxyContext = {
      limits: limitsOf(flags, () => !follower?.isConnected && performance.now() < awaitMarathonUntilMs),
      routes,
      rateLimiter: new RateLimiter(),
      extensions,
      webUi: flags.web_host
        ? new WebUiRelay(
            flags.web_host,
            marathonUrlsFlag("proxy", "marathon", flags, "https", log),
            reloadingCredentialFlag("proxy", "marathon_credential", flags, log),
          )
        : undefined,
      httpsPort: undefined,
      isStopping: false,
      isDraining: false,
      requests: 0,
      hasRoutes: () => follower?.isLoaded ?? false,
      record(traffic) {
        const durationMs = performance.now() - traffic.startMs;
        metrics.add(traffic, durationMs);
        counts.add(traffic, durationMs);
        requestRates.add(traffic);
        if (traffic.reason) failedRequests.add(traffic, performance.now());
        accessLog?.add(traffic, durationMs);
        if (traffic.reason) logFailure(server, traffic);
      },
    };
    const tls = await openTlsExtension({ flags, marathon, routes, hasCurrentRoutes: () => follower?.isConnected ?? false, log });
    server.onStop(() => tls.stop());
    extensions.push(
      tls,
      traefikExtension({
        routes,
        hasRoutes: () => context.hasRoutes(),
        drainDelayMs: flags.traefik_drain_delay,
        ownAddress: () => ({ host: listensEverywhere ? host : flags.ip, port }),
      }),
    );
    const frontend = new Frontend(context, balancers, log, (address, line) => server.peerLog.write(address, line));

    // The admin port closes last, so that health checks fail while the requests finish.
    const admin = adminListener(
      {
        context,
        frontend,
        dedicatedPorts,
        metrics,
        counts,
        accessLog,
        follower: () => follower,
        hasPrivateListings: flags.private_listings,
        log,
      },
      flags.admin_ip,
      () => adminPort,
    );
    const adminAddress = { host: flags.admin_ip, port: flags.admin_port, flags: { address: "--admin_ip", port: "--admin_port" } };
    const ports = new OptionalParts(needsAllPorts ? undefined : flags.work_dir, log);
    let adminPort = flags.admin_port;
    await ports.openOrRetry("admin_port", `${flags.admin_ip}:${adminPort}`, async () => {
      adminPort = await server.listenHttp(adminAddress, admin);
    });

    const listeners: ListeningSocket[] = [];
    server.onStop(async () => {
      ports.stop();
      context.isStopping = context.isDraining = true;
      for (const listener of listeners) listener.close();
      await dedicatedPorts.stop();
      await frontend.stop();
      // Marathon must keep waiting for this proxy until its requests have finished.
      await follower?.stop();
      routes.closeIdleConnections();
      await accessLog?.flush();
    });
    const listen = async (flag: "port" | "https_port", accept: (socket: Socket) => void): Promise<number> => {
      let listener: ListeningSocket | undefined;
      await ports.openOrRetry(flag, `${flags.ip}:${flags[flag]}`, async () => {
        listener = await listenAtFlag(handover.sockets, flags, flag, accept, log);
        listeners.push(listener);
      });
      return listener?.port ?? flags[flag];
    };
    const port = await listen("port", (socket) => frontend.acceptHttp(socket));
    const httpsPort = flags.https ? await listen("https_port", (socket) => frontend.acceptHttps(socket)) : undefined;
    if (!flags.https) ports.worked("https_port", undefined);
    context.httpsPort = httpsPort;

    let sshPorts: readonly number[] = [];
    const reservations = {
      ip: flags.ip || "::",
      port,
      httpsPort,
      get reservedPorts(): readonly number[] {
        return [...new Set([...sshPorts, ...flags.daemon_ports])];
      },
      get daemonAddresses(): readonly string[] {
        return flags.daemon_addresses.filter((text) => !sshPorts.some((one) => text.endsWith(`:${one}`)));
      },
    };
    const refresh = async (): Promise<void> => {
      sshPorts = await hostReader.sshPorts();
      dedicatedPorts.refresh();
    };
    await refresh();
    const timer = setInterval(() => void refresh(), refreshIntervalMs).unref();
    server.onStop(() => clearInterval(timer));

    const awaitMarathonUntilMs = performance.now() + Math.min(maxAwaitMarathonMs, flags.instance_timeout / 2);
    follower = followServices({
      marathon,
      log,
      watcher: {
        kind: "proxy",
        host,
        port,
        httpsPort,
        groups: [...flags.group],
        adminHost: flags.admin_ip || "0.0.0.0",
        adminPort,
        ip: reservations.ip,
        minPort: lowestPermittedPort(),
        get reservedPorts() {
          return reservations.reservedPorts.slice(0, watchProtocol.maxReservedPorts);
        },
        get daemonAddresses() {
          return reservations.daemonAddresses.slice(0, watchProtocol.maxReservedPorts);
        },
      },
      cacheFile: flags.work_dir === undefined ? undefined : join(flags.work_dir, "services.jsonl"),
      onChange(id, service, endpointIds) {
        routes.update(id, service, endpointIds);
        requestRates.update(id, service);
        if (!service) counts.forget(id);
        if (!endpointIds) failedRequests.forget(id);
        for (const extension of extensions) extension.onServiceChange?.(id);
        // Marathon shows the address of a changed listener only after a report, which a promise requests.
        return service && !endpointIds && listenersOf(service).length > 0
          ? (dedicatedPorts.settled ?? Promise.resolve())
          : undefined;
      },
      ports: () => dedicatedPorts.report,
      failedRequests: () => failedRequests.recent(performance.now()),
      // Marathon averages the reports of one address, so those of a replaced process would halve the rate.
      takeRequestRates: () => (context.isDraining ? undefined : requestRates.take()),
      isBusy: ({ id }, endpoint) =>
        extensions.some((extension) => extension.isBusy?.(id, endpoint)) ||
        frontend.udp.isBusy(endpoint) ||
        routes.isBusy(id, endpoint),
    });

    const replacement = await handover.complete({
      isReady: () => context.hasRoutes() && !context.limits.awaitsMarathon() && !dedicatedPorts.settled,
      prepare() {
        ports.stop();
        return follower.handOverCache();
      },
      async drain() {
        context.isDraining = true;
        dedicatedPorts.stopOpening();
        await sleep(lastRepliesMs);
        await dedicatedPorts.stop();
        await frontend.drain();
      },
    });

    const url = `http://${host.includes(":") ? `[${host}]` : host}:${port}`;
    const https = httpsPort === undefined ? "" : `, HTTPS on port ${httpsPort}`;
    log.info(
      `Proxy for ${flags.group.join(", ")} listening on ${flags.ip}:${port}${https}, admin on ${flags.admin_ip}:${adminPort}`,
    );
    return { url, port, httpsPort, adminPort, replacement };
  });
}

/** After this time Marathon counts as down. No machine reuses the address of an instance until Marathon has reported its end. */
const maxAwaitMarathonMs = 2_000;

/** A replaced process keeps its UDP sockets for this long, to relay the replies to its last datagrams. */
const lastRepliesMs = 3_000;

/** An operator who moves SSH to a port that the proxy has opened waits this long for it. */
const refreshIntervalMs = 3_000;

function limitsOf(flags: ProxyFlags, awaitsMarathon: () => boolean): Limits {
  return {
    awaitsMarathon,
    headerTimeoutMs: Math.ceil(flags.header_timeout),
    keepAliveTimeoutMs: Math.ceil(flags.keep_alive_timeout),
    connectTimeoutMs: flags.connect_timeout,
    instanceTimeoutMs: flags.instance_timeout,
    stallTimeoutMs: flags.stall_timeout,
    tunnelTimeoutMs: flags.tunnel_timeout,
    udpTimeoutMs: flags.udp_timeout,
    maxUdpSessions: flags.max_udp_sessions,
    maxConnections: flags.max_connections,
    maxConnectionsPerClient: flags.max_connections_per_client,
  };
}

function rangesAt(flags: ProxyFlags, flag: "trusted_proxies" | "proxy_protocol"): AddressRanges {
  const ranges = new AddressRanges(flags[flag]);
  if (ranges.invalid === undefined) return ranges;
  throw new StartError(`proxy: --${flag}: ${ranges.invalid} is not an IP address or a CIDR range`);
}

function openAccessLog({ access_log, access_log_file, work_dir }: ProxyFlags, log: Log): AccessLog | undefined {
  const path = access_log_file ?? (work_dir === undefined ? undefined : join(work_dir, "access.log"));
  return access_log && path !== undefined ? new AccessLog(path, log) : undefined;
}

/** Logs the failures that a service or the proxy has caused. Unlike the response, the log names the instance. */
function logFailure({ peerLog }: ServerContext, { reason, claim, instance, error }: Traffic): void {
  if (!reason || !claim || reason === "maintenance" || reasons[reason].status < 500) return;
  const { id } = claim.service;
  const where = instance
    ? ` Last attempt: ${instance.endpoint.id} at ${instance.host}:${instance.port}${error ? `, ${error}` : ""}.`
    : "";
  peerLog.write(
    id,
    `${reason} for ${id} at ${claim.balancer.name}: ${reasons[reason].text}${where} Run \`mesolite explain ${id}\``,
  );
}
