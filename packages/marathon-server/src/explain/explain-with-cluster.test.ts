import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { explainWithCluster } from "./explain-with-cluster.ts";

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
});

async function serve(answer: (url: URL, request: IncomingMessage) => unknown): Promise<string> {
  const server = createServer((request, response) => {
    const body = answer(new URL(request.url ?? "", "http://server"), request);
    response.writeHead(body === undefined ? 404 : 200).end(JSON.stringify(body));
  });
  servers.push(server.listen(0, "127.0.0.1"));
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** An agent whose tasks all wrote this to stderr. */
function agentWith(stderr: string | undefined): Promise<string> {
  const bytes = Buffer.from(stderr ?? "");
  return serve(({ searchParams: query }) => {
    if (stderr === undefined || query.get("path") !== "/frameworks/F/executors/t1/runs/latest/stderr") return undefined;
    const offset = Number(query.get("offset"));
    if (offset < 0 || offset >= bytes.length) return { offset: bytes.length, data: "" };
    return { offset, data: bytes.subarray(offset, offset + Number(query.get("length"))).toString() };
  });
}

const needs = { cpus: 64, mem: 32, disk: 0, gpus: 0 };
const failed = { kind: "tasksFail", text: "it failed", taskId: "t1", agentId: "S0" };

async function explained(causes: readonly unknown[], agentAddress: string | undefined, masterUrl?: string) {
  const body = JSON.stringify({ role: "*", frameworkId: "F", needs, causes, agents: [] });
  const cluster = { masterUrl, agentAddress: async () => agentAddress };
  const answer = await explainWithCluster({ status: 200, body }, cluster);
  return JSON.parse(String(answer.body));
}

describe("the stderr of a task that failed", () => {
  test.each([
    ["its last lines, without what commands a terminal", "\u001b[31mone\u001b[0m\n\n\u0007two\n", ["one", "two"]],
    [
      "five of many",
      Array.from({ length: 5000 }, (_, i) => `line ${i}`).join("\n"),
      [4995, 4996, 4997, 4998, 4999].map((i) => `line ${i}`),
    ],
    ["a line without end is cut", "x".repeat(100_000), [`${"x".repeat(299)}…`]],
    ["nothing", "", []],
  ])("%s", async (_, stderr, lines) => {
    const { causes } = await explained([failed], await agentWith(stderr));
    expect(causes[0].stderr).toEqual({ lines });
  });

  test("that it can't be read is said, and why", async () => {
    const problem = async (address: string | undefined) => (await explained([failed], address)).causes[0].stderr.problem;
    expect(await problem(await agentWith(undefined))).toBe("its sandbox is gone, or was never made");
    expect(await problem(undefined)).toBe("its agent is gone");
    expect(await problem("127.0.0.1:1")).toMatch(/^its agent could not be asked: /);
  });
});

test("of checks that the agent makes it tells in stderr: a failure that does not count yet", async () => {
  const told =
    "2026-01-01T00:00:00.000Z mesolite: health check failed: exit status 7 (within the grace period: it does not count)";
  const unknown = { ...failed, kind: "healthUnknown" };
  const { causes } = await explained([unknown], await agentWith(`own words\n${told}\nmore own words\n`));
  expect(causes[0].stderr).toEqual({ lines: [told] });
  expect((await explained([unknown], await agentWith("own words\n"))).causes[0].stderr).toBeUndefined();
});

test("an app in back-off has the master's reasons, which do not change its causes", async () => {
  const master = await serve(() => ({ frameworks: [{ roles: [{ role: "*" }] }], room: { largeEnough: 0, agents: [] } }));
  const causes = [{ kind: "backingOff", text: "later" }];
  const body = JSON.stringify({ role: "*", frameworkId: "F", needs, causes, agents: [], scheduled: 1 });
  const answer = await explainWithCluster({ status: 200, body }, { masterUrl: master, agentAddress: async () => undefined });
  expect(JSON.parse(String(answer.body))).toEqual({ ...JSON.parse(body), master: { role: "*" }, waitsForOffers: false });
});

test("the master is asked only for an app with instances to launch, and says which agent comes nearest", async () => {
  const asked: URL[] = [];
  const nearest = { agentId: "S0", hostname: "node-a", total: { cpus: 2, mem: 64 } };
  const master = await serve((url) => {
    asked.push(url);
    return { frameworks: [{ roles: [{ role: "*" }] }], room: { largeEnough: 0, nearest, agents: [] } };
  });
  expect((await explained([{ kind: "backingOff", text: "later" }], undefined, master)).master).toBeUndefined();
  expect(asked).toEqual([]);
  const answer = await explained([{ kind: "offersDoNotFit", text: "none fits" }], undefined, master);
  expect(answer.master).toEqual({ role: "*" });
  expect(answer.causes[0].text).toMatch(
    /^no agent is large enough: a task wants 64 cpus, and the nearest agent, node-a, has 2 cpus/,
  );
  expect(Object.fromEntries(asked[0]?.searchParams ?? [])).toMatchObject({ framework_id: "F", role: "*", cpus: "64", mem: "32" });
});

test.each([
  [{ kind: "agentInactive", why: "notConnected" }, ", whose agent is not connected to the master"],
  [{ kind: "filtered" }, ""],
])("of a task that does not end the master says whether its agent could hear that: %j", async (reason, more) => {
  const agents = [{ text: "it is like that", reason }];
  const master = await serve(() => ({ frameworks: [{ roles: [{ role: "*", agents }] }] }));
  const ending = { kind: "ending", instances: 1, host: "node-a", agentId: "S0", text: "1 instance is still ending on node-a" };
  const { causes } = await explained([ending], undefined, master);
  expect(causes[0].text).toBe(`1 instance is still ending on node-a${more}`);
});

test.each([
  ["a filter ends by itself", { kind: "filtered", untilMs: 9_000 }, "wait 8 s: what was declined is offered again then"],
  ["a free agent is offered soon", { kind: "wouldBeOffered" }, "wait: nothing is in the way of an offer"],
  ["a full agent needs room for the whole task", { kind: "nothingFree" }, "free 64 cpus and 32 mem on node-a"],
])("what helps an app that no offer comes for: %s", async (_what, reason, text) => {
  const total = { cpus: 64, mem: 64 };
  const agents = [{ agentId: "S0", hostname: "node-a", reason, total }];
  const master = await serve(() => ({
    atMs: 1_000,
    frameworks: [{ roles: [{ role: "*", agents }] }],
    room: { largeEnough: 1, agents: [] },
  }));
  const { help } = await explained([{ kind: "noOffers", text: "none came" }], undefined, master);
  expect(help.map((one: { text: string }) => one.text)).toEqual([text]);
});
