import {
  Agent,
  type AgentEffect,
  type AgentEvent,
  type AgentInbound,
  type AgentStarted,
  defaultAgentConfig,
  gpuCount,
} from "@mesolite/agent";
import {
  type CheckProbe,
  type ContainerNetwork,
  type ContainerSpec,
  InvariantError,
  must,
  type Random,
  unreachable,
} from "@mesolite/base";
import { AuthenticationClient, type AuthenticatorMessage, isAuthenticationClient } from "@mesolite/http-api";
import { parseResources } from "@mesolite/resources";
import type { TaskStatus } from "@mesolite/wire";
import { AddressLeases } from "../containers/address-leases.ts";
import type { ChangingUsage } from "../containers/changing-usage.ts";
import { isExecutor } from "../containers/executor-container.ts";
import { ExecutorHost } from "../containers/executor-host.ts";
import { recoveryTimeoutMs } from "../containers/executor-process.ts";
import { type HostListener, ScriptedHost, type ScriptOf } from "../containers/scripted-host.ts";
import { CommandsBeforeKill, isBeforeKill } from "../invariants/commands-before-kill.ts";
import type { KeptVolumes } from "../invariants/kept-volumes.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SimulatedNetwork } from "../platform/simulated-network.ts";
import { SimulatedProcess } from "../platform/simulated-process.ts";
import type { SlowKind } from "../platform/slowness.ts";
import { Violation } from "../violation.ts";
import { plainDigest, secret } from "./secrets.ts";

export interface AgentNodeParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly network: SimulatedNetwork;
  readonly index: number;
  readonly resources: string;
  /** Whether the machine has Docker at this start of its agent, counted from 1. */
  readonly hasDocker?: ((start: number) => boolean) | undefined;
  /** Whether the agent authenticates to masters with a secret. */
  readonly authenticates?: boolean | undefined;
  /** Returns the PID of the current leading master, or undefined if there is none. */
  readonly leader: () => string | undefined;
  /** Returns the script of a container. Defaults to its command. */
  readonly scriptOf?: ScriptOf;
  readonly observe: (node: AgentNode) => void;
  readonly note: (text: string) => void;
  /** Called when the agent exits on its own. If this is absent, such an exit is an error. */
  readonly exited?: ((node: AgentNode) => void) | undefined;
  /** See {@link SimulatedProcess}. */
  readonly clockRate?: number | undefined;
  readonly before?: ((event: AgentEvent, node: AgentNode) => void) | undefined;
  /** See `Slowness`. If this is absent, nothing is slowed down. */
  readonly extraMs?: ((kind: SlowKind) => number) | undefined;
  /** Called for each launch. The ID and the network are those of the outermost container. */
  readonly launched?: (taskId: string, spec: ContainerSpec, network: ContainerNetwork | undefined) => void;
  /** The persistent volumes on the agent's disk. */
  readonly volumes?: KeptVolumes;
  /** If this is set, the agent oversubscribes its CPUs. */
  readonly usage?: ChangingUsage | undefined;
  /** Called when this agent acknowledges an executor's status update for one of the executor's own tasks. */
  readonly acknowledged?: ((frameworkId: string, status: TaskStatus) => void) | undefined;
}

/** The Apache Mesos defaults. */
const authentication = { backoffFactorMs: 1_000, timeoutMinMs: 5_000, timeoutMaxMs: 60_000 };

/** The command of a health check that often fails, so that the agent kills the task even during a partition. */
export const sickCheck = "sick";

/** One machine of the simulated cluster: an agent and its containers, which survive restarts of the agent. */
export class AgentNode {
  readonly address: string;
  readonly hostname: string;
  readonly pid: string;
  readonly process: SimulatedProcess<AgentEvent, AgentEffect>;
  readonly host: ScriptedHost;
  readonly leases: AddressLeases;
  readonly executors: ExecutorHost;
  /** Delivers a stale registration attempt that the agent made before it had an ID. */
  lateAttempt: () => void = () => {};
  /** Set while the disk is full and the store writes to its reserved space. */
  diskShortage: string | undefined;
  /** Changes what the agent finds at its next starts, such as its hostname or its resources. */
  reconfigure: (started: AgentStarted) => AgentStarted = (started) => started;
  readonly #parts: AgentNodeParts;
  readonly #beforeKill = new CommandsBeforeKill();
  /** Replaced whenever the process restarts. */
  #authentication: AuthenticationClient;
  #downMs = 0;
  #offMs = 0;
  #boots = 1;
  #starts = 0;

