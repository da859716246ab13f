import { randomBytes } from "node:crypto";
import { must } from "@mesolite/base";
import packet from "dns-packet";
import { type Query, readQuery } from "../protocol/read-query.ts";
import { type Resolver, resolverText } from "./resolvers.ts";

export interface LoopDetectorParts {
  /** Sends a query to one resolver. Resolves when the resolver has responded or timed out. */
  readonly send: (query: Query, resolver: Resolver) => Promise<unknown>;
  readonly onLoop: (resolver: Resolver) => void;
}

interface Probe {
  readonly resolver: Resolver;
  hasReturned: boolean;
}

/** The minimum time between two probes of a resolver. */
const probeIntervalMs = 10_000;

/** Finds the resolvers that forward back to this server: a query for a random name that is sent to such a resolver arrives here. */
export class LoopDetector {
  readonly #parts: LoopDetectorParts;
  /** The probes in progress, by the name in their query. */
  readonly #probes = new Map<string, Probe>();
  readonly #probedAtMs = new Map<string, number>();
  /** For each resolver with a loop, the address from which its queries arrive. */
  readonly #loops = new Map<string, string>();

  constructor(parts: LoopDetectorParts) {
    this.#parts = parts;
  }

  has(resolver: Resolver): boolean {
    return this.#loops.has(resolverText(resolver));
  }

  async probe(resolver: Resolver): Promise<void> {
    const key = resolverText(resolver);
    if (performance.now() - (this.#probedAtMs.get(key) ?? -Infinity) < probeIntervalMs) return;
    this.#probedAtMs.set(key, performance.now());
    // Resolvers answer reserved domains such as `invalid` themselves.
    const name = `${randomBytes(8).toString("hex")}.mesolite-loop-check`;
    const message = packet.encode({ type: "query", flags: packet.RECURSION_DESIRED, questions: [{ name, type: "A" }] });
    const probe: Probe = { resolver, hasReturned: false };
    this.#probes.set(name, probe);
    await this.#parts.send(must(readQuery(message), "the query of a probe"), resolver);
    this.#probes.delete(name);
    if (!probe.hasReturned) this.#loops.delete(key);
  }

  /** Records a loop if the query is a probe. @returns whether it is one */
  receive({ name }: Query, client: string): boolean {
    const probe = this.#probes.get(name);
    if (!probe) return false;
    const key = resolverText(probe.resolver);
    if (!this.#loops.has(key)) this.#parts.onLoop(probe.resolver);
    this.#loops.set(key, client);
    probe.hasReturned = true;
    return true;
  }

  /** Leaves out the resolvers with a loop, and probes them again. If none would remain, all are kept: they may have other servers. */
  select(resolvers: readonly Resolver[]): readonly Resolver[] {
    const looping = resolvers.filter((resolver) => this.has(resolver));
    for (const resolver of looping) void this.probe(resolver);
    return looping.length === resolvers.length ? resolvers : resolvers.filter((resolver) => !looping.includes(resolver));
  }

  /** Whether the queries that are sent to one of the resolvers come back from this client. */
  returnsFrom(client: string, resolvers: readonly Resolver[]): boolean {
    return resolvers.some((resolver) => this.#loops.get(resolverText(resolver)) === client);
  }
}
