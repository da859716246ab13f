/** The client of an agent's `/container-access` endpoints, which docs/reference/container-access.md describes. */
import { Agent, type ClientRequest, type IncomingMessage, request } from "node:http";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { err, errorMessage, ok, type Result } from "@mesolite/base";
import { RecordDecoder } from "@mesolite/wire";
import { hostAndPortOf } from "../host-and-port.ts";
import { authorizationOf } from "../http/open-url.ts";
import { connectTo } from "../tls/connect-to.ts";
import { errorOf, responseTo, type SessionProblem } from "./remote-session.ts";

export interface RemotePorts {
  readonly named: Readonly<Record<string, number>>;
  readonly listening: readonly number[];
}

export interface CopyReport {
  readonly error?: string | undefined;
  readonly skipped: readonly string[];
}

interface RemoteArchive {
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Discards the rest of the archive. @throws if the connection has failed */
  report(): Promise<CopyReport>;
}

export const copyReportTrailer = "mesolite-copy-report";

const recordKinds = { data: "D", end: "E", heartbeat: "H" } as const;
const maxRecordBytes = 2 ** 20;
const connectTimeoutMs = 10_000;
/** Longer than the agent's own attempt to connect. */
const responseTimeoutMs = 45_000;
/** Shorter than the time for which the agent keeps an idle connection. */
const idleTimeoutMs = 20_000;

export function connectionRecord(kind: keyof typeof recordKinds, data: Uint8Array = new Uint8Array(0)): Uint8Array {
  return Buffer.concat([Buffer.from(`${data.length + 1}\n${recordKinds[kind]}`), data]);
}

type Outcome<T> = Promise<Result<T, SessionProblem>>;

export class RemoteContainer {
  readonly #url: URL;
  /** With a kept connection, a forwarded one costs one round trip and no TLS handshake. */
  readonly #pool = new Agent({ keepAlive: true, keepAliveMsecs: 10_000, timeout: idleTimeoutMs });

  /** @param origin the agent's URL, optionally with credentials */
  constructor(origin: string, containerId: string) {
    this.#url = new URL(`${origin}/container-access/${encodeURIComponent(containerId)}/`);
    const isSecure = this.#url.protocol === "https:";
    const to = { ...hostAndPortOf(this.#url), isSecure };
    Object.assign(this.#pool, {
      createConnection: (_: unknown, done: Parameters<typeof connectTo>[1]) =>
        void connectTo({ ...to, timeoutMs: connectTimeoutMs }, done),
    });
  }

  ports(): Outcome<RemotePorts> {
    return outcomeOf(this.#request("GET", "ports").end(), async (response) => (await json(response)) as RemotePorts);
  }

  /**
   * Connects a socket that allows half-open connections to a port of the container. After a failure, nothing has been read from it.
   * @param port a number or a name
   */
  async forward(port: string, local: Socket): Outcome<void> {
    const sent = this.#request("POST", `ports/${encodeURIComponent(port)}`);
    sent.flushHeaders();
    const outcome = await outcomeOf(sent, (response) => relay(local, sent, response));
    if (outcome.ok || outcome.error.kind === "refused" || !sent.reusedSocket) return outcome;
    // The other kept connections are probably broken too.
    for (const socket of Object.values(this.#pool.freeSockets).flat()) socket?.destroy();
    return this.forward(port, local);
  }

  download(path: string): Outcome<RemoteArchive> {
    return outcomeOf(this.#request("GET", `archive?${new URLSearchParams({ path }).toString()}`).end(), (response) => {
      const chunks = response.iterator() as AsyncIterableIterator<Uint8Array>;
      const report = async (): Promise<CopyReport> => {
        while (!(await chunks.next()).done);
        const trailer = response.trailers[copyReportTrailer];
        if (trailer === undefined) throw new Error("lost the connection to the agent");
        return JSON.parse(decodeURIComponent(trailer)) as CopyReport;
      };
      return { chunks, report };
    });
  }

  /** @throws the error of `archive` */
  async upload(path: string, archive: Readable, keepsOwners: boolean): Outcome<void> {
    const sent = this.#request("PUT", `archive?${new URLSearchParams({ path, owners: String(keepsOwners) }).toString()}`);
    archive.on("error", (error) => sent.destroy(error)).pipe(sent);
    const outcome = await outcomeOf(sent, () => void sent.destroy());
    if (archive.errored) throw archive.errored;
    archive.destroy();
    return outcome;
  }

  #request(method: string, path: string): ClientRequest {
    const { host, pathname } = this.#url;
    const sent = request({
      method,
      path: pathname + path,
      agent: this.#pool,
      headers: { Host: host, ...authorizationOf(this.#url) },
    });
    if (method === "PUT") return sent;
    const timer = setTimeout(
      () => sent.destroy(new Error(`no response within ${responseTimeoutMs / 1000} s`)),
      responseTimeoutMs,
    );
    for (const event of ["response", "error"]) sent.once(event, () => clearTimeout(timer));
    return sent;
  }
}

async function outcomeOf<T>(sent: ClientRequest, read: (response: IncomingMessage) => T | Promise<T>): Outcome<T> {
  try {
    const response = await responseTo(sent);
    if (response.statusCode === 200) return ok(await read(response));
    return err(await errorOf(response).finally(() => sent.destroy()));
  } catch (error) {
    return err({ kind: "unreachable", message: errorMessage(error) });
  }
}

function relay(local: Socket, sent: ClientRequest, response: IncomingMessage): void {
  if (local.destroyed) return void sent.destroy();
  const records = new RecordDecoder(maxRecordBytes);
  const isComplete = (): boolean => local.readableEnded && local.writableEnded;
  response.on("data", (chunk: Buffer) => {
    const batch = records.push(chunk);
    for (const record of batch.records) {
      const kind = String.fromCharCode(record[0] ?? 0);
      if (kind === recordKinds.end) local.end();
      else if (kind === recordKinds.data && !local.write(record.subarray(1))) response.pause();
    }
    if (local.writableEnded) response.resume(); // No "drain" follows an end.
    if (batch.error) sent.destroy();
  });
  response.on("close", () => {
    if (isComplete()) return;
    sent.destroy();
    if (local.writableEnded) local.destroySoon();
    // A reset tells the client that the server's data is incomplete.
    else local.write("", () => local.destroyed || local.resetAndDestroy());
  });
  local.on("drain", () => response.resume()).on("close", () => isComplete() || sent.destroy());
  local.pipe(sent);
}
