import type { Result } from "@mesolite/base";
import type { ClusterFacts, FactQuery } from "../explain/cluster-facts.ts";
import type { ApiResponse, ApiRequestEvent, Query } from "../messages.ts";
import type { DrainFacts } from "../model/agent-check.ts";
import type { SecretSeal } from "../model/stored-secret.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReadContext, Turn } from "../turn.ts";
import type { PreparedChange } from "./change-state.ts";
import type { DryRun } from "./dry-run.ts";
import type { HasContent } from "../objections/outages.ts";

/** Statistics of the server process that handles the request. */
export interface ProcessView {
  readonly upMs: number;
  /** The number of requests in progress, including this one. */
  readonly openRequests: number;
}

/** Returns the name of a stored image with its ID. */
export type PinImage = (reference: string) => Result<string, { readonly message: string; readonly isForbidden?: boolean }>;

/** An HTTP request as the server passes it to the core. */
export interface ApiRequest {
  readonly requestId: string;
  readonly method: string;
  /** The decoded path, without the query string. */
  readonly path: string;
  readonly query: Query;
  /** Header names are in lowercase. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The raw body. Absent or empty if the request has none. */
  readonly body?: string | Uint8Array;
  readonly remoteAddress: string;
  /** The authenticated user. */
  readonly principal?: string | undefined;
  /** Encrypts a secret before it reaches the core. Absent if no key is configured. */
  readonly seal?: SecretSeal | undefined;
  readonly pinImage?: PinImage | undefined;
  /** Absent if the artifact store is disabled. */
  readonly hasContent?: HasContent | undefined;
  readonly drainFacts?: DrainFacts | undefined;
  readonly process?: ProcessView | undefined;
}

/** The capture groups of a route's pattern, in order. */
export type Params = readonly string[];

/** A read handler: a pure function of the state. */
export type Read = (state: MarathonState, params: Params, request: ApiRequest, nowMs: number) => ApiResponse;
/** A read whose response also needs facts from the master and the agents. */
export type Explain = (...parameters: Parameters<Read>) => ApiResponse | PendingExplanation;

/**
 * An explanation that still needs facts from the cluster. The server fetches the facts that `query` lists and passes them to
 * `respond`.
 */
export interface PendingExplanation {
  readonly query: FactQuery;
  readonly respond: (facts: ClusterFacts) => ApiResponse;
}

/** A read that is computed in slices, from the capacity that the master reports. */
export type Simulate = (...parameters: Parameters<Read>) => { readonly work: Sliced<DryRun> };

/** A handler for a small write, which completes synchronously. */
export type Write = (turn: Turn, params: Params, request: ApiRequestEvent) => ApiResponse;
/** A handler that reports what a small write would do, for requests with `dryRun`. */
export type Preview = (state: MarathonState, params: Params, request: ApiRequestEvent, nowMs: number) => ApiResponse;
/**
 * A handler for a write that may take a long time. The handler prepares the write in short slices of work, reading the state from
 * `now`. The prepared write is then applied atomically.
 */
export type Change = (now: ReadContext, params: Params, request: ApiRequestEvent) => Sliced<PreparedChange>;
