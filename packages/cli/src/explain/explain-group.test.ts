import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { explainGroup, groupHasProblem } from "./explain-group.ts";

async function explained(reason: string) {
  const failedRequests = [{ reason, count: 3, text: reason }];
  const web = { id: "/shop/web", appId: "/shop/web", running: 1, wanted: 1, causes: [], failedRequests };
  const marathon = await serve((_request, response) => response.end(JSON.stringify({ ...web, releases: [], apps: [web] })));
  return await explainGroup("/shop", marathon);
}

test("shows a running service that fails requests, without changing the exit code", async () => {
  const group = await explained("connect_failed");
  expect([group.problems.length, groupHasProblem(group)]).toEqual([1, false]);
});

test("does not show one whose rules reject requests", async () => {
  expect((await explained("rate_limited")).problems).toEqual([]);
});
