import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ComponentName, ComponentStatus } from "@mesolite/api";
import { errorMessage, isOutOfSpace } from "@mesolite/base";
import { makeDirectory } from "@mesolite/runtime";
import { OutageLog, releasedFile } from "@mesolite/service";
import { releaseInfo } from "../machine/release-info.ts";
import type { Address } from "./is-listening.ts";
import type { ProcessSpec } from "./process-spec.ts";
import { type Runner, type RunnerOptions, serialQueue } from "./runner.ts";
import { shutDownAgent } from "./shut-down-agent.ts";
import { type Systemd, unitOf, unitText } from "./systemd.ts";

const pollIntervalMs = 3_000;
/** While the main process of every unit is alive, systemd is queried only this often. */
const quietIntervalMs = 30_000;

/** Runs each daemon as a systemd unit. A daemon is restarted only if its unit or the installed package has changed. */
export class SystemdRunner implements Runner {
  readonly #options: RunnerOptions;
  readonly #systemd: Systemd;
  readonly #build: string;
  readonly #enqueue = serialQueue();
  readonly #outage: OutageLog;
  readonly #timer: NodeJS.Timeout;
  /** The fingerprint with which this runner has started each unit. */
  readonly #started = new Map<ComponentName, string>();
  /** The units that this runner has installed. A unit that keeps failing to start must not reload systemd on every attempt. */
  readonly #installed = new Map<ComponentName, string>();
  readonly #stopped = new Set<ComponentName>();
  readonly #statuses = new Map<ComponentName, ComponentStatus>();
  /** The main processes of the units that were running at the last query. */
  readonly #pids = new Map<ComponentName, number>();
  #queriedAtMs = -Infinity;
  #isPolling = false;

  /** @param build identifies the installed package */
  constructor(options: RunnerOptions, systemd: Systemd, build = installedBuild()) {
    this.#options = options;
    this.#systemd = systemd;
    this.#build = build;
    this.#outage = new OutageLog((message) => options.log.warn(message));
    this.#timer = setInterval(() => void this.#pollUnlessBusy(), pollIntervalMs).unref();
  }

  ensure(name: ComponentName, spec: ProcessSpec): Promise<void> {
    return this.#enqueue(async () => {
      const [unit, text] = [unitOf(name), unitText(name, spec)];
      // ZooKeeper is not part of the package, so an upgrade does not restart it.
      const build = name === "zookeeper" ? "" : this.#build;
      const fingerprint = createHash("sha256").update(text).update(build).digest("hex");
      if (this.#started.get(name) === fingerprint) return;
      this.#stopped.delete(name);
      this.#pids.delete(name);
      const record = this.#recordOf(name);
      const hasText = readOrEmpty(this.#systemd.pathOf(unit)) === text;
      const isCurrent = hasText && readOrEmpty(record) === fingerprint;
      try {
        if (!isCurrent && !(hasText && this.#installed.get(name) === text)) {
          if (!(await unlessDiskIsFull(() => this.#systemd.install(unit, text)))) return await this.#startPrevious(name);
          this.#options.log.info(`Starting ${unit}`);
          this.#installed.set(name, text);
        }
        await this.#systemd.run(isCurrent ? "start" : "restart", unit);
        // Written last, so that the next member daemon repeats an interrupted restart.
        await unlessDiskIsFull(() => {
          makeDirectory(this.#options.layout.run);
          if (!isCurrent) writeFileSync(record, fingerprint);
        });
        this.#started.set(name, fingerprint);
        this.#outage.clear();
        this.#statuses.set(name, { name, isRunning: true, restarts: 0 });
      } catch (error) {
        const lastError = errorMessage(error);
        this.#outage.report(lastError);
        this.#statuses.set(name, { name, isRunning: false, restarts: (this.#statuses.get(name)?.restarts ?? 0) + 1, lastError });
      }
    });
  }

  stop(name: ComponentName): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#stopped.has(name)) return;
      if (existsSync(this.#systemd.pathOf(unitOf(name)))) await this.#systemd.stop(unitOf(name));
      rmSync(this.#recordOf(name), { force: true });
      this.#started.delete(name);
      this.#statuses.delete(name);
      this.#stopped.add(name);
    });
  }

  async stopAgentAndTasks(agent: Address): Promise<void> {
    const unit = unitOf("agent");
    await this.#enqueue(async () => {
      const pid = Number((await this.#systemd.show([unit], ["MainPID"])).get(unit)?.get("MainPID"));
      if (pid > 0) await shutDownAgent(pid, agent);
    });
    await this.stop("agent");
  }

  status(): ComponentStatus[] {
    return [...this.#statuses.values()];
  }

  close(): Promise<void> {
    clearInterval(this.#timer);
    return this.#enqueue(async () => this.#outage.clear());
  }

  /** Updates the result of `status` from systemd. */
  async poll(): Promise<void> {
    const names = [...this.#started.keys()];
    if (names.length === 0) return;
    const isAlive = (name: ComponentName): boolean => this.#pids.has(name) && existsSync(`/proc/${this.#pids.get(name)}`);
    if (performance.now() - this.#queriedAtMs < quietIntervalMs && names.every(isAlive)) return;
    this.#pids.clear();
    this.#queriedAtMs = performance.now();
    const units = await this.#systemd.show(names.map(unitOf), ["SubState", "NRestarts", "Result", "ExecMainStatus", "MainPID"]);
    for (const name of names.filter((each) => this.#started.has(each))) {
      const unit = units.get(unitOf(name));
      const [isRunning, restarts] = [unit?.get("SubState") === "running", Number(unit?.get("NRestarts")) || 0];
      // systemd forgets the result when the unit runs again.
      const result = unit?.get("Result") ?? "success";
      const failure = result === "success" ? "has exited" : `has failed (${result}, status ${unit?.get("ExecMainStatus")})`;
      const previous = this.#statuses.get(name)?.lastError;
      const isNew = result !== "success" || (previous === undefined && (restarts > 0 || !isRunning));
      const output = result === "exit-code" ? await this.#systemd.lastOutput(name) : undefined;
      if (!this.#started.has(name)) continue;
      if (isRunning) this.#pids.set(name, Number(unit?.get("MainPID")));
      const lastError = isNew
        ? `${failure}${output === undefined ? "" : `: ${output}`}; see journalctl -u ${unitOf(name)}`
        : previous;
      this.#statuses.set(name, { name, isRunning, restarts, ...(lastError !== undefined && { lastError }) });
    }
  }

  /** Starts the unit as it is. The empty fingerprint makes the next `ensure` try to update it again. */
  async #startPrevious(name: ComponentName): Promise<void> {
    if (this.#started.has(name)) return;
    this.#outage.report(`Cannot write ${this.#systemd.pathOf(unitOf(name))}, because the disk is full`);
    await this.#systemd.run("start", unitOf(name));
    this.#started.set(name, "");
    this.#statuses.set(name, { name, isRunning: true, restarts: 0 });
  }

  async #pollUnlessBusy(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    await this.poll().catch((error: Error) => this.#options.log.debug(error.message));
    this.#isPolling = false;
  }

  #recordOf(name: ComponentName): string {
    return join(this.#options.layout.run, `${name}.started`);
  }
}

/** @returns whether the write has succeeded */
async function unlessDiskIsFull(write: () => Promise<void> | void): Promise<boolean> {
  try {
    await write();
    return true;
  } catch (error) {
    if (!isOutOfSpace(error)) throw error;
    return false;
  }
}

function installedBuild(): string {
  return releaseInfo().version + readFileSync(releasedFile("build.json"), "utf8");
}

function readOrEmpty(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}
