import type { MarathonEvent } from "@mesolite/marathon";
import { openUrl, readResponseText } from "@mesolite/net";

const timeoutMs = 3_000;
/** How long the master holds a request while no agent is missing. */
const heldMs = 20_000;
/**
 * How long a master is not polled after it rejected the request or did not understand it. Apache Mesos ignores `view=missing`, and
 * returns all agents.
 */
const unsupportedRetryMs = 10 * 60_000;

type Listed = Extract<MarathonEvent, { kind: "missingAgentsListed" }>;

/** The response to GET /slaves?view=missing. */
interface MissingResponse {
  readonly missing_agents?: readonly { readonly id: string; readonly missing_since: number; readonly awaits_adoption?: true }[];
  readonly removal_pause?: { readonly missing: number; readonly total: number; readonly resumes_at?: number };
}

export interface MissingAgentsWatchParts {
  /** Returns the leading master, or undefined while Marathon is not connected. */
  readonly masterUrl: () => string | undefined;
  readonly authorization: (() => string) | undefined;
  /** Called only when the list has changed. */
  readonly feed: (event: Listed) => void;
}

const none: Listed = { kind: "missingAgentsListed", agents: [] };

/** Polls the master for missing agents, for which the scheduler API has no event. The last list stays while a poll fails. */
export class MissingAgentsWatch {
  readonly #parts: MissingAgentsWatchParts;
  readonly #pollIntervalMs: number;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #request: { readonly url: string; readonly abort: AbortController } | undefined;
  #reported = JSON.stringify(none);
  #unsupported: { readonly url: string; readonly untilMs: number } | undefined;

  constructor(parts: MissingAgentsWatchParts, pollIntervalMs = 1_000) {
    this.#parts = parts;
    this.#pollIntervalMs = pollIntervalMs;
  }

  start(): void {
    if (!this.#isStopped) this.#timer = setInterval(() => void this.#poll(), this.#pollIntervalMs).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
    this.#request?.abort.abort();
  }

  async #poll(): Promise<void> {
    const url = this.#parts.masterUrl();
    if (url === this.#request?.url) return;
    this.#request?.abort.abort();
    const request = (this.#request = url === undefined ? undefined : { url, abort: new AbortController() });
    if (!request) return;
    // A failure is not logged, because the scheduler connection already reports a master that does not respond.
    const listed = await this.#list(request.url, request.abort.signal).catch(() => undefined);
    if (request.abort.signal.aborted) return;
    this.#request = undefined;
    const text = JSON.stringify(listed);
    if (!listed || text === this.#reported) return;
    this.#reported = text;
    this.#parts.feed(listed);
  }

  async #list(url: string, signal: AbortSignal): Promise<Listed | undefined> {
    if (this.#unsupported?.url === url && performance.now() < this.#unsupported.untilMs) return none;
    const { authorization } = this.#parts;
    const waits = this.#reported === JSON.stringify(none);
    const response = await openUrl(`${url}/slaves?view=missing${waits ? "&wait=missing" : ""}`, {
      signal,
      silenceMs: timeoutMs + (waits ? heldMs : 0),
      authorization: authorization?.(),
    });
    const [status = 0, text] = [response.statusCode, await readResponseText(response)];
    if (status !== 200 && (status < 400 || status >= 500)) return undefined;
    // The full list of a large cluster is not parsed, because that would block the event loop.
    const isSupported = status === 200 && text.startsWith('{"missing_agents":');
    if (!isSupported) {
      this.#unsupported = { url, untilMs: performance.now() + unsupportedRetryMs };
      return none;
    }
    const { missing_agents: agents = [], removal_pause: pause } = JSON.parse(text) as MissingResponse;
    return {
      kind: "missingAgentsListed",
      agents: agents.map(({ id, missing_since, awaits_adoption }) => ({
        id,
        sinceMs: Math.round(missing_since * 1_000),
        awaitsAdoption: awaits_adoption,
      })),
      removalPause: pause && { missing: pause.missing, total: pause.total, isEnding: pause.resumes_at !== undefined },
    };
  }
}
