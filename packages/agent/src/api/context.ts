import type { CalledContainer } from "@mesolite/base";
import type { CommonContext } from "@mesolite/http-api";
import type { AgentState } from "../state/agent-state.ts";

/** What became of the fetches of tasks since the start, and the cache's room and use. */
export interface FetchStatistics {
  readonly succeeded: number;
  readonly failed: number;
  readonly cacheBytes: number;
  readonly cachedBytes: number;
}

/** What runs because of calls, and is known to the shell alone. */
export interface CalledContainers {
  find(containerId: string): CalledContainer | undefined;
  running(): readonly CalledContainer[];
  /** Where one lives, or has lived, and as whom: undefined for who is not known, or not any more. */
  placeOf(containerId: string): Pick<CalledContainer, "parent" | "user"> | undefined;
}

/** All that an answer depends on besides the request: read-only, of the moment of the request. */
export interface ApiContext extends CommonContext {
  readonly state: AgentState;
  readonly nowMs: number;
  /** Name of the leading master's host, where the shell knows one better than the address. */
  readonly masterHostname?: string | undefined;
  readonly fetches?: FetchStatistics;
  readonly called?: CalledContainers;
}
