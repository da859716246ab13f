import type { Rule } from "../routing/balancer.ts";

/** A bucket is forgotten after between one and two times this many other buckets were used. */
export const generationSize = 25_000;

/** Token buckets for all routes and clients. A bucket is stored as the time at which it is full again. */
export class RateLimiter {
  #recent = new Map<string, number>();
  #older = new Map<string, number>();

  /** Takes a token and returns 0, or returns the milliseconds until there is one. */
  take(route: string, client: string, { requests, perSeconds = 1 }: NonNullable<Rule["rateLimit"]>, nowMs: number): number {
    const key = [route, client, requests, perSeconds].join(" ");
    const tokenMs = (perSeconds * 1_000) / requests;
    const fullAtMs = Math.max(this.#recent.get(key) ?? this.#older.get(key) ?? 0, nowMs);
    const waitMs = Math.max(Math.floor(fullAtMs - nowMs - (requests - 1) * tokenMs), 0);
    if (this.#recent.size >= generationSize) [this.#older, this.#recent] = [this.#recent, new Map()];
    this.#recent.set(key, waitMs > 0 ? fullAtMs : fullAtMs + tokenMs);
    return waitMs;
  }
}
