/**
 * Makes every Marathon of a cluster from `mesolite init` an address of the whole web UI. It serves the pages of both daemons
 * without credentials, because they have a login form, and forwards /mesos to the leading master.
 */
import { readFile } from "node:fs/promises";
import type { IncomingMessage, RequestListener } from "node:http";
import { join } from "node:path";
import {
  clientAddress,
  clusterUrl,
  createHttpApp,
  type Handler,
  rejectCrossOrigin,
  sessionHeader,
  staticFiles,
  taken,
} from "@mesolite/net";
import { forwardedHeaders, type HttpAuthenticator, LeaderProxy, pageHeaders } from "@mesolite/service";
import { wholeApi } from "../auth/marathon-auth.ts";
import { errorPage } from "../http/error-response.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { ClientAddresses, relayedConnectionsPath } from "./client-addresses.ts";
import { certificatePath, type WebCertificate } from "./web-certificate.ts";

/** Marathon connects with the machine's certificate, so the headers of a libprocess message must not pass. */
const masterHeaders = ["authorization", "accept", "accept-encoding", "content-type", "content-length", "range", sessionHeader];

export interface WebGatewayParts {
  readonly options: MarathonOptions;
  readonly authenticator: HttpAuthenticator;
  /** Undefined on a standby. */
  readonly term: () => { readonly masterUrl: string | undefined } | undefined;
  readonly certificate: WebCertificate | undefined;
}

export class WebGateway {
  readonly listener: RequestListener;
  readonly clients: ClientAddresses;
  readonly #term: WebGatewayParts["term"];
  readonly #master: LeaderProxy;

  constructor({ options, authenticator, term, certificate }: WebGatewayParts) {
    const leader = (): string | undefined => term()?.masterUrl?.replace(/^\w+:\/\/|\/$/g, "");
    this.clients = new ClientAddresses(options);
    this.#term = term;
    this.#master = new LeaderProxy({
      self: "marathon",
      leader,
      urlOf: (address) => clusterUrl(address),
      own: () => undefined,
      ...options.proxyTimeouts,
    });
    const app = createHttpApp({
      errorPage,
      gzip: options.gzip,
      guard: (request) =>
        isPage(request) ? undefined : (rejectCrossOrigin(request) ?? authenticator.enter(request, wholeApi).refusal),
      onBug: (error, path) => options.log.error(`The handler for ${path} failed`, { error }),
    });
    const files = staticFiles({ root: options.pagesDir, index: "marathon.html", headers: pageHeaders });
    const page: Handler = async (request) => {
      const name = { "/ui/": "marathon.html", "/ui/cluster": "master.html" }[request.path];
      if (name === undefined) return files(request);
      // A preloaded request would lack the session.
      const html = (await readFile(join(options.pagesDir, name), "utf8")).replace(
        /<link\s+rel="preload"\s+as="fetch"[^>]*>/g,
        "",
      );
      const headers = { ...pageHeaders, "Cache-Control": "no-cache", "X-Frame-Options": "DENY" };
      return { status: 200, contentType: "text/html; charset=utf-8", headers, body: html.replace("<html", "<html data-gateway") };
    };
    for (const path of ["/", "/ui"]) app.route(["GET", "HEAD"], path, () => ({ status: 302, headers: { Location: "/ui/" } }));
    app.route(["GET", "HEAD"], "/ui/*", page);
    app.route("GET", certificatePath, () => ({ status: 200, contentType: "text/plain", body: certificate?.sealed ?? "" }));
    app.route("POST", relayedConnectionsPath, (request) =>
      this.clients.announce(request, authenticator.enter(request.raw, wholeApi).principal),
    );
    app.route("*", "/mesos/*", ({ raw, response }) => {
      const { url = "", headers } = raw;
      this.#master.forward(raw, response, {
        path: url.slice("/mesos".length),
        headers: { ...forwardedHeaders(headers, masterHeaders), "x-forwarded-for": clientAddress(raw) },
      });
      return taken;
    });
    this.listener = app.listener;
  }

  /** Only the leading Marathon knows the leading master. */
  serves(request: IncomingMessage): boolean {
    const { url = "" } = request;
    if (isPage(request) || url.startsWith(`${relayedConnectionsPath}?`)) return true;
    return this.#term() !== undefined && (url.startsWith("/mesos/") || url === certificatePath);
  }

  closeWatches(): void {
    this.#master.closeWatches();
  }

  close(): Promise<void> {
    return this.#master.close();
  }
}

function isPage({ url = "" }: IncomingMessage): boolean {
  return /^\/(ui(\/(cluster|assets\/\w[\w.-]*)?)?)?(\?|$)/.test(url);
}
