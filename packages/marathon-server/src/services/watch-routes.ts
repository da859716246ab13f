import {
  type PortFailure,
  portFailureReasons,
  type PortReport,
  type RequestFailure,
  watchProtocol,
  type WatchReport,
} from "@mesolite/api";
import { err, ok, type Result, unreachable } from "@mesolite/base";
import { portNumbers } from "@mesolite/base/flags";
import { type Caller, forbiddenToWatch, type IdentifiedWatcher, type MarathonState } from "@mesolite/marathon";
import { type HttpRequest, type HttpResponse, taken } from "@mesolite/net";
import { errorResponse } from "../http/error-response.ts";
import type { ServiceFeed } from "./service-feed.ts";

export interface WatchRouteParts {
  readonly state: () => MarathonState;
  readonly services: ServiceFeed;
}

/** A cluster has one DNS server for each agent machine. Each watcher costs a heartbeat a second and a stored record. */
const maxWatchers = 5_000;
const maxGroups = 64;
const hostPattern = /^[\w.:%[\]-]{1,253}$/;

export function watchServices(parts: WatchRouteParts, request: HttpRequest, caller: Caller): HttpResponse | typeof taken {
  const parsed = watcherOf(request.query);
  if (!parsed.ok) return errorResponse(422, "invalidParameter", parsed.error);
  const { services } = parts;
  const [state, watcher] = [parts.state(), parsed.value];
  const refusal = forbiddenToWatch(state, caller, watcher?.kind);
  if (refusal) return errorResponse(403, "forbidden", refusal.message);
  if (request.method === "HEAD") return { status: 200, contentType: "application/x-ndjson" };
  const { watchers } = state.services;
  if (watcher && !watchers.has(watcher.id) && Math.max(watchers.size, services.watcherCount) >= maxWatchers)
    return errorResponse(503, "tooManyRequests", `At most ${maxWatchers} DNS servers and proxies can watch the services`);
  services.open(request.response, { watcher, principal: caller.principal, remoteAddress: request.remoteAddress });
  return taken;
}

function watcherOf(query: URLSearchParams): Result<IdentifiedWatcher | undefined> {
  const [kind, id, host, groups] = [query.get("kind"), query.get("id") ?? "", query.get("host") ?? "", query.getAll("groups")];
  if (kind === null) return ok(undefined);
  if (kind !== "dns" && kind !== "proxy") return err("kind: expected dns or proxy");
  if (!/^[\w-]{1,64}$/.test(id)) return err("id: expected 1 to 64 letters, digits, dashes or underscores");
  if (!hostPattern.test(host)) return err("host: expected a host name or an IP address");
  const adminHost = query.get("adminHost");
  if (adminHost !== null && !hostPattern.test(adminHost)) return err("adminHost: expected a host name or an IP address");
  const [ip, daemonAddresses] = [query.get("ip"), query.getAll("daemonAddresses")];
  if (ip !== null && !hostPattern.test(ip)) return err("ip: expected an IP address");
  if (daemonAddresses.length > watchProtocol.maxReservedPorts || !daemonAddresses.every((one) => hostPattern.test(one)))
    return err(`daemonAddresses: expected at most ${watchProtocol.maxReservedPorts} addresses with ports`);
  if (groups.length > maxGroups || groups.some((group) => !/^[\x21-\x7e]{1,63}$/.test(group)))
    return err(`groups: expected at most ${maxGroups} names of proxy groups`);
  const ports: { port?: number; httpsPort?: number; adminPort?: number; minPort?: number; level?: number } = {};
  for (const name of ["port", "httpsPort", "adminPort", "minPort", "level"] as const) {
    const text = query.get(name);
    if (text === null) continue;
    if (!/^\d{1,5}$/.test(text) || Number(text) > 65_535)
      return err(`${name}: expected ${name === "level" ? "a number" : "a port number"}`);
    ports[name] = Number(text);
  }
  const reservedPorts = portNumbers.convert(query.getAll("reservedPorts"));
  if (!reservedPorts || reservedPorts.length > watchProtocol.maxReservedPorts)
    return err(`reservedPorts: expected at most ${watchProtocol.maxReservedPorts} port numbers`);
  return ok({
    id,
    kind,
    host,
    ...ports,
    ...(reservedPorts.length > 0 && { reservedPorts }),
    ...(daemonAddresses.length > 0 && { daemonAddresses }),
    ...(ip !== null && { ip }),
    ...(groups.length > 0 && { groups }),
    ...(adminHost !== null && { adminHost }),
  });
}

