/**
 * Runs tasks as Docker containers. The engine keeps the containers and their exit codes across agent restarts, and the log writer
 * copies their output. The agent stores little state of its own (docker-files.ts). The engine reports death by signal as exit
 * code 128 + the signal number, and that code is passed on unchanged.
 */
import { setMaxListeners } from "node:events";
import { resolve } from "node:path";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import {
  type CheckProbe,
  type CheckResult,
  type ContainerResources,
  type ContainerSpec,
  type ContainerUsage,
  err,
  errorMessage,
  type ImageQuery,
  type ImageReport,
  ok,
  type PullTransfer,
  type RecoveredContainer,
  type Result,
  type SessionSpec,
} from "@mesolite/base";
import type {
  ContainerExited,
  Containerizer,
  ContainerSignal,
  ContainerThrottled,
  EngineStorage,
  LaunchOutcome,
  LaunchProgress,
  LayerData,
} from "../containerizer.ts";
import type { ContainerEntry } from "../container-entry.ts";
import { dockerEntry } from "./docker-entry.ts";
import { ContainerEvents } from "../container-events.ts";
import { within } from "../deadline.ts";
import type { ImageSource } from "../fetcher/artifact-source.ts";
import { type Isolator, measureUsage, updateLimits } from "../isolators/isolator.ts";
import type { TaskLogs } from "../logs/task-logs.ts";
import { addLine } from "../sandbox/add-line.ts";
import { OpenSessions } from "../sessions/open-sessions.ts";
import type { Session, SessionOutput, TerminalInput } from "../sessions/session.ts";
import type { Launching } from "../launching.ts";
import { ownerTag } from "../process/script-runner.ts";
import { runAfterStart, startCommandsOf } from "./after-start.ts";
import { updateBody } from "./apply-plan.ts";
import { type AttachmentOptions, Attachments } from "./cluster-network/attachments.ts";
import { type DockerContainer, updateFromInspect, newDockerContainer } from "./docker-container.ts";
import { DockerFiles } from "./docker-files.ts";
import { DockerIsolation } from "./docker-isolation.ts";
import { type DockerLaunchDependencies, launchDocker } from "./docker-launch.ts";
import { probeByExec } from "./docker-probe.ts";
import { exitOf, isGoneOrExited, memoryLimitationOf, signalContainer, waitForExit } from "./docker-exit.ts";
import { inspect } from "./docker-recovery.ts";
import { openDockerSession, openDockerTerminal } from "./docker-session.ts";
import { type StatsResponse, usageFrom, withNested } from "./docker-usage.ts";
import { Engine } from "./engine.ts";
import { ensureImage } from "./ensure-image.ts";
import { ImageGc, type ImageGcOptions } from "./image-gc.ts";
import { ImageInspector } from "./image-inspector.ts";
import { ImageLoader } from "./image-loader.ts";
import { parseImageName } from "./image-name.ts";
import { KeptLayers } from "./kept-layers.ts";
import { probeNetwork } from "./network-probe.ts";
import { ImagePuller } from "./pull.ts";
import { recoverContainers } from "./recover-containers.ts";
import type { DockerConfig } from "./registry-auth.ts";
import { engineStorage } from "./engine-storage.ts";
import { RemoveLater } from "./remove-later.ts";
import { parsePullConfig, readHomeConfig } from "./sandbox-config.ts";
import { SharedCalls } from "./shared-calls.ts";
import { prepareStop } from "./stop-signal.ts";
import { releaseSubPaths } from "./sub-path-mounts.ts";
import { VolumeSeeder } from "./volume-seeder.ts";
import type { ResumeTarget } from "../pause-watchdog/pause-watchdog.ts";

export interface DockerContainerizerOptions extends AttachmentOptions {
  readonly runtimeDir: string;
  /** `--docker_socket` */
  readonly socketPath: string;
  /**
   * The parsed `--docker_config`. The default is the file that `docker login` wrote in the home directory of the agent's user.
   */
  readonly dockerConfig?: DockerConfig;
  /** `--sandbox_directory` */
  readonly sandboxDirectory: string;
  /** See `chooseIsolators`. */
  readonly isolators: readonly Isolator[];
  readonly switchUser: boolean;
  /** `--docker_remove_delay` */
  readonly removeDelayMs: number;
  /** `--docker_kill_orphans` */
  readonly killOrphans: boolean;
  /** Without it, images are never removed. */
  readonly imageGc?: ImageGcOptions;
  readonly storedImages?: ImageSource | undefined;
}

