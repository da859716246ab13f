import { expect, test } from "vitest";
import { serve } from "../../../cli/test/serve.ts";
import { NetworkedApps } from "../../../marathon/test/networked-apps.ts";
import { connectionRoute } from "./connection-route.ts";

async function routeWith(agentStatus: number) {
  const { host } = new URL(await serve((_, response) => void response.writeHead(agentStatus).end("the task is not running")));
  const { c } = new NetworkedApps().run("/shop/web", 0);
  const route = connectionRoute({ state: () => c.marathon.state, agentAddress: async () => host });
  return (body = '{"from": "/shop/web", "to": "web:80"}') => route({ readBody: async () => Buffer.from(body) }, {});
}

test.each([
  [404, "the agent on host-0 is too old"],
  [409, "the test on host-0 failed: the task is not running"],
])("reports an agent that responds with %i", async (status, text) => {
  expect(await (await routeWith(status))()).toMatchObject({ status: 200, body: expect.stringContaining(text) });
});

test("rejects invalid requests, and limits the concurrent tests of a caller", async () => {
  const send = await routeWith(404);
  const bodies = ["{", "null", '{"from": "/none", "to": "a:1"}', ...Array<undefined>(5)];
  expect((await Promise.all(bodies.map(send))).map(({ status }) => status)).toEqual([400, 422, 404, 200, 200, 200, 200, 503]);
  expect((await send()).status).toBe(200);
});
