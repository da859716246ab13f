import { expect, onTestFinished, test } from "vitest";
import { serve } from "../../client/test/servers.ts";
import { ClientError, MarathonClient, MasterClient } from "./index.ts";
import { testCluster } from "./testing/index.ts";

test("the SDK exports a client for the master", async () => {
  const cluster = await testCluster({ agents: 2 });
  onTestFinished(() => cluster.close());
  const { slaves } = await new MasterClient({ url: cluster.url }).agents();
  expect(slaves).toHaveLength(2);
});

test("the SDK's Marathon client keeps its credentials on a redirect to the leader, and throws ClientError", async () => {
  const leader = await serve((_, response) => response.writeHead(404).end('{"code":"appNotFound","message":"no such app"}'));
  const standby = await serve((request, response) => response.writeHead(302, { Location: leader.url + request.url }).end());
  const request = new MarathonClient({ url: standby.url, token: "t" }).apps.get("/web");
  await expect(request).rejects.toBeInstanceOf(ClientError);
  await expect(request).rejects.toMatchObject({ code: "appNotFound" });
  expect(leader.requests[0]?.headers.authorization).toBe("Bearer t");
});
