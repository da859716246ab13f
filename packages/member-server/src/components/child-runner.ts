import { type ChildProcess, spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ComponentName, ComponentStatus } from "@mesolite/api";
import { errorMessage, oneLine } from "@mesolite/base";
import { AppendedFile, type Log, makeDirectory } from "@mesolite/runtime";
import { successorFdVariable } from "@mesolite/service";
import type { Layout } from "../machine/layout.ts";
import type { Address } from "./is-listening.ts";
import { runningPid, stopRecorded, stopTimeoutMs, writePidFile } from "./pid-file.ts";
import type { ProcessSpec } from "./process-spec.ts";
import { isRetired, recordRetired, stopRetired } from "./retired-processes.ts";
import { type Runner, type RunnerOptions, serialQueue, stopOrder } from "./runner.ts";
import { shutDownAgent } from "./shut-down-agent.ts";

const minBackoffMs = 250;
const maxBackoffMs = 5_000;
/** A daemon that has run for this long is restarted with the minimum backoff. */
const stableAfterMs = 30_000;
/** The time to wait for the last output of a daemon that has exited. A process that it has started may keep the pipe open. */
const outputTimeoutMs = 200;
const maxTailLength = 2_000;
const maxErrorLength = 500;

/** Runs the daemons as child processes, for `--foreground`. Their output goes to rotated files in `layout.logs`. */
export class ChildRunner implements Runner {
  readonly #layout: Layout;
  readonly #log: Log;
  readonly #children = new Map<ComponentName, Child>();
  readonly #enqueue = serialQueue();
  #hasStoppedLeftovers = false;
  #isClosed = false;

  constructor({ layout, log }: RunnerOptions) {
    this.#layout = layout;
    this.#log = log;
  }

  ensure(name: ComponentName, spec: ProcessSpec): Promise<void> {
    return this.#enqueue(async () => {
      await this.#stopLeftovers();
      if (this.#isClosed || isDeepStrictEqual(this.#children.get(name)?.spec, spec)) return;
      await this.#retire(name);
      this.#children.set(name, new Child(name, spec, this.#layout, this.#log));
    });
  }

  stop(name: ComponentName): Promise<void> {
    return this.#enqueue(async () => {
      await this.#stopLeftovers();
      await this.#stop(name);
    });
  }

  stopAgentAndTasks(agent: Address): Promise<void> {
    return this.#enqueue(async () => {
      await this.#stopLeftovers();
      await this.#children.get("agent")?.stop((pid) => shutDownAgent(pid, agent));
      this.#children.delete("agent");
    });
  }

  stopTasks(): Promise<void> {
    this.#isClosed = true;
    return this.#enqueue(async () => this.#children.get("agent")?.finish("SIGPWR"));
  }

  status(): ComponentStatus[] {
    return [...this.#children.values()].map((child) => child.status());
  }

  close(): Promise<void> {
    this.#isClosed = true;
    const isUpgrading = runningPid(this.#layout.pidFile("installer")) !== undefined;
    return this.#enqueue(() => inStopOrder((name) => (isUpgrading ? this.#retire(name) : this.#stop(name))));
  }

  async #retire(name: ComponentName): Promise<void> {
    await this.#children.get(name)?.retire();
    this.#children.delete(name);
  }

  async #stop(name: ComponentName): Promise<void> {
    await this.#children.get(name)?.stop();
    await stopRetired(this.#layout, name);
    this.#children.delete(name);
  }

  async #stopLeftovers(): Promise<void> {
    if (!this.#hasStoppedLeftovers) await stopLeftoverChildren(this.#layout, this.#log, { keepsRetired: true });
    this.#hasStoppedLeftovers = true;
  }
}

/** Stops the daemons of a member daemon that was killed. They cannot be adopted, because their output pipes are broken. */
export function stopLeftoverChildren(layout: Layout, log: Log, { keepsRetired = false } = {}): Promise<void> {
  return inStopOrder(async (name) => {
    if (!keepsRetired) await stopRetired(layout, name);
    else if (isRetired(layout, name)) return;
    if (await stopRecorded(layout.pidFile(name))) log.info(`Stopped the ${name} process of the previous member daemon`);
  });
}

async function inStopOrder(stop: (name: ComponentName) => Promise<void>): Promise<void> {
  await Promise.all(stopOrder.filter((name) => name !== "zookeeper").map(stop));
  await stop("zookeeper");
}

/** One daemon, which is restarted until `stop` is called. */
class Child {
  readonly spec: ProcessSpec;
  readonly #name: ComponentName;
  readonly #layout: Layout;
  readonly #log: Log;
  readonly #output: AppendedFile;
  readonly #stopping = new AbortController();
  readonly #supervised: Promise<void>;
  #process: ChildProcess | undefined;
  #restarts = 0;
  #lastError: string | undefined;

  constructor(name: ComponentName, spec: ProcessSpec, layout: Layout, log: Log) {
    this.spec = spec;
    this.#name = name;
    this.#layout = layout;
    this.#log = log;
    this.#output = new AppendedFile(join(layout.logs, `${name}.log`), { mode: 0o600, prepare: () => makeDirectory(layout.logs) });
    this.#supervised = this.#supervise();
  }

