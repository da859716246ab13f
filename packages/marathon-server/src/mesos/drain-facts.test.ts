import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { withDrainFacts } from "./drain-facts.ts";

const agents = {
  slaves: [
    { id: "a", hostname: "node-a", deactivated: true },
    { id: "b", hostname: "node-b", attributes: { rack: 1 }, resources: { cpus: 2, ports: "[1-2]" } },
  ],
  recovered_slaves: [{ id: "c", hostname: "node-c" }],
};

/** @param refused matches the credentials and the body of the calls to which the mock master responds with `status` */
async function factsFor(body: object, refused = /^$/, status = 403) {
  const calls: string[] = [];
  const server = createServer((request, response) => {
    if (request.method === "GET") return void response.end(JSON.stringify(agents));
    void text(request).then((call) => {
      calls.push(call);
      response.writeHead(refused.test(`${request.headers.authorization} ${call}`) ? status : 400).end("no");
    });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const state = { masterUrl: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const request = { requestId: "", method: "PUT", path: "/v2/evacuations/a", query: {}, remoteAddress: "" };
  const sent = { ...request, headers: { authorization: "ann" }, body: JSON.stringify(body) };
  return { facts: (await withDrainFacts(state, "marathon", sent)).drainFacts, calls };
}

test("finds the other agents, and sends no call for the real agent", async () => {
  const { facts, calls } = await factsFor({ lastStep: "drain" }, /mark_gone":true/);
  expect(facts).toEqual({
    lastStep: "drain",
    agentState: "deactivated",
    otherAgents: [
      { host: "node-b", attributes: { rack: "1" }, resources: { cpus: 2 } },
      { host: "node-c", attributes: {} },
    ],
  });
  expect(calls.map((call) => call.includes("permission-check"))).toEqual([true, true, true, true]);
});

test.each([
  [/^ann.*DEACTIVATE/, 403, "denial"],
  [/^ann.*mark_gone":true/, 403, "denial"],
  [/^ann/, 401, "manualBecause"],
  [/^marathon.*DRAIN/, 403, "manualBecause"],
  [/^ann/, 307, "error"],
  [/^ann/, 503, "error"],
])("a response to %s with status %i sets %s", async (refused, status, field) => {
  expect((await factsFor({ lastStep: "markGone" }, refused, status)).facts).toMatchObject({ [field]: expect.any(String) });
});

test("an evacuation without a last step does not involve the master", async () => {
  expect(await factsFor({ force: true })).toEqual({ facts: undefined, calls: [] });
});
