import type { ClusterFacts, FactQuery } from "../explain/cluster-facts.ts";
import type { Answer, ApiRequestEvent, Query } from "../messages.ts";
import type { SecretSeal } from "../model/stored-secret.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Moment, Turn } from "../turn.ts";
import type { Finish } from "./change-state.ts";

/** What the shell knows of the process that answers. */
export interface ProcessView {
  readonly upMs: number;
  /** Requests that are being answered, this one among them. */
  readonly openRequests: number;
}

/** An HTTP request as the shell hands it over. */
export interface ApiRequest {
  readonly requestId: string;
  readonly method: string;
  /** Decoded, without query. */
  readonly path: string;
  readonly query: Query;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** As it came; absent or empty = no body. */
  readonly body?: string | Uint8Array;
  readonly remoteAddress: string;
  /** Who has logged in. */
  readonly principal?: string | undefined;
  /** Closes a secret before the core hears of it; absent: there is no key. */
  readonly seal?: SecretSeal | undefined;
  readonly process?: ProcessView | undefined;
}

/** The groups that a route's pattern caught, in order. */
export type Params = readonly string[];

/** A read: a pure view of the state. */
export type Read = (state: MarathonState, params: Params, request: ApiRequest, nowMs: number) => Answer;
/** A read whose response also needs facts from the master and the agents. */
export type Explain = (...parameters: Parameters<Read>) => Answer | PendingExplanation;

/** The server fetches the facts of `query` and passes them to `answer`. */
export interface PendingExplanation {
  readonly query: FactQuery;
  readonly answer: (facts: ClusterFacts) => Answer;
}

/** A small write: done within one step. */
export type Write = (turn: Turn, params: Params, request: ApiRequestEvent) => Answer;
/** What a small write would do, where somebody asks for that with `dryRun`. */
export type Preview = (state: MarathonState, params: Params, request: ApiRequestEvent, nowMs: number) => Answer;
/** A write that may be long: prepared in slices from what `now` shows, and made in one step. */
export type Change = (now: Moment, params: Params, request: ApiRequestEvent) => Sliced<Finish>;
