/**
 * Runs tasks as host processes, with or without cgroups, like the "mesos" containerizer of Mesos. Each command runs under a small
 * supervisor shell (launch-script.ts), and keeps running if the agent or the launch helper exits.
 */
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { availableParallelism, constants } from "node:os";
import pLimit from "p-limit";
import {
  type CheckProbe,
  type CheckResult,
  type ContainerResources,
  type ContainerSpec,
  type ContainerUsage,
  errorMessage,
  type Exit,
  type RecoveredContainer,
  type Result,
  type SessionSpec,
  err,
  ok,
} from "@mesolite/base";
import { changeLimits } from "../../cgroup/cgroup-limits.ts";
import type { Cgroups } from "../../cgroup/cgroups.ts";
import { type ContainerEntry, processEntry } from "../../container-entry.ts";
import { ContainerEvents } from "../../container-events.ts";
import { type Isolator, measureUsage, notifyStarted, recoverLimits, updateLimits } from "../../isolators/isolator.ts";
import type {
  ContainerExited,
  ContainerThrottled,
  Containerizer,
  ContainerSignal,
  LaunchOutcome,
  LaunchProgress,
} from "../../containerizer.ts";
import type { DeviceAccess } from "../../launch-plan.ts";
import type { SourceFor } from "../../probe/network-probes.ts";
import { addLine } from "../../sandbox/add-line.ts";
import { OpenSessions } from "../../sessions/open-sessions.ts";
import { openProcessSession } from "../../sessions/process-session.ts";
import { openProcessTerminal } from "../../sessions/process-terminal.ts";
import type { Session, TerminalInput } from "../../sessions/session.ts";
import { networkOfPlan } from "../apply-plan.ts";
import { stopChildren } from "../stop-children.ts";
import { contextIn, probeByCommand, probeByNetwork } from "./command-inside.ts";
import { ContainerFiles } from "../container-files.ts";
import { changeDeviceAccess } from "../change-device-access.ts";
import { ContainerTree, outerFirst } from "./container-tree.ts";
import {
  isSupervisor,
  killMembers,
  mayHaveSession,
  membersOf,
  recentTable,
  signalCommand,
  signalMembers,
  stopMembers,
} from "../container-processes.ts";
import { unrunnable } from "../launch-script.ts";
import { withGrantedGroups } from "../grant-access.ts";
import { findProgram } from "../system-program.ts";
import type { Launching, LaunchingOptions } from "../../launching.ts";
import { privateViewOf } from "../private-view.ts";
import { exitReported, newProcessContainer, type ProcessContainer } from "./process-container.ts";
import { type LaunchDependencies, launchProcess } from "./process-launch.ts";
import { type Found, findContainer } from "./process-recovery.ts";
import { killProcesses, release, removeState, type CleanupDependencies } from "./release-container.ts";
import { ContainerMonitor } from "./container-monitor.ts";
import { type ScriptRunner, signalProcess } from "../script-runner.ts";
import { taskUser } from "../../sandbox/system-user.ts";
import type { ResumeTarget } from "../../pause-watchdog/pause-watchdog.ts";

export interface ProcessContainerizerOptions extends Pick<LaunchingOptions, "runtimeDir" | "owner" | "log"> {
  /** If undefined, processes are tracked by session and no limits apply. See `selectCgroups`. */
  readonly cgroups: Cgroups | undefined;
  /** See `chooseIsolators`. */
  readonly isolators: readonly Isolator[];
  readonly switchUser: boolean;
  /** The cgroups that supervisors join in order to outlive the agent's systemd unit. See `executorsSlice`. */
  readonly outlivingCgroups?: readonly string[];
  /** The directories in which a confined container sees only its own data. Undefined if the agent cannot create namespaces. */
  readonly taskDirectories?: readonly string[] | undefined;
  /** Returns the address from which a container on the cluster network accepts checks. */
  readonly sourceFor?: SourceFor;
}

