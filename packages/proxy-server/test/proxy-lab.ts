/** A real proxy on loopback that follows a fake Marathon, and the backends and clients to test it with. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type RequestListener,
  type RequestOptions,
} from "node:http";
import { type ClientHttp2Session, connect as connectHttp2, type OutgoingHttpHeaders } from "node:http2";
import { type AddressInfo, connect, createServer as createTcpServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { AppService, ServiceListener, ServiceRoute } from "@mesolite/api";
import { makeCa, makeCertificate } from "@mesolite/net/make-certificates";
import { parseDaemonFlags } from "@mesolite/service/define-service";
import { expect, onTestFinished } from "vitest";
import { fakeEndpoint, fakeService, FakeServiceFeed } from "../../service/test/fake-service-feed.ts";
import type { ProxyExtension } from "../src/extension.ts";
import { proxyService } from "../src/service.ts";
import { type ProxyDaemon, startProxy } from "../src/start-proxy.ts";

const validity = { from: new Date(Date.now() - 3_600_000), until: new Date(Date.now() + 86_400_000), keyType: "ec" } as const;
const authority = makeCa({ name: "Test CA", ...validity });
const pair = makeCertificate(authority, { name: "shop", hosts: ["shop.test", "127.0.0.1"], ...validity });
export const certificate = { cert: pair.certificate, key: pair.key };
export const ca = authority.certificate;

const httpOptions = { portIndex: 0, groups: ["external"], sticky: false, redirectToHttps: false, hsts: false };

export const route = (fields: Partial<ServiceRoute> = {}): ServiceRoute => ({
  host: "shop.test",
  path: "/",
  ...httpOptions,
  ...fields,
});

export const listener = (port: number, fields: Partial<ServiceListener> = {}): ServiceListener => ({
  port,
  mode: "tcp",
  ...httpOptions,
  ...fields,
});

/** A service with one endpoint for each port. The endpoints of `/web` are `web.0`, `web.1` and so on. */
export function service(id: string, ports: readonly number[], fields: Partial<AppService> = {}): AppService {
  const endpoints = ports.map((port, i) => fakeEndpoint(`${id.slice(1)}.${i}`, port));
  return fakeService(id, { routes: [route()], endpoints, ...fields });
}

export interface TestBackend {
  readonly port: number;
  readonly sockets: ReadonlySet<Socket>;
  /** Closes the port and all connections, as an exiting process does. */
  kill(): void;
}

export async function listen(server: Server, port = 0): Promise<TestBackend> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket.on("error", () => {}).on("close", () => sockets.delete(socket)));
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  const kill = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(kill);
  return { port: (server.address() as AddressInfo).port, sockets, kill };
}

export const httpBackend = (handler: RequestListener, port = 0) =>
  listen(createServer(handler).on("checkContinue", handler), port);

export const tcpBackend = (handler: (socket: Socket) => void, port = 0) =>
  listen(createTcpServer({ allowHalfOpen: true }, handler), port);

/** Responds with its name and the request, as JSON. */
export function echoBackend(name = "echo", port = 0): Promise<TestBackend> {
  return httpBackend((incoming, response) => {
    const { method, url, headers } = incoming;
    if (headers.expect) response.writeContinue();
    text(incoming).then(
      (body) => response.end(JSON.stringify({ name, method, url, headers, body })),
      () => {},
    );
  }, port);
}

/** Returns a port that nothing listens on. It is below the ephemeral range, so that no other test is given it meanwhile. */
export async function closedPort(): Promise<number> {
  for (;;) {
    const backend = await tcpBackend(() => {}, 20_000 + Math.floor(Math.random() * 5_000)).catch(() => undefined);
    backend?.kill();
    if (backend) return backend.port;
  }
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly reason: unknown;
  /** The response of `echoBackend`. */
  readonly echo: { name: string; method: string; url: string; headers: IncomingHttpHeaders; body: string };
}

function reply(status: number, headers: IncomingHttpHeaders, body: string): Reply {
  return { status, headers, body, reason: headers["mesolite-proxy-error"], echo: body.startsWith('{"name"') && JSON.parse(body) };
}

/** A client that writes and reads plain bytes. */
export class RawClient {
  received = "";
  readonly socket: Socket;
  /** Resolves with everything that was received. */
  readonly closed: Promise<string>;

  constructor(socket: Socket, firstBytes = "") {
    this.socket = socket.on("error", () => {}).on("data", (chunk) => (this.received += chunk.toString("latin1")));
    this.closed = new Promise((resolve) => socket.on("close", () => resolve(this.received)));
    if (firstBytes !== "") socket.write(firstBytes, "latin1");
    onTestFinished(() => void socket.destroy());
  }

  async until(expected: string): Promise<void> {
    await eventually(() => this.received).toContain(expected);
  }
}

export const eventually = <Value>(read: () => Value | Promise<Value>) => expect.poll(read, { interval: 5 });

