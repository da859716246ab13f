import type { App, HealthCheck } from "./app.ts";
import { portsOf } from "./app-ports.ts";
import { violation, type Violation } from "../failure.ts";

export function isMesosLevel(check: HealthCheck): boolean {
  return check.protocol === "COMMAND" || check.protocol.startsWith("MESOS_");
}

export function validateChecks(app: App): readonly Violation[] {
  const found = app.healthChecks.flatMap((check, i) => healthCheck(app, check, `/healthChecks(${i})`));
  // Marathon has always accepted several COMMAND checks, and runs only the first.
  if (app.healthChecks.filter((check) => isMesosLevel(check) && check.protocol !== "COMMAND").length > 1)
    found.push(violation("/", "AppDefinition can contain at most one Mesos health check"));
  return [...found, ...readinessChecks(app), ...generalCheck(app)];
}

function healthCheck(app: App, check: HealthCheck, path: string): Violation[] {
  const found: Violation[] = [];
  const isCommand = check.protocol === "COMMAND";
  if (isCommand && !check.command) found.push(violation(`${path}/command`, "a COMMAND health check needs a command"));
  if (!isCommand && check.command) found.push(violation(`${path}/command`, "is allowed only in a COMMAND health check"));
  // A health check with a fixed `port` is valid even if the app has no ports. However, if the check also sets `portIndex`, that
  // index must be valid.
  const isElsewhere = check.port !== undefined && check.portIndex === undefined;
  if (!isCommand && !isElsewhere && (check.portIndex ?? 0) >= portsOf(app).length) {
    found.push(
      violation(path, "Health check port indices must address an element of the ports array or container port mappings."),
    );
  }
  return found;
}

function readinessChecks(app: App): Violation[] {
  const found: Violation[] = [];
  if (app.readinessChecks.length > 1) found.push(violation("/readinessChecks", "may contain at most one check"));
  const names = new Set(portsOf(app).flatMap((port) => port.name ?? []));
  app.readinessChecks.forEach((check, i) => {
    if (!names.has(check.portName)) {
      found.push(violation(`/readinessChecks(${i})/portName`, `No port definition reference for portName ${check.portName}`));
    }
    if (check.timeoutSeconds >= check.intervalSeconds) {
      found.push(violation(`/readinessChecks(${i})/timeoutSeconds`, "must be less than intervalSeconds"));
    }
  });
  return found;
}

function generalCheck(app: App): Violation[] {
  if (!app.check) return [];
  const kinds = [app.check.http, app.check.tcp, app.check.exec].filter((kind) => kind !== undefined);
  return kinds.length === 1 ? [] : [violation("/check", "must have exactly one of http, tcp, exec")];
}
