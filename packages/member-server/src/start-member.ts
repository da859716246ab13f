import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { MachineReport } from "@mesolite/api";
import { followKernelChanges } from "@mesolite/host-network";
import { hostAndPort, machineUrl, registerLink } from "@mesolite/membership";
import { type HttpListening, isTlsProblem, listenHttp, tlsFrom } from "@mesolite/net";
import { type Log, StartError, ThrottledLog } from "@mesolite/runtime";
import { AuditLog, Cleanup, type Daemon, type Failure } from "@mesolite/service";
import { addressRoutes } from "./http/address-routes.ts";
import { ownAddresses } from "./notifications/destination.ts";
import { openNotifications } from "./notifications/open-notifications.ts";
import { openRotation } from "./rotation/open-rotation.ts";
import { LossRecovery } from "./backup/loss-recovery.ts";
import { ContainerNetwork } from "./components/container-network.ts";
import { openRunner } from "./components/open-runner.ts";
import { type Runner, serialQueue } from "./components/runner.ts";
import { HealthMonitor } from "./health/health-monitor.ts";
import { Callers } from "./http/callers.ts";
import { ClusterApi } from "./http/cluster-api.ts";
import { evacuationRoutes } from "./http/evacuation-routes.ts";
import { joinTokenRoutes } from "./http/join-token-routes.ts";
import { localRoutes } from "./http/local-routes.ts";
import { machineRoutes } from "./http/machine-routes.ts";
import { removalRoutes, settleTimeoutMs } from "./http/removal-routes.ts";
import { bindRoutes } from "./http/route.ts";
import { statusRoutes } from "./http/status-routes.ts";
import { userRoutes } from "./http/user-routes.ts";
import { frameworkRoutes } from "./http/framework-routes.ts";
import { type Identity, readIdentity } from "./machine/identity.ts";
import { type Layout, layoutOf } from "./machine/layout.ts";
import { lockDirectory, makeMachineDirectories, readMachineConfig } from "./machine/machine-files.ts";
import { releaseInfo } from "./machine/release-info.ts";
import { repairedFileWarnings, repairFromSpareCopies } from "./machine/spare-copies.ts";
import { networkNames } from "./network/network-files.ts";
import { type NetworkHost, networkHost } from "./network/network-host.ts";
import { NetworkLink } from "./network/network-link.ts";
import { Catalog, type SettingsSection } from "./settings/catalog.ts";
import { LocalSettings } from "./settings/local-settings.ts";
import { settingsRoutes } from "./http/settings-routes.ts";
import { missingVolumePrograms } from "./machine/system-packages.ts";
import { Replica } from "./store/replica.ts";
import { Daemons } from "./sync/daemons.ts";
import { checkMayStart, retireMachine } from "./sync/lifecycle.ts";
import { MachineCertificate } from "./sync/machine-certificate.ts";
import { MasterLink } from "./sync/master-link.ts";
import { openMaster } from "./masters/open-master.ts";
import { Synchronizer } from "./sync/synchronizer.ts";
import { checkReplacedVersion, openUpgrades } from "./upgrade/open-upgrades.ts";
import { parseZooKeeperFlags } from "./zookeeper/zookeeper-flags.ts";
import { openBackups } from "./backup/open-backups.ts";
import { openLogins } from "./login/open-logins.ts";
import { Loops } from "./loops.ts";
import { openTeams } from "./teams/open-teams.ts";

const program = "mesolite member";

export interface MemberOptions {
  readonly dir: string;
  readonly log: Log;
  /** The default is the runner for the machine's supervisor. */
  readonly runner?: Runner;
  /** The default is the operating system. */
  readonly networkHost?: NetworkHost;
  /** The flag rows of the daemons, whose packages this one cannot import. They are the keys of the settings. */
  readonly daemons?: readonly SettingsSection[];
  /** How long a daemon must work after a change of its settings. */
  readonly stableMs?: number;
}

export interface Member extends Daemon {
  /** Resolves when the machine is a member and its daemons have been started. They may not accept requests yet. */
  readonly ready: Promise<void>;
}

/**
 * Starts the member daemon of a machine that `createCluster` or `joinCluster` has set up. It needs no running master. If the machine
 * is removed from the cluster, the daemon stops the other daemons, and `failed` resolves with the exit status 0.
 * @throws StartError
 */
