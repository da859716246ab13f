import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import type { AppService, ServiceEndpoint, ServiceWatchEvent, WatchReport } from "@mesolite/api";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { listenHttp } from "@mesolite/net";
import { onTestFinished } from "vitest";

/** Returns a serving endpoint on 127.0.0.1 with one host port. */
export function fakeEndpoint(id: string, hostPort = 31000, fields: Partial<ServiceEndpoint> = {}): ServiceEndpoint {
  const place = { agentId: "agent-1", host: "127.0.0.1", ipAddress: "127.0.0.1", ports: [{ hostPort }] };
  return { id, instanceId: `instance-${id}`, state: "serving", weight: 1, ...place, ...fields };
}

/** Returns a service with one TCP port named `http`. */
export function fakeService(id: string, fields: Partial<AppService> = {}): AppService {
  const dnsName = `${id.split("/").filter(Boolean).reverse().join(".")}.mesolite.internal`;
  const ports = [{ name: "http", protocols: ["tcp" as const], vips: [] }];
  return { id, dnsName, ports, routes: [], listeners: [], endpoints: [], ...fields };
}

interface Stream {
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  report?: WatchReport;
}

/** The watch stream and the report route of Marathon, for tests of the daemons that follow them. */
export class FakeServiceFeed {
  url = "";
  frameworkId: string | undefined = "marathon-framework";
  /** If set, every request fails with this status. */
  failWith: number | undefined;
  /** While true, streams stay open but receive no heartbeat, and new streams receive no `synced` event. */
  isStalled = false;
  /** Handles the requests for other routes. */
  onOtherRequest = (_: IncomingMessage, response: ServerResponse): void => void response.writeHead(404).end();
  readonly services = new Map<string, AppService>();
  /** The open streams, by watch ID. */
  readonly streams = new Map<string, Stream>();
  connectionCount = 0;
  #revision = 1;
  #close = async (): Promise<void> => {};

  /** Starts a feed that is closed at the end of the current test. */
  static async start(services: readonly AppService[] = []): Promise<FakeServiceFeed> {
    const feed = await new FakeServiceFeed().listen();
    for (const service of services) feed.set(service);
    onTestFinished(() => feed.close());
    return feed;
  }

  /** Starts listening. After `close`, the feed listens on its previous port again. */
  async listen(host = "127.0.0.1"): Promise<this> {
    const listener = (request: IncomingMessage, response: ServerResponse): void => this.#handle(request, response);
    const server = await listenHttp({ host, port: this.url === "" ? 0 : Number(new URL(this.url).port), listener });
    const heartbeats = setInterval(() => this.isStalled || this.send({ type: "heartbeat" }), 1_000);
    this.url = `http://${host}:${server.port}`;
    this.#close = () => {
      clearInterval(heartbeats);
      return server.close(0);
    };
    return this;
  }

  async close(): Promise<void> {
    const close = this.#close;
    this.#close = async () => {};
    this.disconnect();
    await close();
  }

  client(): MarathonClient {
    return new MarathonClient({ url: this.url, transport: nodeTransport });
  }

  /** Creates or replaces a service. */
  set(service: AppService): void {
    const before = this.services.get(service.id)?.endpoints ?? [];
    const { endpoints, ...definition } = service;
    const kept = new Set(endpoints.map(({ id }) => id));
    const removedEndpoints = before.map(({ id }) => id).filter((id) => !kept.has(id));
    this.services.set(service.id, service);
    const services = [{ id: service.id, definition, endpoints, removedEndpoints }];
    this.send({ type: "update", revision: ++this.#revision, services, removedServices: [] });
  }

  /** Adds or replaces one endpoint of a service. */
  setEndpoint(id: string, endpoint: ServiceEndpoint): void {
    const service = this.services.get(id)!;
    this.services.set(id, { ...service, endpoints: [...service.endpoints.filter((one) => one.id !== endpoint.id), endpoint] });
    const services = [{ id, endpoints: [endpoint], removedEndpoints: [] }];
    this.send({ type: "update", revision: ++this.#revision, services, removedServices: [] });
  }

  remove(id: string): void {
    this.services.delete(id);
    this.send({ type: "update", revision: ++this.#revision, services: [], removedServices: [id] });
  }

  /** Marks an endpoint as draining, and returns a function that says whether every connected watcher has released it. */
  drain(id: string, endpointId: string): () => boolean {
    this.setEndpoint(id, { ...this.services.get(id)!.endpoints.find((one) => one.id === endpointId)!, state: "draining" });
    const revision = this.#revision;
    const hasReleased = ({ report }: Stream): boolean =>
      report !== undefined && report.revision >= revision && !report.busyEndpoints.includes(endpointId);
    return () => this.streams.size > 0 && [...this.streams.values()].every(hasReleased);
  }

  /** Closes all streams, as a failover does. */
  disconnect(): void {
    for (const { response } of this.streams.values()) response.destroy();
    this.streams.clear();
  }

  send(event: ServiceWatchEvent, streams: Iterable<Stream> = this.streams.values()): void {
    for (const { response } of streams) response.write(`${JSON.stringify(event)}\n`);
  }

  #handle(request: IncomingMessage, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(request.url ?? "/", this.url);
    const [, route, watchId] = /^(\/v2\/services::watch)(?:\/(.+))?$/.exec(pathname) ?? [];
    if (this.failWith !== undefined) return void response.writeHead(this.failWith).end(`Status ${this.failWith}`);
    if (route === undefined) return this.onOtherRequest(request, response);
    if (watchId === undefined) return this.#open({ response, query: searchParams });
    text(request).then(
      (body) => {
        const stream = this.streams.get(watchId);
        if (stream) stream.report = JSON.parse(body) as WatchReport;
        response.writeHead(stream ? 204 : 404).end();
      },
      () => {},
    );
  }

  #open(stream: Stream): void {
    const watchId = `watch-${++this.connectionCount}`;
    this.streams.set(watchId, stream);
    stream.response.on("close", () => this.streams.delete(watchId)).writeHead(200, { "Content-Type": "application/x-ndjson" });
    this.send({ type: "subscribed", watchId, frameworkId: this.frameworkId }, [stream]);
    for (const { endpoints, ...definition } of this.services.values()) {
      const services = [{ id: definition.id, definition, endpoints, removedEndpoints: [] }];
      this.send({ type: "update", revision: this.#revision, services, removedServices: [] }, [stream]);
    }
    if (!this.isStalled) this.send({ type: "synced" }, [stream]);
  }
}
