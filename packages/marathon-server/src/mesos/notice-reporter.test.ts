import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { Notice, NoticeReport } from "@mesolite/http-api";
import { expect, onTestFinished, test, vi } from "vitest";
import { NoticeReporter } from "./notice-reporter.ts";

const notice: Notice = { kind: "waiting", id: "/web", count: 1 };

/** Runs one round for each `[number of notices, status of the mock master]`, and returns the sizes of the reports that were sent. */
async function reported(rounds: readonly (readonly [notices: number, status: number])[]): Promise<number[]> {
  let round = -1;
  const sizes: number[] = [];
  const server = createServer((request, response) => {
    void json(request).then((report) => {
      sizes.push((report as NoticeReport).notices.length);
      response.writeHead(rounds[round]?.[1] ?? 500, { Connection: "close" }).end();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const reporter = new NoticeReporter(
    {
      masterUrl: () => (++round < rounds.length ? url : undefined),
      frameworkId: () => "F",
      authorization: undefined,
      list: async () => ({ notices: Array.from({ length: rounds[round]?.[0] ?? 0 }, () => notice), omitted: 0 }),
    },
    1,
  );
  onTestFinished(() => {
    reporter.stop();
    server.close();
  });
  reporter.start();
  await vi.waitUntil(() => round >= rounds.length, { timeout: 10_000 });
  return sizes;
}

test("repeats a report while there are notices, and sends an empty one until the master has accepted it", async () => {
  const rounds = [
    [0, 204],
    [2, 204],
    [2, 204],
    [0, 503],
    [0, 429],
    [0, 204],
    [0, 204],
  ] as const;
  expect(await reported(rounds)).toEqual([2, 2, 0, 0, 0]);
});

test("stops reporting to a master that does not have the endpoint", async () => {
  expect(
    await reported([
      [1, 404],
      [1, 404],
    ]),
  ).toEqual([1]);
});
