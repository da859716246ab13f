import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import type { ClusterWarning, ComponentName, ComponentStatus, MachineReport } from "@mesolite/api";
import { parseJsonText, spanText } from "@mesolite/base";
import { daemons } from "@mesolite/base/daemons";
import { type EngineInfo, imageDirectories } from "@mesolite/containers/image-directories";
import { KernelChanges } from "@mesolite/host-network";
import { ConnectionPool } from "@mesolite/net";
import { dockerSocketOf, operatorFlag } from "../components/operator-flags.ts";
import { stopOrder } from "../components/runner.ts";
import { trusting } from "../machine/cluster-transport.ts";
import type { Identity } from "../machine/identity.ts";
import { listenersOf } from "../components/ports.ts";
import type { Loops } from "../loops.ts";
import type { ManagedZooKeeper } from "../zookeeper/managed-zookeeper.ts";
import { parseServerState } from "../zookeeper/server-mode.ts";
import { DaemonHistory } from "./daemon-history.ts";
import { daemonProblem } from "./daemon-problem.ts";
import { diskWarnings } from "./disk-warnings.ts";
import { probe, type ProbeResult, type ProbeTarget } from "./probe.ts";
import { failedPartWarnings } from "./failed-parts.ts";

const intervalMs = 4_000;
const maxConnectionAgeMs = 60_000;
const retryIntervalMs = 1_000;
/** The time for which a report waits for fresh results. A hung daemon or disk must not make the machine look missing. */
const refreshTimeoutMs = 1_000;

const health = { method: "GET", path: "/health" };
/** The request that tests each daemon, and the flag of its port. None needs credentials, and a standby forwards none. */
const probes: Readonly<Record<ComponentName, Pick<ProbeTarget, "send"> & { readonly flag: string; readonly hasTls?: true }>> = {
  zookeeper: { flag: "port", send: "srvr", hasTls: true },
  master: { flag: "port", send: health, hasTls: true },
  marathon: { flag: "https_port", send: { method: "OPTIONS", path: "/ping?https_port" }, hasTls: true },
  agent: { flag: "port", send: health, hasTls: true },
  dns: { flag: "http_port", send: health },
  proxy: { flag: "admin_port", send: health },
};

type Machine = Pick<Identity, "layout" | "config" | "access">;

/** Checks that the daemons, the Docker Engine and the disks of this machine work. It only reports, and restarts nothing. */
export class HealthMonitor {
  readonly #zookeeper: ManagedZooKeeper | undefined;
  readonly #connections = new Map<ComponentName | "docker", KeptConnection>();
  readonly #machine: Machine;
  readonly #components: () => readonly ComponentStatus[];
  readonly #loops: Loops;
  readonly #secureContext;
  readonly #histories = new Map<ComponentName, DaemonHistory>();
  readonly #inProgress = new Map<string, Promise<void>>();
  readonly #docker = new DaemonHistory(performance.now());
  #dockerDirectories: readonly string[] = [];
  #diskWarnings: readonly ClusterWarning[] = [];
  #partWarnings: readonly ClusterWarning[] = [];

  /** @param components returns the supervisor's view of the daemons */
  constructor(machine: Machine, components: () => readonly ComponentStatus[], loops: Loops, zookeeper?: ManagedZooKeeper) {
    this.#zookeeper = zookeeper;
    this.#machine = machine;
    this.#components = components;
    this.#secureContext = trusting(() => machine.access.ca);
    this.#loops = loops;
    const pauseMs = (history: DaemonHistory | undefined): number => (history?.isResponding ? intervalMs : retryIntervalMs);
    const { role } = machine.config;
    for (const name of stopOrder.filter((one) => role === "master" || (one !== "zookeeper" && daemons[one].runsOn === "all")))
      this.#loops.start(
        `check ${name}`,
        () => pauseMs(this.#histories.get(name)),
        () => this.#checkDaemon(name),
      );
    this.#loops.start(
      "check the Docker Engine",
      () => (this.#dockerSocket === undefined ? intervalMs : pauseMs(this.#docker)),
      () => this.#checkDocker(),
    );
  }