export class ProxyLab {
  readonly feed: FakeServiceFeed;
  readonly dir = mkdtempSync(join(tmpdir(), "mesolite-proxy-"));
  readonly logged: string[] = [];
  proxy!: ProxyDaemon;

  private constructor(feed: FakeServiceFeed) {
    this.feed = feed;
  }

  static async start(
    services: readonly AppService[],
    argv: readonly string[] = [],
    extension: ProxyExtension = {},
  ): Promise<ProxyLab> {
    const lab = new ProxyLab(await FakeServiceFeed.start(services));
    onTestFinished(() => rmSync(lab.dir, { recursive: true }));
    await lab.startProxy(argv, extension);
    await eventually(async () => (await lab.admin("/health")).status).toBe(200);
    return lab;
  }

  /** Stops the proxy at the end of the test. */
  async startProxy(argv: readonly string[] = [], extension: ProxyExtension = {}): Promise<void> {
    const env = {
      MESOS_IP: "127.0.0.1",
      MESOS_PORT: "0",
      MESOS_HTTPS_PORT: "0",
      MESOS_ADMIN_PORT: "0",
      MESOS_WORK_DIR: this.dir,
    };
    const input = { program: "proxy", argv: [`--marathon=${this.feed.url}`, ...argv], env };
    const parsed = parseDaemonFlags(proxyService, input);
    if (parsed.kind !== "flags") throw new Error(JSON.stringify(parsed));
    const write = (line: string): void => void this.logged.push(line);
    const certificates = { contextFor: () => undefined, defaultCertificate: () => certificate };
    const proxy = await startProxy(parsed.flags, { debug: write, info: write, warn: write, error: write }, [
      { certificates, ...extension },
    ]);
    onTestFinished(() => proxy.stop());
    this.proxy = proxy;
  }

  /** Sends a request, and returns as soon as the response has started. */
  open(path = "/", { body, headers, ...options }: RequestOptions & { body?: string } = {}): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const target = { host: "127.0.0.1", port: this.proxy.port, path, agent: false, headers: { host: "shop.test", ...headers } };
      const outgoing = request({ ...target, ...options }, resolve).on("error", reject);
      outgoing.end(body);
      onTestFinished(() => void outgoing.destroy());
    });
  }

  async send(path = "/", options: RequestOptions & { body?: string } = {}): Promise<Reply> {
    const response = await this.open(path, options);
    return reply(response.statusCode!, response.headers, await text(response));
  }

  /** Returns how many of `count` consecutive requests each `echoBackend` has served. */
  async distribution(count: number, options: RequestOptions = {}): Promise<Record<string, number>> {
    const served: Record<string, number> = {};
    for (let i = 0; i < count; i++) {
      const { echo, status } = await this.send("/", options);
      served[echo.name ?? status] = (served[echo.name ?? status] ?? 0) + 1;
    }
    return served;
  }

  admin(path: string): Promise<Reply> {
    return this.send(path, { port: this.proxy.adminPort, headers: { host: "127.0.0.1" } });
  }

  async routes(): Promise<{ service: string; listening?: boolean; backends: Record<string, unknown>[] }[]> {
    return JSON.parse((await this.admin("/routes")).body).routes;
  }

  async metric(series: string): Promise<number | undefined> {
    const line = (await this.admin("/metrics")).body.split("\n").find((one) => one.startsWith(`${series} `));
    return line === undefined ? undefined : Number(line.slice(series.length));
  }

  /** Resolves when the proxy has applied all changes that the feed has sent. */
  async synced(): Promise<void> {
    this.feed.set(service("/marker", [], { routes: [route({ host: "marker.test" })] }));
    await eventually(async () => (await this.admin("/routes?service=/marker")).body).toContain("marker.test");
    this.feed.remove("/marker");
    await eventually(async () => (await this.admin("/routes?service=/marker")).body).not.toContain("marker.test");
  }

  accessLog(): Record<string, unknown>[] {
    const lines = readFileSync(join(this.dir, "access.log"), { encoding: "utf8", flag: "a+" }).split("\n");
    return lines.slice(0, -1).map((line) => JSON.parse(line));
  }

  raw(firstBytes = "", port = this.proxy.port, options: { localAddress?: string; allowHalfOpen?: boolean } = {}): RawClient {
    return new RawClient(connect({ host: "127.0.0.1", port, ...options }), firstBytes);
  }

  http2(): ClientHttp2Session {
    const session = connectHttp2(`https://127.0.0.1:${this.proxy.httpsPort}`, { ca }).on("error", () => {});
    onTestFinished(() => session.destroy());
    return session;
  }
}

export async function sendHttp2(session: ClientHttp2Session, headers: OutgoingHttpHeaders = {}, body?: string): Promise<Reply> {
  const stream = session.request({ ":authority": "shop.test", ...headers }, { endStream: body === undefined });
  if (body !== undefined) stream.end(body);
  const [received] = await once(stream, "response");
  return reply(received[":status"], received, await text(stream));
}
