import type { RequestListener } from "node:http";
import { prometheusText, prometheusType } from "@mesolite/http-api";
import {
  createHttpApp,
  type Handler,
  HttpError,
  isFromOtherUser,
  jsonResponse,
  originGuard,
  otherUserText,
  type StreamedBody,
  textResponse,
} from "@mesolite/net";
import { isResponseClosed } from "@mesolite/net/node-internals";
import { type Log, mesosVersion } from "@mesolite/runtime";
import type { StartOverrides } from "@mesolite/service/define-service";
import type { CatalogUpdater } from "../catalog-updater.ts";
import type { ContainerChecker } from "../container-check/container-checker.ts";
import { relativeName } from "../records/dns-names.ts";
import { noRecords, type RecordSet } from "../records/record-set.ts";
import type { DnsSettings } from "../settings/dns-settings.ts";
import type { DnsMetrics } from "./dns-metrics.ts";
import { enumeration, zoneTransfer } from "./record-listings.ts";

export interface DnsHttpParts {
  readonly settings: DnsSettings;
  readonly updater: CatalogUpdater;
  readonly checker: ContainerChecker;
  readonly metrics: () => DnsMetrics;
  /** The DNS port, which differs from the setting if that is 0. */
  readonly port: number;
  /** `--private_listings` */
  readonly hasPrivateListings: boolean;
  readonly guardOrigin: StartOverrides["guardOrigin"] | undefined;
  readonly log: Log;
}

/** Each listing holds a list of all tasks while it is sent. */
const maxListings = 4;

/** The HTTP API of mesos-dns, with `/health` and `/metrics`. */
export function dnsHttp(parts: DnsHttpParts): RequestListener {
  const { settings, updater, checker, metrics, port, hasPrivateListings, guardOrigin, log } = parts;
  const { catalog } = updater;
  const app = createHttpApp({
    errorPage: ({ status, message, headers }) => textResponse(status, `${message}\n`, headers),
    ...(guardOrigin && { guard: originGuard(guardOrigin) }),
    onBug: (error, path) => log.error(`Cannot handle a request for ${path}`, { error }),
  });
  const get = (path: string, handler: Handler): void => app.route(["GET", "HEAD"], path, handler);
  const unavailable = (): HttpError => new HttpError(503, "The server has not received the records yet; see /health");
  const zones = catalog.zones.toSorted((a, b) => b.domain.length - a.domain.length);
  const lookup = (text = ""): RecordSet => {
    const fullName = text.toLowerCase().replaceAll(".*", "").replace(/\.$/, "");
    for (const zone of zones) {
      const name = relativeName(fullName, zone.domain);
      const found = name ? zone.lookup(name) : undefined;
      if (found === "unknown") throw unavailable();
      if (found !== undefined) return found === "absent" ? noRecords : found;
    }
    return noRecords;
  };
  let listings = 0;
  const listing =
    (generate: () => StreamedBody): Handler =>
    async ({ raw, response }) => {
      if (hasPrivateListings && (await isFromOtherUser(raw.socket))) throw new HttpError(403, otherUserText);
      if (isResponseClosed(response)) throw unavailable();
      if (!catalog.cluster.isLoaded) throw unavailable();
      if (listings >= maxListings) throw new HttpError(503, `${maxListings} listings are already in progress; retry later`);
      listings++;
      response.once("close", () => listings--);
      return { status: 200, contentType: "application/json", body: generate() };
    };

  get("/v1/version", () => jsonResponse({ Service: "Mesos-DNS", Version: `Mesolite ${mesosVersion}`, URL: "" }));
  get("/v1/config", () => jsonResponse({ ...settings.effective, Port: port }));
  get("/v1/hosts/:name", ({ params: { name = "" } }) => {
    const { ipv4, ipv6 } = lookup(name);
    const host = name.toLowerCase().replace(/\.?$/, ".");
    const found = [...ipv4, ...ipv6].map((ip) => ({ host, ip }));
    return jsonResponse(found.length > 0 ? found : [{ host: "", ip: "" }]);
  });
  get("/v1/hosts/:name/ports", () => textResponse(501, "Not implemented\n"));
  get("/v1/services/:service", ({ params: { service } }) => {
    const found = lookup(service).srv.map((srv) => ({
      service,
      host: `${srv.target}.`,
      ip: srv.addresses[0] ?? "",
      port: `${srv.port}`,
    }));
    return jsonResponse(found.length > 0 ? found : [{ service: "", host: "", ip: "", port: "" }]);
  });
  if (settings.http?.hasEnumeration) {
    get(
      "/v1/enumerate",
      listing(() => enumeration(catalog)),
    );
    get(
      "/v1/axfr",
      listing(() => zoneTransfer(catalog, settings)),
    );
  }
  app.route(["POST"], "/v1/container-check", async ({ query, raw: { socket, headers } }) => {
    if (socket.remoteAddress !== socket.localAddress || headers.origin !== undefined)
      throw new HttpError(403, "Only programs on this machine may start the check");
    const [, begin = 0, end = 0] = /^(\d+)-(\d+)$/.exec(query.get("ports") ?? "31000-32000")?.map(Number) ?? [];
    if (begin < 1 || begin > end || end > 65_535) throw new HttpError(400, "ports must be a range such as 31000-32000");
    return jsonResponse(await checker.check({ begin, end }));
  });
  get("/health", () => {
    const master = sourceState(updater.master?.isConnected, catalog.cluster.isLoaded);
    const marathon = updater.marathon ? sourceState(updater.marathon.isConnected, catalog.hasServices()) : "disabled";
    return jsonResponse({ master, marathon }, master === "waiting" || marathon === "waiting" ? 503 : 200);
  });
  get("/metrics", () => {
    const { counter, gauge } = metrics();
    const body = prometheusText(Object.entries(counter), "counter") + prometheusText(Object.entries(gauge), "gauge");
    return { status: 200, contentType: prometheusType, body };
  });
  return app.listener;
}

function sourceState(isConnected: boolean | undefined, isLoaded: boolean): "connected" | "stale" | "waiting" {
  if (isConnected) return "connected";
  return isLoaded ? "stale" : "waiting";
}
