/** Serves the routes that `LeaseRequest` describes, and `GET /access?from=ADDRESS&to=ADDRESS`. */
import { once } from "node:events";
import { chmod, mkdir, rm } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import { dirname } from "node:path";
import { unescape } from "node:querystring";
import {
  type AddressLease,
  err,
  errorMessage,
  type LeaseRequest,
  maxNetworksPerContainer,
  networkIdOf,
  ok,
  parseIpv4,
  type Result,
} from "@mesolite/base";
import type { Access } from "./access.ts";
import type { LeaseRefusal } from "./lease-table.ts";

export interface LeaseService {
  list(): readonly AddressLease[];
  lease(containerId: string, request: LeaseRequest): Promise<Result<AddressLease, LeaseRefusal>>;
  /** Configures the new ports of the bridge. */
  started(): Promise<Result<void, LeaseRefusal>>;
  release(containerId: string): Promise<Result<void, LeaseRefusal>>;
  access(from: string, to: string): Access;
}

export interface LeaseSocket {
  close(): Promise<void>;
}

const statuses = { invalid: 400, notFound: 404, conflict: 409, unavailable: 503, full: 507 } as const;
type Outcome<Value> = Result<Value, { readonly code: keyof typeof statuses; readonly message: string }>;

/** Enough for 30,000 mapped ports. */
const maxBodyChars = 2 ** 20;
const maxTextChars = 4_096;
/** Linux truncates a longer path silently. */
const maxPathBytes = 107;

/** Only the server's own user can connect. */
export async function openLeaseSocket(path: string, service: LeaseService): Promise<Result<LeaseSocket>> {
  if (Buffer.byteLength(path) > maxPathBytes) return err(`the path ${path} is too long for a socket`);
  const server = createServer((request, response) => {
    void route(service, request).then((outcome) => {
      response.writeHead(outcome.ok ? 200 : statuses[outcome.error.code], { "Content-Type": "application/json" });
      response.end(JSON.stringify(outcome.ok ? (outcome.value ?? {}) : { message: outcome.error.message }));
    });
  });
  const close = (): Promise<void> => new Promise((resolve) => server.close(() => resolve()).closeAllConnections());
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    await rm(path, { force: true });
    await once(server.listen(path), "listening");
    await chmod(path, 0o600);
    server.closeAllConnections(); // A permissive umask may have let another user connect.
    return ok({ close });
  } catch (error) {
    await close();
    return err(`cannot listen on ${path}: ${errorMessage(error)}`);
  }
}

async function route(service: LeaseService, request: IncomingMessage): Promise<Outcome<unknown>> {
  const [path = "", query] = (request.url ?? "").split("?");
  const [, encodedId, suffix = ""] = /^\/leases\/([^/]+)(\/started)?$/.exec(path) ?? [];
  const id = unescape(encodedId ?? "");
  switch (`${request.method} ${encodedId === undefined ? path : `/leases/ID${suffix}`}`) {
    case "GET /leases":
      return ok(service.list());
    case "PUT /leases/ID": {
      const parsed = await readLeaseRequest(request);
      return parsed.ok ? service.lease(id, parsed.value) : parsed;
    }
    case "POST /leases/ID/started":
      return service.started();
    case "DELETE /leases/ID":
      return service.release(id);
    case "GET /access": {
      const [from = "", to = ""] = ["from", "to"].map((name) => new URLSearchParams(query).get(name) ?? "");
      const isValid = parseIpv4(from) !== undefined && parseIpv4(to) !== undefined;
      return isValid ? ok(service.access(from, to)) : invalid(`"from" and "to" must be IPv4 addresses`);
    }
    default:
      return err({ code: "notFound", message: `There is no route ${request.method} ${path}` });
  }
}

async function readLeaseRequest(request: IncomingMessage): Promise<Outcome<LeaseRequest>> {
  let body: LeaseRequest;
  try {
    let text = "";
    for await (const chunk of request.setEncoding("utf8")) if (text.length <= maxBodyChars) text += chunk as string;
    if (text.length > maxBodyChars) return invalid("The request is larger than 1 MiB");
    body = (JSON.parse(text) ?? {}) as LeaseRequest;
  } catch {
    return invalid("The request is not valid JSON");
  }
  const { owner, endpointId, networks, isInternal, mappedPorts, searchDomain, hasOwnNameServers = false } = body;
  const checks: Record<keyof LeaseRequest, boolean> = {
    owner: isText(owner),
    endpointId: isText(endpointId),
    networks: isListOf(networks, isNetworkId) && networks.length > 0 && networks.length <= maxNetworksPerContainer,
    isInternal: typeof isInternal === "boolean",
    mappedPorts: isListOf(mappedPorts, isMappedPort),
    searchDomain: searchDomain === undefined || isText(searchDomain),
    hasOwnNameServers: typeof hasOwnNameServers === "boolean",
  };
  const field = Object.entries(checks).find(([, isValid]) => !isValid)?.[0];
  if (field !== undefined) return invalid(`"${field}" is missing or invalid`);
  return ok({
    owner,
    endpointId,
    networks: [...new Set(networks)],
    isInternal,
    mappedPorts: mappedPorts.map(({ port, protocol }) => ({ port, protocol })),
    ...(searchDomain === undefined ? {} : { searchDomain }),
    ...(hasOwnNameServers && { hasOwnNameServers }),
  });
}

function invalid(message: string): Outcome<never> {
  return err({ code: "invalid", message });
}

function isText(value: unknown): boolean {
  return typeof value === "string" && value.length <= maxTextChars;
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every(isItem);
}

function isNetworkId(value: unknown): boolean {
  return typeof value === "string" && networkIdOf(value, "/") === value;
}

function isMappedPort(value: unknown): boolean {
  const { port = 0, protocol } = (value ?? {}) as { port?: number; protocol?: string };
  return Number.isInteger(port) && port >= 1 && port <= 65_535 && (protocol === "tcp" || protocol === "udp");
}
