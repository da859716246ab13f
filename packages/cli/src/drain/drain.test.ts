import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import type { master } from "@mesolite/wire";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { useServerGroup } from "../cluster/server-group.ts";
import { drain, undrain } from "./drain.ts";
import type { AgentSummary as Agent } from "@mesolite/client";

const id = "c18d1dd9-be8b-46b6-ad77-b84219aa44ad-S0";
const other: Agent = { id: id.replace("S0", "S1"), hostname: "node-b", port: 5051, deactivated: false };
const task = {
  name: "web",
  task_id: { value: "t" },
  framework_id: { value: "f" },
  agent_id: { value: id },
  state: "TASK_RUNNING",
};

let lines: string[] = [];

beforeEach(() => {
  lines = [];
  vi.spyOn(process.stdout, "write").mockImplementation((line) => lines.push(String(line)) > 0);
});

afterEach(() => {
  vi.restoreAllMocks();
});

type State = Partial<Agent> | undefined;

/**
 * Starts a mock master with two agents.
 * @param states the state of the first agent at each poll; the last entry repeats
 * @param refuse returns the reason to reject the nth call, counted from 1
 */
async function masterWith(states: readonly State[], refuse: (nth: number) => string | undefined = () => undefined) {
  const calls: master.Call[] = [];
  let polls = 0;
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    if (request.method === "GET") {
      const state = states[Math.min(polls++, states.length - 1)];
      const slaves = [...(state ? [{ id, hostname: "node-a", port: 5051, ...state }] : []), other];
      return response.end(JSON.stringify({ slaves }));
    }
    const call = JSON.parse(await text(request)) as master.Call;
    if (call.type === "GET_STATE") return response.end(JSON.stringify({ get_state: { get_tasks: { tasks: [task] } } }));
    const refusal = refuse(calls.push(call));
    return response.writeHead(refusal === undefined ? 200 : 400).end(refusal);
  };
  const address = await serve((request, response) => void answer(request, response));
  return { calls, addresses: { master: address, marathon: "http://127.0.0.1:1" } };
}

const draining = { deactivated: true, drain_info: { state: "DRAINING" } };
const drained = { deactivated: true, drain_info: { state: "DRAINED" } };

test("drain prints what it is waiting for, and exits when the agent is empty", async () => {
  const { calls, addresses } = await masterWith([{}, draining, drained]);
  await drain("node-a", { ...addresses, grace: "1.5mins" });
  expect(calls).toEqual([
    {
      type: "DRAIN_AGENT",
      drain_agent: { agent_id: { value: id }, max_grace_period: { seconds: 90, nanos: 0 }, mark_gone: false },
    },
  ]);
  expect(lines).toEqual([
    "No Marathon responds at http://127.0.0.1:1 (--marathon). Tasks on node-a are stopped before their replacements start\n",
    "Draining node-a: stopping its tasks within 1.5mins; no new tasks will start there\n",
    "  waiting for 1 task: web (t, running)\n",
    'node-a is drained. Run "mesolite undrain node-a" to reactivate it\n',
  ]);
});

test("with --gone, drain exits when the master no longer knows the agent", async () => {
  const { addresses } = await masterWith([{}, undefined], (nth) => (nth > 2 ? "Unknown agent" : undefined));
  await drain("S0", { ...addresses, gone: true });
  expect(lines.slice(2)).toEqual([
    "  the agent is missing; it will be marked as gone unless it responds within 15 s\n",
    "node-a is drained and marked as gone\n",
  ]);
});

/** Starts a mock master that lists node-a as given until it is marked gone, and makes each request take four seconds. */
async function masterWithLost(listing: (polls: number) => object) {
  const types: unknown[] = [];
  let [polls, nowMs] = [0, Date.now()];
  vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    nowMs += 4_000;
    const isGone = types.includes("MARK_AGENT_GONE");
    if (polls > 8) return response.writeHead(400).end("the command waited for too long");
    if (request.method === "GET") return response.end(JSON.stringify({ slaves: [other], ...(!isGone && listing(polls++)) }));
    const { type } = JSON.parse(await text(request)) as master.Call;
    if (type !== "GET_STATE") types.push(type);
    return response.writeHead(isGone ? 400 : 200).end("{}");
  };
  return { types, master: await serve((request, response) => void answer(request, response)) };
}

