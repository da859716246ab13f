import { randomUUID } from "node:crypto";
import { pipeline } from "node:stream/promises";
import {
  type Answer,
  clusterUrl,
  HttpError,
  type HttpRequest,
  openRemoteSession,
  type RemoteSession,
  type SessionProblem,
  taken,
} from "@mesolite/net";
import type { ContainerID } from "@mesolite/wire";

export interface TaskPlace {
  readonly container: ContainerID;
  /** `host:port` of its agent. */
  readonly address: string;
}

/** As many as an agent has at a time. */
const mostOpen = 100;
/** What somebody types or pastes at once. */
const mostTypedBytes = 1_048_576;

/**
 * Terminals into tasks, for browsers: these can't send a stream as ATTACH_CONTAINER_INPUT wants it, and need no route to agents. `POST /terminals` answers with
 * what the terminal says, as long as it is open; `POST /terminals/ID` is what is typed. Whether a command may run there is the agent's decision, as for
 * `mesolite exec`.
 */
export class Terminals {
  readonly #placeOf: (frameworkId: string, taskId: string) => TaskPlace | undefined;
  readonly #open = new Map<string, RemoteSession>();
  /** With those whose agents have yet to answer. */
  #count = 0;

  constructor(placeOf: (frameworkId: string, taskId: string) => TaskPlace | undefined) {
    this.#placeOf = placeOf;
  }

  async open(request: HttpRequest): Promise<typeof taken> {
    const { query } = request;
    const place = this.#placeOf(query.get("framework_id") ?? "", query.get("task_id") ?? "");
    if (!place) throw new HttpError(404, "This task is not running");
    if (this.#count >= mostOpen) throw new HttpError(503, `The limit of ${mostOpen} open terminals is reached: close one first`);
    this.#count++;
    try {
      return await this.#serve(place, request);
    } finally {
      this.#count--;
    }
  }

  async #serve(place: TaskPlace, { query, response, headers }: HttpRequest): Promise<typeof taken> {
    const id = randomUUID();
    const opened = await openRemoteSession(clusterUrl(place.address), id, place.container, {
      // The best shell that is there.
      command: {
        shell: false,
        value: "sh",
        arguments: ["sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"],
        // Sandboxes have long paths: of the prompt's only the end is shown.
        environment: {
          variables: Object.entries({ TERM: "xterm-256color", PROMPT_DIRTRIM: "1" }).map(([name, value]) => ({ name, value })),
        },
      },
      terminal: sizeIn(query) ?? { columns: 80, rows: 24 },
      authorization: headers.authorization,
    });
    if (!opened.ok) throw refusalOf(place, opened.error);
    const session = opened.value;
    this.#open.set(id, session);
    response.once("close", () => session.close());
    if (response.destroyed) session.close();
    response.writeHead(200, { "Content-Type": "application/octet-stream", "Mesolite-Terminal": id });
    response.flushHeaders();
    try {
      await pipeline(bytesOf(session), response);
    } catch {
      // The page has left, or sees that the connection broke: the answer has no end then.
    } finally {
      session.close();
      this.#open.delete(id);
    }
    return taken;
  }

  async type({ params, query, readBody }: HttpRequest): Promise<Answer> {
    const session = this.#open.get(params["id"] ?? "");
    if (!session) throw new HttpError(404, "This terminal is closed");
    const size = sizeIn(query);
    if (size) session.resize(size);
    await session.write(await readBody(mostTypedBytes));
    return { status: 204 };
  }

  closeAll(): void {
    for (const session of this.#open.values()) session.close();
  }
}

/** An agent's question for a password reaches the browser: it may have others than this master. */
function refusalOf({ address }: TaskPlace, problem: SessionProblem): HttpError {
  const isLocked = problem.kind === "refused" && problem.status === 401;
  const sentence = `Failed to open a terminal on the agent at ${address}: ${problem.message}`;
  if (!isLocked) return new HttpError(502, sentence);
  return new HttpError(401, sentence, { "WWW-Authenticate": 'Basic realm="mesos-agent-readwrite"' });
}

async function* bytesOf({ output }: RemoteSession): AsyncGenerator<Uint8Array> {
  for await (const { bytes } of output) yield bytes;
}

function sizeIn(query: URLSearchParams): { readonly columns: number; readonly rows: number } | undefined {
  const [columns, rows] = [Number(query.get("columns")), Number(query.get("rows"))];
  const isSize = [columns, rows].every((n) => Number.isInteger(n) && n > 0 && n <= 1_000);
  return isSize ? { columns, rows } : undefined;
}
