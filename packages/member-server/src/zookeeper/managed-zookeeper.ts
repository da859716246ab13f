import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { errorMessage, programBeside } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import {
  encodeEmptySnapshot,
  type EnsembleConfig,
  type EnsembleServer,
  isZooKeeperError,
  type ServerAddress,
  ZooKeeper,
} from "@mesolite/zookeeper";
import type { ProcessSpec } from "../components/process-spec.ts";
import { nodePath } from "../components/stable-path.ts";
import { trusting } from "../machine/cluster-transport.ts";
import { trustedCas } from "../machine/key-generations.ts";
import type { Layout } from "../machine/layout.ts";
import type { ClusterKeys, MachineConfig } from "../machine/machine-config.ts";
import { counterOf, noDataLoss } from "./damage/plan-repair.ts";
import { ServerData } from "./damage/server-data.ts";
import {
  firstZxidOf,
  freshEpoch,
  joiningConfig,
  type Master,
  type Membership,
  nextServers,
  serversOf,
  votersOf,
} from "./ensemble-plan.ts";
import { findZooKeeper, type ZooKeeperInstallation, withOwnJars } from "./find-zookeeper.ts";
import { rootAcl, superuserLogins } from "./logins.ts";
import { ensureCertificates } from "./server-certificates.ts";
import { ServerFiles, type Settings, timeSuffix } from "./server-files.ts";
import { isServing, readServerState, type ServerMode, type ServerState } from "./server-mode.ts";
import { ServerSession } from "./server-session.ts";
import { serverProcess, serverSettings } from "./server-settings.ts";
import { parseZooKeeperFlags, type ZooKeeperFlags } from "./zookeeper-flags.ts";
import { settledSignature } from "@mesolite/service";

export interface ManagedZooKeeperOptions {
  readonly layout: Layout;
  readonly config: Pick<MachineConfig, "name" | "ip" | "ports" | "zookeeperId" | "flags">;
  readonly keys: ClusterKeys;
  readonly log: Log;
}

export interface ZooKeeperStatus {
  /** "observer" is a server that has the data but no vote. "down" includes a running server without a quorum. */
  readonly state: Exclude<ServerMode, "stopped">;
  /** The IDs of the voting servers, as far as this server knows. Empty if it has never reached the ensemble. */
  readonly voters: readonly number[];
}

const requestTimeoutMs = 5000;
/** One removal and one promotion, and retries after concurrent changes by other servers. */
const maxReconfigsPerCall = 5;
const progressIntervalMs = 1000;
/** Slightly more than the interval of the health monitor, whose responses `observe` receives. */
export const maxStateAgeMs = 4_500;
const warmUpSessions = 30;
/** A former leader starts after this time, so that it does not disturb the election and the clients that reconnect. */
const electionMs = 4_000;
const checkProgram = fileURLToPath(programBeside(import.meta.url, "check-zookeeper-program"));

