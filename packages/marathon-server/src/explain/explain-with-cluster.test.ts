import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { factQueryOf } from "../../../marathon/src/explain/cluster-facts.ts";
import type { Diagnosis } from "../../../marathon/src/explain/diagnose.ts";
import { explain } from "../../../marathon/src/explain/explain.ts";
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

/** Starts a mock agent that serves this text as a task's stderr. */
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
const failed = { kind: "tasksFail", state: "TASK_FAILED", message: "", host: "node-a", atMs: 0, taskId: "t1", agentId: "S0" };

async function explained(causes: readonly unknown[], agentAddress: string | undefined, masterUrl?: string, scheduled = 0) {
  const diagnosis = { role: "*", frameworkId: "F", needs, causes, agents: [], scheduled } as unknown as Diagnosis;
  const { body } = await explainWithCluster(
    { query: factQueryOf(diagnosis), respond: (facts) => ({ status: 200, body: JSON.stringify(explain(diagnosis, facts, 0)) }) },
    { masterUrl, agentAddress: async () => agentAddress },
  );
  return JSON.parse(String(body));
}

const backingOff = { kind: "backingOff", leftMs: 1_000, delayMs: 1_000, failures: 1 };
const stopping = { kind: "ending", instances: 1, host: "node-a", agentId: "S0" };

describe("the stderr of a failed task", () => {
  test.each([
    ["returns the last lines without control characters", "\u001b[31mone\u001b[0m\n\n\u0007two\n", ["one", "two"]],
    [
      "returns at most five lines",
      Array.from({ length: 5000 }, (_, i) => `line ${i}`).join("\n"),
      [4995, 4996, 4997, 4998, 4999].map((i) => `line ${i}`),
    ],
    ["truncates a very long line", "x".repeat(100_000), [`${"x".repeat(299)}…`]],
    ["nothing", "", []],
  ])("%s", async (_, stderr, lines) => {
    const { causes } = await explained([failed], await agentWith(stderr));
    expect(causes[0].stderr).toEqual({ lines });
  });

  test("reports why it cannot be read", async () => {
    const problem = async (address: string | undefined) => (await explained([failed], address)).causes[0].stderr.problem;
    expect(await problem(await agentWith(undefined))).toBe("the sandbox was removed or never created");
    expect(await problem(undefined)).toBe("the agent is no longer registered");
    expect(await problem("127.0.0.1:1")).toMatch(/^the request to the agent failed: /);
  });
});

test("finds a health check failure within the grace period in the task's stderr", async () => {
  const logLine =
    "2026-01-01T00:00:00.000Z mesolite: health check failed: exit status 7 (within the grace period: it does not count)";
  const unknown = { ...failed, kind: "healthUnknown" };
  const { causes } = await explained([unknown], await agentWith(`own words\n${logLine}\nmore own words\n`));
  expect(causes[0].stderr).toEqual({ lines: [logLine] });
  expect((await explained([unknown], await agentWith("own words\n"))).causes[0].stderr).toBeUndefined();
});

test("an app in back-off has the master's reasons, which do not change its causes", async () => {
  const master = await serve(() => ({ frameworks: [{ roles: [{ role: "*" }] }], room: { largeEnough: 0, agents: [] } }));
  const withoutMaster = await explained([backingOff], undefined, undefined, 1);
  expect(withoutMaster).toMatchObject({ master: { code: "notRegistered" }, waitsForOffers: false });
  expect(await explained([backingOff], undefined, master, 1)).toEqual({ ...withoutMaster, master: { role: "*" } });
});

test("queries the master only for an app with instances to launch, and reports the closest agent", async () => {
  const requests: URL[] = [];
  const nearest = { agentId: "S0", hostname: "node-a", total: { cpus: 2, mem: 64 } };
  const master = await serve((url) => {
    requests.push(url);
    return { frameworks: [{ roles: [{ role: "*" }] }], room: { largeEnough: 0, nearest, agents: [] } };
  });
  expect((await explained([backingOff], undefined, master)).master).toBeUndefined();
  expect(requests).toEqual([]);
  const answer = await explained([{ kind: "offersDoNotFit" }], undefined, master);
  expect(answer.master).toEqual({ role: "*" });
  expect(answer.causes[0].text).toMatch(
    /^no agent is large enough: a task needs 64 cpus, and the closest match, node-a, has 2 cpus/,
  );
  expect(Object.fromEntries(requests[0]?.searchParams ?? [])).toMatchObject({
    framework_id: "F",
    role: "*",
    cpus: "64",
    mem: "32",
  });
});

test.each([
  [{ kind: "agentInactive", why: "notConnected" }, ", whose agent is not connected to the master"],
  [{ kind: "filtered" }, ""],
])("reports whether the agent of a task that does not stop could receive the kill: %j", async (reason, more) => {
  const agents = [{ text: "it is like that", reason }];
  const master = await serve(() => ({ frameworks: [{ roles: [{ role: "*", agents }] }] }));
  const { causes } = await explained([stopping], undefined, master);
  expect(causes[0].text).toBe(`1 instance is still stopping on node-a${more}`);
});

test.each([
  ["an error code", { "Mesolite-Error-Code": "agentUnreachable" }, "Any wording", ", whose agent is unreachable"],
  ["nothing if the code is not about a lost agent", { "Mesolite-Error-Code": "agentNotFound" }, "Agent S0 was marked gone", ""],
])("a lost agent is recognized by %s", async (_what, headers, body, expected) => {
  const server = createServer((_request, response) => response.writeHead(404, headers).end(body));
  servers.push(server.listen(0, "127.0.0.1"));
  await once(server, "listening");
  const { causes } = await explained([stopping], undefined, `127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(causes[0].text).toBe(`1 instance is still stopping on node-a${expected}`);
});

test.each([
  ["a filter expires", { kind: "filtered", untilMs: 9_000 }, "wait 8 s: the declined resources are then offered again"],
  ["a free agent is offered soon", { kind: "wouldBeOffered" }, "wait for the next offer: nothing is blocking offers"],
  ["a full agent needs capacity for the whole task", { kind: "nothingFree" }, "free 64 cpus and 32 mem on node-a"],
])("suggests a fix for an app that receives no offers: %s", async (_what, reason, text) => {
  const total = { cpus: 64, mem: 64 };
  const agents = [{ agentId: "S0", hostname: "node-a", reason, total }];
  const master = await serve(() => ({
    atMs: 1_000,
    frameworks: [{ roles: [{ role: "*", agents }] }],
    room: { largeEnough: 1, agents: [] },
  }));
  const { help } = await explained([{ kind: "noOffers", role: "*" }], undefined, master);
  expect(help.map((one: { text: string }) => one.text)).toEqual([text]);
});