/** The maximum number of concurrent launches. It is enough to keep all CPUs busy, and more would only delay each launch. */
const maxConcurrentLaunches = Math.max(8, 2 * availableParallelism());

export class ProcessContainerizer implements Containerizer {
  readonly #options: ProcessContainerizerOptions;
  readonly #files: ContainerFiles;
  readonly #runner: ScriptRunner;
  readonly #dependencies: LaunchDependencies;
  readonly #cleanup: CleanupDependencies;
  readonly #containers = new ContainerTree();
  readonly #sessions = new OpenSessions();
  readonly #events = new ContainerEvents();
  readonly #monitor: ContainerMonitor;

  /**
   * @param launching the launch services, which are shared with other containerizers. The caller must close them after closing
   * this containerizer.
   * @throws if the runtime directory is not writable
   */
  constructor(options: ProcessContainerizerOptions, launching: Launching) {
    this.#options = options;
    this.#files = new ContainerFiles(options.runtimeDir, options.owner);
    this.#runner = launching.runner;
    this.#runner.onSupervisor = (fields) => this.#onSupervisor(fields);
    this.#runner.supervisorPids = () => this.#containers.all().flatMap(({ phase, pid }) => (phase === "running" ? [pid] : []));
    const { cgroups, isolators } = options;
    const switchUser = options.switchUser && process.getuid?.() === 0;
    if (switchUser && findProgram("setpriv") === undefined)
      throw new Error("setpriv is not on the PATH; install util-linux (on Alpine: setpriv), or start with --no-switch_user");
    this.#dependencies = {
      files: this.#files,
      runner: this.#runner,
      fetcher: launching.fetcher,
      logs: launching.logs,
      cgroups,
      isolators,
      switchUser,
      outlivingCgroups: options.outlivingCgroups ?? [],
      viewOf: (spec) =>
        options.taskDirectories &&
        privateViewOf(spec, options.taskDirectories, this.#containers.get(spec.parent)?.plan?.view, [
          options.runtimeDir,
          options.owner,
        ]),
      limitConcurrency: pLimit(maxConcurrentLaunches),
    };
    this.#cleanup = { files: this.#files, logs: launching.logs, cgroups, isolators, log: options.log };
    this.#monitor = new ContainerMonitor(this.#containers, isolators, {
      onGone: (container) => this.#settle(container),
      onLimit: (container) => this.#killForLimit(container),
      onThrottled: (containerId, message) => this.#events.emitThrottled({ containerId, message }),
      log: options.log,
    });
  }

  onExit(listener: (exited: ContainerExited) => void): () => void {
    return this.#events.onExit(listener);
  }

  onThrottled(listener: (throttled: ContainerThrottled) => void): () => void {
    return this.#events.onThrottled(listener);
  }

  async launch(
    spec: ContainerSpec,
    attempt: number,
    progress: (step: LaunchProgress) => void = () => {},
  ): Promise<LaunchOutcome> {
    if (this.#containers.get(spec.containerId)) return failed("a container with this ID already exists");
    if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(spec.containerId))
      return failed(`"${spec.containerId}" is not a valid container ID`);
    if (spec.taskId === spec.containerId && this.#isTaken(spec.containerId))
      return failed("another agent on this machine has a container with this ID");
    const problem = this.#containers.nestingProblem(spec);
    if (problem !== undefined) return failed(problem);
    const container = newProcessContainer(spec, String(attempt));
    const cancel = new AbortController();
    container.cancel = cancel;
    this.#containers.add(container);
    this.#monitor.wake();
    const launched = await launchProcess(spec, container, cancel.signal, this.#dependencies, progress).catch((error: Error) => ({
      ok: false as const,
      error: error.message,
    }));
    if (launched.ok) {
      const running = container.pid > 0 ? { pid: container.pid } : {};
      const networkInfo = networkOfPlan(container.plan);
      notifyStarted(this.#options.isolators, spec, running, this.#options.log);
      return { kind: "started", ...running, ...(networkInfo && { networkInfo }) };
    }
    // The launch helper may still run the script after the state has been removed. That is harmless, because the script then fails
    // to create its record and exits.
    await removeState(spec.containerId, this.#cleanup);
    this.#forget(spec.containerId);
    return failed(launched.error);
  }

  /**
   * Whether a container id is already in use on this host. Generated ids are random and never collide, but API clients can choose
   * their own ids. The id may also be in use by another agent that shares this runtime directory or these cgroups.
   */
  #isTaken(containerId: string): boolean {
    return this.#files.exists(containerId) || this.#options.cgroups?.exists(containerId) === true;
  }

  async kill(containerId: string, signal: ContainerSignal): Promise<void> {
    const container = this.#containers.get(containerId);
    if (!container || container.phase === "ended") return;
    container.cancel?.abort();
    // If it was too late to cancel the launch, wait for the supervisor's report, which arrives shortly.
    while (container.phase === "launching" && this.#containers.has(container)) await sleep(5);
    if (container.phase !== "running") return;
    await Promise.all([...(container.nested ?? [])].map((one) => this.kill(one.containerId, signal)));
    if (signal === "SIGTERM" && container.stopsChildrenFirst)
      return void this.#stopChildrenFirst(container).catch((error: Error) => this.#monitor.logFailure(container, error.message));
    if (!container.isHeld) return signalMembers(container, signal, this.#options.cgroups);
    container.killedWith = signal;
    this.#endHeld(container);
  }

  async #stopChildrenFirst(container: ProcessContainer): Promise<void> {
    const suspended = await stopChildren(({ parent }) => parent === container.pid);
    if (container.phase === "running") await signalMembers(container, "SIGTERM", this.#options.cgroups);
    if (suspended !== undefined) signalProcess(suspended, "SIGCONT");
  }

  async signal(containerId: string, signal: number): Promise<Result<undefined>> {
    const container = this.#containers.get(containerId);
    if (container?.phase === "running" && !container.isHeld) return signalCommand(container, signal);
    if (!container || container.phase === "ended") return err("the container is not running");
    if (signal !== constants.signals.SIGTERM) return err(`cannot send signal ${signal}: the container does not run a command`);
    await this.kill(containerId, "SIGTERM");
    return ok(undefined);
  }

  async setPaused(containerId: string, isPaused: boolean): Promise<void> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return;
    if (isPaused) return stopMembers(container, this.#options.cgroups);
    for (const pid of await membersOf(container, this.#options.cgroups)) signalProcess(pid, "SIGCONT");
  }

  resumeTarget(containerId: string): ResumeTarget | undefined {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return undefined;
    const cgroupFiles = this.#options.cgroups?.joins(containerId) ?? [];
    return {
      kind: "process",
      containerId,
      pid: container.pid,
      cgroupFiles,
      outlivingCgroups: this.#cleanup.logs.outlivingCgroups,
    };
  }

  async updateResources(containerId: string, resources: ContainerResources): Promise<void> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return;
    container.cpus = resources.cpus;
    container.cpuLimit = resources.cpuLimit;
    const { isolators, cgroups } = this.#options;
    const limits = updateLimits(isolators, containerId, resources);
    if (cgroups) changeLimits(cgroups, containerId, limits);
  }

  async setGpus(containerId: string, gpus: readonly string[]): Promise<void> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return;
    for (const isolator of this.#options.isolators) {
      const access = isolator.setGpus?.(containerId, gpus);
      if (access) await this.#changeDeviceAccess(container, access);
    }
  }

  async #changeDeviceAccess(container: ProcessContainer, access: DeviceAccess): Promise<void> {
    // A nested container that is still launching has planned its access already, but may have no namespace yet.
    while (container.phase === "launching" && this.#containers.has(container)) await sleep(20);
    if (container.phase !== "running") return;
    const guarded = container.plan?.guarded;
    if (guarded) await changeDeviceAccess(container, guarded, access, this.#options.cgroups);
    for (const nested of container.nested ?? []) await this.#changeDeviceAccess(nested, access);
  }

  async recover(specs: readonly ContainerSpec[]): Promise<ReadonlyMap<string, RecoveredContainer>> {
    await this.#runner.clearTools();
    const recovered = new Map<string, RecoveredContainer>();
    const known = new Map(specs.map((spec) => [spec.containerId, spec]));
    const orphans = new Map(
      this.#files
        .list()
        .filter((id) => !known.has(id))
        .map((id) => [id, this.#files.parentOf(id)]),
    );
    const parents = new Map([...specs.map((spec) => [spec.containerId, spec.parent] as const), ...orphans]);
    for (const [id, parent] of parents) if (parent !== undefined) this.#options.cgroups?.nest(id, parent);
    for (const id of outerFirst(parents)) {
      const spec = known.get(id);
      if (spec) recovered.set(id, await this.#recoverOne(spec));
    }
    for (const containerId of outerFirst(orphans).toReversed()) {
      const found = await findContainer({ containerId, sandboxDir: "" }, this.#files);
      const { launch } = found;
      this.#options.log(
        `container ${containerId} is unknown to this agent; ${launch === undefined ? "removing its files" : "killing it"}`,
      );
      await release({ containerId, pid: await this.#sessionOf(containerId, found) }, this.#cleanup);
    }
    this.#runner.resolver?.onRecovered();
    return recovered;
  }

  async destroy(containerId: string): Promise<void> {
    const container = this.#containers.get(containerId);
    for (const one of container?.nested ?? []) await this.destroy(one.containerId);
    if (container) await this.#end(container);
    await release({ containerId, pid: container?.pid }, this.#cleanup);
    this.#forget(containerId);
  }

  async usage(containerId: string): Promise<ContainerUsage | undefined> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return undefined;
    const { cpus, cpuLimit } = container;
    return measureUsage(this.#options.isolators, { containerId, cpus, cpuLimit, pids: () => this.#pidsIn(container) });
  }

  async runProbe(containerId: string, probe: CheckProbe, timeoutMs: number): Promise<CheckResult> {
    const container = this.#containers.get(containerId);
    if (probe.kind !== "command") return probeByNetwork(container?.plan, probe, timeoutMs, this.#options.sourceFor);
    const unknownUser = await this.#findUser(container);
    if (unknownUser !== undefined) return { kind: "failed", message: unknownUser };
    if (container?.phase !== "running") return { kind: "failed", message: "the container is not running" };
    const { logs } = this.#dependencies;
    const pipes = probe.keepsOutput ? logs.pipesOf(containerId) : undefined;
    const result = await probeByCommand(contextIn(container, this.#runner, this.#options.cgroups), probe, timeoutMs, pipes);
    if (pipes) await logs.flush(containerId);
    return result;
  }

  async openSession(containerId: string, spec: SessionSpec): Promise<Result<Session>> {
    const container = this.#containers.get(containerId);
    const unknownUser = await this.#findUser(container);
    if (unknownUser !== undefined && spec.user === undefined) return err(unknownUser);
    if (container?.phase !== "running") return err("the container is not running");
    const user = spec.user === undefined ? undefined : await taskUser(spec.user, this.#dependencies.switchUser);
    if (user?.ok === false) return user;
    const context = { ...contextIn(container, this.#runner, this.#options.cgroups), ...(user && { user: user.value }) };
    const session = { ...spec, environment: { ...container.plan?.env, ...spec.environment } };
    const invalid = unrunnable({ ...session, user: context.user });
    if (invalid !== undefined) return err(invalid);
    const opening = openProcessSession(session, context);
    return this.#sessions.open(containerId, opening, () => container.phase === "running");
  }

  async entry(containerId: string): Promise<ContainerEntry | undefined> {
    const container = this.#containers.get(containerId);
    const unknownUser = await this.#findUser(container);
    if (unknownUser !== undefined) throw new Error(unknownUser);
    return processEntry(container, this.#options.cgroups);
  }

  async openTerminal(containerId: string): Promise<Result<TerminalInput>> {
    const container = this.#containers.get(containerId);
    if (container?.phase !== "running") return err("the container is not running");
    return openProcessTerminal(this.#files.inputFile(containerId), container.pid, this.#runner);
  }

  note(_containerId: string, sandboxDir: string, line: string): void {
    addLine(sandboxDir, line);
  }

  async close(): Promise<void> {
    this.#monitor.close();
    this.#events.close();
    await this.#sessions.close();
    for (const container of this.#containers.all()) if (container.phase === "launching") container.cancel?.abort();
    this.#runner.onSupervisor = () => {};
  }

  #onSupervisor(fields: readonly string[]): void {
    const [kind, containerId, launch, pid] = fields;
    const container = this.#containers.get(containerId ?? "");
    if (!container || container.launch !== launch) return;
    if (kind === "started" && container.phase === "launching") {
      container.pid = Number(pid);
      container.phase = "running";
      void this.#dependencies.logs.open(container.containerId);
      container.onLaunchResult?.("started");
      container.onLaunchResult = undefined;
      container.cancel = undefined;
    } else if (kind === "failed" || container.phase === "launching") container.onLaunchResult?.("failed");
    else if (kind === "ended") this.#settle(container);
  }

  /** Called when the supervisor has finished or died. Kills any leftover processes, and then reports the exit. */
  #settle(container: ProcessContainer): void {
    if (container.phase !== "running") return;
    container.phase = "ended";
    void this.#reportExit(container).catch((error: Error) => {
      container.phase = "running"; // The next poll retries.
      this.#monitor.logFailure(container, `the container has exited, but cannot be cleaned up yet: ${error.message}`);
    });
  }

  async #reportExit(container: ProcessContainer): Promise<void> {
    const { containerId, launch } = container;
    await setImmediate(); // Let the launch promise resolve before the exit is reported.
    await Promise.all([...(container.nested ?? [])].map((one) => this.#end(one)));
    const record = this.#files.readRecord(containerId, launch);
    const exit: Exit = record?.kind === "ended" ? record.exit : { kind: "unknown" };
    await killMembers(container, this.#options.cgroups);
    await this.#dependencies.logs.remove(containerId);
    // Kill the supervisor if it is still running. Before it exits, a supervisor waits for the log writer to open its FIFO. The
    // log job has been removed, so it could wait forever.
    if (isSupervisor(container)) signalProcess(container.pid, "SIGKILL");
    await this.#sessions.close(containerId);
    const limitation = this.#monitor.causeOfExit(container, exit);
    // Report any throttling, because it may have caused the command to fail.
    if (!limitation) this.#monitor.reportThrottling(container);
    this.#events.emitExit({ containerId, exit, ...(limitation && { limitation }) });
    container.isExitReported = true;
    for (const notify of container.exitWaiters) notify();
    this.#endHeld(this.#containers.get(container.parent));
  }

  async #recoverOne(spec: ContainerSpec): Promise<RecoveredContainer> {
    let found = await findContainer(spec, this.#files);
    if (found.recovered.kind === "running" && this.#containers.nestingProblem(spec) !== undefined) {
      await killProcesses({ containerId: spec.containerId, pid: found.pid ?? 0 }, this.#options.cgroups);
      found = await findContainer(spec, this.#files);
    }
    const { recovered, launch } = found;
    const pid = await this.#sessionOf(spec.containerId, found);
    if (launch === undefined || pid === undefined) return recovered;
    const container = newProcessContainer(spec, launch);
    container.pid = pid;
    container.awaitsUser = spec;
    await this.#findUser(container);
    this.#containers.add(container);
    this.#monitor.wake();
    if (recovered.kind === "running") {
      const { isolators, cgroups } = this.#options;
      container.plan = this.#files.readPlan(spec.containerId, launch);
      const limits = await recoverLimits(isolators, spec, { pid: pid > 0 ? pid : undefined });
      if (cgroups) changeLimits(cgroups, spec.containerId, limits);
      container.phase = "running";
      const network = networkOfPlan(container.plan);
      return network ? { ...recovered, network } : recovered;
    }
    container.phase = "ended";
    container.isExitReported = true;
    await killMembers(container, this.#options.cgroups);
    await this.#dependencies.logs.remove(spec.containerId);
    if (recovered.kind !== "exited") return recovered;
    const limitation = this.#monitor.causeOfExit(container, recovered.exit);
    return limitation ? { ...recovered, limitation } : recovered;
  }

  /** Returns the error if a recovered container's user is unknown. Each call retries, because a directory service may return. */
  async #findUser(container: ProcessContainer | undefined): Promise<string | undefined> {
    const spec = container?.awaitsUser;
    if (!spec) return undefined;
    const user = await taskUser(spec.user, this.#dependencies.switchUser);
    if (!user.ok) return user.error;
    container.user = user.value && withGrantedGroups(spec, user.value);
    container.awaitsUser = undefined;
    return undefined;
  }

  /** Returns the supervisor's pid, or 0 if no process of its session is left. */
  async #sessionOf(containerId: string, { pid, endedSec }: Found): Promise<number | undefined> {
    if (pid === undefined || endedSec === undefined || this.#options.cgroups?.pids(containerId)) return pid;
    return (await mayHaveSession(pid, endedSec)) ? pid : 0;
  }

  #forget(containerId: string): void {
    const parent = this.#containers.get(this.#containers.get(containerId)?.parent);
    this.#containers.remove(containerId);
    this.#endHeld(parent);
  }

  /** Kills a container in any phase, and waits up to two seconds after the kill for its exit to be reported. */
  async #end(container: ProcessContainer): Promise<void> {
    if (container.phase === "launching") await this.kill(container.containerId, "SIGKILL");
    if (container.phase === "launching" || container.isExitReported) return;
    const exited = exitReported(container);
    await this.kill(container.containerId, "SIGKILL");
    await Promise.race([exited, sleep(2000, undefined, { ref: false })]);
  }

  /** A container without a command exits once it has been killed and all its nested containers have exited. */
  #endHeld(container: ProcessContainer | undefined): void {
    if (container?.killedWith === undefined || container.phase !== "running") return;
    if ([...(container.nested ?? [])].some((one) => !one.isExitReported)) return;
    try {
      this.#files.endHeld(container.containerId, container.launch, constants.signals[container.killedWith]);
    } catch (error) {
      this.#monitor.logFailure(container, `cannot record its exit: ${errorMessage(error)}`);
    }
    this.#settle(container);
  }

  async #pidsIn(container: ProcessContainer): Promise<readonly number[]> {
    const pids = [...(await membersOf(container, this.#options.cgroups, recentTable))];
    for (const one of container.nested ?? []) pids.push(...(await this.#pidsIn(one)));
    return pids;
  }

  /** As in Mesos, kills the whole container, not only the process that the kernel chose. */
  #killForLimit(container: ProcessContainer): void {
    this.kill(container.containerId, "SIGKILL").catch((error: Error) => {
      container.limitation = undefined; // Clear the limitation, so that the next poll detects it again and retries the kill.
      this.#monitor.logFailure(container, `the container exceeded a limit, but cannot be killed yet: ${error.message}`);
    });
  }
}

function failed(message: string): LaunchOutcome {
  return { kind: "failed", message, reason: "REASON_CONTAINER_LAUNCH_FAILED" };
}
