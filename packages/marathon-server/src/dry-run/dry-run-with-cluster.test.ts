import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { DryRun } from "@mesolite/marathon";
import { expect, onTestFinished, test } from "vitest";
import { forecastWithCluster } from "./dry-run-with-cluster.ts";

/** A master that answers each question with the next of these. @returns its address, and what it was asked */
async function master(...answers: readonly (readonly [status: number, body: unknown])[]) {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    const [status, body] = answers[asked.length] ?? [500, "asked too often"];
    asked.push(request.url ?? "");
    response.writeHead(status).end(JSON.stringify(body));
  });
  onTestFinished(() => void server.close().closeAllConnections());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { masterUrl: `127.0.0.1:${(server.address() as AddressInfo).port}`, frameworkId: "F", asked };
}

function page(agent: string, more = {}) {
  const id = { value: agent };
  const offer = { id, framework_id: id, agent_id: id, hostname: agent };
  return { agents: [{ offer, total: { cpus: 4 } }], excluded: [], limitLeft: {}, headroomLeft: {}, isPaused: false, ...more };
}

/** Needs as many agents as it has instances, and answers with what it was told. */
function dryRun(instances: number, roles = ["*"]): DryRun & { readonly told: Parameters<DryRun["answer"]>[0][] } {
  const told: Parameters<DryRun["answer"]>[0][] = [];
  return {
    told,
    roles,
    // oxlint-disable-next-line require-yield -- It has nothing to do.
    *answer(prospects) {
      told.push(prospects);
      const agents = "code" in prospects ? [] : (prospects[0]?.agents ?? []);
      return { status: 200, waiting: Math.max(0, instances - agents.length) };
    },
  };
}

test("the master is asked for more agents only when those of the first page have no place for everything", async () => {
  const small = await master([200, page("a", { next: 500 })]);
  await forecastWithCluster(dryRun(1), small);
  expect(small.asked).toEqual(["/prospects?framework_id=F&role=*&from=0"]);
  const excluded = [{ kind: "agentInactive", agents: 2, text: "drained" }];
  const first = page("a", { next: 500, excluded });
  const large = await master([200, first], [200, first], [200, page("b", { excluded })]);
  const run = dryRun(2);
  expect(await forecastWithCluster(run, large)).toMatchObject({ waiting: 0 });
  expect(run.told[1]).toMatchObject([
    { role: "*", agents: [{ offer: { hostname: "a" } }, { offer: { hostname: "b" } }], excluded: [{ agents: 4 }] },
  ]);
});

test.each([
  [
    "Apache Mesos has no such answer",
    [404, "Not Found"],
    { code: "badStatus", status: 404, url: expect.stringMatching(/\/prospects$/) },
  ],
  [
    "a master that has just been elected does not know its agents",
    [200, page("a", { isPaused: true })],
    { code: "masterRecovering" },
  ],
] as const)("%s", async (_what, answer, problem) => {
  const run = dryRun(1);
  await forecastWithCluster(run, await master(answer));
  expect(run.told).toMatchObject([problem]);
});

test("without a master that is said, and for what launches nothing none is needed", async () => {
  const [run, idle] = [dryRun(1), dryRun(0, [])];
  await forecastWithCluster(run, { masterUrl: undefined, frameworkId: undefined });
  await forecastWithCluster(idle, { masterUrl: undefined, frameworkId: undefined });
  expect([run.told, idle.told]).toEqual([[{ code: "notRegistered" }], [[]]]);
});
