import { execFile } from "node:child_process";
import { isDeepStrictEqual } from "node:util";
import type { ClusterWarning, ComponentName, ComponentStatus } from "@mesolite/api";
import { errorMessage, oneLine } from "@mesolite/base";
import type { Address } from "../is-listening.ts";
import type { ProcessSpec } from "../process-spec.ts";
import { type Runner, type RunnerOptions, serialQueue } from "../runner.ts";
import { confineZooKeeper } from "./confine-zookeeper.ts";
import type { Confinement } from "./confinement.ts";
import { launcher } from "./launcher.ts";
import { ProxyFiles } from "./proxy-files.ts";

const titles = { proxy: "The proxy", zookeeper: "ZooKeeper" } as const;
type Name = keyof typeof titles;

const trialTimeoutMs = 60_000;
const retrialIntervalMs = 60_000;
/** Checking the directories and programs of a daemon takes dozens of system calls, and matters mostly for its next start. */
const recheckIntervalMs = 60_000;

/** Runs the proxy and ZooKeeper with their own user IDs. A daemon that cannot work that way runs as root, with a warning. */
export class UnprivilegedRunner implements Runner {
  readonly #runner: Runner;
  readonly #options: RunnerOptions;
  readonly #proxyFiles: ProxyFiles;
  readonly #enqueue = serialQueue();
  readonly #trials = new Map<Name, { readonly key: string; readonly problem: string | undefined; readonly untilMs: number }>();
  readonly #confined = new Map<Name, { readonly given: ProcessSpec; readonly spec: ProcessSpec; readonly atMs: number }>();
  readonly #warnings = new Map<ComponentName, string>();

  constructor(runner: Runner, options: RunnerOptions) {
    this.#runner = runner;
    this.#options = options;
    this.#proxyFiles = new ProxyFiles(options.layout);
  }

  ensure(name: ComponentName, spec: ProcessSpec): Promise<void> {
    return this.#enqueue(async () =>
      this.#runner.ensure(name, name === "proxy" || name === "zookeeper" ? await this.#specOf(name, spec) : spec),
    );
  }

  stop(name: ComponentName): Promise<void> {
    return this.#enqueue(() => {
      this.#warnings.delete(name);
      return this.#runner.stop(name);
    });
  }

  stopAgentAndTasks(agent: Address): Promise<void> {
    return this.#enqueue(() => this.#runner.stopAgentAndTasks(agent));
  }

  async stopTasks(): Promise<void> {
    await this.#runner.stopTasks?.();
  }

  status(): ComponentStatus[] {
    return this.#runner.status();
  }

  close(): Promise<void> {
    return this.#enqueue(() => this.#runner.close());
  }

  refreshFiles(): Promise<void> {
    return this.#proxyFiles.refresh();
  }

  warnings(): ClusterWarning[] {
    return [...this.#warnings.values()].map((text) => ({ code: "runsAsRoot", text }));
  }

  async #specOf(name: Name, given: ProcessSpec): Promise<ProcessSpec> {
    const { layout, log } = this.#options;
    const last = this.#confined.get(name);
    const previous = isDeepStrictEqual(last?.given, given) ? last : undefined;
    try {
      if (previous && performance.now() - previous.atMs < recheckIntervalMs && (await this.#isUndisturbed(name)))
        return previous.spec;
      const confinement = await (name === "proxy" ? this.#proxyFiles.confine(given) : confineZooKeeper(layout, given));
      await this.#verify(name, confinement);
      const spec = { ...confinement.spec, ...launcher(confinement, confinement.spec) };
      this.#confined.set(name, { given, spec, atMs: performance.now() });
      this.#warnings.delete(name);
      return spec;
    } catch (error) {
      // A passing fault, such as a program that is missing during its upgrade, must not restart a daemon as root.
      if (previous) return previous.spec;
      this.#confined.delete(name);
      const text = `${titles[name]} runs as root: ${oneLine(errorMessage(error), 500)}`;
      if (!this.#warnings.has(name)) log.warn(text);
      this.#warnings.set(name, text);
      return given;
    }
  }

  async #isUndisturbed(name: Name): Promise<boolean> {
    if (name === "proxy" && (await this.#proxyFiles.poll())) return false;
    return this.status().some((one) => one.name === name && one.isRunning);
  }

  /** Starts the program as the daemon's user. The result depends on nothing that the daemon itself can change. */
  async #verify(name: Name, confinement: Confinement): Promise<void> {
    const { uid, paths, spec, trialArgs } = confinement;
    const script = 'while [ "$1" != -- ]; do stat -L "$1"; shift; done; shift; exec "$@"';
    const { command, args } = launcher(
      { ...confinement, handOver: [] },
      { command: "/bin/sh", args: ["-ec", script, "sh", ...paths, "--", spec.command, ...trialArgs] },
    );
    const key = args.join("\0");
    let trial = this.#trials.get(name);
    if (trial?.key !== key || performance.now() > trial.untilMs) {
      const problem = await failureOf(command, args);
      trial = { key, problem, untilMs: problem === undefined ? Infinity : performance.now() + retrialIntervalMs };
      this.#trials.set(name, trial);
    }
    if (trial.problem !== undefined)
      throw new Error(
        `user ${uid} cannot start it (${trial.problem}). Install util-linux, and make the program readable for all users`,
      );
  }
}

/** Returns the line of output that best explains the failure, or undefined if the command succeeds. */
function failureOf(command: string, args: readonly string[]): Promise<string | undefined> {
  return new Promise((resolve) =>
    execFile(command, args, { cwd: "/", timeout: trialTimeoutMs }, (error, _, stderr) =>
      resolve(
        error ? oneLine(/^\w*Error\b.*/m.exec(stderr)?.[0] ?? (stderr || `${error.signal ?? error.code}`), 300) : undefined,
      ),
    ),
  );
}