export function startMember(options: MemberOptions): Promise<Member> {
  const cleanup = new Cleanup();
  return cleanup.guard(() => open(options, cleanup));
}

async function open({ dir, log, ...options }: MemberOptions, cleanup: Cleanup): Promise<Member> {
  const identity = await lockMachine(layoutOf(dir), cleanup);
  const { layout, config, keys } = identity;
  const replica = await Replica.load(identity);
  const link = new MasterLink(identity, replica);
  const certificate = await MachineCertificate.load(identity, link);
  const master = keys && openMaster(identity, keys, replica, log);
  if (!options.networkHost) cleanup.add(followKernelChanges());
  cleanup.add(() => master?.ensemble?.session.close());
  const runner = options.runner ?? openRunner({ layout, config, log });
  cleanup.add(() => runner.close());
  const lossRecovery = master?.ensemble && new LossRecovery(master, master.ensemble);
  const catalog = new Catalog(options.daemons);
  const settings = await LocalSettings.load({ identity, replica, catalog, log, stableMs: options.stableMs });
  const daemons = new Daemons(settings.identity, replica, runner, master?.ensemble, lossRecovery);
  await daemons.writeFiles().catch((error: unknown) => {
    // On a full disk, the daemons start with their previous files, of which the context is written last. A loop retries.
    if (!existsSync(layout.context)) throw error;
  });
  const loops = new Loops(log);
  const monitor = new HealthMonitor(settings.identity, () => daemons.status(), loops, master?.ensemble);
  cleanup.add(() => monitor.close());
  const network = new NetworkLink({
    identity: settings.identity,
    replica,
    host: options.networkHost ?? { ...networkHost(config.ip), adoptedBridge: networkNames(layout).bridge },
    log,
    async register(request, signal) {
      if (!master) await link.registerLink(request, signal);
      else if (master.store.hasQuorum) await master.store.change((state) => registerLink(state, config.id, request));
    },
  });
  cleanup.add(() => network.close());
  cleanup.add(() => loops.stop());
  const sync = new Synchronizer({ replica, daemons, link, certificate, master, settings, monitor, network, loops, log });

  const parts = {
    identity,
    replica,
    link,
    daemons,
    master: master && { ...master, catalog },
    loops,
    log,
    isReady: () => sync.isReady,
  };
  const backups = openBackups(parts, settings.identity);
  const upgrades = await openUpgrades(parts);
  const notifications = openNotifications(parts);
  const rotation = openRotation({ ...parts, certificate });
  const [logins, teams] = [openLogins(parts), openTeams(parts)];
  const features = [backups, upgrades, notifications, rotation, logins, teams];

  const zookeeperFlags = parseZooKeeperFlags(config.flags.zookeeper ?? []);
  const containers = new ContainerNetwork(settings.identity.config);
  const release = releaseInfo();
  const report = async (): Promise<MachineReport> => {
    // The state of ZooKeeper must not be from before the restart that this revision confirms.
    const keysRevision = rotation.follower.revision;
    const [{ components, warnings }, zookeeper] = await Promise.all([monitor.report(), master?.ensemble?.status()]);
    return {
      ...release,
      machineId: config.id,
      isReady: sync.isReady,
      writtenRevision: daemons.writtenRevision,
      keysRevision,
      certificateExpiresAtMs: certificate.expiresAtMs,
      components,
      zookeeper: zookeeper?.state,
      zookeeperLostZxid: lossRecovery?.lostZxid,
      zookeeperPlainPort: master?.ensemble && zookeeperFlags.ok ? zookeeperFlags.value.plainPort : undefined,
      addresses: ownAddresses(),
      missingPrograms: missingVolumePrograms(),
      network: network.report(),
      installation: upgrades.local.report(),
      warnings: [
        ...warnings,
        ...(lossRecovery?.warnings() ?? []),
        ...repairedFileWarnings(layout),
        ...[runner, loops, settings, containers, network, ...features].flatMap((part) => part.warnings?.() ?? []),
      ],
      nowMs: Date.now(),
    };
  };
  if (master) master.machines.own = { report, settings: () => settings.report() };
  const audit = new AuditLog(program, join(layout.logs, "member-audit.log"), (line) => log.error(line));
  cleanup.add(() => audit.close());
  const api = new ClusterApi(config.ip, new Callers(identity, replica), audit, log);
  const local = bindRoutes(localRoutes, {
    replica,
    link,
    containers,
    network,
    settings,
    report,
    isAgent: !master,
    hinters: new Set<string>(),
  });
  if (master) {
    const context = {
      ...master,
      authenticate: api.authenticate.bind(api),
      stopping: loops.signal,
      polls: new Map<string, AbortController>(),
      enqueue: serialQueue(),
      daemons,
      catalog,
      audit,
    };
    api.serveMaster({
      ...local,
      ...bindRoutes({ ...addressRoutes, ...machineRoutes, ...removalRoutes, ...statusRoutes, ...settingsRoutes }, context),
      ...bindRoutes({ ...joinTokenRoutes, ...evacuationRoutes, ...userRoutes, ...frameworkRoutes }, context),
      ...backups.routes(context),
      ...upgrades.routes(context),
      ...notifications.routes(context),
      ...rotation.routes(context),
      ...logins.routes(context),
      ...teams.routes(context),
    });
  } else api.serveAgent(local, config.name);
  const server = await listen(identity, api, log);
  cleanup.add(() => server.close());
  // Closing the store ends the requests that the loops are waiting for.
  cleanup.add(async () => void (await Promise.all([loops.stop(), notifications.settled().then(() => master?.store.close())])));

  const retire = async (): Promise<Failure> => {
    const message = await retireMachine({ identity: settings.identity, link, loops, sync, daemons, runner });
    await network.device.remove();
    await server.close(settleTimeoutMs); // The request that removed this machine may still be in progress.
    return { message, reason: message, exitStatus: 0 };
  };
  let stopping: Promise<void> | undefined;
  const failed = whenRemoved(replica)
    .then(() => (stopping ? undefined : retire()))
    .catch(({ message }: Error) => ({
      message: `Cannot stop the daemons of this removed machine: ${message}`,
      reason: message,
      exitStatus: 1,
    }))
    .then((failure) => (stopping || !failure ? new Promise<never>(() => {}) : failure));
  if (!replica.isRemoved) sync.start();
  return {
    url: machineUrl(config, "cluster"),
    ready: sync.ready,
    failed,
    stopTasks: async () => runner.stopTasks?.(),
    stop: () => (stopping ??= cleanup.run()),
  };
}