  status(): ComponentStatus {
    const lastError = this.#lastError;
    const isRunning = this.#process?.pid !== undefined;
    return { name: this.#name, isRunning, restarts: this.#restarts, ...(lastError !== undefined && { lastError }) };
  }

  /** @param prepare runs before the signal is sent, if the process is running. The process is not restarted if it exits meanwhile */
  async stop(prepare?: (pid: number) => Promise<void>): Promise<void> {
    this.#stopping.abort();
    if (prepare && this.#process?.pid !== undefined) await prepare(this.#process.pid);
    await this.#end(this.spec.handsOverPorts ? "SIGINT" : "SIGTERM");
  }

  /** Sends a signal, and waits for as long as the process takes to exit. */
  finish(signal: NodeJS.Signals): Promise<void> {
    this.#stopping.abort();
    this.#process?.kill(signal);
    return this.#supervised;
  }

  /** Like `stop`, but a process that can hand over its ports keeps serving for now. */
  retire(): Promise<void> {
    this.#stopping.abort();
    return this.#end("SIGTERM");
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    this.#process?.kill(signal);
    const timer = setTimeout(() => this.#process?.kill("SIGKILL"), stopTimeoutMs);
    await this.#supervised;
    clearTimeout(timer);
    this.#output.close();
    rmSync(this.#layout.pidFile(this.#name), { force: true });
  }

  async #supervise(): Promise<void> {
    const { signal } = this.#stopping;
    for (let backoffMs = minBackoffMs; !signal.aborted; backoffMs = Math.min(backoffMs * 2, maxBackoffMs)) {
      const startedMs = performance.now();
      const reason = await this.#run().catch((error: Error) => `cannot be started: ${error.message}`);
      if (signal.aborted) return;
      if (performance.now() - startedMs > stableAfterMs) backoffMs = minBackoffMs;
      this.#lastError = oneLine(reason, maxErrorLength);
      this.#log.warn(`Restarting ${this.#name}, which ${this.#lastError}`);
      if (await sleep(backoffMs, true, { signal }).catch(() => false)) this.#restarts++;
    }
  }

  /** @returns why the process has exited */
  async #run(): Promise<string> {
    const checked = this.spec.check && (await this.#execute(this.spec.check));
    if (checked && (!checked.hasSucceeded || this.#stopping.signal.aborted)) return checked.reason;
    return (await this.#execute(this.spec)).reason;
  }

  async #execute({ command, args }: Pick<ProcessSpec, "command" | "args">): Promise<{ hasSucceeded: boolean; reason: string }> {
    const { env, handsOverPorts } = this.spec;
    const child = spawn(command, args, {
      env: environmentWith({ ...env, ...(handsOverPorts && { [successorFdVariable]: "3" }) }),
      cwd: "/",
      stdio: ["ignore", "pipe", "pipe", handsOverPorts ? "pipe" : "ignore"],
    });
    const retired = new Promise<undefined>((resolve) =>
      child.stdio?.[3]?.on("error", () => {}).once("data", () => resolve(undefined)),
    );
    const closed = new Promise((resolve) => child.once("close", resolve));
    const exited = new Promise<string>((resolve) => {
      child.on("error", (error) => resolve(`cannot be started: ${error.message}`));
      child.once("exit", (status, signal) => resolve(signal ? `was killed by ${signal}` : `exited with status ${status}`));
    });
    this.#process = child;
    let tail = "";
    // The streams are missing if the process could not be started for lack of file descriptors.
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => {
        tail = (tail + text).slice(-maxTailLength);
        this.#tryWrite(() => this.#output.write(text));
      });
    }
    const { pid } = child;
    if (pid !== undefined) this.#tryWrite(() => writePidFile(this.#layout.pidFile(this.#name), pid));
    const reason = await Promise.race([exited, retired]);
    this.#process = undefined;
    if (reason === undefined) {
      this.#tryWrite(() => recordRetired(this.#layout, this.#name, pid!));
      void closed.then(() => this.#stopping.signal.aborted && this.#output.close());
      return { hasSucceeded: true, reason: "has received SIGTERM" };
    }
    await Promise.race([closed, sleep(outputTimeoutMs)]);
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
    const lastLine = tail.split("\n").findLast((line) => /^\S/.test(line)); // The lines of a stack trace are indented.
    const detail = lastLine === undefined || child.signalCode !== null ? "" : `: ${lastLine}`;
    return { hasSucceeded: child.exitCode === 0, reason: reason + detail };
  }

  /** A full disk must not stop the supervision of the daemons. */
  #tryWrite(write: () => unknown): void {
    try {
      write();
    } catch (error) {
      this.#log.debug(`Cannot write a file of ${this.#name}: ${errorMessage(error)}`);
    }
  }
}

/** Omits the variables of the operator's shell that would set a daemon's flags or pass on the CLI's credentials. */
export function inheritedVariables(): NodeJS.ProcessEnv {
  const excluded = /^(MESOS_|MESOSPHERE_|MARATHON_|LIBPROCESS_|SSL_(?!CERT_)|MESOLITE_(?!OPEN_FILES)|NOTIFY_SOCKET)/i;
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !excluded.test(name)));
}

/** The operator's Node.js options go after those of the spec, because the last occurrence of an option applies. */
function environmentWith(env: ProcessSpec["env"]): NodeJS.ProcessEnv {
  const inherited = inheritedVariables();
  const nodeOptions = [env["NODE_OPTIONS"], inherited["NODE_OPTIONS"]].filter(Boolean).join(" ");
  return { ...inherited, ...env, ...(nodeOptions !== "" && { NODE_OPTIONS: nodeOptions }) };
}
