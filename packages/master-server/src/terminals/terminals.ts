import { randomUUID } from "node:crypto";
// oxlint-disable-next-line no-restricted-imports -- The source is a generator, and `finally` closes its session.
import { pipeline } from "node:stream/promises";
import { FairShares } from "@mesolite/base";
import {
  agentAuthorization,
  clusterUrl,
  HttpError,
  type HttpRequest,
  type HttpResponse,
  openRemoteSession,
  type RemoteSession,
  type SessionProblem,
  taken,
} from "@mesolite/net";
import { isResponseClosed } from "@mesolite/net/node-internals";
import type { ContainerID } from "@mesolite/wire";

export interface TaskLocation {
  readonly container: ContainerID;
  /** The `host:port` of the task's agent. */
  readonly address: string;
}

/** The maximum number of open terminals of one user. It equals an agent's session limit. */
const maxOpen = 100;
/** The size limit for one request with typed or pasted input. */
const maxInputBytes = 1_048_576;

/**
 * The terminal sessions that web UI users open in tasks. The master relays them for two reasons: browsers cannot send the
 * streaming request that ATTACH_CONTAINER_INPUT requires, and browsers may have no network route to the agents. `POST /terminals`
 * opens a terminal and streams its output, and `POST /terminals/ID` sends input. The agent decides whether the command may run,
 * as it does for `mesolite exec`.
 */
export class Terminals {
  readonly #locateTask: (frameworkId: string, taskId: string) => TaskLocation | undefined;
  readonly #open = new Map<string, RemoteSession>();
  /** The open terminals, including those whose agent has not responded yet. */
  readonly #shares = new FairShares(maxOpen);

  constructor(locateTask: (frameworkId: string, taskId: string) => TaskLocation | undefined) {
    this.#locateTask = locateTask;
  }

  async open(request: HttpRequest & { readonly principal?: string | undefined }): Promise<typeof taken> {
    const { query } = request;
    const location = this.#locateTask(query.get("framework_id") ?? "", query.get("task_id") ?? "");
    if (!location) throw new HttpError(404, "This task is not running");
    const release = this.#shares.take(request.principal);
    if (!release) throw new HttpError(503, `The limit of ${maxOpen} open terminals is reached: close one first`);
    try {
      return await this.#serve(location, request);
    } finally {
      release();
    }
  }

  async #serve(location: TaskLocation, { query, response, headers }: HttpRequest): Promise<typeof taken> {
    const url = clusterUrl(location.address);
    const opened = await openRemoteSession(url, randomUUID(), location.container, {
      // Use bash if it is available, and sh otherwise.
      command: {
        shell: false,
        value: "sh",
        arguments: ["sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"],
        // Sandbox paths are long, so the prompt shows only the last component.
        environment: {
          variables: Object.entries({ TERM: "xterm-256color", PROMPT_DIRTRIM: "1" }).map(([name, value]) => ({ name, value })),
        },
      },
      terminal: sizeIn(query) ?? { columns: 80, rows: 24 },
      authorization: agentAuthorization(headers.authorization, url),
    });
    if (!opened.ok) throw httpErrorOf(location, opened.error);
    const session = opened.value;
    // This ID is the permission to type. It must differ from the session's container ID, which the agent shows to viewers.
    const id = randomUUID();
    this.#open.set(id, session);
    response.once("close", () => session.close());
    if (isResponseClosed(response)) session.close();
    response.writeHead(200, { "Content-Type": "application/octet-stream", "Mesolite-Terminal": id });
    response.flushHeaders();
    try {
      await pipeline(bytesOf(session), response);
    } catch {
      // There is nothing to report: either the browser has disconnected, or it will detect the failure from the truncated
      // response.
    } finally {
      session.close();
      this.#open.delete(id);
    }
    return taken;
  }

  async type({ params, query, readBody }: HttpRequest): Promise<HttpResponse> {
    const session = this.#open.get(params["id"] ?? "");
    if (!session) throw new HttpError(404, "This terminal is closed");
    const size = sizeIn(query);
    if (size) session.resize(size);
    await session.write(await readBody(maxInputBytes));
    return { status: 204 };
  }

  closeAll(): void {
    for (const session of this.#open.values()) session.close();
  }
}

/**
 * Passes an agent's authentication challenge on to the browser, because the agent may have different credentials from the master.
 */
function httpErrorOf({ address }: TaskLocation, problem: SessionProblem): HttpError {
  const needsAuthentication = problem.kind === "refused" && problem.status === 401;
  const message = `Failed to open a terminal on the agent at ${address}: ${problem.message}`;
  if (!needsAuthentication) return new HttpError(502, message);
  return new HttpError(401, message, { "WWW-Authenticate": 'Basic realm="mesos-agent-readwrite"' });
}

async function* bytesOf({ output }: RemoteSession): AsyncGenerator<Uint8Array> {
  for await (const { bytes } of output) yield bytes;
}

function sizeIn(query: URLSearchParams): { readonly columns: number; readonly rows: number } | undefined {
  const [columns, rows] = [Number(query.get("columns")), Number(query.get("rows"))];
  const isSize = [columns, rows].every((n) => Number.isInteger(n) && n > 0 && n <= 1_000);
  return isSize ? { columns, rows } : undefined;
}