  constructor(parts: AgentNodeParts) {
    this.#parts = parts;
    this.#authentication = this.#newAuthentication();
    this.address = `127.0.0.1:${5051 + parts.index}`;
    this.hostname = `host-${parts.index}`;
    this.leases = new AddressLeases(parts.index);
    this.pid = `slave(1)@${this.address}`;
    this.process = new SimulatedProcess(
      {
        name: `agent-${parts.index}`,
        boot: (recovered) => ({ core: new Agent(), first: this.reconfigure(this.#firstEvent(recovered)) }),
        perform: (effect) => this.#perform(effect),
        observe: () => parts.observe(this),
        before: (event) => parts.before?.(event, this),
        clockRate: parts.clockRate,
        extraCommitMs: () => this.#extraMs("slowCommit"),
        crashed: () => {
          this.ended();
          parts.queue.after(this.#downMs, () => this.process.start());
        },
      },
      parts.queue,
      parts.random,
    );
    const listener: HostListener = {
      started: (containerId) => {
        parts.observe(this);
        this.process.deliver({ kind: "containerStarted", containerId, ...this.#networkOf(containerId) });
      },
      exited: (containerId, exit, limitation) => this.process.deliver({ kind: "containerExited", containerId, exit, limitation }),
      launchFailed: (containerId, message) => this.process.deliver({ kind: "containerLaunchFailed", containerId, message }),
    };
    this.executors = new ExecutorHost({
      queue: parts.queue,
      random: parts.random,
      network: parts.network,
      hostname: this.hostname,
      agentPid: this.pid,
      agent: {
        incarnation: () => (this.process.up ? this.process.incarnation : undefined),
        state: () => this.agent?.state,
        deliver: (event) => this.process.deliver(event),
      },
      neighbours: () => this.host.tasks().map(({ taskId }) => taskId),
      acknowledged: (frameworkId, status) => parts.acknowledged?.(frameworkId, status),
    });
    this.host = new ScriptedHost(parts.queue, parts.random, listener, {
      scriptOf: parts.scriptOf,
      extraLaunchMs: () => this.#extraMs("slowLaunch"),
      // Launches fail at random only if `clockRate` is set. An unset `clockRate` means an ideal simulation, which has no faults
      // or delays.
      failsToStart: (spec) => parts.clockRate !== undefined && isExecutor(spec) && parts.random.chance(0.05),
      programOf: (spec, script, exit) => this.executors.start(spec, script, exit),
    });
    parts.network.listen(this.address, {
      machine: this.hostname,
      incarnation: () => (this.process.up ? this.process.incarnation : undefined),
      receive: (from, message, to) => {
        const id = to.slice(0, to.indexOf("@"));
        if (isAuthenticationClient(id)) this.#authentication.receive(from, id, message as AuthenticatorMessage);
        else this.process.deliver({ kind: "messageReceived", from, message: message as AgentInbound });
      },
      linkBroken: (pid) => this.process.deliver({ kind: "linkBroken", pid }),
    });
  }

  get agent(): Agent | undefined {
    return this.process.core as Agent | undefined;
  }

  get volumes(): KeptVolumes | undefined {
    return this.#parts.volumes;
  }

  start(): void {
    this.process.start();
  }

  crash(): void {
    this.process.crash();
    this.ended();
  }

  /** Notifies the agent of a leader change after a detection delay. */
  leaderChanged(): void {
    this.#detectAfter(this.#detectionMs());
  }

  /** Takes the whole machine down. The disk is preserved. */
  reboot(): void {
    this.#boots++;
    this.host.reboot();
    this.crash();
  }

  /** Shuts the machine down in order, and starts it again `downMs` after the agent has exited. */
  shutDown(downMs: number): void {
    this.#offMs = downMs;
    this.process.deliver({ kind: "machineStopping" });
  }

  #powerOff(): void {
    const [alive] = this.host.tasks();
    if (alive) throw new Violation("orderly shutdown", `${this.process.name} has exited while task ${alive.taskId} runs`);
    this.reboot();
    this.#parts.queue.after(this.#offMs, () => this.start());
  }

  /** Crashes partway through the effects of the next batch, and restarts `downMs` later. */
  crashMidBatch(downMs: number): void {
    this.#downMs = downMs;
    this.process.crashMidBatch();
  }

  /** Cleans up after the process has exited, for any reason. */
  ended(): void {
    this.host.agentCrashed();
    this.#authentication = this.#newAuthentication();
    this.executors.streams.breakAll();
    this.#parts.network.processEnded(this.address);
  }

  #newAuthentication(): AuthenticationClient {
    return new AuthenticationClient({
      proof: { credential: secret, hmacMd5: plainDigest },
      pid: () => this.pid,
      send: (from, to, message) => this.#parts.network.send(`${from}@${this.address}`, to, message),
      ended: (outcome) => this.process.deliver({ kind: "authenticationEnded", ...outcome }),
    });
  }

  #firstEvent(recovered: ReadonlyMap<string, Uint8Array>): AgentStarted {
    const { random, index, resources } = this.#parts;
    const parsed = parseResources(resources);
    if (!parsed.ok) throw new InvariantError(`bad resources in a scenario: ${resources}`);
    // The GPUs are numbered differently at every start.
    const [count, shift] = [gpuCount(parsed.value), this.#starts++];
    const gpus = Array.from({ length: count }, (_, i) => ({ id: `GPU-${(i + shift) % count}`, index: i }));
    return {
      kind: "started",
      seed: random.uint32(),
      recovered,
      agentInfo: { hostname: this.hostname, port: 5051 + index, resources: parsed.value },
      config: {
        ...defaultAgentConfig,
        workDir: "/sim",
        recoveryTimeoutMs,
        oversubscription: this.#parts.usage?.config,
        gpus,
        ...(this.#parts.hasDocker?.(this.#starts) && { containerizers: ["mesos", "docker"] }),
        // A machine that gets Docker late stands for one that cannot load stored images.
        ...(this.#parts.hasDocker?.(0) && { imagePlatform: "linux/amd64" }),
        ...(this.#parts.authenticates && { authentication }),
      },
      pid: this.pid,
      bootId: `boot-${this.#boots}`,
    };
  }

  /** A check with the `sickCheck` command fails half of the time. */
  #isSick(probe: CheckProbe): boolean {
    const isUnhealthy = probe.kind === "command" && probe.command.kind === "shell" && probe.command.value === sickCheck;
    return isUnhealthy && this.#parts.random.chance(0.5);
  }

  #checkMs(): number {
    return this.#parts.clockRate === undefined ? 5 : 5 + this.#parts.random.int(5_000);
  }

  /** Returns the delay of leader detection, which is negligible in an ideal simulation (one without `clockRate`). */
  #detectionMs(): number {
    return this.#parts.clockRate === undefined ? 1 : 1 + this.#parts.random.int(5_000) + this.#extraMs("slowLeaderDetection");
  }

  #extraMs(kind: SlowKind): number {
    return this.#parts.extraMs?.(kind) ?? 0;
  }

  #detectAfter(delayMs: number): void {
    const { queue, leader } = this.#parts;
    const { incarnation } = this.process;
    queue.after(delayMs, () => {
      if (this.process.incarnation === incarnation) this.process.deliver({ kind: "masterDetected", pid: leader() });
    });
  }

  #networkOf(containerId: string): { readonly network?: ContainerNetwork } {
    const network = this.leases.of(this.host.containers.get(containerId)?.spec.parent ?? containerId);
    return network ? { network } : {};
  }

  #launch(spec: ContainerSpec): void {
    const { containerId, parent } = spec;
    this.#parts.volumes?.launched(spec);
    const outer = parent === undefined ? spec : this.host.containers.get(parent)?.spec;
    const network = outer && this.leases.acquire(outer);
    if (outer) this.#parts.launched?.(outer.taskId, spec, network);
    if (network) this.process.deliverAfter(0, { kind: "containerAddressed", containerId, network });
    this.host.launch(spec);
  }

