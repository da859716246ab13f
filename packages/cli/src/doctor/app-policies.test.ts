import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { appPolicyWarning } from "./app-policies.ts";

async function warningFor(status: number, info: unknown): Promise<string> {
  const server = createServer((_request, response) => response.writeHead(status).end(JSON.stringify(info)));
  onTestFinished(() => void server.close().closeAllConnections());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return appPolicyWarning(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

test("doctor warns of the groups that Marathon reports as having no policy", async () => {
  expect(await warningFor(200, { groupsWithoutPolicy: ["/eng/%", "/ops/%"] })).toContain(
    '"app_policies" does not cover /eng/%, /ops/%',
  );
  expect([await warningFor(200, {}), await warningFor(200, null), await warningFor(401, {})]).toEqual(["", "", ""]);
});