/** Configures the ZooKeeper server of a master machine, and keeps the ensemble's voters in line with the cluster's masters. */
export class ManagedZooKeeper {
  readonly data: ServerData;
  /** The health monitor opens it. With this timeout, its probes replace the session's pings. */
  readonly session = new ServerSession(() => this.#connect([clientAddressOf(this.#options.config)], [], 30_000));
  /** Called when a request finds the server in another mode than the previous one did. */
  onModeChange = (): void => {};
  readonly #options: ManagedZooKeeperOptions;
  readonly #files: ServerFiles;
  readonly #own: EnsembleServer;
  readonly #flags: ZooKeeperFlags;
  readonly #secureContext = trusting(() => trustedCas(this.#options.keys));
  #lastMode: ServerState & { readonly atMs: number } = { mode: "stopped", atMs: -Infinity };
  #settings: Settings;
  #installation: ZooKeeperInstallation | undefined;
  #lastProblem: string | undefined;
  #progressAtMs = -Infinity;
  #hasProgress = false;
  /** The last recorded transaction, and the signature of the database before it was requested. */
  #recorded: { readonly zxid: bigint; readonly signature: string | undefined } | undefined;

  /** @throws if the machine has no server ID, or if its ZooKeeper flags or its directory are invalid */
  constructor(options: ManagedZooKeeperOptions) {
    const { layout, config, keys } = options;
    const [own] = serversOf(config);
    if (!own) throw new Error(`The machine ${config.name} has no ZooKeeper server ID`);
    const flags = parseZooKeeperFlags(config.flags.zookeeper ?? []);
    if (!flags.ok) throw new Error(flags.error);
    const dir = resolve(layout.workDir("zookeeper"));
    // ZooKeeper does not escape these characters when it rewrites zoo.cfg, and a colon separates the entries of a class path.
    if (/[^ -~]|[\\:]/.test(dir)) {
      throw new Error(
        `ZooKeeper cannot use the directory ${dir}. Choose a --dir with only ASCII characters, and without \\ or :`,
      );
    }
    this.#options = options;
    this.#own = own;
    this.#flags = flags.value;
    this.#files = new ServerFiles(dir);
    this.data = new ServerData(layout, own.id);
    this.#settings = serverSettings(this.#files, config, keys, flags.value);
  }

  /**
   * Writes the server's files if they are missing or outdated. Call this regularly, also while the server is running: the result
   * changes only if the server must restart.
   * @throws if ZooKeeper is not installed, or if the data is lost and no other master can supply it
   */
  async prepare(masters: readonly Master[], keys = this.#options.keys): Promise<ProcessSpec> {
    const { layout, config } = this.#options;
    const files = this.#files;
    this.#settings = serverSettings(files, config, keys, this.#flags);
    if (!this.#installation || !existsSync(this.#installation.java)) {
      const found = await findZooKeeper(layout.dir);
      this.#installation = found && (await withOwnJars(layout.dir, found));
    }
    if (!this.#installation) {
      throw new Error("ZooKeeper or Java is not installed. Run `mesolite init` or `mesolite join` again to install them");
    }
    await files.create(this.#own.id);
    await ensureCertificates(files, config, keys);
    const hasData = await files.hasData();
    if (!hasData && existsSync(layout.seed)) await this.#createEnsemble(await this.#freshEpoch());
    else await this.#refreshConfig(masters, hasData);
    const check = { command: nodePath(), args: [checkProgram, resolve(layout.dir), String(this.#own.id)] };
    const ports = Object.entries(config.ports).flatMap(([name, port]) => (name.startsWith("zookeeper") ? [port] : []));
    const bindsLowPorts = [...ports, this.#flags.plainPort].some((port) => port !== undefined && port < 1024);
    return { ...serverProcess(this.#installation, files, this.#flags, await files.revision()), check, bindsLowPorts };
  }

  /**
   * Stops a leading server so that the election is as short as possible. All clients reconnect after it, and the leading master and
   * Marathon step down if that takes more than 3 s. Does nothing unless the other servers have a quorum by themselves.
   */
  async handOver(masters: readonly Master[], stop: () => Promise<void>): Promise<void> {
    if ((await this.#mode()) !== "leader") return;
    const others = masters.filter(({ zookeeperId }) => zookeeperId !== this.#own.id).map(clientAddressOf);
    const warm = await Promise.allSettled(others.map((server) => this.#warmUp(server)));
    if (warm.filter(({ status }) => status === "fulfilled").length <= masters.length / 2) return;
    await stop();
    await sleep(electionMs);
  }

  /** A JVM that has just started needs many times as long for its first handshakes and requests. */
  async #warmUp(server: ServerAddress): Promise<void> {
    for (let count = 0; count < warmUpSessions; count++) {
      const client = this.#connect([server], superuserLogins(this.#options.keys));
      await client.getChildren("/").finally(() => void client.close());
    }
  }

  /** Records the server's last transaction, which the check before its next start must find in its files. Call this regularly. */
  async recordProgress(): Promise<void> {
    if (performance.now() - this.#progressAtMs < progressIntervalMs) return;
    const signature = await this.#files.databaseSignature();
    const { zxid, atMs } = this.#lastMode;
    const isUnchanged = signature !== undefined && isDeepStrictEqual(this.#recorded, { zxid, signature });
    if (!isUnchanged || performance.now() - atMs >= maxStateAgeMs) await this.#recordProgressNow(signature);
  }

  /** Changes when a file of the server is created, removed or replaced. */
  signature(): string | undefined {
    const { dir, dataDir, database, configFile } = this.#files;
    return settledSignature([dir, dataDir, database, configFile]);
  }

  /** Takes note of a response of the server. */
  observe(state: ServerState): void {
    const hasChanged = state.mode !== this.#lastMode.mode;
    this.#lastMode = { ...state, atMs: performance.now() };
    if (hasChanged) this.onModeChange();
  }

  async #recordProgressNow(signature?: string): Promise<void> {
    this.#progressAtMs = performance.now();
    const { log } = this.#options;
    const { zxid } = await this.#readState();
    if (zxid === undefined) return;
    // On a full disk, the previous record stays valid.
    await this.data.recordCommitted(zxid).then(
      () => (this.#recorded = { zxid, signature }),
      (error: Error) => log.debug(error.message),
    );
    this.#hasProgress ||= counterOf(zxid) > 0;
  }

  /**
   * Removes the servers of removed machines, and makes this server a voter once its machine is a member. Failures are logged, and
   * the next call retries.
   * @param readMembership returns the current state from ZooKeeper, after a `sync`. With an older copy, a removed server could
   * add itself again.
   * @returns whether nothing is left for this server to change
   */
  async reconcile(readMembership: () => Promise<Membership>): Promise<boolean> {
    try {
      const known = await this.#files.readEnsemble();
      if (!known || known.version === 0n) return false;
      const isSettled = !nextServers(known, await readMembership(), this.#own.id) || (await this.#reconfigure(readMembership));
      this.#lastProblem = undefined;
      // The machine becomes ready next. From then on, the loss of the log that this start has created must be detected.
      if (isSettled && !this.#hasProgress) await this.#recordProgressNow();
      return isSettled;
    } catch (error) {
      const problem = errorMessage(error);
      if (problem !== this.#lastProblem) this.#options.log.warn(`Cannot update the ZooKeeper ensemble yet; retrying: ${problem}`);
      this.#lastProblem = problem;
      return false;
    }
  }

  /** @param maxAgeMs a server that was serving this recently is not contacted again */
  async status(maxAgeMs = 0): Promise<ZooKeeperStatus> {
    const last = this.#lastMode;
    const mode = isServing(last.mode) && performance.now() - last.atMs < maxAgeMs ? last.mode : await this.#mode();
    const known = await this.#files.readEnsemble();
    const voters = known && known.version > 0n ? votersOf(known) : [];
    if (mode === "stopped") return { state: "down", voters };
    return { state: mode === "follower" && !voters.includes(this.#own.id) ? "observer" : mode, voters };
  }

  /**
   * Makes this server the only voter, with the data that it has. The server must be stopped.
   * @param options `acceptsLoss`: also let a server start that has lost data
   * @returns the directory with a copy of the server's previous files
   */
  async recover({ acceptsLoss = false } = {}): Promise<string> {
    const files = this.#files;
    await files.create(this.#own.id);
    if (!acceptsLoss && !(await files.hasData())) {
      const remedy = "Recover on another master, or rebuild the cluster with `mesolite init --restore FILE`";
      throw new Error(`ZooKeeper has no data in ${files.dataDir}. ${remedy}`);
    }
    const copy = await files.copy(`before-recovery-${timeSuffix()}`);
    const epoch = await this.#freshEpoch();
    await files.writeEpoch(epoch);
    await this.#replaceEnsemble({ servers: [this.#own], version: firstZxidOf(epoch) });
    // This comes last, so that the incomplete data can never take part in an election of the previous ensemble.
    if (acceptsLoss) await this.data.acceptLoss();
    if (!(await files.hasData())) await this.#createEnsemble(epoch);
    this.#options.log.warn(`This ZooKeeper server is now the only voter. Its previous files are in ${copy}`);
    return copy;
  }

  async #freshEpoch(): Promise<number> {
    return freshEpoch(Date.now(), await this.data.lastEpoch());
  }

  /** The snapshot comes last, so that an interrupted call can be repeated. */
  async #createEnsemble(epoch: number): Promise<void> {
    const origin = { zxid: firstZxidOf(epoch), snapshot: encodeEmptySnapshot(rootAcl(this.#options.keys)) };
    await this.#replaceEnsemble({ servers: [this.#own], version: firstZxidOf(epoch) });
    await this.#files.writeEpoch(epoch);
    await this.data.resetHistory(origin);
    await this.#files.writeSnapshot(origin.zxid, origin.snapshot);
    this.#options.log.info("Created a new ZooKeeper ensemble");
  }

  async #refreshConfig(masters: readonly Master[], hasData: boolean): Promise<void> {
    const stored = await this.#files.readEnsemble();
    const joining = joiningConfig(this.#own, masters);
    if (!joining && !(hasData && stored)) {
      // A running server still has the data in its memory.
      if (!hasData && (await this.#mode()) === "stopped") await this.data.recordLoss({ reason: noDataLoss });
      const problem = hasData
        ? `The configuration of ZooKeeper in ${this.#files.dir} is missing, and no other master can supply it`
        : `The data of ZooKeeper in ${this.#files.dataDir} is missing, and no other master can supply it`;
      const remedy = hasData ? "Run `mesolite cluster recover`" : "Rebuild the cluster with `mesolite init --restore FILE`";
      throw new Error(`${problem}. ${remedy}`);
    }
    const wanted = stored && stored.version > 0n ? await this.#newerEnsemble(stored, masters) : joining;
    // A server does not start with a configuration that lacks it. It stores such a configuration as long as it has no vote.
    const startable = (config: EnsembleConfig) =>
      config.servers.some(({ id }) => id === this.#own.id) ? config : (joining ?? config);
    if (wanted && !isDeepStrictEqual(wanted, stored)) return this.#replaceEnsemble(startable(wanted));
    if (!stored) return;
    if (startable(stored) !== stored && (await this.#mode()) === "stopped") return this.#replaceEnsemble(startable(stored));

    const { dynamicConfigFile: _, ...settings } = await this.#files.readSettings();
    const expected = Object.fromEntries(Object.entries(this.#settings).map(([key, value]) => [key, String(value)]));
    if (!isDeepStrictEqual(settings, expected)) await this.#files.writeConfig(this.#settings, startable(stored));
  }

  /**
   * A server contacts only the voters in its own configuration. If they were replaced while it was offline, it never finds the
   * leader. This method then gets the current configuration from the masters that the server does not know.
   */
  async #newerEnsemble(stored: EnsembleConfig, masters: readonly Master[]): Promise<EnsembleConfig | undefined> {
    const known = [this.#own.id, ...votersOf(stored)];
    const unknown = masters.filter(({ zookeeperId: id, state }) => state === "member" && id !== undefined && !known.includes(id));
    if (unknown.length === 0 || isServing(await this.#mode())) return undefined;
    const client = this.#connect(unknown.map(clientAddressOf));
    const current = await client.getConfig().catch(() => undefined);
    await client.close();
    // The running server may have received the configuration in the meantime.
    const { version } = (await this.#files.readEnsemble()) ?? stored;
    if (!current || current.version <= version) return undefined;
    this.#options.log.info(`The ZooKeeper ensemble has changed; its voters are now ${votersOf(current).join(", ")}`);
    return current;
  }

  async #replaceEnsemble(ensemble: EnsembleConfig): Promise<void> {
    await this.#files.discardProposal();
    await this.#files.writeConfig(this.#settings, ensemble);
  }

  /** Uses only the local server, which accepts a session only after it has copied the leader's data. */
  async #reconfigure(readMembership: () => Promise<Membership>): Promise<boolean> {
    if (!isServing(await this.#mode())) return false;
    const client = this.#connect([clientAddressOf(this.#options.config)], superuserLogins(this.#options.keys));
    try {
      for (let attempt = 0; attempt < maxReconfigsPerCall; attempt++) {
        await client.sync();
        // The configuration is read first. If another server acts on a newer state, the version no longer matches.
        const current = await client.getConfig();
        const servers = nextServers(current, await readMembership(), this.#own.id);
        if (!servers) return true;
        try {
          const changed = await client.reconfig(servers, current.version);
          this.#options.log.info(`The voters of the ZooKeeper ensemble are now ${votersOf(changed).join(", ")}`);
        } catch (error) {
          if (!isZooKeeperError(error, "BadVersion", "ReconfigInProgress", "OutcomeUnknown")) throw error;
        }
      }
      return false;
    } finally {
      await client.close();
    }
  }

  async #mode(): Promise<ServerMode> {
    return (await this.#readState()).mode;
  }

  async #readState(): Promise<ServerState> {
    const state =
      (await this.session.read()) ?? (await readServerState(clientAddressOf(this.#options.config), this.#secureContext()));
    this.observe(state);
    return state;
  }

  #connect(servers: readonly ServerAddress[], logins: readonly string[] = [], sessionTimeoutMs?: number): ZooKeeper {
    const ca = trustedCas(this.#options.keys);
    return new ZooKeeper(
      { servers, path: "/", credentials: undefined },
      { tls: () => ({ ca }), digests: () => logins, requestTimeoutMs, sessionTimeoutMs },
    );
  }
}

function clientAddressOf({ ip, ports }: Pick<Master, "ip" | "ports">): ServerAddress {
  return { host: ip, port: ports.zookeeper };
}