  async report(): Promise<Pick<MachineReport, "components" | "warnings">> {
    // A daemon that has just started, or has just been repaired, is reported as working without a delay.
    const doubtful = this.#components().filter((component) => !this.#historyOf(component).isResponding);
    const checks = [...doubtful.map(({ name }) => this.#checkDaemon(name)), this.#checkDisks(), this.#checkParts()];
    if (!this.#docker.isResponding) checks.push(this.#checkDocker());
    await Promise.race([Promise.allSettled(checks), sleep(refreshTimeoutMs, undefined, { ref: false })]);
    const awaitsDocker = this.#dockerSocket !== undefined && this.#docker.verdict(performance.now()).kind === "starting";
    const components = this.#components().map((component) => {
      const history = this.#historyOf(component);
      const verdict = history.verdict(performance.now());
      return {
        ...component,
        isStarting: verdict.kind === "starting" || (component.name === "agent" && awaitsDocker),
        uptimeMs: Math.round(performance.now() - history.startedMs),
        problem: daemonProblem(this.#machine, component, verdict, this.#addressOf(component.name)?.port),
      };
    });
    return {
      components,
      warnings: [...this.#diskWarnings, ...this.#dockerWarnings(), ...this.#partWarnings, ...this.#checkpointWarnings()],
    };
  }

  /** Probes a daemon now. */
  async responds(name: ComponentName): Promise<boolean> {
    await this.#checkDaemon(name);
    return this.#histories.get(name)?.isResponding ?? false;
  }

  /** Discards the history of a daemon that was restarted on purpose. */
  forget(name: ComponentName): void {
    this.#histories.delete(name);
  }

  /** Call it after the loops have stopped. */
  close(): void {
    for (const { pool } of this.#connections.values()) pool.destroy();
  }

  /** Undefined if the agent does not use Docker. */
  get #dockerSocket(): string | undefined {
    const { flags, hasDocker } = this.#machine.config;
    if (!(operatorFlag(flags, "agent", "containerizers")?.includes("docker") ?? hasDocker)) return undefined;
    return dockerSocketOf(flags);
  }

  #historyOf({ name, restarts }: ComponentStatus): DaemonHistory {
    const history = this.#histories.get(name) ?? new DaemonHistory(performance.now());
    this.#histories.set(name, history);
    history.countRestarts(restarts, performance.now());
    return history;
  }

  /** @returns undefined if the operating system chooses the port */
  #addressOf(name: ComponentName): { readonly host: string; readonly port: number } | undefined {
    const listener = listenersOf({ ...this.#machine.config, runsZooKeeper: true }).find(
      ({ flag }) => flag === `--${name}.${probes[name].flag}`,
    );
    return listener && { host: listener.ip === "0.0.0.0" ? "127.0.0.1" : listener.ip, port: listener.port };
  }

  #checkDaemon(name: ComponentName): Promise<void> {
    return this.#shared(name, async () => {
      const component = this.#components().find((one) => one.name === name);
      if (!component) return void this.#histories.delete(name);
      const [history, address, { send, hasTls }] = [this.#historyOf(component), this.#addressOf(name), probes[name]];
      if (address) await this.#probe(name, history, { address, send, secureContext: hasTls && this.#secureContext() });
      else history.responded(undefined, performance.now());
    });
  }

