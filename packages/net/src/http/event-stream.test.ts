import { EventEmitter } from "node:events";
import type { ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { type EventStream, type EventStreamOptions, openEventStream } from "./event-stream.ts";
import { streamBudget } from "./turn-budget.ts";

/** A fake response whose writes only complete when the test says so. */
class SlowResponse extends EventEmitter {
  destroyed = false;
  closed = false;
  heads = 0;
  /** The size of each batch, meaning the bytes written before the stream waited for the connection. */
  readonly written: number[] = [];
  /** Each write is an HTTP chunk. */
  readonly chunks: string[] = [];
  readonly #takers: (() => void)[] = [];
  #pieceBytes = 0;
  text = "";

  writeHead(): void {
    this.heads++;
  }

  flushHeaders(): void {}

  write(chunk: Uint8Array | string, taken?: () => void): boolean {
    this.chunks.push(Buffer.from(chunk).toString());
    this.text += this.chunks.at(-1);
    this.#pieceBytes += chunk.length;
    if (!taken) return false;
    this.written.push(this.#pieceBytes);
    this.#pieceBytes = 0;
    this.#takers.push(taken);
    return false;
  }

  end(): void {
    this.text += "<end>";
  }

  destroy(): void {
    this.destroyed = true;
  }

  /** @returns whether a write was pending */
  take(): boolean {
    const taken = this.#takers.shift();
    taken?.();
    return taken !== undefined;
  }
}

interface Rig {
  readonly response: SlowResponse;
  readonly stream: EventStream;
  readonly closed: string[];
  nowMs: number;
}

function rig(options: Partial<EventStreamOptions> = {}, response = new SlowResponse()): Rig {
  const closed: string[] = [];
  const stream = openEventStream(response as unknown as ServerResponse, {
    contentType: "text/plain",
    onClose: (reason) => closed.push(reason),
    nowMs: () => made.nowMs,
    ...options,
  });
  const made = { response, stream, closed, nowMs: 0 };
  return made;
}

/** Waits for the work that is already queued in the shared budget. On a busy machine, that takes more than one turn. */
const queuedWork = (): Promise<void> => new Promise((resolve) => streamBudget.add(() => (resolve(), "done")));
const mib = 2 ** 20;
const kib = new Uint8Array(1024);

function send({ stream }: Rig, frames: number): void {
  for (let i = 0; i < frames; i++) stream.send(kib);
}

test("batches the frames of one turn, queues later ones, and writes each frame as its own HTTP chunk", async () => {
  const { response, stream } = rig();
  for (const frame of ["a", "b", "c"]) stream.send(frame);
  await queuedWork();
  for (const frame of ["d", "e"]) stream.send(frame);
  await queuedWork();
  expect(response.written).toEqual([3]);
  response.take();
  await queuedWork();
  expect(response.written).toEqual([3, 2]);
  for (const frame of ["f", "g"]) stream.send(frame);
  stream.close();
  expect(response.text).toBe("abcdefg<end>");
  expect(response.chunks).toEqual(["a", "b", "c", "d", "e", "f", "g"]);
});

test("shares the per-turn budget with all other streams", async () => {
  const { response, stream } = rig();
  const seen: string[] = [];
  let slices = 0;
  const spend = (): "more" | "done" => {
    for (const endMs = performance.now() + 5; performance.now() < endMs;); // Use up the whole budget of a turn.
    seen.push(response.text);
    return ++slices < 3 ? "more" : "done";
  };
  streamBudget.add(spend);
  streamBudget.add(spend);
  stream.send("a");
  for (let turns = 0; turns < 3; turns++) await queuedWork();
  expect(seen).toEqual(["", "", "a", "a"]);
});

test("writes a burst in batches and never disconnects a client that reads steadily", async () => {
  const bench = rig();
  send(bench, 50 * 1024);
  await queuedWork();
  for (let pieces = 0; pieces < 300; pieces++) {
    bench.nowMs += 9_000;
    send(bench, 256);
    bench.response.take();
    await queuedWork();
  }
  expect([bench.stream.isOpen, bench.closed]).toEqual([true, []]);
  while (bench.response.take()) await queuedWork();
  expect(Math.max(...bench.response.written)).toBe(256 * 1024);
  expect(bench.response.written.reduce((sum, length) => sum + length, 0)).toBe((50 * 1024 + 300 * 256) * 1024);
});

test("disconnects a stalled client only once its backlog exceeds the limit", async () => {
  const bench = rig();
  send(bench, 1);
  await queuedWork();
  bench.nowMs = 60_000;
  send(bench, 16 * 1024 - 1);
  expect(bench.stream.isOpen).toBe(true);
  expect(bench.stream.send("x")).toBe(false);
  expect([bench.closed, bench.response.destroyed, bench.stream.isOpen]).toEqual([["slow"], true, false]);
});

test("does not treat an idle client without a backlog as stalled", async () => {
  const bench = rig();
  send(bench, 1);
  await queuedWork();
  bench.response.take();
  bench.nowMs = 60_000;
  send(bench, 17 * 1024);
  await queuedWork();
  expect(bench.stream.send(kib)).toBe(true);
});

test("disconnects any client whose backlog exceeds the hard limit", async () => {
  const bench = rig({ maxWaitingBytes: 2 * mib });
  send(bench, 2 * 1024);
  expect(bench.stream.isOpen).toBe(true);
  bench.stream.send("x");
  expect(bench.closed).toEqual(["slow"]);
});

test("supports a separate limit on queued frames", async () => {
  const bench = rig({ maxWaitingFrames: 2 });
  send(bench, 2);
  await queuedWork();
  bench.response.take();
  send(bench, 2);
  expect(bench.stream.isOpen).toBe(true);
  send(bench, 1);
  expect(bench.closed).toEqual(["slow"]);
});

test("sends heartbeats periodically until the stream is closed", async () => {
  const { response, stream } = rig({ heartbeat: { frame: "beat", everyMs: 1 } });
  while (response.chunks.length < 2) {
    await new Promise((resolve) => setTimeout(resolve, 2));
    response.take();
  }
  stream.close();
  const { text } = response;
  await new Promise((resolve) => setTimeout(resolve, 5));
  expect([response.text, text.startsWith("beatbeat")]).toEqual([text, true]);
});

test("if the client has already disconnected, returns a closed stream and calls onClose asynchronously", async () => {
  const response = new SlowResponse();
  response.destroyed = true;
  const { stream, closed } = rig({ heartbeat: { frame: "beat", everyMs: 1 } }, response);
  expect([stream.isOpen, stream.send("x"), closed]).toEqual([false, false, []]);
  await new Promise((resolve) => setImmediate(resolve));
  expect([closed, response.heads, response.written]).toEqual([["left"], 0, []]);
  stream.close();
  expect([closed, response.text]).toEqual([["left"], ""]);
});
