import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { limitRequests } from "./limit-requests.ts";

test("rejects requests above the limit until one completes, and does not count streams or long polls", async () => {
  const waiting: ServerResponse[] = [];
  const server = createServer(limitRequests((_, response) => void waiting.push(response), 2));
  onTestFinished(() => void server.close().closeAllConnections());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const ask = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  const answers = ["/v2/events?event_type=a", "/v2/certificates/keys?group=a", "/v2/apps", "/v2/apps"].map(ask);
  await vi.waitFor(() => expect(waiting).toHaveLength(4));
  const refused = await ask("/ping");
  expect([refused.status, await refused.json()]).toEqual([
    503,
    { message: "Too many concurrent requests! Allowed: 2.", code: "tooManyRequests" },
  ]);
  for (const response of waiting) response.end();
  await Promise.all(answers);
  const next = ask("/ping");
  await vi.waitFor(() => expect(waiting).toHaveLength(5));
  waiting.at(-1)?.end();
  expect((await next).status).toBe(200);
});
