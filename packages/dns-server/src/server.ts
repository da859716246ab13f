import { randomInt } from "node:crypto";
import { isIPv6 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Random } from "@mesolite/base";
import { probeTcp, type Probing, resolverAddress } from "@mesolite/host-network/vips";
import type { Log } from "@mesolite/runtime";
import { Cleanup, clusterNetworkFile, type Daemon, notifySystemd, OptionalParts, startServer } from "@mesolite/service";
import type { StartOverrides } from "@mesolite/service/define-service";
import { marathonClientFromFlags } from "@mesolite/service/discovery";
import { CatalogUpdater } from "./catalog-updater.ts";
import { ContainerChecker } from "./container-check/container-checker.ts";
import type { DnsFlags } from "./flags.ts";
import { openForwarding } from "./open-forwarding.ts";
import { dnsHttp } from "./http/dns-http.ts";
import { dnsMetrics } from "./http/dns-metrics.ts";
import { cleanUpNetwork, networkDir, prepareNetwork } from "./network/network-commands.ts";
import { NetworkManager } from "./network/network-manager.ts";
import { headerFlags } from "./protocol/response-writer.ts";
import { prepareAndExit, startTaskResolver } from "./task-resolver.ts";
import { Responder } from "./responder.ts";
import { dnsSettingsOf } from "./settings/dns-settings.ts";
import { ConfiguredListeners, listInterfaces } from "./transport/configured-listeners.ts";
import { DnsListeners } from "./transport/dns-listeners.ts";
import { defaultTcpLimits } from "./transport/tcp-connections.ts";
import { cleanUpAndExit, openVirtualIps } from "./open-virtual-ips.ts";

export interface DnsDaemon extends Daemon {
  /** The DNS port. `url` is that of the HTTP API, if it is enabled. */
  readonly port: number;
}

/** How often the machine's addresses and resolvers are read again. */
const refreshIntervalMs = 2_000;

/** A new process takes over with the cached records if the master or Marathon has not responded after this time. */
const awaitSourcesMs = 5_000;

