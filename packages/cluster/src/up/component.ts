// Starts one service of `mesolite up` in the current thread.
import { existsSync } from "node:fs";
import { upNetworkFile } from "@mesolite/dns-server/up-network";
import type { Flags, FlagTable, Logger } from "@mesolite/runtime";
import { type Failure, type LogFlags, logUncaughtErrors, openLog, StartError } from "@mesolite/service";
import { parseDaemonFlags, type Service, type StartOverrides, type UpPlace } from "@mesolite/service/define-service";
import { type ServiceName, serviceNamed } from "../services.ts";
import { addressOf, type ComponentData, type ComponentReady, fixedAddresses, type UpOptions } from "./up-options.ts";

export interface RunningComponent<Ready = ComponentReady> {
  readonly ready: Ready;
  /** Resolves when the component cannot continue. */
  readonly failed: Promise<Failure>;
  /** The number of tasks that keep running after `stop`. */
  runningTasks?(): number;
  /** Called when the master has started, so that the component can connect without waiting for its backoff to expire. */
  onMasterStarted?(): void;
  stop(): Promise<void>;
}

export interface ThreadStart {
  /** Why the previous thread exited; undefined at the first start. */
  readonly lastExit: string | undefined;
  /** Exits the thread. */
  readonly exit: (reason: string) => never;
}

export type ComponentStart = ComponentData & ThreadStart;

/** Starts a service that has a single instance. @throws StartError */
export async function startComponent(start: ComponentStart): Promise<RunningComponent> {
  const { options } = start;
  const service = serviceNamed(start.service);
  const flags = readFlags(
    service,
    { ...service.up.env(placeOf(options, service.name)), ...daemonPortsEnv(options), ...networkEnv(options) },
    start.flags,
  );
  // The cast is safe because every daemon's flag table includes the logging flags.
  const log = openComponentLog(service.programs[0], flags as Flags & LogFlags, start);
  reportCrashes(service.programs[0], log, start);
  const daemon = await service.start(flags, log, overridesOf(options));
  return { ready: { urls: [daemon.url], notes: flags.warnings }, failed: daemon.failed, stop: () => daemon.stop() };
}

/** Keeps apps off the ports of the other threads, which are free while those restart. */
export function daemonPortsEnv(options: UpOptions): Readonly<Record<string, string>> {
  const ports = [...new Set(fixedAddresses(options).map(({ port }) => port))].filter((port) => port > 0).join();
  return { MARATHON_DAEMON_PORTS: ports, MESOS_DAEMON_PORTS: ports };
}

export function networkEnv({ dir, disabled }: UpOptions): Readonly<Record<string, string>> {
  const file = upNetworkFile(dir);
  return disabled.includes("dns") || !existsSync(file) ? {} : { MARATHON_CLUSTER_NETWORK: file, MESOS_CLUSTER_NETWORK: file };
}

export function placeOf(options: UpOptions, service: ServiceName, index = 0): UpPlace {
  const master = addressOf(options, "master");
  const marathon = addressOf(options, "marathon");
  const dir = `${options.dir}/${service === "agent" ? `agent-${index + 1}` : service}`;
  return {
    ...addressOf(options, service, index),
    dir,
    master: `${master.ip}:${master.port}`,
    marathon: `http://${marathon.ip}:${marathon.port}`,
  };
}

/**
 * Returns the start overrides that protect a daemon against requests from other sites. The daemon accepts requests only for the
 * cluster's own host names, and a browser can make changes only from the cluster's own web UI.
 */
export function overridesOf(options: UpOptions): StartOverrides {
  // The proxy serves the pages of apps, so its port must not count as the origin of a web UI.
  const addresses = fixedAddresses(options).filter(({ service }) => !serviceNamed(service).up.optional);
  const ports = addresses.map(({ port }) => port);
  return { guardOrigin: { hosts: [...new Set([...addresses.map(({ ip }) => ip), "localhost"])], ports: () => ports } };
}

/**
 * Parses a daemon's flags. The settings of `up` are passed as environment variables, so the user's flags override them.
 * @throws StartError
 */
export function readFlags<Table extends FlagTable>(
  service: Service<string, Table>,
  env: Readonly<Record<string, string>>,
  argv: readonly string[],
): Flags<Table> {
  const outcome = parseDaemonFlags(service, { program: service.programs[0], argv, env });
  if (outcome.kind === "flags") return outcome.flags;
  throw new StartError(outcome.kind === "refused" ? outcome.message : outcome.text);
}

/** Opens a daemon's log in the cluster's directory. Only the supervisor writes to the terminal. */
export function openComponentLog(program: string, flags: Flags & LogFlags, start: ComponentStart): Logger {
  const log = openLog(program, flags, { logDir: `${start.options.dir}/log`, quiet: true });
  for (const warning of flags.warnings) log.warn(warning);
  if (start.lastExit !== undefined) log.warn(`Restarted after a failure: ${start.lastExit}`);
  return log;
}

/** Logs an uncaught exception of this thread, and reports it to the supervisor. */
export function reportCrashes(program: string, log: Pick<Logger, "error">, { exit }: ThreadStart): void {
  logUncaughtErrors(program, log, exit, "Tasks keep running; the daemon restarts automatically");
}
