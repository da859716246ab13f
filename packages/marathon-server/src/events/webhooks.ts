import { eventJson, jobEventTypes, type PublishedEvent } from "@mesolite/marathon";
import { fetchText, displayUrl } from "@mesolite/net";

export interface WebhooksOptions {
  /** By `--http_endpoints`. */
  readonly urls: readonly string[];
  /** An address that takes longer is given a rest. */
  readonly slowMs: number;
  readonly log: (message: string) => void;
}

/** Events that wait for an address: more than that it has missed for good. */
const mostEvents = 1000;
const mostChars = 2 ** 21;
const longestRestMs = 5 * 60_000;

interface Target {
  readonly waiting: string[];
  chars: number;
  /** Times in a row that it has not taken an event. */
  failures: number;
  isBusy: boolean;
  rest?: NodeJS.Timeout;
}

/** Posts each event to addresses, one after the other. An address that fails or is slow rests for 2, 4, 8 … seconds, then goes on with the same event. */
export class Webhooks {
  readonly #options: WebhooksOptions;
  readonly #targets = new Map<string, Target>();
  #isClosed = false;

  constructor(options: WebhooksOptions) {
    this.#options = options;
  }

  /** @param asked addresses that were given over the API */
  publish(event: PublishedEvent, asked: ReadonlySet<string>): void {
    if (jobEventTypes.some((type) => type === event.eventType)) return; // Who asks for callbacks has never heard of them.
    const urls = new Set([...this.#options.urls, ...asked]);
    for (const url of this.#targets.keys()) if (!urls.has(url)) this.#forget(url);
    if (urls.size === 0) return;
    const json = eventJson(event);
    for (const url of urls) this.#add(url, json);
  }

  close(): void {
    this.#isClosed = true;
    for (const url of this.#targets.keys()) this.#forget(url);
  }

  #add(url: string, json: string): void {
    const target = this.#targets.get(url) ?? { waiting: [], chars: 0, failures: 0, isBusy: false };
    this.#targets.set(url, target);
    target.waiting.push(json);
    target.chars += json.length;
    while (target.waiting.length > 1 && (target.waiting.length > mostEvents || target.chars > mostChars)) taken(target);
    if (!target.isBusy) void this.#post(url, target);
  }

  async #post(url: string, target: Target): Promise<void> {
    target.isBusy = true;
    for (let json = target.waiting[0]; json !== undefined && this.#targets.get(url) === target; json = target.waiting[0]) {
      const problem = await this.#problemWith(url, json);
      if (problem !== undefined) return this.#giveRest(url, target, problem);
      target.failures = 0;
      if (target.waiting[0] === json) taken(target); // Else so many have come meanwhile that it was dropped.
    }
    target.isBusy = false;
  }

  async #problemWith(url: string, json: string): Promise<string | undefined> {
    const { slowMs } = this.#options;
    try {
      const { status } = await fetchText(url, { json, deadlineMs: slowMs, silenceMs: slowMs, maxBytes: 65_536 });
      return status < 400 ? undefined : `the server responded with ${status}`;
    } catch (error) {
      return (error as Error).message;
    }
  }

  #giveRest(url: string, target: Target, problem: string): void {
    if (this.#isClosed || this.#targets.get(url) !== target) return;
    const restMs = Math.min(2 ** ++target.failures * 1000, longestRestMs);
    if (target.failures === 1) this.#options.log(`Failed to post events to ${displayUrl(url)}: ${problem}. Retrying`);
    target.rest = setTimeout(() => void this.#post(url, target), restMs).unref();
  }

  #forget(url: string): void {
    clearTimeout(this.#targets.get(url)?.rest);
    this.#targets.delete(url);
  }
}

function taken(target: Target): void {
  target.chars -= target.waiting.shift()?.length ?? 0;
}