/** @throws StartError */
export async function startDns(flags: DnsFlags, log: Log, overrides?: StartOverrides): Promise<DnsDaemon> {
  if (flags.cleanup) return cleanUpNetwork(flags).then(() => cleanUpAndExit(flags));
  if (flags.prepare) return prepareNetwork(flags, log).then(() => prepareAndExit(flags, log));
  const settings = dnsSettingsOf(flags, log);
  for (const [name, path] of Object.entries(settings.tlsEnvironment)) if (path !== undefined) process.env[name] ??= path;
  const options = { name: "dns", subject: "The DNS server", tls: { listens: false }, trustedClients: flags.trusted_clients, log };
  const daemon = await startServer(options, async (server) => {
    const marathon = flags.marathon.length > 0 ? marathonClientFromFlags(flags, server.tls, { program: "dns", log }) : undefined;
    if (!marathon) log.info("--marathon is not set, so there are no names below mesolite.internal");
    const handover = await server.beginHandover(settings.workDir);
    // Only one process may change the kernel's state and the files. Queries are still answered after these parts have stopped.
    const exclusive = new Cleanup();
    const onHandoverOrStop = (step: () => Promise<void> | void): void => {
      let stopped: Promise<void> | undefined;
      const stopOnce = (): Promise<void> => (stopped ??= Promise.resolve(step()));
      exclusive.add(stopOnce);
      server.onStop(stopOnce);
    };
    // The updater needs the virtual IPs, so it does not exist yet while they are restored.
    const sources: { updater?: CatalogUpdater } = {};
    const probing: Probing = {
      probe: probeTcp,
      agentPortOf: (address) => sources.updater?.catalog.agentPortOf(address),
      isInformed: () => sources.updater?.isCurrent ?? false,
    };
    const network = new NetworkManager({
      file: clusterNetworkFile(flags.cluster_network, log),
      dir: networkDir(flags),
      resolver: resolverAddress(flags.vip_range),
      isConnected: () => sources.updater?.master?.isConnected ?? false,
      isTarget: (address) => sources.updater?.catalog.hasEndpointAt(address) ?? false,
      log,
    });
    onHandoverOrStop(() => network.stop());
    const vips = await openVirtualIps({ flags, workDir: settings.workDir, probing, network, log });
    onHandoverOrStop(() => vips.stop());
    const updater = new CatalogUpdater({ settings, marathon, vips, network, resolverDir: flags.resolver_dir, log });
    sources.updater = updater;
    onHandoverOrStop(() => updater.stop());
    const { catalog } = updater;

    const listeners = new DnsListeners(defaultTcpLimits, handover.sockets);
    const note = (peer: string, message: string): void => server.peerLog.write(peer, message);
    const forwarding =
      settings.forwarding &&
      openForwarding(settings.forwarding, {
        isClusterMachine: (address) => catalog.isClusterMachine(address),
        isOwnListener: (address, port) => listeners.has(address, port),
        note,
        log,
      });
    server.onStop(() => forwarding?.forwarder.close());
    server.onStop(() => listeners.close());
    const responder = new Responder({
      zones: catalog.zones,
      clients: catalog.clients,
      forwarding,
      soa: settings.soa,
      flags: settings.announcesRecursion ? headerFlags.recursionAvailable : 0,
      setsTruncateBit: settings.setsTruncateBit,
      random: new Random(randomInt(2 ** 32)),
      isCatchingUp: ({ domain }) => updater.isCatchingUp(domain),
      serial: () => catalog.serial,
      nowMs: () => performance.now(),
      note,
    });
    const configured = new ConfiguredListeners({
      listen: (address, port) => listeners.add(address, port, responder.exchange),
      ips: settings.ips,
      port: settings.port,
      interfaces: listInterfaces,
      log,
    });
    // `up` responds to a taken port by choosing another.
    const ports = new OptionalParts(overrides ? undefined : settings.workDir, log);
    onHandoverOrStop(() => ports.stop());
    await ports.openOrRetry("port", `${settings.ips.join()}:${settings.port}`, () => configured.start());
    const { port } = configured;
    const refresh = async (): Promise<void> => {
      await configured.refresh();
      await forwarding?.refresh();
      catalog.mesosZone.ownAddresses = configured.addresses;
    };
    const listen = async (address: string): Promise<void> => void (await listeners.add(address, 53, responder.localExchange));
    await refresh();
    const resolver = settings.ips.length > 0 ? await startTaskResolver({ flags, log, listen }) : undefined;
    onHandoverOrStop(() => resolver?.stop());
    // The agent reads the resolver's files as soon as it has a lease.
    if (flags.cluster_network) await network.start();
    const checker = new ContainerChecker({ flags, vips, network, resolver, ownAddresses: () => configured.addresses });
    onHandoverOrStop(() => checker.stop());
    onHandoverOrStop(repeat(refresh));
    const { http } = settings;
    const metrics = () => dnsMetrics(updater, responder, listeners, forwarding?.forwarder);
    const admin = http && { adminHost: http.ip || "0.0.0.0", adminPort: http.port };
    await ports.openOrRetry("http_port", http && `${http.ip}:${http.port}`, async () => {
      if (!http || !admin) return;
      admin.adminPort = await server.listenHttp(
        { host: http.ip, port: http.port, flags: { address: "--http_ip", port: "--http_port" } },
        dnsHttp({
          settings,
          updater,
          checker,
          metrics,
          port,
          hasPrivateListings: flags.private_listings,
          guardOrigin: overrides?.guardOrigin,
          log,
        }),
      );
    });
    await updater.start({ port, ...admin });
    const replacement = await handover.complete({
      isReady: (waitedMs) => updater.isCurrent || (waitedMs > awaitSourcesMs && updater.marathon?.isLoaded !== false),
      prepare: () => exclusive.run(),
      drain: () => listeners.drain(),
    });
    if (settings.ips.length > 0) log.info(`Serving DNS on ${settings.ips.map((ip) => hostAndPort(ip, port)).join(", ")}`);

    if (!admin) return { port, replacement, url: `dns://${hostAndPort(configured.addresses[0] ?? "", port)}` };
    return {
      port,
      replacement,
      url: `http://${hostAndPort(admin.adminHost === "0.0.0.0" ? "127.0.0.1" : admin.adminHost, admin.adminPort)}`,
    };
  });
  await notifySystemd("READY=1", log); // Lets systemd start the agent, whose first tasks need the published resolver.
  return daemon;
}

/** @returns the function that ends the repetition */
function repeat(step: () => Promise<void>): () => Promise<void> {
  const stopped = new AbortController();
  const run = async (): Promise<void> => {
    while (await sleep(refreshIntervalMs, true, { signal: stopped.signal }).catch(() => false)) await step();
  };
  const running = run();
  return () => {
    stopped.abort();
    return running;
  };
}

function hostAndPort(ip: string, port: number): string {
  return `${isIPv6(ip) ? `[${ip}]` : ip}:${port}`;
}