async function lockMachine(layout: Layout, cleanup: Cleanup): Promise<Identity> {
  await repairFromSpareCopies(layout);
  const config = await readMachineConfig(layout);
  if (!config) throw new StartError(`${program}: ${layout.dir} is not set up. Run \`mesolite init\` or \`mesolite join\` first`);
  await checkMayStart(config);
  await checkReplacedVersion(layout, config.name);
  const lock = await lockDirectory(dirname(layout.machine), `${program}: another member daemon is running in ${layout.dir}`);
  cleanup.add(() => lock.release());
  await makeMachineDirectories(layout);
  return readIdentity(layout, config);
}

function whenRemoved(replica: Replica): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => (replica.isRemoved ? resolve() : undefined);
    replica.onChange(check);
    check();
  });
}

async function listen({ layout, config }: Identity, api: ClusterApi, log: Log): Promise<HttpListening> {
  const variables = { ENABLED: "true", CERT_FILE: layout.certificate, KEY_FILE: layout.key, CA_FILE: layout.ca };
  const tls = tlsFrom(
    Object.fromEntries(Object.entries(variables).map(([name, value]) => [`LIBPROCESS_SSL_${name}`, value])),
    log,
  );
  const notes = new ThrottledLog((line) => log.debug(line));
  const { ip: host, ports } = config;
  try {
    return await listenHttp({
      host,
      port: ports.cluster,
      listener: api.listener,
      tls,
      note: (line, peer) => notes.write(peer, line),
    });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (isTlsProblem(error)) throw new StartError(`${program}: ${message}`);
    const problem = `${program}: cannot listen on ${hostAndPort(host, ports.cluster)}: ${message}`;
    throw new StartError(problem, 1, code === "EADDRINUSE" ? "addressInUse" : "listenFailed");
  }
}
