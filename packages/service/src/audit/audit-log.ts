import type { IncomingMessage, RequestListener } from "node:http";
import { tokenPrincipalPrefix } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { clientAddress } from "@mesolite/net";
import { AppendedFile, type Log } from "@mesolite/runtime";
import type { Cleanup } from "../lifecycle/cleanup.ts";
import { StartError } from "../lifecycle/daemon.ts";
import { TokenUses } from "./token-uses.ts";

/**
 * The maximum length of the action in a log entry. A limit is needed because the action can contain arbitrary text, such as the
 * path of a denied request or the name of a framework.
 */
const maxActionLength = 500;
const maxSubjects = 50;

/** Matches the master's POST /prospects, which only predicts preemptions. */
const prediction = /^(\/master)?\/prospects$/;

/**
 * Matches the POST request that a web UI terminal sends for each keystroke. These requests are not logged; only opening the
 * terminal is.
 */
const terminalInput = /^\/terminals\/./;

/**
 * Matches the reports that each DNS server and proxy sends to Marathon, and Marathon to the master, every few seconds. They are not
 * logged.
 */
const periodicReport = /^\/((v2\/services::watch|notices)\/[^/]+|relayed-connections)$/;

/** @param path the value of --audit_log, or undefined to disable the audit log */
export function openAuditLog(program: string, path: string | undefined, log: Log, cleanup: Cleanup): AuditLog | undefined {
  if (path === undefined) return undefined;
  const audit = new AuditLog(program, path, (line) => log.error(line));
  cleanup.add(async () => audit.close());
  return audit;
}

interface Entry {
  by?: string;
  did?: string;
  on?: readonly string[];
}

/**
 * Implements `--audit_log`, which records each state-changing HTTP request and each denied request as one line of JSON. Queries,
 * headers and bodies are omitted because they may contain secrets. v1 API calls are logged by name, and read-only calls are not
 * logged.
 */
export class AuditLog {
  readonly #program: string;
  readonly #path: string;
  readonly #logError: (line: string) => void;
  readonly #entries = new WeakMap<IncomingMessage, Entry>();
  readonly #file: AppendedFile;
  readonly #tokenUses: TokenUses;
  #isBroken = false;

  /** @throws StartError if the file is not writable */
  constructor(program: string, path: string, logError: (line: string) => void, maxBytes?: number) {
    this.#program = program;
    this.#path = path;
    this.#tokenUses = new TokenUses(path);
    this.#logError = logError;
    try {
      this.#file = new AppendedFile(path, { mode: 0o600, ...(maxBytes !== undefined && { maxBytes }) });
    } catch (error) {
      throw new StartError(`${program}: --audit_log=${path}: cannot write to the file: ${errorMessage(error)}`);
    }
  }

  /** Wraps a listener to write a line for each auditable request when its response has finished. */
  listener(inner: RequestListener): RequestListener {
    return (request, response) => {
      // Capture these now. A subscription can last for days, and the client's address is unavailable once the connection has
      // closed.
      const origin = { time: new Date().toISOString(), at: this.#program, from: clientAddress(request) };
      response.once("close", () => this.#record(request, origin, response.statusCode));
      inner(request, response);
      origin.from = clientAddress(request) || origin.from; // The listener may have verified a forwarded address.
    };
  }

  /** Records the authenticated principal of a request. */
  recordPrincipal(request: IncomingMessage, principal: string): void {
    this.#entryOf(request).by = principal;
    if (principal.startsWith(tokenPrincipalPrefix)) this.#tokenUses.record(principal);
  }

  /** Records the name of the action, for requests whose path does not identify it, such as v1 API calls. */
  recordAction(request: IncomingMessage, call: string): void {
    this.#entryOf(request).did = call;
  }

  /** Records the users, apps or other objects that a request affects, if its path does not name them. */
  recordSubjects(request: IncomingMessage, subjects: readonly string[]): void {
    const named = subjects.slice(0, maxSubjects).map((subject) => subject.slice(0, maxActionLength));
    if (subjects.length > maxSubjects) named.push(`and ${subjects.length - maxSubjects} more`);
    if (named.length > 0) this.#entryOf(request).on = named;
  }

  close(): void {
    this.#file.close();
  }

  #entryOf(request: IncomingMessage): Entry {
    const entry = this.#entries.get(request) ?? {};
    this.#entries.set(request, entry);
    return entry;
  }

  #record(request: IncomingMessage, origin: object, status: number): void {
    const { by, did, on } = this.#entries.get(request) ?? {};
    const { method = "", url = "" } = request;
    const path = url.split("?", 1)[0] ?? "";
    // The master logs the requests that Marathon forwards to it.
    if (path.startsWith("/mesos/") && by !== undefined) return;
    const isRefused = status === 401 || status === 403 || status === 429;
    const isRead =
      /^(GET|HEAD|OPTIONS)$/.test(method) || /\/api\/v1(\/|$)/.test(path) || terminalInput.test(path) || prediction.test(path);
    const isChange = did !== undefined || !(isRead || (method === "POST" && periodicReport.test(path)));
    if (!isRefused && !isChange) return;
    const what = did ?? `${method} ${path}`;
    this.#write(`${JSON.stringify({ ...origin, by, did: what.slice(0, maxActionLength), status, on })}\n`);
  }

  #write(line: string): void {
    try {
      this.#file.write(line);
      this.#isBroken = false;
    } catch (error) {
      if (!this.#isBroken)
        this.#logError(`--audit_log=${this.#path}: write failed, so entries are being lost: ${errorMessage(error)}`);
      this.#isBroken = true;
    }
  }
}
