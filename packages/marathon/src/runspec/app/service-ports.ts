import { err, ok, type Random, type Result } from "@mesolite/base";
import type { App } from "./app.ts";
import { servicePortsOf, withServicePorts } from "./app-ports.ts";

export interface PortRange {
  /** Inclusive. */
  readonly min: number;
  /** Exclusive. */
  readonly max: number;
}

export interface PortsInUse {
  readonly has: (port: number) => boolean;
  readonly add: (port: number) => void;
}

/**
 * Replaces each service port of `app` that is 0 with a port that no other app uses. The port from the app's previous version is
 * preferred. Otherwise the port is random.
 * @param taken all service ports in use; the newly assigned ones are added
 * @returns an error message if the range is exhausted
 */
export function assignServicePorts(
  app: App,
  previous: App | undefined,
  taken: PortsInUse,
  range: PortRange,
  random: Random,
): Result<App> {
  const before = previous ? servicePortsOf(previous) : [];
  const own = new Set(servicePortsOf(app));
  const assigned: number[] = [];
  for (const [index, wanted] of servicePortsOf(app).entries()) {
    if (wanted === 0 && app.requirePorts) {
      assigned.push(0); // With `requirePorts`, the service port is also the required host port. Leave it at 0, so that the task can use any offered port.
      continue;
    }
    const port = wanted || keep(before[index], own, assigned, range) || free(taken, range, random);
    if (port === undefined) return err(`All ports in the range [${range.min}-${range.max}) are already in use`);
    taken.add(port);
    assigned.push(port);
  }
  return ok(withServicePorts(app, assigned));
}

function keep(
  port: number | undefined,
  own: ReadonlySet<number>,
  assigned: readonly number[],
  range: PortRange,
): number | undefined {
  const usable = port !== undefined && port >= range.min && port < range.max && !own.has(port) && !assigned.includes(port);
  return usable ? port : undefined;
}

/** Searches upward from a random port, so that the ports of deleted apps are not reused immediately. */
function free(taken: PortsInUse, range: PortRange, random: Random): number | undefined {
  const size = range.max - range.min;
  if (size <= 0) return undefined;
  const start = random.int(size);
  for (let i = 0; i < size; i++) {
    const port = range.min + ((start + i) % size);
    if (!taken.has(port)) return port;
  }
  return undefined;
}
