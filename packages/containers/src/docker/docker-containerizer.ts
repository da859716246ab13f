/**
 * Runs tasks as containers of a Docker Engine. The engine keeps them over an agent's death, with their exit codes, and the log writer copies
 * their output. What the agent adds on disk is small (docker-files.ts). A signal death reads as exit code 128 + its number, as the engine tells it.
 */
import { resolve } from "node:path";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import {
  err,
  ok,
  type CheckProbe,
  type CheckResult,
  type ContainerResources,
  type ContainerSpec,
  type ContainerUsage,
  type RecoveredContainer,
  type Result,
  type SessionSpec,
} from "@mesolite/base";
import type {
  ContainerExited,
  ContainerHeldBack,
  Containerizer,
  ContainerSignal,
  LaunchOutcome,
  LaunchProgress,
} from "../port.ts";
import { ContainerNews } from "../container-news.ts";
import { hardCpuLimit } from "../isolators/cpu/cpu-isolator.ts";
import type { DiskWatch } from "../isolators/disk/disk-watch.ts";
import { within } from "../deadline.ts";
import type { TaskLogs } from "../logs/task-logs.ts";
import { addLine } from "../sandbox/add-line.ts";
import { OpenSessions } from "../sessions/open-sessions.ts";
import type { Session, SessionOutput, TerminalInput } from "../sessions/session.ts";
import type { Launching } from "../process/launching.ts";
import { ownerTag } from "../process/script-runner.ts";
import { sandboxUser } from "../process/system-user.ts";
import { updateBody } from "./create-body.ts";
import { type DockerContainer, learnFrom, newDockerContainer } from "./docker-container.ts";
import { DockerFiles } from "./docker-files.ts";
import { type DockerLaunchDependencies, launchDocker } from "./docker-launch.ts";
import { probeByExec } from "./docker-probe.ts";
import { isOver, memoryLimitationOf, signalContainer, untilEnded } from "./docker-end.ts";
import { findMissing, inspect, type KnownContainer, listMesosContainers, voidCreated } from "./docker-recovery.ts";
import { openDockerSession, openDockerTerminal } from "./docker-session.ts";
import { type StatsAnswer, usageFrom, withNested } from "./docker-usage.ts";
import { DockerWalls } from "./docker-walls.ts";
import { Engine } from "./engine.ts";
import { probeNetwork } from "./network-probe.ts";
import { ImagePuller } from "./pull.ts";
import type { DockerConfig } from "./registry-auth.ts";
import { RemoveLater } from "./remove-later.ts";
import { readHomeConfig } from "./sandbox-config.ts";

export interface DockerContainerizerOptions {
  readonly runtimeDir: string;
  readonly owner: string;
  /** `--docker_socket` */
  readonly socketPath: string;
  /** `--docker_config`, parsed; without it what `docker login` left in the home of the agent's user. */
  readonly dockerConfig?: DockerConfig;
  /** `--sandbox_directory` */
  readonly sandboxDirectory: string;
  readonly enableCfs: boolean;
  /** See `DockerSettings`. */
  readonly pidsLimit?: number | undefined;
  /** Undefined: nobody measures disk use. */
  readonly disk?: DiskWatch | undefined;
  /** `--cgroups_hierarchy` */
  readonly cgroupsHierarchy: string;
  readonly switchUser: boolean;
  /** `--docker_remove_delay` */
  readonly removeDelayMs: number;
  /** `--docker_kill_orphans` */
  readonly killOrphans: boolean;
  readonly log: (message: string) => void;
}

/** How long a failed launch waits for the removal of what it may have left. */
const removalTimeoutMs = 2000;

export class DockerContainerizer implements Containerizer {
  readonly #options: DockerContainerizerOptions;
  readonly #engine: Engine;
  readonly #files: DockerFiles;
  readonly #logs: TaskLogs;
  readonly #removeLater: RemoveLater;
  readonly #parts: DockerLaunchDependencies;
  readonly #walls: DockerWalls;
  readonly #containers = new Map<string, DockerContainer>();
  readonly #sessions = new OpenSessions();
  readonly #news = new ContainerNews();
  readonly #closing = new AbortController();
  #defaultLogDriver: string | undefined;

