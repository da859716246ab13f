/** Serves `mesolite port-forward` and `mesolite cp`. The protocol is described in docs/reference/container-access.md. */
import type { AccessedContainer } from "@mesolite/agent";
import { containerFilesDirectory, type Result } from "@mesolite/base";
import {
  type ContainerEntry,
  type Containerizer,
  ContainerPorts,
  type ContainerSockets,
  packSandbox,
  startCopy,
} from "@mesolite/containers";
import type { HttpReply } from "@mesolite/http-api";
import {
  type ArchiveSender,
  HttpError,
  type HttpRequest,
  type HttpResponse,
  jsonResponse,
  type RemotePorts,
  taken,
} from "@mesolite/net";
import { type AuditLog, type guardedApp, toResponse } from "@mesolite/service";
import { relayConnection } from "./relay-connection.ts";
import { relayCopy } from "./relay-copy.ts";

interface AccessParts {
  readonly audit: AuditLog | undefined;
  readonly containerizer: Containerizer;
  readonly sockets: ContainerSockets;
  readonly heartbeatMs: number;
  readonly authorize: (principal: string | undefined, containerId: string) => Result<AccessedContainer, HttpReply>;
}

type Outcome = Promise<HttpResponse | typeof taken>;
type Entered = AccessedContainer & { readonly entry: ContainerEntry };

/** A connection takes two descriptors, and buffers up to about 256 KiB. */
const maxConnections = 1024;
/** Each copy is a process. */
const maxCopies = 16;
/** PATH_MAX of Linux. */
const maxPathLength = 4096;

export function addAccessRoutes(app: ReturnType<typeof guardedApp>, parts: AccessParts): void {
  const { audit, containerizer, heartbeatMs } = parts;
  const ports = new ContainerPorts(parts.sockets);
  const connections = limited(maxConnections, "forwarded connections");
  const copies = limited(maxCopies, "concurrent copies");
  const route = (method: string, path: string, action: string, handle: (request: HttpRequest, to: Entered) => Outcome): void =>
    app.within("readwrite").route(method, `/container-access/:id/${path}`, (request) => {
      const { raw, principal, query, params } = request;
      const { id = "", port = query.get("path") ?? "" } = params;
      audit?.recordAction(raw, `${action} ${id} ${port}`.trimEnd());
      const allowed = parts.authorize(principal, id);
      if (!allowed.ok) return toResponse(allowed.error);
      return (path === "archive" ? copies : connections)(principal, async () => {
        const entry = await containerizer.entry?.(id).catch(unavailable);
        if (!entry) throw new HttpError(410, "the container is not running");
        return handle(request, { ...allowed.value, entry });
      });
    });

  route("GET", "ports", "LIST_PORTS", async (_, { entry, namedPorts }) => {
    const listening = await ports.listening(entry).catch(unavailable);
    return jsonResponse({ named: Object.fromEntries(namedPorts), listening } satisfies RemotePorts);
  });
  route("POST", "ports/:port", "FORWARD_PORT", async (request, { entry, namedPorts }) => {
    const { port: given = "" } = request.params;
    const port = /^\d+$/.test(given) ? Number(given) : (namedPorts.get(given) ?? 0);
    if (port < 1 || port > 65_535) throw new HttpError(400, "the task has no TCP port with this name or number");
    const connected = await ports.connect(entry, port).catch(unavailable);
    if (!connected.ok) throw new HttpError(502, connected.error);
    await relayConnection(request, connected.value, heartbeatMs);
    return taken;
  });
  const copy = async (request: HttpRequest, { entry, sandboxDir }: Entered): Outcome => {
    const given = request.query.get("path") ?? "";
    if (given === "" || given.length > maxPathLength || given.includes("\0"))
      throw new HttpError(400, `the path must have 1 to ${maxPathLength} characters, and no NUL character`);
    if (request.method === "HEAD") throw new HttpError(405, "Method Not Allowed", { Allow: "GET, PUT" });
    const path = given.startsWith("/") ? given : `${entry.sandboxMount ?? sandboxDir}/${given}`;
    const direction = request.method === "PUT" ? "in" : "out";
    const keepsOwners = request.query.get("owners") === "true";
    const started = await startCopy(entry, { direction, path, keepsOwners }).catch(unavailable);
    return relayCopy(request, started, (onExit) =>
      containerizer.onExit(({ containerId }) => containerId === request.params["id"] && onExit()),
    );
  };
  route("GET", "archive", "COPY_FROM_CONTAINER", copy);
  route("PUT", "archive", "COPY_TO_CONTAINER", copy);
}

/** Sends a directory that an ended container has left. Other directories of a sandbox can contain the files of other users. */
export function sandboxArchives(): ArchiveSender {
  const copies = limited(maxCopies, "concurrent copies");
  return (request, { handle, root, realPath }) =>
    `${realPath}/`.startsWith(`${root}/${containerFilesDirectory}/`)
      ? copies(request.principal, () => relayCopy(request, packSandbox(`/proc/self/fd/${handle.fd}/.`, ["."]), () => () => {}))
      : undefined;
}

function unavailable({ message }: Error): never {
  throw new HttpError(503, message);
}

/** Limits concurrent requests. One user gets half of the limit, and so cannot lock out the others. */
function limited(max: number, subject: string): (principal: string | undefined, run: () => Outcome) => Outcome {
  const users: (string | undefined)[] = [];
  return async (principal, run) => {
    if (users.length >= max || users.filter((user) => user === principal).length >= max / 2)
      throw new HttpError(503, `the agent allows ${max / 2} ${subject} for each user, and ${max} in total`);
    users.push(principal);
    try {
      return await run();
    } finally {
      users.splice(users.indexOf(principal), 1);
    }
  };
}