const recovered = { recovered_slaves: [{ id, hostname: "node-a" }] };

test.each([
  ["has not reregistered", recovered],
  ["does not respond", { slaves: [{ id, hostname: "node-a", active: true, missing_since: 1 }] }],
])("--gone marks an agent that %s as gone, although its instances never stop", async (_, listing) => {
  const { requests, marathon } = await marathonWith(() => [200, blocked]);
  const unconfirmed = await masterWithLost(() => listing);
  await expect(drain("node-a", { master: unconfirmed.master, marathon, gone: true })).rejects.toThrow("add --yes");
  expect(unconfirmed.types).toEqual([]);
  const { types, master } = await masterWithLost(() => listing);
  await drain("node-a", { master, marathon, gone: true, yes: true });
  expect([types, requests.at(-1)]).toEqual([["DEACTIVATE_AGENT", "MARK_AGENT_GONE"], "DELETE"]);
  expect(lines.at(-1)).toBe("node-a did not respond and is marked as gone\n");
});

test("--gone marks an agent that has not reregistered as gone in a cluster without Marathon", async () => {
  const { types, master } = await masterWithLost(() => recovered);
  await drain("node-a", { master, marathon: "http://127.0.0.1:1", gone: true });
  expect(types).toEqual(["DRAIN_AGENT", "MARK_AGENT_GONE"]);
});

test("--gone drains an agent that reregisters soon after a failover", async () => {
  const { types, master } = await masterWithLost((polls) =>
    polls < 2 ? recovered : { slaves: [{ id, hostname: "node-a", ...drained }] },
  );
  await drain("node-a", { master, marathon: "http://127.0.0.1:1", gone: true });
  expect(types).toEqual(["DRAIN_AGENT"]);
});

test("prints the master's reason for rejecting a drain", async () => {
  const { addresses } = await masterWith([{}], () => "Agent is not capable of draining");
  await expect(drain("node-a", addresses)).rejects.toThrow("Cannot drain node-a: Agent is not capable of draining");
});

test("undrain reports that a disconnected agent accepts tasks when it reconnects", async () => {
  const { addresses } = await masterWith([{ deactivated: false, active: false }]);
  await undrain("node-a", addresses);
  expect(lines.at(-1)).toBe("node-a is disconnected; it will accept tasks when it reconnects\n");
});

test("undrain reactivates a drained agent and leaves an active agent unchanged", async () => {
  const { calls, addresses } = await masterWith([draining, drained]);
  await undrain(id, addresses);
  await undrain("node-b:5051", addresses);
  expect(calls.map(({ type }) => type)).toEqual(["REACTIVATE_AGENT"]);
  expect(lines).toContain("node-a is active again\n");
  expect(lines.at(-1)).toBe("node-b is already active\n");
});

test("undrain reactivates a deactivated agent while Marathon is unreachable, and says so", async () => {
  const { calls, addresses } = await masterWith([{ deactivated: true }]);
  await undrain(id, addresses);
  expect(calls.map(({ type }) => type)).toEqual(["REACTIVATE_AGENT"]);
  expect(lines[0]).toContain("Cannot read the evacuations of Marathon at http://127.0.0.1:1");
});

test("reports an unknown agent and an invalid grace period", async () => {
  const { calls, addresses } = await masterWith([{}]);
  await expect(drain("node-x", addresses)).rejects.toThrow(/Agent node-x not found.*\n.*node-a:5051/);
  await expect(drain("node-a", { ...addresses, grace: "soon" })).rejects.toThrow(/--grace: expected a duration/);
  expect(calls).toEqual([]);
});

/**
 * Starts a mock Marathon.
 * @param respond returns the status and the body for a request such as `PUT?dryRun=true`
 */
