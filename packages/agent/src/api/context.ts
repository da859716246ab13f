import type { CalledContainer } from "@mesolite/base";
import type { CommonContext } from "@mesolite/http-api";
import type { AgentState } from "../state/agent-state.ts";

/** Fetcher counters since the agent started, and the capacity and usage of the fetcher cache. */
export interface FetchStatistics {
  readonly succeeded: number;
  readonly failed: number;
  readonly cacheBytes: number;
  readonly cachedBytes: number;
}

/** The containers launched through the operator API. The agent server tracks them, and the core does not. */
export interface CalledContainers {
  find(containerId: string): CalledContainer | undefined;
  running(): readonly CalledContainer[];
  /**
   * Returns the parent and user of a running or exited container, or undefined if the container is unknown or no longer tracked.
   */
  placeOf(containerId: string): Pick<CalledContainer, "parent" | "user"> | undefined;
}

/** Everything besides the request that a response depends on. It is read-only and reflects the time of the request. */
export interface ApiContext extends CommonContext {
  readonly state: AgentState;
  readonly nowMs: number;
  /** The hostname of the leading master. Undefined if the agent server knows only the master's address. */
  readonly masterHostname?: string | undefined;
  readonly fetches?: FetchStatistics;
  readonly called?: CalledContainers;
}
