import type { AppCheck, HealthCheck, ReadinessCheck, RawApp, RawCheck, RawHealthCheck, RawReadinessCheck } from "./app.ts";

/** Fills in the defaults of health checks. A check without a port uses the app's first port, if there is one. */
export function normaliseHealthChecks(raw: RawApp, hasPorts: boolean): readonly HealthCheck[] {
  return (raw.healthChecks ?? []).map((check) => toHealthCheck(check, hasPorts));
}

/** Drops the fields that the protocol does not use, because old web UIs and clients send a path or a port with every check. */
function toHealthCheck(raw: RawHealthCheck, hasPorts: boolean): HealthCheck {
  const protocol = raw.protocol ?? "HTTP";
  const isHttp = protocol.includes("HTTP");
  return {
    protocol,
    command: raw.command,
    path: isHttp ? raw.path : undefined,
    ...(protocol === "COMMAND" ? {} : portOf(raw, hasPorts)),
    ipProtocol: raw.ipProtocol ?? "IPv4",
    gracePeriodSeconds: raw.gracePeriodSeconds ?? 300,
    intervalSeconds: raw.intervalSeconds ?? 60,
    timeoutSeconds: raw.timeoutSeconds ?? 20,
    delaySeconds: raw.delaySeconds ?? 15,
    maxConsecutiveFailures: raw.maxConsecutiveFailures ?? 3,
    keepUntilHealthy: raw.keepUntilHealthy || undefined,
    startIntervalSeconds: raw.startIntervalSeconds,
    ignoreHttp1xx: protocol === "HTTP" || protocol === "HTTPS" ? (raw.ignoreHttp1xx ?? false) : undefined,
  };
}

function portOf({ port, portIndex }: RawHealthCheck, hasPorts: boolean): Pick<HealthCheck, "port" | "portIndex"> {
  return { port, portIndex: hasPorts && port === undefined ? (portIndex ?? 0) : portIndex };
}

export function normaliseReadinessCheck(raw: RawReadinessCheck): ReadinessCheck {
  return {
    name: raw.name ?? "readinessCheck",
    protocol: raw.protocol ?? "HTTP",
    path: raw.path ?? "/",
    portName: raw.portName ?? "http-api",
    intervalSeconds: raw.intervalSeconds ?? 30,
    timeoutSeconds: raw.timeoutSeconds ?? 10,
    httpStatusCodesForReady: raw.httpStatusCodesForReady ?? [200],
    preserveLastResponse: raw.preserveLastResponse ?? false,
  };
}

export function normaliseCheck(raw: RawCheck): AppCheck {
  return {
    http: raw.http && { ...raw.http, scheme: raw.http.scheme ?? "HTTP" },
    tcp: raw.tcp,
    exec: raw.exec,
    intervalSeconds: raw.intervalSeconds ?? 60,
    timeoutSeconds: raw.timeoutSeconds ?? 20,
    delaySeconds: raw.delaySeconds ?? 15,
  };
}
