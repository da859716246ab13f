import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { Webhooks } from "./webhooks.ts";

/**
 * Starts a webhook receiver that responds with `answer`.
 * @returns its address and the numbers of the events it received
 */
async function listener(answer: (response: ServerResponse, count: number) => void = (response) => response.end()) {
  const got: number[] = [];
  const server = createServer((request, response) => {
    let text = "";
    request.on("data", (part) => (text += part));
    request.on("end", () => {
      got.push((JSON.parse(text) as { n: number }).n);
      answer(response, got.length);
    });
  });
  onTestFinished(() => void server.close().closeAllConnections());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { got, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/events` };
}

function callbacks(urls: readonly string[], log: string[] = []): Webhooks {
  const made = new Webhooks({ urls, slowMs: 1000, log: (message) => log.push(message) });
  onTestFinished(() => made.close());
  return made;
}

const noUrls = new Set<string>();

test("posts each event in order to the URLs from the flag and the API, except job events", async () => {
  const [one, other] = [await listener(), await listener()];
  const events = callbacks([one.url]);
  for (let n = 0; n < 3; n++)
    events.publish({ eventType: "status_update_event", json: `{"n":${n}}`, about: [] }, new Set([other.url]));
  events.publish({ eventType: "job_created", json: '{"n":3}', about: [] }, noUrls);
  await vi.waitFor(() =>
    expect([one.got, other.got]).toEqual([
      [0, 1, 2],
      [0, 1, 2],
    ]),
  );
});

test("retries the same event after a backoff, and an unresponsive URL does not delay the others", async () => {
  const log: string[] = [];
  const failing = await listener((response, count) => response.writeHead(count === 1 ? 500 : 200).end());
  const [silent, fine] = [await listener(() => {}), await listener()];
  const events = callbacks([failing.url, silent.url, fine.url], log);
  for (let n = 0; n < 2; n++) events.publish({ eventType: "status_update_event", json: `{"n":${n}}`, about: [] }, noUrls);
  await vi.waitFor(() => expect(fine.got).toEqual([0, 1]));
  await vi.waitFor(() => expect(failing.got).toEqual([0, 0, 1]), 10_000);
  expect(silent.got).toEqual([0]);
  expect(log.map((line) => line.replace(/^.*events: /, "")).toSorted()).toEqual([
    expect.stringContaining("no complete response within 1 s"),
    expect.stringContaining("the server responded with 500"),
  ]);
});

test("keeps the last two megabytes of events for a URL that falls behind", async () => {
  let first: ServerResponse | undefined;
  const slow = await listener((response, count) => (count === 1 ? (first = response) : response.end()));
  const events = callbacks([slow.url]);
  const large = "x".repeat(2 ** 19);
  for (let n = 0; n < 10; n++)
    events.publish({ eventType: "status_update_event", json: `{"n":${n},"text":"${large}"}`, about: [] }, noUrls);
  await vi.waitFor(() => expect(first).toBeDefined());
  first?.end();
  await vi.waitFor(() => expect(slow.got).toEqual([0, 7, 8, 9]), 10_000);
});