async function marathonWith(
  respond: (request: string, body: { forceAfterTimeout?: boolean }) => readonly [number, unknown],
  info: object = { hasObjections: true },
) {
  const requests: string[] = [];
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    if (request.url?.startsWith("/v2/info")) return response.end(JSON.stringify(info));
    const name = `${request.method}${request.url?.replace(`/v2/evacuations/${id}`, "")}`;
    requests.push(name);
    const [status, body] = respond(name, JSON.parse((await text(request)) || "{}"));
    return response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
  };
  return { requests, marathon: await serve((request, response) => void answer(request, response)) };
}

const db = { appId: "/db", instances: 1, method: "persistentVolume", status: "waitsForOthers", text: "later" };
const web = { appId: "/web", instances: 2, method: "replace", status: "waitsForHealth", text: "unhealthy" };
// These responses have no `step`, like those of a Marathon that may not call the master.
const blocked = { agentId: id, remaining: 3, apps: [web, db] };
const empty = { agentId: id, remaining: 0, apps: [] };

test("--dry-run lists the instances that cannot move first, and changes nothing", async () => {
  const { calls, addresses } = await masterWith([{}]);
  const { requests, marathon } = await marathonWith(() => [200, blocked]);
  await drain("node-a", { ...addresses, marathon, dryRun: true });
  expect([calls, requests]).toEqual([[], ["PUT?dryRun=true", "PUT?dryRun=true"]]);
  expect(lines.slice(1, 3)).toEqual([
    "  /db (1 instance): cannot move because of persistent volumes; stays down until the agent is reactivated\n",
    "  /web (2 instances): moves; the replacement starts first\n",
  ]);
});

test("after --timeout, the evacuation stays in place and no task is killed", async () => {
  const { calls, addresses } = await masterWith([{}]);
  const { requests, marathon } = await marathonWith(() => [200, blocked]);
  await expect(drain("node-a", { ...addresses, marathon, timeout: "0secs" })).rejects.toThrow("3 instances left on node-a");
  expect([calls.map(({ type }) => type), requests.includes("DELETE")]).toEqual([["DEACTIVATE_AGENT"], false]);
  await undrain("node-a", { ...addresses, marathon });
  expect([calls.at(-1)?.type, requests.at(-1)]).toEqual(["REACTIVATE_AGENT", "DELETE?reactivate=true"]);
});

test("--force applies after --timeout, also if Marathon has no leader in between", async () => {
  const { calls, addresses } = await masterWith([{}, {}, drained]);
  const forces: unknown[] = [];
  const { requests, marathon } = await marathonWith((request, { forceAfterTimeout }) => {
    if (requests.length === 4) return [503, { message: "no leader" }];
    if (request === "PUT") forces.push(forceAfterTimeout);
    return [200, lines.join("").includes("the timeout has passed") ? empty : blocked];
  });
  await drain("node-a", { ...addresses, marathon, timeout: "0secs", force: true });
  expect([forces, requests.at(-1)]).toEqual([[true], "DELETE"]);
  expect(calls.map(({ type }) => type)).toEqual(["DEACTIVATE_AGENT", "DRAIN_AGENT"]);
});

test.each([
  [404, "does not support evacuations"],
  [403, "needs update_marathon"],
])("if Marathon responds with %i, drain says so and lets the master kill the tasks", async (status, reason) => {
  const { calls, addresses } = await masterWith([{}, drained]);
  const { marathon } = await marathonWith(() => [status, { message: "no" }]);
  await drain("node-a", { ...addresses, marathon });
  expect(lines[0]).toContain(reason);
  expect(calls.map(({ type }) => type)).toEqual(["DRAIN_AGENT"]);
});