  #checkDocker(): Promise<void> {
    return this.#shared("docker", async () => {
      if (this.#dockerSocket === undefined) return;
      // /info starts several programs, so it is requested only once for each start of the engine.
      const path = this.#docker.isResponding ? "/_ping" : "/info";
      const info: Partial<EngineInfo> = await this.#probe("docker", this.#docker, {
        address: { path: this.#dockerSocket },
        send: { method: "GET", path },
      });
      const { DockerRootDir } = info;
      if (typeof DockerRootDir === "string")
        this.#dockerDirectories = [DockerRootDir, ...(await imageDirectories({ ...info, DockerRootDir }))];
    });
  }

  #checkDisks(): Promise<void> {
    return this.#shared("disks", async () => {
      const { layout } = this.#machine;
      const workDirs = stopOrder.map((name) => this.#workDirOf(name));
      this.#diskWarnings = await diskWarnings([
        layout.dir,
        ...workDirs,
        `${this.#workDirOf("agent")}/volumes`,
        layout.logs,
        layout.backups,
        ...this.#dockerDirectories,
      ]);
    });
  }

  #checkParts(): Promise<void> {
    return this.#shared("parts", async () => {
      const running = this.#components().filter(({ isRunning }) => isRunning);
      const warnings = await Promise.all(running.map(({ name }) => failedPartWarnings(name, this.#workDirOf(name))));
      this.#partWarnings = warnings.flat();
    });
  }

  #workDirOf(name: ComponentName): string {
    const { layout, config } = this.#machine;
    return operatorFlag(config.flags, name, "work_dir") ?? layout.workDir(name);
  }

  /** Records the result of a probe, and returns the fields of its response. */
  async #probe(
    name: ComponentName | "docker",
    history: DaemonHistory,
    target: ProbeTarget,
  ): Promise<Readonly<Record<string, unknown>>> {
    const sentMs = performance.now();
    const connection = this.#connections.get(name) ?? new KeptConnection();
    this.#connections.set(name, connection);
    const isKept = connection.keepUnlessDue(history.isResponding, target.secureContext);
    const known = isKept && name === "zookeeper" ? await this.#zookeeper?.session.read() : undefined;
    const result: ProbeResult = known
      ? { kind: "responded", body: "" }
      : await probe({ ...target, pool: connection.pool }, this.#loops.signal, history.verdict(sentMs).kind === "unresponsive");
    if (result.kind !== "responded") {
      history.failed(result, sentMs, performance.now());
      return {};
    }
    if (name === "zookeeper") {
      connection.expiresAtMs ??= result.expiresAtMs;
      const state = known ?? parseServerState(result.body);
      this.#zookeeper?.session.follow(state.mode);
      this.#zookeeper?.observe(state);
    }
    const parsed = result.body.startsWith("{") ? parseJsonText(result.body) : undefined;
    const fields = parsed?.ok ? (parsed.value as Record<string, unknown>) : {};
    history.responded(lostSourceOf(fields), performance.now());
    return fields;
  }

  /** Runs a check unless it is in progress, so that requests cannot pile up on a hung daemon or disk. */
  #shared(key: string, check: () => Promise<void>): Promise<void> {
    const running = this.#inProgress.get(key) ?? check().finally(() => this.#inProgress.delete(key));
    this.#inProgress.set(key, running);
    return running;
  }

  #dockerWarnings(): ClusterWarning[] {
    const verdict = this.#docker.verdict(performance.now());
    if (this.#dockerSocket === undefined || verdict.kind !== "unresponsive") return [];
    const problem = `The Docker Engine at ${this.#dockerSocket} has not responded for ${spanText(verdict.forMs)}, so no image can be started`;
    const repair = `Check \`journalctl -u docker\`, and run \`sudo systemctl ${verdict.failure.kind === "closed" ? "start" : "restart"} docker\`, which keeps all volumes`;
    return [{ code: "dockerFailing", part: "docker", text: `${problem}. ${repair}` }];
  }

  #checkpointWarnings(): ClusterWarning[] {
    const directory = join(this.#machine.layout.workDir("agent"), "damaged-checkpoints");
    const text = `The agent has repaired a damaged checkpoint. Its volumes were kept, and its tasks were restarted. Check the disk, and then delete ${directory}`;
    return existsSync(directory) ? [{ code: "checkpointRepaired", text }] : [];
  }
}

/** Only a new connection shows whether a daemon still accepts clients, and has a valid certificate. */
class KeptConnection {
  pool = new ConnectionPool();
  readonly #firewall = new KernelChanges("iptables");
  #openedMs = -Infinity;
  #trusted: ProbeTarget["secureContext"];
  expiresAtMs: number | undefined;

  /** Closes the connection after a failure, a change of the firewall or the CA, the end of its certificate, or a minute. @returns whether it stays */
  keepUnlessDue(hasWorked: boolean, trusted: ProbeTarget["secureContext"]): boolean {
    const [socket] = Object.values(this.pool.freeSockets).flat();
    if (socket instanceof TLSSocket) this.expiresAtMs ??= Date.parse(socket.getPeerCertificate().valid_to);
    const isValid = trusted === this.#trusted && Date.now() < (this.expiresAtMs ?? Infinity);
    if (!this.#firewall.take() && hasWorked && isValid && performance.now() - this.#openedMs < maxConnectionAgeMs) return true;
    [this.#trusted, this.expiresAtMs] = [trusted, undefined];
    this.pool.destroy();
    [this.pool, this.#openedMs] = [new ConnectionPool(), performance.now()];
    return false;
  }
}

/** Reads the /health response of the DNS server or the proxy. */
function lostSourceOf({ master, marathon, marathonConnected }: Readonly<Record<string, unknown>>): string | undefined {
  const isLost = (state: unknown): boolean => state === "stale" || state === "waiting";
  if (marathonConnected === false || isLost(marathon)) return "Marathon";
  return isLost(master) ? "the master" : undefined;
}
