import { expect, test } from "vitest";
import { encodeHeader } from "../testing/encode-reply.ts";
import { Bench, dataReply, kinds, packets, read } from "../testing/session-bench.ts";
import type { SessionEffect } from "./messages.ts";

/** Submits all reads at once to a server that handles one frame, ping or request, every `frameMs`. Returns what the session did. */
function burst(bench: Bench, count: number, frameMs: number): { effects: string[]; maxBacklog: number } {
  const backlog: Buffer[] = [];
  const effects: string[] = [];
  let maxBacklog = 0;
  const take = (more: readonly SessionEffect[]): void => {
    effects.push(...kinds(more));
    for (const packet of packets(more)) backlog.push(packet.kind === "request" ? dataReply(packet.xid) : encodeHeader(-2, 9n, 0));
    maxBacklog = Math.max(maxBacklog, backlog.length);
  };
  for (let id = 1; id <= count; id++) take(bench.submit(id, { ...read, watch: false }));
  for (let reply = backlog.shift(); reply && !effects.includes("reportRisk"); reply = backlog.shift()) {
    take(bench.at(bench.nowMs + frameMs));
    take(bench.frame(reply));
  }
  return { effects, maxBacklog };
}

const online = (): Bench => new Bench({ maxInFlight: 1000, maxRequests: 10_000, maxQueuedBytes: 1e6 }).goOnline();

test("the lease survives 2,000 reads from a server that handles 25 requests per second", () => {
  const { effects } = burst(online(), 2_000, 40);
  expect(effects).not.toContain("reportRisk");
  expect(effects.filter((kind) => kind === "answer")).toHaveLength(2_000);
});

test("a fast server gets the full window, and that window is forgotten before the next burst", () => {
  const bench = online();
  expect(burst(bench, 3_000, 0.01).maxBacklog).toBe(1000);
  bench.at(bench.nowMs + 500);
  expect(burst(bench, 500, 40).effects).not.toContain("reportRisk");
});