test("a proxy's error page for the Marathon of a context stops tasks only with --force", async () => {
  const { calls, addresses } = await masterWith([{}, {}, drained]);
  const proxy = await serve((_, response) => response.writeHead(404).end("404 page not found"));
  const marathon = useServerGroup({ kind: "marathon", urls: [`${proxy}/live`], context: "live" });
  await expect(drain("node-a", { ...addresses, marathon })).rejects.toThrow("Cannot plan the evacuation");
  expect(calls).toEqual([]);
  await drain("node-a", { ...addresses, marathon, force: true });
  expect(calls.map(({ type }) => type)).toEqual(["DRAIN_AGENT"]);
});

test("says how to use the agent again if the master rejects the drain after the evacuation", async () => {
  const { addresses } = await masterWith([{}], (nth) => (nth > 1 ? "Not authorized" : undefined));
  const marathon = await serve((_, response) =>
    response.setHeader("Content-Type", "application/json").end(JSON.stringify({ agentId: id, remaining: 0, apps: [] })),
  );
  await expect(drain("node-a", { ...addresses, marathon })).rejects.toThrow(
    `Cannot drain node-a: Not authorized\nMarathon's instances have left the agent, and it stays deactivated. To use it again, run "mesolite undrain node-a"`,
  );
});

const stored = { ...blocked, step: "evacuating", options: {} };
const volume = { id: "v1", owner: "/db", containerPath: "data", status: "stays" };

test("a drain that Marathon finishes is only started and watched, and the options for data are suggested", async () => {
  const { calls, addresses } = await masterWith([{}, drained]);
  const ledger = { ...db, appId: "/ledger", method: "noOtherAgent", hostPaths: ["/srv/ledger"] };
  const bodies: unknown[] = [];
  const { marathon } = await marathonWith((request, body) => {
    if (request === "PUT") bodies.push(body);
    return request === "GET" ? [404, {}] : [200, { ...stored, apps: [ledger], volumes: [volume] }];
  });
  await drain("node-a", { ...addresses, marathon, timeout: "1mins", force: true, yes: true });
  expect([calls, bodies]).toEqual([[], [{ lastStep: "drain", timeoutSeconds: 60, force: false, forceAfterTimeout: true }]]);
  expect(lines.join("")).toMatch(/its data in \/srv\/ledger.*add --move-volumes.*add --leave-data.*node-a is drained/s);
});

test("undrain lets Marathon reactivate the agent of its drain", async () => {
  const { calls, addresses } = await masterWith([{ deactivated: true }, { deactivated: false }]);
  const { requests, marathon } = await marathonWith(() => [[200, 202][requests.length - 1] ?? 404, stored]);
  await undrain("node-a", { ...addresses, marathon });
  expect([calls, lines.at(-1)]).toEqual([[], "node-a is active again\n"]);
});

const moving = { ...stored, options: { moveVolumes: true }, volumes: [{ ...volume, status: "waiting" }] };
const failed = { ...moving, volumes: [{ ...volume, status: "failed", message: "the disk is full" }] };

test.each<[string, string, (request: string) => readonly [number, unknown]]>([
  ["a move fails", "the disk is full", (request) => [200, request === "GET" ? failed : moving]],
  ["a move is impossible", "Nothing was changed", () => [200, failed]],
  ["Marathon denies the request", "nothing was changed", () => [403, {}]],
  ["the master rejects a call", "not capable", () => [200, { ...moving, problem: "not capable" }]],
])("--gone --move-volumes fails and sends no call if %s", async (_, message, respond) => {
  const { calls, addresses } = await masterWith([{}]);
  const { marathon } = await marathonWith(respond);
  await expect(drain("node-a", { ...addresses, marathon, gone: true, moveVolumes: true })).rejects.toThrow(message);
  expect(calls).toEqual([]);
});

test("drain refuses a cluster that is too old", async () => {
  const { calls, addresses } = await masterWith([{}]);
  const { requests, marathon } = await marathonWith(() => [200, blocked], { buildref: "mesolite" });
  await expect(drain("node-a", { ...addresses, marathon, gone: true, moveVolumes: true })).rejects.toThrow("is older than");
  expect([calls, requests]).toEqual([[], ["PUT?dryRun=true"]]);
});
