// Starts the optional services of `mesolite up`, such as the DNS server, in one thread. Their default ports move if they are in use,
// because several clusters must be able to run on one machine with only the ports of the master, the agents and Marathon set.
import type { Flags, Logger } from "@mesolite/runtime";
import { type LogFlags, StartError } from "@mesolite/service";
import { type ServiceName, serviceNamed, services } from "../services.ts";
import {
  type ComponentStart,
  daemonPortsEnv,
  networkEnv,
  openComponentLog,
  overridesOf,
  placeOf,
  readFlags,
  reportCrashes,
  type RunningComponent,
  type ThreadStart,
} from "./component.ts";
import { isPortInUse } from "./ports-in-use.ts";
import { translateStartError } from "./translate-start-error.ts";
import {
  type ComponentReady,
  fixedAddresses,
  notStarted,
  optionalThreadName,
  type OptionalContext,
  type OptionalData,
  type OptionalReady,
  portOptionOf,
  type Ports,
} from "./up-options.ts";

/** How many ports from the default upwards are tried. */
const maxCandidates = 100;
/** How often the start is tried if another process takes a chosen port first, as a cluster that starts concurrently may. */
const maxAttempts = 10;

/** @throws StartError if a service that the user has configured, or that was running before a restart, does not start */
export async function startOptionalServices({
  members,
  marathon,
  env,
  first,
  ...start
}: OptionalData & OptionalContext & ThreadStart): Promise<RunningComponent<OptionalReady>> {
  const ready: { [Name in ServiceName]?: ComponentReady } = {};
  const running: RunningComponent[] = [];
  const stop = async (): Promise<void> => void (await Promise.all(running.map((component) => component.stop())));
  const wanted = members.filter(({ service }) => !first || first[service]?.ports);
  const logs: Logger[] = [];
  // It is unknown which service has thrown an uncaught exception, so every log gets it.
  const error: Logger["error"] = (...entry) => logs.forEach((log) => log.error(...entry));
  reportCrashes(optionalThreadName(wanted), { error }, start);
  for (const { service, flags, isConfigured } of wanted) {
    try {
      const context = { marathon, env: env?.[service], ports: first?.[service]?.ports };
      const component = await startOne({ ...start, ...context, service, flags }, (log) => logs.push(log));
      running.push(component);
      ready[service] = component.ready;
    } catch (caught) {
      const failure = caught instanceof StartError ? translateStartError(service, start.options.dir, caught) : (caught as Error);
      if (isConfigured || first) {
        await stop();
        throw failure;
      }
      ready[service] = notStarted(service, failure);
    }
  }
  return { ready, failed: Promise.race(running.map(({ failed }) => failed)), stop };
}

interface MemberStart extends ComponentStart {
  readonly marathon: string | undefined;
  readonly env: Readonly<Record<string, string>> | undefined;
  /** Set at a restart. */
  readonly ports: Ports | undefined;
}

async function startOne(start: MemberStart, onLogOpened: (log: Logger) => void): Promise<RunningComponent> {
  const { options } = start;
  const service = serviceNamed(start.service);
  const { portFlag, optional } = service.up;
  const usual = placeOf(options, service.name);
  const placeWith = (ports: Ports) => ({
    ...usual,
    port: ports[portFlag] ?? usual.port,
    marathon: start.marathon ?? usual.marathon,
  });
  const flagsWith = (ports: Ports): Flags =>
    readFlags(
      service,
      { ...service.up.env(placeWith(ports)), ...daemonPortsEnv(options), ...networkEnv(options), ...start.env },
      [...Object.entries(ports).map(([flag, port]) => `--${flag}=${port}`), ...start.flags],
    );
  // The cast is safe because every daemon's flag table includes the logging flags.
  const log = openComponentLog(service.programs[0], flagsWith({}) as Flags & LogFlags, start);
  onLogOpened(log);

  const defaults: Ports = Object.fromEntries([
    ...(options.explicitPorts.includes(service.name) ? [] : [[portFlag, usual.port] as const]),
    ...Object.entries(optional?.morePorts ?? {}).filter(
      ([flag]) => !start.flags.some((arg) => arg.toLowerCase().startsWith(`--${flag}=`)),
    ),
  ]);
  // The default ports of the other services stay free, for a cluster that starts later.
  const others = services.filter((other) => other !== service).map(({ up }) => up.defaultPort);
  const reserved = [...fixedAddresses(options).map(({ port }) => port), ...others];
  const choose = async (): Promise<Ports> => start.ports ?? (await choosePorts(usual.ip, defaults, reserved));
  const { ports, started } = await startOnFreePorts(choose, (ports) =>
    service.start(flagsWith(ports), log, overridesOf(options)),
  );

  const moved = Object.keys(defaults).filter((flag) => ports[flag] !== defaults[flag]);
  const notes = moved.map((flag) => {
    const option = flag === portFlag ? portOptionOf(service.name) : `--${service.name}.${flag}`;
    return `${service.title}: port ${defaults[flag]} is in use; using ${ports[flag]} instead (${option}).`;
  });
  const urls = [optional?.addressText?.(placeWith(ports)) ?? started.url];
  return {
    ready: { urls, ports, notes: [...notes, ...flagsWith(ports).warnings] },
    failed: started.failed,
    stop: () => started.stop(),
  };
}

/** Another process can take a port between the probe and the start, so only a successful start settles the choice. */
export async function startOnFreePorts<Started>(
  choose: () => Promise<Ports>,
  start: (ports: Ports) => Promise<Started>,
): Promise<{ readonly ports: Ports; readonly started: Started }> {
  for (let attempt = 1; ; attempt++) {
    const ports = await choose();
    try {
      return { ports, started: await start(ports) };
    } catch (error) {
      if (!(error instanceof StartError && error.code === "addressInUse") || attempt === maxAttempts) throw error;
    }
  }
}

/** Returns the first free port at or above each default. If there is none, the default stays, and the daemon reports the error. */
export async function choosePorts(ip: string, defaults: Ports, reserved: readonly number[]): Promise<Ports> {
  const chosen = { ...defaults };
  const taken = new Set(reserved);
  for (const [flag, first] of Object.entries(defaults)) {
    for (let port = first; port < Math.min(first + maxCandidates, 65_536); port++) {
      if (taken.has(port) || (await isPortInUse(ip, port))) continue;
      chosen[flag] = port;
      taken.add(port);
      break;
    }
  }
  return chosen;
}
