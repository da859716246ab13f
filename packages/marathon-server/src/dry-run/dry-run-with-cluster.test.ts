import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { DryRun } from "@mesolite/marathon";
import { expect, onTestFinished, test } from "vitest";
import { dryRunWithCluster } from "./dry-run-with-cluster.ts";

/**
 * Starts a mock master that sends these responses in order.
 * @returns its address and the requests it received
 */
async function master(...answers: readonly (readonly [status: number, body: unknown])[]) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    const [status, body] = answers[requests.length] ?? [500, "asked too often"];
    requests.push(request.url ?? "");
    response.writeHead(status).end(JSON.stringify(body));
  });
  onTestFinished(() => void server.close().closeAllConnections());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { masterUrl: `127.0.0.1:${(server.address() as AddressInfo).port}`, frameworkId: "F", requests };
}

function page(agent: string, more = {}) {
  const id = { value: agent };
  const offer = { id, framework_id: id, agent_id: id, hostname: agent };
  return { agents: [{ offer, total: { cpus: 4 } }], excluded: [], limitLeft: {}, headroomLeft: {}, isPaused: false, ...more };
}

/** A dry run that needs one agent per instance, and records the capacity it was given. */
function dryRun(instances: number, roles = ["*"]): DryRun & { readonly received: Parameters<DryRun["respond"]>[0][] } {
  const received: Parameters<DryRun["respond"]>[0][] = [];
  return {
    received,
    roles,
    // oxlint-disable-next-line require-yield -- It has nothing to do.
    *respond(capacity) {
      received.push(capacity);
      const agents = "code" in capacity ? [] : (capacity[0]?.agents ?? []);
      return { status: 200, waiting: Math.max(0, instances - agents.length) };
    },
  };
}

test("requests further pages of agents only if the first page lacks capacity", async () => {
  const small = await master([200, page("a", { next: 500 })]);
  await dryRunWithCluster(dryRun(1), small);
  expect(small.requests).toEqual(["/prospects?framework_id=F&role=*&from=0"]);
  const excluded = [{ kind: "agentInactive", agents: 2, text: "drained" }];
  const first = page("a", { next: 500, excluded });
  const large = await master([200, first], [200, first], [200, page("b", { excluded })]);
  const run = dryRun(2);
  expect(await dryRunWithCluster(run, large)).toMatchObject({ waiting: 0 });
  expect(run.received[1]).toMatchObject([
    { role: "*", agents: [{ offer: { hostname: "a" } }, { offer: { hostname: "b" } }], excluded: [{ agents: 4 }] },
  ]);
});

test.each([
  [
    "reports that Apache Mesos has no such route",
    [404, "Not Found"],
    { code: "badStatus", status: 404, url: expect.stringMatching(/\/prospects$/) },
  ],
  [
    "reports that a newly elected master is still recovering its agents",
    [200, page("a", { isPaused: true })],
    { code: "masterRecovering" },
  ],
] as const)("%s", async (_what, answer, problem) => {
  const run = dryRun(1);
  await dryRunWithCluster(run, await master(answer));
  expect(run.received).toMatchObject([problem]);
});

test("reports a missing master, and needs none if nothing is launched", async () => {
  const [run, idle] = [dryRun(1), dryRun(0, [])];
  await dryRunWithCluster(run, { masterUrl: undefined, frameworkId: undefined });
  await dryRunWithCluster(idle, { masterUrl: undefined, frameworkId: undefined });
  expect([run.received, idle.received]).toEqual([[{ code: "notRegistered" }], [[]]]);
});

test("asks the master whom it would preempt, and completes the plan with the response", async () => {
  const prediction = { requests: [[]], isComplete: true };
  const server = await master([200, page("a", { canPreempt: true })], [200, prediction]);
  const lookup = { query: { requests: [] }, appIds: ["/web"] };
  const received: unknown[] = [];
  // oxlint-disable-next-line require-yield -- It has nothing to do.
  const respond: DryRun["respond"] = function* (capacities, preemptions) {
    received.push([capacities, preemptions]);
    return { status: 200, waiting: preemptions ? 0 : 1, lookup };
  };
  expect(await dryRunWithCluster({ roles: ["*"], respond }, server)).toMatchObject({ waiting: 0 });
  expect(server.requests[1]).toBe("/prospects?framework_id=F");
  expect(received[1]).toMatchObject([[{ canPreempt: true }], { ...prediction, appIds: ["/web"] }]);
});
