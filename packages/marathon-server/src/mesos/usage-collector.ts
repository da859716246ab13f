import { errorMessage, oneLine } from "@mesolite/base";
import type { ContainerSample, UsageMeasuredEvent } from "@mesolite/marathon";
import { agentAuthorization, clusterUrl, fetchText } from "@mesolite/net";

const timeoutMs = 5_000;
const maxConcurrentRequests = 64;
/** Enough for several thousand containers, and parsed within 20 ms. */
const maxResponseBytes = 3 * 2 ** 20;

export interface UsageCollectorParts {
  /** Asks the master for the `host:port` of an agent. Returns undefined if the agent is not registered. */
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  readonly authorization: (() => string) | undefined;
  readonly frameworkId: () => string | undefined;
  readonly feed: (event: UsageMeasuredEvent) => void;
}

/** One element of an agent's /monitor/statistics. The values are checked, because they decide how many instances run. */
interface Statistics {
  readonly executor_id?: unknown;
  readonly framework_id?: unknown;
  readonly statistics?: Readonly<Record<string, unknown>> | null;
}

/** Performs the effect `measureUsage` with /monitor/statistics, which agents of Apache Mesos have too. */
export class UsageCollector {
  readonly #parts: UsageCollectorParts;
  #addresses = new Map<string, string>();
  readonly #waiting = new Set<string>();
  readonly #inFlight = new Set<string>();
  #isStopped = false;

  constructor(parts: UsageCollectorParts) {
    this.#parts = parts;
  }

  /** Skips the agents whose previous request is still waiting or in flight. */
  measure(agentIds: readonly string[]): void {
    const wanted = new Set(agentIds);
    this.#addresses = new Map([...this.#addresses].filter(([agentId]) => wanted.has(agentId)));
    for (const agentId of agentIds) if (!this.#inFlight.has(agentId)) this.#waiting.add(agentId);
    this.#startRequests();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #startRequests(): void {
    for (const agentId of this.#waiting) {
      if (this.#isStopped || this.#inFlight.size >= maxConcurrentRequests) return;
      this.#waiting.delete(agentId);
      this.#inFlight.add(agentId);
      void this.#measureAgent(agentId);
    }
  }

  async #measureAgent(agentId: string): Promise<void> {
    const result = await this.#fetchSamples(agentId).then(
      (samples) => ({ samples }),
      (error: unknown) => {
        this.#addresses.delete(agentId);
        return { samples: [], error: oneLine(errorMessage(error), 200) };
      },
    );
    this.#inFlight.delete(agentId);
    if (!this.#isStopped) this.#parts.feed({ kind: "usageMeasured", agentId, ...result });
    this.#startRequests();
  }

  async #fetchSamples(agentId: string): Promise<readonly ContainerSample[]> {
    const { agentAddress, authorization, frameworkId } = this.#parts;
    const address = this.#addresses.get(agentId) ?? (await agentAddress(agentId));
    if (address === undefined) throw new Error("the agent is not registered with the master");
    this.#addresses.set(agentId, address);
    const url = `${clusterUrl(address)}/monitor/statistics`;
    const { status, text } = await fetchText(url, {
      deadlineMs: timeoutMs,
      maxBytes: maxResponseBytes,
      authorization: agentAuthorization(authorization?.(), url),
    });
    if (status !== 200) throw new Error(`/monitor/statistics returned HTTP status ${status}`);
    const containers: unknown = JSON.parse(text);
    if (!Array.isArray(containers)) throw new Error("/monitor/statistics did not return a list");
    const own = frameworkId();
    return containers.flatMap((one: Statistics | null) => (one && one.framework_id === own ? (sampleOf(one) ?? []) : []));
  }
}

function sampleOf({ executor_id: executorId, statistics }: Statistics): ContainerSample | undefined {
  const [seconds, user, system, rssBytes] = ["timestamp", "cpus_user_time_secs", "cpus_system_time_secs", "mem_rss_bytes"].map(
    (name) => amountOf(statistics?.[name]),
  );
  if (typeof executorId !== "string" || seconds === undefined) return undefined;
  return {
    executorId,
    sampledAtMs: seconds * 1000,
    cpuSeconds: user === undefined ? undefined : user + (system ?? 0),
    memMiB: rssBytes === undefined ? undefined : rssBytes / 2 ** 20,
  };
}

function amountOf(value: unknown): number | undefined {
  return typeof value === "number" && value >= 0 && value <= Number.MAX_SAFE_INTEGER ? value : undefined;
}
