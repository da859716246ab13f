import { isComposeService } from "@mesolite/base";
import type { CheckInfo, HealthCheck as WireHealthCheck } from "@mesolite/wire";
import type { App, AppCheck, HealthCheck } from "../runspec/app/app.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import { isMesosLevel } from "../runspec/app/validate-checks.ts";
import type { TaskPlacement } from "./environment.ts";

/** Ten years. A grace period ends with the first success, on the agents of every release. */
const endlessGraceSeconds = 315_360_000;

/** Returns the health check that the task's executor runs, or undefined if the app has no Mesos-level check. */
export function mesosHealthCheck(app: App, place: TaskPlacement): WireHealthCheck | undefined {
  const check = app.healthChecks.find(isMesosLevel);
  if (!check) return undefined;
  const timing = {
    delay_seconds: check.delaySeconds,
    interval_seconds: check.intervalSeconds,
    timeout_seconds: check.timeoutSeconds,
    consecutive_failures: check.maxConsecutiveFailures,
    grace_period_seconds: check.keepUntilHealthy ? endlessGraceSeconds : check.gracePeriodSeconds,
    ...(check.keepUntilHealthy && { unhealthy_after_seconds: check.gracePeriodSeconds }),
    ...(check.startIntervalSeconds !== undefined && { start_interval_seconds: check.startIntervalSeconds }),
  };
  if (check.protocol === "COMMAND") {
    const value = check.command?.value ?? "";
    const argv = isComposeService(app) ? literalArguments(value) : undefined;
    return {
      ...timing,
      type: "COMMAND",
      command: argv ? { shell: false, value: argv[0], arguments: argv } : { shell: true, value },
    };
  }
  const port = portInContainer(app, check, place);
  if (check.protocol === "MESOS_TCP") return { ...timing, type: "TCP", tcp: { port, protocol: check.ipProtocol } };
  const scheme = check.protocol === "MESOS_HTTPS" ? "https" : "http";
  return { ...timing, type: "HTTP", http: { scheme, port, path: check.path ?? "/", protocol: check.ipProtocol } };
}

/**
 * Returns the words of `exec PROGRAM ARGUMENT…` if a shell would only remove their quotes. The `CMD` check of a Compose service has
 * this form, and must also work in an image without a shell.
 */
function literalArguments(command: string): string[] | undefined {
  if (!command.startsWith("exec ")) return undefined;
  const text = command.slice("exec".length);
  const words = [""];
  let length = 0;
  for (const [piece, quoted] of text.matchAll(/ |[\w@%+=:,./-]+|'([^']*)'|\\'/gy)) {
    length += piece.length;
    if (piece === " " && /^ ?$/.test(text.charAt(length))) return undefined; // Only quotes can make an empty word.
    words.push(piece === " " ? "" : words.pop() + (quoted ?? piece.replace("\\", "")));
  }
  return length === text.length ? words.slice(1) : undefined;
}

/** The executor runs checks inside the container's network, so it uses the container port. */
function portInContainer(app: App, at: Pick<HealthCheck, "port" | "portIndex">, place: TaskPlacement): number {
  if (at.port !== undefined) return at.port;
  const index = at.portIndex ?? 0;
  const port = portsOf(app)[index];
  return (port?.containerPort === undefined ? place.hostPorts[index] : place.containerPorts[index]) ?? 0;
}

export function generalCheckInfo(app: App, place: TaskPlacement): CheckInfo | undefined {
  const check: AppCheck | undefined = app.check;
  if (!check) return undefined;
  const timing = {
    delay_seconds: check.delaySeconds,
    interval_seconds: check.intervalSeconds,
    timeout_seconds: check.timeoutSeconds,
  };
  if (check.http)
    return { ...timing, type: "HTTP", http: { port: portInContainer(app, check.http, place), path: check.http.path ?? "/" } };
  if (check.tcp) return { ...timing, type: "TCP", tcp: { port: portInContainer(app, check.tcp, place) } };
  const { shell, argv } = check.exec?.command ?? {};
  const command = shell === undefined ? { shell: false, value: argv?.[0] ?? "", arguments: argv } : { shell: true, value: shell };
  return { ...timing, type: "COMMAND", command: { command } };
}
