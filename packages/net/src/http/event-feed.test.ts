import { once } from "node:events";
import { createServer, get, type IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { EventFeed, type EventFeedOptions, type FeedReader } from "./event-feed.ts";

const frame = (text: string): Uint8Array => Buffer.from(text);

interface Client {
  readonly response: IncomingMessage;
  readonly reader: FeedReader;
  readonly ends: string[];
  text(): string;
  readonly pieces: string[];
}

interface Bench {
  readonly feed: EventFeed;
  readonly bugs: unknown[];
  open(): Promise<Client>;
}

async function bench(options: Partial<EventFeedOptions> = {}): Promise<Bench> {
  const bugs: unknown[] = [];
  const heartbeat = { frame: frame("♥"), everyMs: 60_000 };
  const feed = new EventFeed({ contentType: "text/plain", heartbeat, onBug: (error) => bugs.push(error), ...options });
  const opened: { reader: FeedReader; ends: string[] }[] = [];
  const server = createServer((_, response) => {
    const ends: string[] = [];
    opened.push({ reader: feed.open(response, (reason) => ends.push(reason)), ends });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    feed.closeAll();
    server.closeAllConnections();
    server.close();
  });
  const open = async (): Promise<Client> => {
    const [response] = (await once(
      get({ host: "127.0.0.1", port: (server.address() as AddressInfo).port, agent: false }),
      "response",
    )) as [IncomingMessage];
    response.on("error", () => {});
    const pieces: string[] = [];
    return { response, ...opened.at(-1)!, pieces, text: () => pieces.join("") };
  };
  return { feed, bugs, open };
}

/** Makes the client start reading. */
function listen({ response, pieces }: Client): void {
  response.on("data", (piece: Buffer) => pieces.push(piece.toString()));
}

async function until(condition: () => boolean): Promise<void> {
  await expect.poll(condition, { interval: 2 }).toBe(true);
}

test("a reader gets its initial data, a heartbeat and everything published since, one chunk per frame", async () => {
  const { feed, open } = await bench();
  const client = await open();
  listen(client);
  // Read the raw socket, because Node.js merges several chunks into one data event.
  let sent = "";
  client.response.socket.on("data", (bytes: Buffer) => (sent += bytes.toString()));
  feed.publish(frame("too early"));
  let begun = 0;
  client.reader.begin(["", "state ", "", "of now"], () => begun++);
  feed.publish(frame("one"));
  feed.publish(frame("two"));
  await until(() => client.text().endsWith("two"));
  expect(sent).toBe("c\r\nstate of now\r\n3\r\n♥\r\n3\r\none\r\n3\r\ntwo\r\n");
  expect(begun).toBe(1);
});

test("disconnects a reader that falls too far behind and keeps the others", async () => {
  const { feed, open } = await bench({ maxBehindBytes: () => 2 ** 20 });
  const [slow, fast] = [await open(), await open()];
  listen(fast);
  slow.response.pause();
  for (const { reader } of [slow, fast]) reader.begin(["begin"]);
  const mib = Buffer.alloc(2 ** 20, "x");
  let sent = 0;
  while (slow.ends.length === 0) {
    feed.publish(mib);
    sent++;
    await until(() => fast.text().length >= sent * mib.length);
  }
  expect(slow.ends).toEqual(["slow"]);
  expect(sent).toBeLessThan(40); // The kernel's socket buffers absorb some of the data.
  expect(fast.ends).toEqual([]);
  expect(feed.readers).toBe(1);
});

test("the stall timeout starts with the first write, not while the initial data is prepared", async () => {
  const setTimeout = vi.spyOn(ServerResponse.prototype, "setTimeout");
  onTestFinished(() => setTimeout.mockRestore());
  const client = await (await bench()).open();
  listen(client);
  function* first(): Generator<string> {
    yield "";
    yield `${setTimeout.mock.calls.length} timeouts`;
  }
  client.reader.begin(first());
  await until(() => client.text().endsWith("♥"));
  expect([client.text(), setTimeout.mock.calls.length]).toEqual(["0 timeouts♥", 1]);
});

test("a fast reader gets several writes in one event loop iteration", async () => {
  const client = await (await bench()).open();
  listen(client);
  // With a stopped clock, the time budget never ends an iteration.
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  let isSameIteration = true;
  function* first(): Generator<Uint8Array> {
    setImmediate(() => (isSameIteration = false));
    yield Buffer.alloc(16 * 1024);
    yield frame(String(isSameIteration));
  }
  client.reader.begin(first());
  await until(() => client.text().endsWith("♥"));
  expect(client.text().slice(16 * 1024)).toBe("true♥");
});

test("reports a disconnect once, and close ends the response cleanly without calling onClose", async () => {
  const { feed, open } = await bench();
  const [left, closed] = [await open(), await open()];
  left.reader.begin(["a"]);
  listen(closed);
  closed.reader.begin(["a"]);
  left.response.destroy();
  await until(() => left.ends.length > 0);
  await until(() => closed.text().includes("♥"));
  closed.reader.close();
  await once(closed.response, "end");
  expect([left.ends, closed.ends, feed.readers]).toEqual([["left"], [], 0]);
});

test("aborts the response if the initial data throws", async () => {
  const { bugs, open } = await bench();
  const client = await open();
  listen(client);
  client.reader.begin(
    (function* () {
      yield "half";
      throw new Error("no more");
    })(),
  );
  await until(() => client.ends.length > 0);
  expect(bugs).toEqual([new Error("no more")]);
  expect(client.response.complete).toBe(false);
});
