import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { checkUploads } from "./check-uploads.ts";

const lookup = { key: "k", agentId: "a", query: { volume: { role: "shop", persistenceId: "v" }, uri: "1".repeat(64) } };

test.each([
  [200, "{}", "compared"],
  [200, '{"conflicts":{"paths":1}}', "failed"],
  [503, "{}", "failed"],
])("reads the response %i %s as %s", async (status, body, kind) => {
  const server = createServer((_, response) => response.writeHead(status).end(body)).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const agentAddress = async (): Promise<string> => `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await checkUploads({ agentAddress }, [lookup], [])).toMatchObject({ k: { kind } });
});

test("does not treat the volume of a disconnected agent as unchanged", async () => {
  expect(await checkUploads({ agentAddress: async () => undefined }, [lookup], [])).toMatchObject({ k: { kind: "failed" } });
});