/** The fields of `GET /info` that are used here. */
interface EngineInfo {
  readonly LoggingDriver?: string;
  readonly PidsLimit?: boolean;
}

/** How long a failed launch waits for its container, if one was created, to be removed. */
const removalTimeoutMs = 2000;

export class DockerContainerizer implements Containerizer {
  readonly #options: DockerContainerizerOptions;
  readonly #engine: Engine;
  readonly #files: DockerFiles;
  readonly #logs: TaskLogs;
  readonly #removeLater: RemoveLater;
  readonly #imageGc: ImageGc | undefined;
  readonly #dependencies: DockerLaunchDependencies;
  readonly #inspector: ImageInspector;
  readonly #isolation: DockerIsolation;
  readonly #containers = new Map<string, DockerContainer>();
  readonly #sessions = new OpenSessions();
  readonly #events = new ContainerEvents();
  readonly #closing = new AbortController();
  readonly #infoCalls = new SharedCalls<EngineInfo>();
  #defaultLogDriver: string | undefined;
  #assumesNoContainers = false;

  /**
   * @param launching the launch services, which are shared with other containerizers. The caller must close them after closing
   * this containerizer.
   */
  constructor(options: DockerContainerizerOptions, launching: Launching) {
    const tag = ownerTag(options.owner);
    const { dockerConfig } = options;
    setMaxListeners(0, this.#closing.signal); // Each running container adds a listener.
    this.#options = options;
    this.#engine = new Engine(options.socketPath);
    this.#files = new DockerFiles(options.runtimeDir, tag);
    this.#logs = launching.logs;
    this.#removeLater = new RemoveLater(this.#engine, options.removeDelayMs, options.log);
    this.#imageGc = options.imageGc && new ImageGc(this.#engine, this.#removeLater, options.imageGc, options.log);
    this.#isolation = new DockerIsolation({
      engine: this.#engine,
      isolators: options.isolators,
      log: options.log,
      onThrottled: (throttled) => this.#events.emitThrottled(throttled),
      onLimit: (containerId) => void this.kill(containerId, "SIGKILL"),
    });
    const settings = { sandboxDirectory: options.sandboxDirectory, ownerTag: tag };
    this.#dependencies = {
      engine: this.#engine,
      socketPath: resolve(options.socketPath),
      defaultLogDriver: async () => (this.#defaultLogDriver ??= (await this.#info()).LoggingDriver),
      puller: new ImagePuller(
        this.#engine,
        () => (dockerConfig ? { config: dockerConfig } : readHomeConfig()),
        this.#imageGc,
        () => options.clusterNetwork?.current?.isolation === true,
      ),
      loader: options.storedImages && new ImageLoader(this.#engine, options.storedImages, this.#imageGc),
      files: this.#files,
      attachments: new Attachments(this.#engine, options),
      launching,
      isolators: options.isolators,
      settings,
      seeder: new VolumeSeeder(this.#engine, settings, this.#removeLater),
      layers: new KeptLayers(this.#engine, `${options.owner}/container-layers`, options.log),
      switchUser: options.switchUser && process.getuid?.() === 0,
    };
    this.#inspector = new ImageInspector(this.#engine, this.#dependencies.puller);
  }

  /**
   * @returns the engine's version
   * @throws EngineError, which mentions --docker_socket, if the engine does not respond
   */
  async checkEngine(): Promise<string> {
    return (await this.#engine.call<{ Version: string }>({ method: "GET", path: "/version" })).Version;
  }

  /** Returns false if the engine's cgroups have no pids controller. @throws EngineError */
  async canLimitProcesses(): Promise<boolean> {
    return (await this.#info()).PidsLimit ?? true;
  }

  /** Concurrent callers share the request, because the engine runs several programs to answer it. */
  #info(): Promise<EngineInfo> {
    return this.#infoCalls.run("info", () => this.#engine.call({ method: "GET", path: "/info" }));
  }

  /** Removes the unused images that this agent has pulled. @throws EngineError */
  async pruneImages(excludedImages: readonly string[]): Promise<void> {
    await this.#imageGc?.prune(excludedImages);
  }

  inspectImage(query: ImageQuery): Promise<ImageReport> {
    return this.#inspector.inspect(query);
  }

  prepareImage(
    { pullConfig, ...docker }: PullTransfer & Pick<ImageQuery, "pullConfig">,
    signal: AbortSignal,
  ): Promise<Result<unknown>> {
    return ensureImage(
      { docker, ownConfig: () => parsePullConfig(pullConfig) ?? {}, signal, progress: () => {} },
      this.#dependencies,
    );
  }

  async storage(containerId: string): Promise<EngineStorage | undefined> {
    const container = this.#containers.get(containerId);
    return container?.phase === "running" ? engineStorage(this.#engine, container.engineId) : undefined;
  }

  removeExited(): Promise<void> {
    return this.#removeLater.flush();
  }

  onExit(listener: (exited: ContainerExited) => void): () => void {
    return this.#events.onExit(listener);
  }

  onLayerData(listener: (found: LayerData) => void): void {
    this.#isolation.onLayerData = listener;
  }

  onThrottled(listener: (throttled: ContainerThrottled) => void): () => void {
    return this.#events.onThrottled(listener);
  }

  async launch(
    spec: ContainerSpec,
    _attempt: number,
    progress: (step: LaunchProgress) => void = () => {},
  ): Promise<LaunchOutcome> {
    if (this.#containers.has(spec.containerId)) return failed("a container with this ID already exists");
    if (!/^[A-Za-z0-9][A-Za-z0-9_.-]*$/.test(spec.containerId))
      return failed(`"${spec.containerId}" is not a valid container ID`);
    const parent = spec.parent === undefined ? undefined : this.#containers.get(spec.parent);
    if (spec.parent !== undefined && parent?.phase !== "running") return failed("the parent container is not running");
    const container = newDockerContainer(spec, parent);
    this.#containers.set(spec.containerId, container);
    const start = async (): ReturnType<typeof launchDocker> => {
      const started = await launchDocker(withInheritedLimits(spec, parent), container, this.#dependencies, progress);
      if (!started.ok) return started;
      this.#isolation.started(spec, container);
      const finished = await this.#runAfterStart(spec, container);
      return finished.ok ? started : finished;
    };
    const image = spec.docker?.image;
    const launched = await (this.#imageGc && image ? this.#imageGc.protect(parseImageName(image).full, start) : start()).catch(
      (error: Error) => ({
        ok: false as const,
        error: error.message,
      }),
    );
    await releaseSubPaths(this.#files.subPathDirectory(spec.containerId));
    if (!launched.ok) {
      container.cancel.abort(); // The request for a lease may still be waiting.
      await this.#logs.remove(spec.containerId);
      await this.#dependencies.layers.keep(spec.containerId);
      // Remove the container, because the engine may have started it even though the launch failed. The wait has a timeout, so
      // that a hung engine cannot delay the failure report.
      await Promise.race([this.#removeLater.addNow(container.name), sleep(removalTimeoutMs, undefined, { ref: false })]);
      const limitation = this.#isolation.exited(spec.containerId);
      await this.#isolation.release(spec.containerId);
      void this.#dependencies.attachments.release(spec.containerId);
      this.#containers.delete(spec.containerId);
      this.#stopIfEmpty(parent);
      return failed(limitation?.message ?? launched.error);
    }
    this.#watch(container);
    return launched.value;
  }

  async #runAfterStart(spec: ContainerSpec, { containerId, name, cancel }: DockerContainer): Promise<Result<undefined>> {
    const commands = startCommandsOf(spec);
    if (commands.length === 0) return ok(undefined);
    const keep = ({ stream, bytes }: SessionOutput): Promise<void> => this.#logs.append(containerId, stream, bytes);
    const result = await runAfterStart(this.#engine, name, commands, cancel.signal, keep);
    if (result.ok) this.#files.setUnfinished(containerId, false);
    return result;
  }

  async kill(containerId: string, signal: ContainerSignal): Promise<void> {
    const container = this.#containers.get(containerId);
    if (!container || container.phase === "ended") return;
    container.cancel.abort();
    while (container.phase === "launching" && this.#containers.get(containerId) === container) await sleep(10);
    if (container.phase !== "running") return;
    await Promise.all(this.#nestedIn(container).map((nested) => this.kill(nested.containerId, signal)));
    if (!container.isHolder) return this.#sendSignal(container, signal);
    container.requestedSignal = signal;
    this.#stopIfEmpty(container);
  }

  /**
   * Stops a holder (a parent container without a command) if a kill was requested for it and it has no nested containers left.
   */
  #stopIfEmpty(holder: DockerContainer | undefined): void {
    if (holder?.requestedSignal && holder.phase === "running" && this.#nestedIn(holder).length === 0)
      void this.#sendSignal(holder, holder.requestedSignal);
  }

  /** Returns the nested containers that have not exited. */
  #nestedIn(container: DockerContainer): readonly DockerContainer[] {
    return [...this.#containers.values()].filter(({ parent, phase }) => parent === container && phase !== "ended");
  }

  async #sendSignal(container: DockerContainer, signal: ContainerSignal): Promise<void> {
    try {
      await signalContainer(this.#engine, container.engineId, signal === "SIGTERM" ? await prepareStop(container) : signal);
    } catch (error) {
      if (!isGoneOrExited(error))
        this.#options.log(`cannot send ${signal} to Docker container ${container.name}: ${errorMessage(error)}`);
    }
  }

  async signal(containerId: string, signal: number): Promise<Result<undefined>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    try {
      await signalContainer(this.#engine, container.engineId, String(signal));
      return ok(undefined);
    } catch (error) {
      return err(`cannot send signal ${signal} to Docker container ${container.name}: ${errorMessage(error)}`);
    }
  }

  /** @throws EngineError */
  async setPaused(containerId: string, isPaused: boolean): Promise<void> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return;
    const status = (await inspect(this.#engine, container.engineId))?.State.Status;
    if (status === (isPaused ? "running" : "paused"))
      await this.#engine.call({ method: "POST", path: `/containers/${container.engineId}/${isPaused ? "pause" : "unpause"}` });
  }

  resumeTarget(containerId: string): ResumeTarget | undefined {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return undefined;
    const { outlivingCgroups } = this.#logs;
    return { kind: "docker", socketPath: resolve(this.#options.socketPath), engineId: container.engineId, outlivingCgroups };
  }

  async updateResources(containerId: string, resources: ContainerResources): Promise<void> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return;
    const { engineId } = container;
    try {
      const limits = updateLimits(this.#options.isolators, containerId, resources);
      const now = await inspect(this.#engine, engineId);
      if (!now) return;
      const body = updateBody(limits, now.HostConfig);
      await this.#engine.call({ method: "POST", path: `/containers/${engineId}/update`, body });
      container.cpus = resources.cpus;
      container.cpuLimit = resources.cpuLimit;
      container.memMiB = resources.memMiB;
    } catch (error) {
      this.#options.log(`cannot update the limits of Docker container ${container.name}: ${errorMessage(error)}`);
    }
  }

  /**
   * @throws EngineError if the engine does not respond. The state of the containers is then unknown, so the agent must not start.
   */
  async recover(specs: readonly ContainerSpec[]): Promise<ReadonlyMap<string, RecoveredContainer>> {
    await this.#dependencies.launching.runner.clearTools();
    return this.#assumesNoContainers
      ? new Map(specs.map(({ containerId }) => [containerId, { kind: "gone" }]))
      : this.reconcile(specs);
  }

  /** Whether the runtime directory shows a container that was launched and not destroyed. */
  hasRuntimeState(): boolean {
    return this.#files.list().length > 0;
  }

  /** Makes `recover` work without the engine. Call `reconcile` before the first launch. */
  assumeNoContainers(): void {
    this.#assumesNoContainers = true;
  }

  /** Adopts these containers, and removes all others of this agent. @throws EngineError */
  reconcile(specs: readonly ContainerSpec[]): Promise<ReadonlyMap<string, RecoveredContainer>> {
    return recoverContainers(specs, {
      ...this.#dependencies,
      containers: this.#containers,
      removeLater: this.#removeLater,
      killOrphans: this.#options.killOrphans,
      adopt: async (spec, container) => {
        await this.#isolation.recover(spec, container);
        this.#watch(container);
      },
      release: (containerId) => this.#release(containerId),
      log: this.#options.log,
    });
  }

  async destroy(containerId: string): Promise<void> {
    const container = this.#containers.get(containerId);
    const nested = [...this.#containers.values()].filter(({ parent }) => container && parent === container);
    await Promise.all(nested.map((one) => this.destroy(one.containerId)));
    if (container && container.phase !== "ended") {
      await this.kill(containerId, "SIGKILL");
      if (container.phase !== "launching") await Promise.race([container.exited, sleep(10_000, undefined, { ref: false })]);
    }
    await this.#release(containerId);
    await this.#dependencies.layers.keep(containerId);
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
      .call<StatsResponse>({ method: "GET", path: `/containers/${container.engineId}/stats`, query })
      .catch(() => undefined);
    if (!stats) return undefined;
    // The engine's statistics override those of the isolators, because the engine also counts traffic between containers on this
    // host.
    return {
      ...(await measureUsage(this.#options.isolators, { containerId, cpus: container.cpus, cpuLimit: container.cpuLimit })),
      ...withNested(usageFrom(stats), await ofNested),
    };
  }

  async runProbe(containerId: string, probe: CheckProbe, timeoutMs: number): Promise<CheckResult> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return { kind: "failed", message: "the container is not running" };
    const { runner } = this.#dependencies.launching;
    const run = async (): Promise<CheckResult> => {
      if (probe.kind === "command") {
        const keep = ({ stream, bytes }: SessionOutput): Promise<void> => this.#logs.append(containerId, stream, bytes);
        return probeByExec(this.#engine, container.engineId, probe, timeoutMs, probe.keepsOutput ? keep : undefined);
      }
      // The network is still unknown if the inspect request failed after the container started.
      if (container.network === "unknown") await within(timeoutMs, (signal) => this.#refresh(container, signal));
      return probeNetwork(container, probe, timeoutMs, runner, (host) =>
        this.#dependencies.attachments.probeSource(containerId, host),
      );
    };
    return run().catch((error: Error) => ({ kind: "failed", message: error.message }));
  }

  /** Ignores errors, because the next check retries. */
  async #refresh(container: DockerContainer, signal: AbortSignal): Promise<void> {
    const response = await inspect(this.#engine, container.name, signal).catch(() => undefined);
    if (response) updateFromInspect(container, response);
  }

  async openSession(containerId: string, spec: SessionSpec): Promise<Result<Session>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    const opening = openDockerSession(this.#engine, container.engineId, spec);
    return this.#sessions.open(containerId, opening, () => container.phase === "running");
  }

  entry(containerId: string): Promise<ContainerEntry | undefined> {
    return dockerEntry(this.#engine, this.#containers.get(containerId), this.#options.sandboxDirectory);
  }

  async openTerminal(containerId: string): Promise<Result<TerminalInput>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    return openDockerTerminal(this.#engine, container.engineId);
  }

  note(_containerId: string, sandboxDir: string, line: string): void {
    addLine(sandboxDir, line);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#dependencies.loader?.close();
    this.#events.close();
    await this.#sessions.close();
    this.#removeLater.close();
    this.#isolation.close();
    for (const container of this.#containers.values()) if (container.phase === "launching") container.cancel.abort();
    await this.#dependencies.attachments.close();
    await this.#imageGc?.close();
  }

  #watch(container: DockerContainer): void {
    container.phase = "running";
    void this.#awaitExit(container).catch((error: Error) =>
      this.#options.log(`Docker container ${container.name}: ${error.message}`),
    );
  }

  async #release(containerId: string): Promise<void> {
    await this.#logs.remove(containerId);
    await this.#isolation.release(containerId);
    await this.#dependencies.attachments.release(containerId);
    this.#files.remove(containerId);
  }

  async #awaitExit(container: DockerContainer): Promise<void> {
    await setImmediate(); // Let the launch promise resolve before the exit is reported.
    const response = await waitForExit(this.#engine, container.engineId, this.#closing.signal);
    if (response === "closing") return;
    container.phase = "ended"; // From here on, no new container can be nested in this one.
    await Promise.all(
      this.#nestedIn(container).map(async (nested) => {
        await this.kill(nested.containerId, "SIGKILL");
        // A failed launch never reports an exit, so do not wait for one.
        if (this.#containers.get(nested.containerId) === nested) await nested.exited;
      }),
    );
    const { containerId } = container;
    await this.#logs.flush(containerId);
    await this.#sessions.close(containerId);
    const exit = response
      ? await exitOf(this.#engine, response, container.cancel.signal.aborted)
      : ({ kind: "unknown" } as const);
    const limitation = this.#isolation.exited(containerId) ?? (response && memoryLimitationOf(response));
    // With the same files, the next container would exceed its disk limit at once.
    void this.#dependencies.layers.keep(containerId, limitation?.reason === "REASON_CONTAINER_LIMITATION_DISK");
    void this.#dependencies.attachments.release(containerId);
    this.#events.emitExit({ containerId, exit, ...(limitation && { limitation }) });
    container.reportExit();
    this.#stopIfEmpty(container.parent);
  }
}

/** A nested container without resources of its own inherits its parent's limits. */
function withInheritedLimits(spec: ContainerSpec, parent: DockerContainer | undefined): ContainerSpec {
  if (!parent) return spec;
  return { ...spec, cpus: spec.cpus || parent.cpus, memMiB: spec.memMiB || parent.memMiB };
}

function failed(message: string): LaunchOutcome {
  return { kind: "failed", message, reason: "REASON_CONTAINER_LAUNCH_FAILED" };
}
