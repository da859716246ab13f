import type { IncomingMessage, RequestListener } from "node:http";
import { clientAddress } from "@mesolite/net";
import { AppendedFile, type Log } from "@mesolite/runtime";
import type { Cleanup } from "../lifecycle/cleanup.ts";
import { StartError } from "../lifecycle/daemon.ts";

/** What was done is cut there: whoever is refused may send any path, and a framework any name. */
const mostChars = 500;

/** A POST that changes nothing by itself: each key typed in a page's terminal. Its opening is told. */
const typing = /^\/terminals\/./;

/** @param path of --audit_log; undefined: nothing is kept */
export function openAuditLog(program: string, path: string | undefined, log: Log, cleanup: Cleanup): AuditLog | undefined {
  if (path === undefined) return undefined;
  const audit = new AuditLog(program, path, (line) => log.error(line));
  cleanup.add(async () => audit.close());
  return audit;
}

interface Entry {
  by?: string;
  did?: string;
}

/**
 * `--audit_log`: who changed what over HTTP, and who was refused, a line of JSON each. No query, header or body is in it, for they may have
 * secrets. Calls of the v1 APIs are told by their names; those that only read are not told.
 */
export class AuditLog {
  readonly #program: string;
  readonly #path: string;
  readonly #complain: (line: string) => void;
  readonly #entries = new WeakMap<IncomingMessage, Entry>();
  readonly #file: AppendedFile;
  #isBroken = false;

  /** @throws StartError when the file can't be written */
  constructor(program: string, path: string, complain: (line: string) => void, maxBytes?: number) {
    this.#program = program;
    this.#path = path;
    this.#complain = complain;
    try {
      this.#file = new AppendedFile(path, { mode: 0o600, ...(maxBytes !== undefined && { maxBytes }) });
    } catch (error) {
      throw new StartError(`${program}: --audit_log=${path}: cannot write to the file: ${(error as Error).message}`);
    }
  }

  /** Writes a line for each request when it has been answered, where there is something to tell. */
  listener(inner: RequestListener): RequestListener {
    return (request, response) => {
      // A framework's subscription is answered for days. Whose it was nobody knows any more when the connection is gone.
      const came = { time: new Date().toISOString(), at: this.#program, from: clientAddress(request) };
      response.once("close", () => this.#tell(request, came, response.statusCode));
      inner(request, response);
    };
  }

  /** @param principal who proved to be that one */
  entered(request: IncomingMessage, principal: string): void {
    this.#entryOf(request).by = principal;
  }

  /** @param call the name of a change, where the path does not tell it */
  did(request: IncomingMessage, call: string): void {
    this.#entryOf(request).did = call;
  }

  close(): void {
    this.#file.close();
  }

  #entryOf(request: IncomingMessage): Entry {
    const entry = this.#entries.get(request) ?? {};
    this.#entries.set(request, entry);
    return entry;
  }

  #tell(request: IncomingMessage, came: object, status: number): void {
    const { by, did } = this.#entries.get(request) ?? {};
    const { method = "", url = "" } = request;
    const path = url.split("?", 1)[0] ?? "";
    const isRefused = status === 401 || status === 403 || status === 429;
    const isRead = /^(GET|HEAD|OPTIONS)$/.test(method) || /\/api\/v1(\/|$)/.test(path) || typing.test(path);
    const isChange = did !== undefined || !isRead;
    if (!isRefused && !isChange) return;
    const what = did ?? `${method} ${path}`;
    this.#write(`${JSON.stringify({ ...came, by, did: what.slice(0, mostChars), status })}\n`);
  }

  #write(line: string): void {
    try {
      this.#file.write(line);
      this.#isBroken = false;
    } catch (error) {
      if (!this.#isBroken)
        this.#complain(`--audit_log=${this.#path}: write failed, so entries are being lost: ${(error as Error).message}`);
      this.#isBroken = true;
    }
  }
}