  #perform(effect: AgentEffect): void {
    const { network, queue } = this.#parts;
    const { process, host } = this;
    switch (effect.kind) {
      case "send":
        if (effect.message.name === "mesos.internal.RegisterSlaveMessage")
          this.lateAttempt = network.straggler(this.pid, effect.to, effect.message);
        return network.send(this.pid, effect.to, effect.message);
      case "link":
        return network.link(this.address, effect.to);
      case "unlink":
        return network.unlink(this.address, effect.to);
      case "detectMaster":
        return this.#detectAfter(this.#detectionMs());
      case "launchContainer":
        return this.#launch(effect.spec);
      case "killContainer":
        if (effect.signal === "SIGTERM")
          this.#beforeKill.checkTerminated(
            this.agent?.state.containers.get(effect.containerId),
            this.agent?.state.drain !== undefined,
          );
        return host.kill(effect.containerId, effect.signal);
      case "destroyContainer":
        this.leases.release(effect.containerId);
        return host.destroy(effect.containerId);
      case "recoverContainers": {
        // Inspect the containers now, and watch them from now on. If a container exits before recovery completes, the agent gets
        // the usual exit event.
        const containers = host.recover(effect.containers).map(({ containerId, state }) => ({
          containerId,
          state: state.kind === "running" ? { ...state, ...this.#networkOf(containerId) } : state,
        }));
        this.leases.keepOnly(effect.containers);
        const recoveryMs = 1 + this.#extraMs("slowRecovery");
        process.deliverAfter(recoveryMs, { kind: "containersRecovered", containers });
        return this.#detectAfter(recoveryMs + this.#detectionMs());
      }
      case "runCheck": {
        if (isBeforeKill(effect.probe)) {
          const ended = this.#beforeKill.begin(effect.containerId, effect.probe, effect.timeoutMs);
          if (ended) process.deliverAfter(ended.inMs, { kind: "checkFinished", checkId: effect.checkId, result: ended.result });
          return;
        }
        return process.deliverAfter(this.#checkMs(), {
          kind: "checkFinished",
          checkId: effect.checkId,
          result: { kind: "command", exitCode: this.#isSick(effect.probe) ? 1 : 0 },
        });
      }
      case "resizeContainer":
        return host.resize(effect.containerId, effect);
      case "setContainerGpus": {
        const { containerId, gpus } = effect;
        const { incarnation } = process;
        // The change takes time, and does not happen if the agent crashes first.
        return queue.after(1 + this.#parts.random.int(1_000), () => {
          if (!process.up || process.incarnation !== incarnation) return;
          host.setGpus(containerId, gpus);
          process.deliver({ kind: "containerGpusSet", containerId, gpus });
        });
      }
      case "sendToExecutor":
        return this.executors.streams.send(effect.streamId, effect.event);
      case "closeExecutorStream":
        return this.executors.streams.close(effect.streamId);
      case "showIdentity":
      case "noteInSandbox":
        return; // The simulation has no sandbox files.
      case "arrangeVolumes":
        this.#parts.volumes?.arrange(effect.steps);
        return process.deliverAfter(1, { kind: "volumesArranged", done: effect.steps.map(({ id }) => id), problems: [] });
      case "removePath":
        return process.deliverAfter(5, { kind: "pathRemoved", path: effect.path });
      case "measureDisk":
        return process.deliverAfter(5, { kind: "diskUsage", fraction: 0.1, shortage: this.diskShortage });
      case "measureUsage": {
        const running = effect.containerIds.filter((id) => host.containers.get(id)?.phase === "running");
        return process.deliverAfter(5, must(this.#parts.usage, "the usage of an oversubscribed agent").measure(running));
      }
      case "exit":
        if (this.agent?.state.machineShutdown && effect.code === 0) return this.#powerOff();
        if (!this.#parts.exited) throw new InvariantError(`${process.name} tried to exit: ${effect.message} (at ${queue.nowMs})`);
        this.#parts.note(`${process.name} exits: ${effect.message}`);
        return this.#parts.exited(this);
      case "log":
        return this.#parts.note(`${process.name} ${effect.level}: ${effect.message}`);
      case "authenticate":
        return this.#authentication.begin(effect);
      case "persist":
      case "setTimer":
      case "clearTimer":
        throw new InvariantError(`${effect.kind} must be handled by the driver`);
      default:
        return unreachable(effect);
    }
  }
}
