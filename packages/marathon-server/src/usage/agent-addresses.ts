import type { ScrapeTarget } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { clusterUrl, fetchText, HttpError } from "@mesolite/net";

/**
 * @param masterUrl the `host:port` of the leading master
 * @throws HttpError if the master does not respond with its targets
 */
export async function masterTargets(
  masterUrl: string | undefined,
  authorization: string | undefined,
  daemons: readonly string[],
): Promise<readonly ScrapeTarget[]> {
  if (masterUrl === undefined) throw new HttpError(503, "Marathon is not connected to a master; retry later");
  try {
    const url = `${clusterUrl(masterUrl)}/metrics/targets?daemon=${daemons.join(",")}`;
    const { status, text } = await fetchText(url, { deadlineMs: 3_000, authorization, maxBytes: 32 * 2 ** 20 });
    if (status === 404) throw new Error("it is Apache Mesos");
    if (status !== 200) throw new Error(`it responded with ${status} ${text.slice(0, 200)}`.trim());
    return JSON.parse(text) as readonly ScrapeTarget[];
  } catch (error) {
    throw new HttpError(502, `Failed to list the daemons on the master: ${errorMessage(error)}`);
  }
}

const maxAgeMs = 30_000;

/** Caches the `host:port` of the registered agents. */
export class AgentAddresses {
  #addresses: ReadonlyMap<string, string> = new Map();
  #fetchedAtMs = -Infinity;

  /**
   * Returns the addresses by agent ID. While the master is unavailable, the last list is returned.
   * @param wanted the list is fetched again if it lacks one of these agents
   * @throws HttpError if there is no list yet
   */
  async get(
    masterUrl: string | undefined,
    authorization: string | undefined,
    wanted: Iterable<string>,
  ): Promise<ReadonlyMap<string, string>> {
    const isFresh = performance.now() - this.#fetchedAtMs < maxAgeMs;
    if (isFresh && [...wanted].every((id) => this.#addresses.has(id))) return this.#addresses;
    try {
      const targets = await masterTargets(masterUrl, authorization, ["agent"]);
      this.#addresses = new Map(targets.map(({ labels }) => [labels.agent_id ?? "", labels.instance]));
      this.#fetchedAtMs = performance.now();
    } catch (error) {
      if (this.#addresses.size === 0) throw error;
    }
    return this.#addresses;
  }
}
