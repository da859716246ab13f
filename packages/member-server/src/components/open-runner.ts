import type { ComponentName } from "@mesolite/api";
import { ownCpuCgroup, priorityVariable } from "@mesolite/containers/daemon-cgroups";
import { ChildRunner } from "./child-runner.ts";
import { DaemonPriority } from "./daemon-priority.ts";
import { prepareResolver } from "./prepare-resolver.ts";
import type { ProcessSpec } from "./process-spec.ts";
import type { Runner, RunnerOptions } from "./runner.ts";
import { Systemd } from "./systemd.ts";
import { SystemdRunner } from "./systemd-runner.ts";
import { UnprivilegedRunner } from "./unprivileged/unprivileged-runner.ts";

export function openRunner(options: RunnerOptions): Runner {
  const isRoot = process.getuid?.() === 0;
  const priority = isRoot ? new DaemonPriority(options.log, ownCpuCgroup()) : undefined;
  const runner =
    options.config.supervisor === "systemd"
      ? new UnitRunner(options, new Systemd(), priority)
      : new ForegroundRunner(options, priority);
  return isRoot ? new UnprivilegedRunner(runner, options) : runner;
}

/** Raises the priority of each process that systemd starts. */
class UnitRunner extends SystemdRunner {
  readonly #systemd: Systemd;
  readonly #priority: DaemonPriority | undefined;

  constructor(options: RunnerOptions, systemd: Systemd, priority: DaemonPriority | undefined) {
    super(options, systemd);
    this.#systemd = systemd;
    this.#priority = priority;
  }

  override ensure(name: ComponentName, spec: ProcessSpec): Promise<void> {
    return super.ensure(name, this.#priority ? withPriorityVariable(name, spec) : spec);
  }

  override async poll(): Promise<void> {
    await super.poll();
    const running = this.status().flatMap(({ name, isRunning }) => (isRunning ? name : []));
    await this.#priority?.raiseUnits(this.#systemd, running);
  }
}

/** The daemons inherit the priority of this process. */
class ForegroundRunner extends ChildRunner {
  readonly #priority: DaemonPriority | undefined;
  readonly #raised: Promise<void> | undefined;
  #resolverPrepared: Promise<void> | undefined;

  constructor(options: RunnerOptions, priority: DaemonPriority | undefined) {
    super(options);
    this.#priority = priority;
    this.#raised = priority?.raise(process.pid);
  }

  /** Publishes the resolver before the agent starts. Under systemd, the start of the DNS server's unit waits for that. */
  override async ensure(name: ComponentName, spec: ProcessSpec): Promise<void> {
    if (this.#raised) await this.#raised;
    if (name === "dns") await (this.#resolverPrepared ??= prepareResolver(spec));
    return super.ensure(name, this.#priority ? withPriorityVariable(name, spec) : spec);
  }

  override async close(): Promise<void> {
    await Promise.all([super.close(), this.#raised]);
    await this.#priority?.restore(process.pid);
  }
}

function withPriorityVariable(name: ComponentName, spec: ProcessSpec): ProcessSpec {
  return name === "agent" ? { ...spec, env: { ...spec.env, [priorityVariable]: "1" } } : spec;
}
