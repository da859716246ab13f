import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { UsageMeasuredEvent } from "@mesolite/marathon";
import { expect, onTestFinished, test } from "vitest";
import { UsageCollector } from "./usage-collector.ts";

async function measure(status: number, body: unknown): Promise<UsageMeasuredEvent> {
  const server = createServer((request, response) => {
    response.writeHead(request.headers.authorization === "Basic bTpw" ? status : 401).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const agentAddress = async (): Promise<string> => `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return new Promise((feed) => {
    new UsageCollector({ agentAddress, authorization: () => "Basic bTpw", frameworkId: () => "F1", feed }).measure(["S1"]);
  });
}

const container = (executorId: string, statistics: unknown, frameworkId = "F1") => ({
  executor_id: executorId,
  framework_id: frameworkId,
  statistics,
});

test("returns the samples of Marathon's containers, and never reports an unmeasured value as 0", async () => {
  const measured = { timestamp: 2, cpus_user_time_secs: 3, cpus_system_time_secs: 1, mem_rss_bytes: 2 ** 21 };
  const { samples } = await measure(200, [
    container("a", measured),
    container("b", { timestamp: 2, mem_rss_bytes: "many" }),
    container("c", null),
    container("d", measured, "F2"),
    null,
  ]);
  expect(samples).toEqual([
    { executorId: "a", sampledAtMs: 2000, cpuSeconds: 4, memMiB: 2 },
    { executorId: "b", sampledAtMs: 2000, cpuSeconds: undefined, memMiB: undefined },
  ]);
});

test.each([
  [403, [], "HTTP status 403"],
  [200, {}, "did not return a list"],
])("reports the response %i %j as an error", async (status, body, error) => {
  expect(await measure(status, body)).toMatchObject({ agentId: "S1", samples: [], error: expect.stringContaining(error) });
});