  /** @param launching shared with other makers; whoever started it closes it, after this */
  constructor(options: DockerContainerizerOptions, launching: Launching) {
    const tag = ownerTag(options.owner);
    const { dockerConfig } = options;
    this.#options = options;
    this.#engine = new Engine(options.socketPath);
    this.#files = new DockerFiles(options.runtimeDir, tag);
    this.#logs = launching.logs;
    this.#removeLater = new RemoveLater(this.#engine, options.removeDelayMs, options.log);
    const { disk, pidsLimit, cgroupsHierarchy: hierarchy } = options;
    this.#walls = new DockerWalls({
      engine: this.#engine,
      disk,
      hierarchy,
      pidsLimit,
      onHeldBack: (held) => this.#news.tellHeldBack(held),
      onLimit: (containerId) => void this.kill(containerId, "SIGKILL"),
    });
    this.#parts = {
      engine: this.#engine,
      socketPath: resolve(options.socketPath),
      defaultLogDriver: async () =>
        (this.#defaultLogDriver ??= (
          await this.#engine.call<{ LoggingDriver?: string }>({ method: "GET", path: "/info" })
        ).LoggingDriver),
      puller: new ImagePuller(this.#engine, () => (dockerConfig ? { config: dockerConfig } : readHomeConfig())),
      files: this.#files,
      launching,
      settings: {
        sandboxDirectory: options.sandboxDirectory,
        enableCfs: options.enableCfs,
        pidsLimit: options.pidsLimit,
        ownerTag: tag,
      },
      switchUser: options.switchUser && process.getuid?.() === 0,
    };
  }

  /** @returns the engine's version. @throws EngineError, naming --docker_socket, when none answers */
  async checkEngine(): Promise<string> {
    return (await this.#engine.call<{ Version: string }>({ method: "GET", path: "/version" })).Version;
  }

  /** @returns why --isolation can't hold for its containers; undefined: it can. @throws EngineError */
  async missingWall(): Promise<string | undefined> {
    if (this.#options.pidsLimit === undefined) return undefined;
    const { PidsLimit = true } = await this.#engine.call<{ PidsLimit?: boolean }>({ method: "GET", path: "/info" });
    return PidsLimit ? undefined : "the Docker Engine can't limit processes here: its cgroups have no pids controller";
  }

  onExit(listener: (exited: ContainerExited) => void): () => void {
    return this.#news.onExit(listener);
  }

  onHeldBack(listener: (held: ContainerHeldBack) => void): () => void {
    return this.#news.onHeldBack(listener);
  }

  async launch(
    spec: ContainerSpec,
    _attempt: number,
    progress: (step: LaunchProgress) => void = () => {},
  ): Promise<LaunchOutcome> {
    if (this.#containers.has(spec.containerId)) return failed("a container of this id exists");
    if (!/^[A-Za-z0-9][A-Za-z0-9_.-]*$/.test(spec.containerId))
      return failed(`"${spec.containerId}" can't be the name of a container`);
    const around = spec.parent === undefined ? undefined : this.#containers.get(spec.parent);
    if (spec.parent !== undefined && around?.phase !== "running")
      return failed("the container in which it was to be nested does not run");
    const container = newDockerContainer(spec, around);
    this.#containers.set(spec.containerId, container);
    const launched = await launchDocker(withRoom(spec, around), container, this.#parts, progress).catch((error: Error) => ({
      ok: false as const,
      error: error.message,
    }));
    if (!launched.ok) {
      await this.#logs.remove(spec.containerId);
      // The engine may have started it and failed to say so. One that hangs does not hold up the news.
      await Promise.race([this.#removeLater.addNow(container.name), sleep(removalTimeoutMs, undefined, { ref: false })]);
      this.#containers.delete(spec.containerId);
      this.#endEmpty(around);
      return failed(launched.error);
    }
    this.#watch(spec, container);
    return launched.value;
  }

  async kill(containerId: string, signal: ContainerSignal): Promise<void> {
    const container = this.#containers.get(containerId);
    if (!container || container.phase === "ended") return;
    container.cancel.abort();
    while (container.phase === "launching" && this.#containers.get(containerId) === container) await sleep(10);
    if (container.phase !== "running") return;
    await Promise.all(this.#nestedIn(container).map((nested) => this.kill(nested.containerId, signal)));
    if (!container.isHolder) return this.#sendSignal(container, signal);
    container.wish = signal;
    this.#endEmpty(container);
  }

  /** A holder that was asked to end does so when nothing is nested in it any more. */
  #endEmpty(holder: DockerContainer | undefined): void {
    if (holder?.wish && holder.phase === "running" && this.#nestedIn(holder).length === 0)
      void this.#sendSignal(holder, holder.wish);
  }

  /** Those that have not ended. */
  #nestedIn(container: DockerContainer): readonly DockerContainer[] {
    return [...this.#containers.values()].filter(({ around, phase }) => around === container && phase !== "ended");
  }

  async #sendSignal(container: DockerContainer, signal: ContainerSignal): Promise<void> {
    try {
      await signalContainer(this.#engine, container.engineId, signal === "SIGTERM" ? container.stopSignal : signal);
    } catch (error) {
      if (!isOver(error))
        this.#options.log(`${signal} did not reach Docker container ${container.name}: ${(error as Error).message}`);
    }
  }

  async signal(containerId: string, signal: number): Promise<Result<undefined>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    try {
      await signalContainer(this.#engine, container.engineId, String(signal));
      return ok(undefined);
    } catch (error) {
      return err(`signal ${signal} does not reach Docker container ${container.name}: ${(error as Error).message}`);
    }
  }

  async updateResources(containerId: string, resources: ContainerResources): Promise<void> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return;
    const { engineId } = container;
    try {
      const now = await inspect(this.#engine, engineId);
      if (!now) return;
      const body = updateBody(resources, now.HostConfig, this.#options.enableCfs);
      await this.#engine.call({ method: "POST", path: `/containers/${engineId}/update`, body });
      container.cpus = resources.cpus;
      container.cpuLimit = resources.cpuLimit;
      container.memMiB = resources.memMiB;
    } catch (error) {
      this.#options.log(`the limits of Docker container ${container.name} stay as they are: ${(error as Error).message}`);
    }
  }

  /** @throws EngineError when no engine answers: without it nothing can be said about any container, and an agent must not start. */
  async recover(specs: readonly ContainerSpec[]): Promise<ReadonlyMap<string, RecoveredContainer>> {
    await this.#parts.launching.runner.clearTools();
    const known = await listMesosContainers(this.#engine, this.#parts.settings.ownerTag);
    const wanted = new Set(specs.map((spec) => spec.containerId));
    const recovered = new Map<string, RecoveredContainer>();
    // A nested one is nothing without the one around it.
    for (const spec of specs.toSorted((a, b) => Number(a.parent !== undefined) - Number(b.parent !== undefined)))
      recovered.set(spec.containerId, await this.#recoverOne(spec, known.get(spec.containerId)));
    for (const one of known.values()) if (!wanted.has(one.containerId)) await this.#endOrphan(one);
    for (const id of this.#files.list()) if (!wanted.has(id)) await this.#removeFiles(id);
    return recovered;
  }

  async destroy(containerId: string): Promise<void> {
    const container = this.#containers.get(containerId);
    const nested = [...this.#containers.values()].filter(({ around }) => container && around === container);
    await Promise.all(nested.map((one) => this.destroy(one.containerId)));
    if (container && container.phase !== "ended") {
      await this.kill(containerId, "SIGKILL");
      if (container.phase !== "launching") await Promise.race([container.exited, sleep(10_000, undefined, { ref: false })]);
    }
    await this.#removeFiles(containerId);
    this.#containers.delete(containerId);
    if (container && container.phase !== "launching") await this.#removeLater.add(container.engineId, Date.now());
  }

  async usage(containerId: string): Promise<ContainerUsage | undefined> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return undefined;
    const nested = container.isHolder ? this.#nestedIn(container) : [];
    const ofNested = Promise.all(nested.map((one) => this.usage(one.containerId)));
    const query = { stream: "false", "one-shot": "true" };
    const stats = await this.#engine
      .call<StatsAnswer>({ method: "GET", path: `/containers/${container.engineId}/stats`, query })
      .catch(() => undefined);
    const { disk, enableCfs } = this.#options;
    return (
      stats && {
        timestampMs: Date.now(),
        ...hardCpuLimit(container, enableCfs),
        ...withNested(usageFrom(stats), await ofNested),
        ...disk?.usage(containerId),
      }
    );
  }

  async runProbe(containerId: string, probe: CheckProbe, timeoutMs: number): Promise<CheckResult> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return { kind: "failed", message: "the container is not running" };
    const { runner } = this.#parts.launching;
    const run = async (): Promise<CheckResult> => {
      if (probe.kind === "command") {
        const keep = ({ stream, bytes }: SessionOutput): Promise<void> => this.#logs.append(containerId, stream, bytes);
        return probeByExec(this.#engine, container.engineId, probe, timeoutMs, probe.keepsOutput ? keep : undefined);
      }
      // The description after the start may have failed.
      if (container.network === "unknown") await within(timeoutMs, (signal) => this.#learn(container, signal));
      return probeNetwork(container, probe, timeoutMs, runner);
    };
    return run().catch((error: Error) => ({ kind: "failed", message: error.message }));
  }

  /** May fail as well: the next check tries again. */
  async #learn(container: DockerContainer, signal: AbortSignal): Promise<void> {
    const answer = await inspect(this.#engine, container.name, signal).catch(() => undefined);
    if (answer) learnFrom(container, answer);
  }

  async openSession(containerId: string, spec: SessionSpec): Promise<Result<Session>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    const opening = openDockerSession(this.#engine, container.engineId, spec);
    return this.#sessions.open(containerId, opening, () => container.phase === "running");
  }

  async openTerminal(containerId: string): Promise<Result<TerminalInput>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    if (!container.isTerminal) return err("the container has no terminal to type on: it needs tty_info");
    return openDockerTerminal(this.#engine, container.engineId);
  }

  note(_containerId: string, sandboxDir: string, line: string): void {
    addLine(sandboxDir, line);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#news.close();
    await this.#sessions.close();
    this.#removeLater.close();
    this.#walls.close();
    for (const container of this.#containers.values()) if (container.phase === "launching") container.cancel.abort();
  }

  #watch(spec: ContainerSpec, container: DockerContainer): void {
    container.phase = "running";
    this.#walls.watch(spec, container);
    void this.#awaitEnd(container).catch((error: Error) =>
      this.#options.log(`Docker container ${container.name}: ${error.message}`),
    );
  }

  /** Hands a container to the log writer that an earlier release or Apache Mesos has started. */
  async #adoptOutput(spec: ContainerSpec, { engineId, isTerminal, isHolder }: DockerContainer): Promise<void> {
    const { containerId, sandboxDir } = spec;
    if (isHolder || this.#logs.has(containerId)) return;
    try {
      const user = await sandboxUser(spec.user, this.#parts.switchUser);
      // The earlier agent did not validate the task's variables. If they are invalid, the agent's settings apply.
      const rotation = [spec, { ...spec, environment: {} }].map((one) => this.#logs.rotationOf(one)).find((one) => one.ok);
      const copied = this.#files.copiedByEarlierRelease(containerId, sandboxDir);
      const source = { socketPath: this.#parts.socketPath, container: engineId, isTerminal, isAdopted: true, copied };
      await this.#logs.add(spec, user.ok ? user.value : undefined, rotation?.value.value ?? null, source);
      void this.#logs.open(containerId);
    } catch (error) {
      this.#options.log(`cannot copy the output of container ${containerId} into its sandbox: ${(error as Error).message}`);
    }
  }

  async #removeFiles(containerId: string): Promise<void> {
    await this.#logs.remove(containerId);
    this.#files.remove(containerId);
  }

  async #awaitEnd(container: DockerContainer): Promise<void> {
    await setImmediate(); // The launch's promise is told first.
    const answer = await untilEnded(this.#engine, container.engineId, this.#closing.signal);
    if (answer === "closing") return;
    container.phase = "ended"; // From here on nothing more is nested in it.
    await Promise.all(
      this.#nestedIn(container).map(async (nested) => {
        await this.kill(nested.containerId, "SIGKILL");
        // A launch that failed has no exit.
        if (this.#containers.get(nested.containerId) === nested) await nested.exited;
      }),
    );
    const { containerId } = container;
    await this.#logs.flush(containerId);
    await this.#sessions.close(containerId);
    const exit = answer ? ({ kind: "exited", code: answer.State.ExitCode } as const) : ({ kind: "unknown" } as const);
    const limitation = this.#walls.leave(containerId) ?? (answer && memoryLimitationOf(answer));
    this.#news.tellExit({ containerId, exit, ...(limitation && { limitation }) });
    container.reportExit();
    this.#endEmpty(container.around);
  }

  async #recoverOne(spec: ContainerSpec, known: KnownContainer | undefined): Promise<RecoveredContainer> {
    if (!known) return { kind: findMissing(spec, this.#files) };
    const around = spec.parent === undefined ? undefined : this.#containers.get(spec.parent);
    const container = newDockerContainer(spec, around, known.name);
    const { answer } = known;
    learnFrom(container, answer);
    this.#files.create(spec.containerId);
    if (answer.State.Running || answer.State.Status === "restarting") {
      await this.#adoptOutput(spec, container);
      this.#containers.set(spec.containerId, container);
      this.#watch(spec, container);
      return { kind: "running", ...(answer.State.Pid > 0 && { pid: answer.State.Pid }) };
    }
    if (answer.State.Status === "created" && (await voidCreated(this.#engine, known))) return { kind: "neverStarted" };
    return this.#recoverEnded(spec, container);
  }

  async #recoverEnded(spec: ContainerSpec, container: DockerContainer): Promise<RecoveredContainer> {
    const answer = await inspect(this.#engine, container.name);
    if (!answer) return { kind: "gone" };
    await this.#adoptOutput(spec, container);
    this.#containers.set(spec.containerId, container);
    if (answer.State.Running) {
      this.#watch(spec, container);
      return { kind: "running", pid: answer.State.Pid };
    }
    container.phase = "ended";
    await this.#logs.flush(spec.containerId);
    const limitation = memoryLimitationOf(answer);
    return { kind: "exited", exit: { kind: "exited", code: answer.State.ExitCode }, ...(limitation && { limitation }) };
  }

  async #endOrphan({ containerId, name, answer }: KnownContainer): Promise<void> {
    if (answer.State.Running) {
      if (!this.#options.killOrphans) return;
      this.#options.log(`Docker container ${name} is unknown to this agent; killing it (--docker_kill_orphans)`);
      await signalContainer(this.#engine, name, "SIGKILL").catch(() => undefined);
    }
    await this.#removeFiles(containerId);
    const endedMs = answer.State.Running ? Date.now() : Date.parse(answer.State.FinishedAt);
    await this.#removeLater.add(name, Number.isFinite(endedMs) && endedMs > 0 ? endedMs : Date.now());
  }
}

/** A nested container without a share of its own may take all that the one around it has. */
function withRoom(spec: ContainerSpec, around: DockerContainer | undefined): ContainerSpec {
  if (!around) return spec;
  return { ...spec, cpus: spec.cpus || around.cpus, memMiB: spec.memMiB || around.memMiB };
}

function failed(message: string): LaunchOutcome {
  return { kind: "failed", message, reason: "REASON_CONTAINER_LAUNCH_FAILED" };
}