/** Needs no permission of its own, because only the principal that opened a stream can report for it. */
export async function reportWatch({ services }: WatchRouteParts, request: HttpRequest, caller: Caller): Promise<HttpResponse> {
  const text = new TextDecoder().decode(await request.readBody());
  const report = reportOf(text);
  if (!report) {
    const expected = `a whole number \`revision\` and at most ${watchProtocol.maxBusyEndpoints} strings in \`busyEndpoints\`, and optionally at most ${watchProtocol.maxRequestRates} non-negative numbers in \`requestRates\` and valid \`ports\` and \`failedRequests\``;
    return errorResponse(422, "invalidField", `Invalid report: expected a JSON object with ${expected}`);
  }
  const outcome = services.report(request.params["watchId"] ?? "", caller.principal, report);
  switch (outcome) {
    case "accepted":
      return { status: 204 };
    case "unknownStream":
      return errorResponse(404, "notFound", "No watcher has an open stream with this ID. Open a new stream");
    case "futureRevision":
      return errorResponse(422, "invalidField", `Invalid report: Marathon has not sent revision ${report.revision}`);
    case "overloaded":
      return errorResponse(503, "unavailable", "Marathon is overloaded; retry later");
    default:
      return unreachable(outcome);
  }
}

function reportOf(text: string): WatchReport | undefined {
  // Reject a body with millions of values before the parser allocates them. Endpoint IDs contain none of these characters.
  const separators = /[[{,]/g;
  const maxValues =
    watchProtocol.maxBusyEndpoints +
    watchProtocol.maxRequestRates +
    4 * watchProtocol.maxPortFailures +
    4 * watchProtocol.maxFailedRequests +
    watchProtocol.maxAddresses +
    100;
  for (let count = 0; separators.test(text); count++) if (count > maxValues) return undefined;
  try {
    const { revision, busyEndpoints, requestRates, ports, failedRequests } = JSON.parse(text) as Record<string, unknown>;
    if (typeof revision !== "number" || !Number.isSafeInteger(revision) || revision < 0) return undefined;
    if (!Array.isArray(busyEndpoints) || busyEndpoints.length > watchProtocol.maxBusyEndpoints) return undefined;
    if (!busyEndpoints.every((id) => typeof id === "string")) return undefined;
    if (ports !== undefined && !isPortReport(ports)) return undefined;
    if (failedRequests !== undefined && !areFailures(failedRequests)) return undefined;
    const report = { revision, busyEndpoints, ...(ports && { ports }), ...(failedRequests && { failedRequests }) };
    if (requestRates === undefined) return report;
    return areRates(requestRates) ? { ...report, requestRates } : undefined;
  } catch {
    return undefined;
  }
}

function isPortReport(value: unknown): value is PortReport {
  const { addresses, failures } = (value ?? {}) as Record<string, unknown>;
  const isText = (text: unknown): boolean => typeof text === "string" && text.length <= 64;
  const isFailure = (one: PortFailure | null): boolean =>
    one !== null && isText(one.listen) && Number.isInteger(one.port) && portFailureReasons.includes(one.reason);
  return (
    Array.isArray(addresses) &&
    addresses.length <= watchProtocol.maxAddresses &&
    addresses.every(isText) &&
    Array.isArray(failures) &&
    failures.length <= watchProtocol.maxPortFailures &&
    failures.every(isFailure)
  );
}

/** Accepts any reason, because a newer proxy may know more of them. */
function areFailures(value: unknown): value is RequestFailure[] {
  const isFailure = (one: RequestFailure | null): boolean =>
    typeof one?.service === "string" && typeof one.reason === "string" && Number.isSafeInteger(one.count) && one.count > 0;
  return Array.isArray(value) && value.length <= watchProtocol.maxFailedRequests && value.every(isFailure);
}

function areRates(value: unknown): value is Record<string, number> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  const rates: unknown[] = Object.values(value);
  const isRate = (rate: unknown): boolean => typeof rate === "number" && rate >= 0 && rate <= Number.MAX_SAFE_INTEGER;
  return rates.length <= watchProtocol.maxRequestRates && rates.every(isRate);
}
