/** undici's entry point also loads its `fetch` and WebSocket, and Node's own copy of undici. Together they take several megabytes. */
import type { Agent, Dispatcher, Pool as PoolType } from "undici";
// @ts-expect-error Only the entry point has types.
import request from "undici/lib/api/api-request.js";
// @ts-expect-error Only the entry point has types.
import BareAgent from "undici/lib/dispatcher/agent.js";
// @ts-expect-error Only the entry point has types.
import BarePool from "undici/lib/dispatcher/pool.js";

export type Pool = Pick<Dispatcher, "request" | "dispatch" | "close" | "destroy">;

export function openPool(url: string, options: PoolType.Options): Pool {
  return Object.assign(new (BarePool as typeof PoolType)(url, options), { request: request as Pool["request"] });
}

/** Has a pool for each origin. */
export function openPools(options: Agent.Options): Pool {
  return Object.assign(new (BareAgent as typeof Agent)(options), { request: request as Pool["request"] });
}
