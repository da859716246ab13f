/**
 * docs/reference/permissions.md says which right every endpoint and every call takes, and a cluster with rules keeps to it: nobody is let in, who has no right is
 * refused with its name or sees nothing of what is hidden, and who has all of them is served.
 */
import { createHmac } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { routes as agentRoutes } from "../../packages/agent/src/api/index.ts";
import { pageRoutes } from "../../packages/master-server/src/http/master-http.ts";
import type { Daemon } from "../../packages/service/src/lifecycle/daemon.ts";
import * as start from "../../packages/cluster/test/start.ts";
import { aclActionNames, aclActions, operatorToken } from "../../packages/http-api/src/index.ts";
import { routes as masterRoutes } from "../../packages/master/src/api/index.ts";
import { agent as agentApi, encodeRecord, encodeUtf8, master as masterApi } from "../../packages/wire/src/index.ts";
import { repository, runProgram } from "../support/program.ts";

interface Needs {
  /** Rights of which one is named by the refusal; empty: nobody is refused. */
  readonly refusedFor: readonly string[];
  readonly hides: boolean;
}

/** By endpoint or call, from the tables of the page. */
function documented(heading: string): ReadonlyMap<string, Needs> {
  const [, text = ""] = readFileSync(join(repository, "docs/reference/permissions.md"), "utf8").split(`\n### ${heading}\n`);
  const found = new Map<string, Needs>();
  const namesIn = (cell: string): readonly string[] => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name);
  for (const row of (text.split("\n#")[0] ?? "").split("\n")) {
    const [, right = "", hidden = "", refused = ""] = row.split("|").map((cell) => cell.trim());
    for (const name of namesIn(hidden)) found.set(name, { refusedFor: [], ...found.get(name), hides: true });
    for (const name of namesIn(refused)) {
      const before = found.get(name);
      const refusedFor = [...(before?.refusedFor ?? []), ...namesIn(right)];
      found.set(name, { hides: before?.hides ?? false, refusedFor });
    }
  }
  return found;
}

type Table = ReadonlyMap<string, { readonly methods: Readonly<Record<string, unknown>> }>;

/** Each endpoint as the page names it: with its method where each has a right of its own. */
function endpointsOf(table: Table, process: string): readonly string[] {
  const isName = (path: string): boolean =>
    path !== "/api/v1" && !path.startsWith(`/${process}/`) && (!path.endsWith(".json") || path === "/system/stats.json");
  return [...table].flatMap(([path, { methods }]) => {
    const names = Object.keys(methods);
    return !isName(path) ? [] : names.length === 1 ? [path] : names.map((method) => `${method} ${path}`);
  });
}

const callsOf = (types: object): readonly string[] => Object.keys(types).filter((type) => type !== "UNKNOWN");

test.each([
  ["Master permissions", [...endpointsOf(masterRoutes, "master"), ...pageRoutes.map(({ path }) => path)], masterApi.Call_Type],
  ["Agent permissions", endpointsOf(agentRoutes, "slave(1)"), agentApi.Call_Type],
])("docs/reference/permissions.md, %s: every endpoint and every call, and no others", (heading, endpoints, types) => {
  expect([...documented(heading).keys()].toSorted()).toEqual([...endpoints, ...callsOf(types)].toSorted());
});

/** Everything that may be hidden has this in its name. */
const secret = "hidden";
const dir = mkdtempSync(join(tmpdir(), "mesolite-rights-"));
const daemons: Daemon[] = [];
const ids = { agent: "", framework: "", task: "", container: "" };
let urls = { master: "", agent: "" };

beforeAll(async () => {
  const secrets = join(dir, "secrets");
  writeFileSync(secrets, "ann pw\neve pw\nmarathon pw\n", { mode: 0o600 });
  const people = { values: ["ann", "marathon"] };
  const any = { type: "ANY" };
  const rules = aclActionNames.map((action) => [
    action,
    [{ principals: action === "register_agents" ? any : people, [aclActions[action].member]: any }],
  ]);
  const key = join(dir, "key");
  writeFileSync(key, keyOfTokens, { mode: 0o600 });
  const acls = `--acls=${JSON.stringify({ permissive: false, ...Object.fromEntries(rules) })}`;
  const locks = ["--authenticate_http_readonly", "--authenticate_http_readwrite", `--http_token_keys=${key}`];
  const master = await start.master(...locks, acls, "--authenticate_http_frameworks", `--credentials=${secrets}`);
  daemons.push(master);
  const agent = await start.agent(join(dir, "agent"), master, ...locks, acls, `--http_credentials=${secrets}`);
  daemons.push(agent);
  urls = { master: master.url, agent: agent.url };
  writeFileSync(join(dir, "pw"), "pw", { mode: 0o600 });
  const login = ["--mesos_authentication_principal", "marathon", "--mesos_authentication_secret_file", join(dir, "pw")];
  const names = ["--framework_name", `${secret}-framework`, "--mesos_role", `${secret}-role`];
  const marathon = await start.marathon(join(dir, "marathon"), master, ...login, ...names);
  daemons.push(marathon);
  const app = { id: `/${secret}-app`, cmd: "sleep 1000", cpus: 0.01, mem: 16 };
  await fetch(`${marathon.url}/v2/apps`, { method: "POST", body: JSON.stringify(app), headers: json });
  await send("master", "ann", "UPDATE_QUOTA", { quota_configs: [{ role: `${secret}-role`, limits: { cpus: { value: 2 } } }] });
  await send("master", "ann", "UPDATE_WEIGHTS", { weight_infos: [{ role: `${secret}-role`, weight: 2 }] });
  const unavailability = { start: { nanoseconds: 4e18 } };
  const windows = [{ machine_ids: [{ hostname: `${secret}-host`, ip: "10.9.9.9" }], unavailability }];
  await send("master", "ann", "UPDATE_MAINTENANCE_SCHEDULE", { schedule: { windows } });
  await vi.waitFor(
    async () => {
      const { get_tasks } = JSON.parse((await send("master", "ann", "GET_TASKS")).text);
      const task = get_tasks.tasks[0];
      expect(task.state).toBe("TASK_RUNNING");
      Object.assign(ids, { agent: task.agent_id.value, framework: task.framework_id.value, task: task.task_id.value });
      ids.container = task.statuses.at(-1).container_status.container_id.value;
    },
    { timeout: 30_000, interval: 100 },
  );
});

afterAll(async () => {
  const [master, agent, marathon] = daemons;
  if (marathon) await fetch(`${marathon.url}/v2/apps//${secret}-app`, { method: "DELETE" });
  if (ids.framework) await send("master", "ann", "TEARDOWN", { framework_id: { value: ids.framework } });
  for (const daemon of [marathon, agent, master]) await daemon?.stop();
  rmSync(dir, { recursive: true });
});

const keyOfTokens = "0123456789abcdef0123456789abcdef";
const sign = (text: string): Buffer => createHmac("sha256", keyOfTokens).update(text).digest();
const signer = { algorithm: "HS256", sign };
const tokens = new Map(
  ["ann", "eve"].map((principal) => [
    principal,
    operatorToken({ principal, audience: "mesolite", endSec: Date.now() / 1_000 + 3_600 }, signer),
  ]),
);

const json = { "Content-Type": "application/json", Accept: "application/json" };

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** @param who nobody without a name; with a `token` behind it he shows his, and else his password */
async function ask(url: string, who: string | undefined, options: RequestInit = {}): Promise<Answer> {
  const [name = "", way] = who?.split(" ") ?? [];
  const login = way === "token" ? `Bearer ${tokens.get(name)}` : `Basic ${btoa(`${name}:pw`)}`;
  const authorization = who === undefined ? {} : { Authorization: login };
  const answer = await fetch(url, {
    redirect: "manual",
    ...options,
    headers: { ...(options.headers as object), ...authorization },
  });
  let text = "";
  for await (const piece of answer.body ?? []) {
    text += new TextDecoder().decode(piece as Uint8Array);
    if (text.includes('"HEARTBEAT"')) break; // A stream of events goes on.
  }
  return { status: answer.status, text };
}

function send(at: "master" | "agent", who: string | undefined, type: string, carried: object = {}): Promise<Answer> {
  const call = { type, [type.toLowerCase()]: carried };
  if (type !== "ATTACH_CONTAINER_INPUT")
    return ask(`${urls[at]}/api/v1`, who, { method: "POST", headers: json, body: JSON.stringify(call) });
  const headers = { "Content-Type": "application/recordio", "Message-Content-Type": "application/json" };
  return ask(`${urls[at]}/api/v1`, who, {
    method: "POST",
    headers,
    body: encodeRecord(encodeUtf8(JSON.stringify(call))) as BodyInit,
  });
}

test("mesolite ps names the rights without which tasks are left out", async () => {
  const marathon = daemons[2]?.url ?? "";
  const seen = async (who: string) => {
    const env = { MESOLITE_MASTER: urls.master, MESOLITE_MARATHON: marathon, MESOLITE_TOKEN: tokens.get(who) };
    return (await runProgram("mesolite", ["ps"], { env })).output;
  };
  expect(await seen("eve")).toMatch(
    /^Some tasks may be hidden: at http:\S+ you are not authorized for view_frameworks and view_tasks on all objects\n/,
  );
  const all = await seen("ann");
  expect(all).toContain(`/${secret}-app`);
  expect(all).not.toContain("hidden from you");
});

type Ids = typeof ids;
/** Of things that are there for who must be refused, and of none for who may do it: he would end the cluster. */
const nowhere: Ids = { agent: "none", framework: "none", task: "none", container: "none" };
const role = `${secret}-role`;
const reserved = [
  { name: "cpus", type: "SCALAR", scalar: { value: 0.1 }, reservations: [{ type: "DYNAMIC", role, principal: "p" }] },
];
const volumes = [
  {
    ...reserved[0],
    name: "disk",
    disk: { persistence: { id: "v", principal: "p" }, volume: { mode: "RW", container_path: "d" } },
  },
];
const addition = { name: "disk", type: "SCALAR", scalar: { value: 1 } };
const machines = [{ hostname: `${secret}-host`, ip: "10.9.9.9" }];
const agentOf = ({ agent }: Ids) => ({ agent_id: { value: agent } });

/** What calls carry; those that are not here carry nothing. */
const carried: Readonly<Record<string, (ids: Ids) => object>> = {
  GET_METRICS: () => ({}),
  SET_LOGGING_LEVEL: () => ({ level: 0, duration: { nanoseconds: 1 } }),
  LIST_FILES: () => ({ path: "/master/log" }),
  READ_FILE: () => ({ path: "/master/log", offset: 0 }),
  UPDATE_WEIGHTS: () => ({ weight_infos: [{ role, weight: 2 }] }),
  UPDATE_QUOTA: () => ({ quota_configs: [{ role, limits: { cpus: { value: 2 } } }] }),
  SET_QUOTA: () => ({ quota_request: { role, guarantee: [] } }),
  REMOVE_QUOTA: () => ({ role }),
  DEACTIVATE_AGENT: agentOf,
  REACTIVATE_AGENT: agentOf,
  DRAIN_AGENT: agentOf,
  MARK_AGENT_GONE: agentOf,
  UPDATE_MAINTENANCE_SCHEDULE: () => ({
    schedule: { windows: [{ machine_ids: machines, unavailability: { start: { nanoseconds: 4e18 } } }] },
  }),
  START_MAINTENANCE: ({ agent }) => ({ machines: agent === "none" ? [{ hostname: "none" }] : machines }),
  STOP_MAINTENANCE: () => ({ machines }),
  TEARDOWN: ({ framework }) => ({ framework_id: { value: framework } }),
  RESERVE_RESOURCES: (ids) => ({ ...agentOf(ids), resources: reserved }),
  UNRESERVE_RESOURCES: (ids) => ({ ...agentOf(ids), resources: reserved }),
  CREATE_VOLUMES: (ids) => ({ ...agentOf(ids), volumes }),
  DESTROY_VOLUMES: (ids) => ({ ...agentOf(ids), volumes }),
  GROW_VOLUME: (ids) => ({ ...agentOf(ids), volume: volumes[0], addition }),
  SHRINK_VOLUME: (ids) => ({ ...agentOf(ids), volume: volumes[0], subtract: { value: 1 } }),
};
const parentOf = ({ container }: Ids) => ({ container_id: { value: "n", parent: { value: container } } });
const containerOf = ({ container }: Ids) => ({ container_id: { value: container } });
const command = { value: "true" };
const provider = { info: { type: "t", name: "n" } };
const carriedToAgent: typeof carried = {
  GET_METRICS: () => ({}),
  GET_CONTAINERS: () => ({ show_nested: true, show_standalone: true }),
  SET_LOGGING_LEVEL: () => ({ level: 0, duration: { nanoseconds: 1 } }),
  LIST_FILES: () => ({ path: "/slave/log" }),
  READ_FILE: () => ({ path: "/slave/log", offset: 0 }),
  LAUNCH_NESTED_CONTAINER: (ids) => ({ ...parentOf(ids), command }),
  LAUNCH_NESTED_CONTAINER_SESSION: (ids) => ({ ...parentOf(ids), command }),
  LAUNCH_CONTAINER: (ids) => ({ ...parentOf(ids), command }),
  WAIT_NESTED_CONTAINER: containerOf,
  WAIT_CONTAINER: containerOf,
  KILL_NESTED_CONTAINER: containerOf,
  KILL_CONTAINER: containerOf,
  REMOVE_NESTED_CONTAINER: containerOf,
  REMOVE_CONTAINER: containerOf,
  ATTACH_CONTAINER_INPUT: (ids) => ({ type: "CONTAINER_ID", ...containerOf(ids) }),
  ATTACH_CONTAINER_OUTPUT: containerOf,
  ADD_RESOURCE_PROVIDER_CONFIG: () => provider,
  UPDATE_RESOURCE_PROVIDER_CONFIG: () => provider,
  REMOVE_RESOURCE_PROVIDER_CONFIG: () => provider.info,
  MARK_RESOURCE_PROVIDER_GONE: () => ({ resource_provider_id: { value: "x" } }),
};

const form = (fields: Readonly<Record<string, string>>): string => new URLSearchParams(fields).toString();

/** How an endpoint is asked, where it takes more than its path. */
const requests: Readonly<Record<string, (ids: Ids) => readonly [query: string, body?: string]>> = {
  "/explain": ({ framework }) => [`?framework_id=${framework}`],
  "/prospects": ({ framework }) => [`?framework_id=${framework}&role=${role}`],
  "/tasks": () => ["?limit=-1"],
  "PUT /weights": () => ["", JSON.stringify([{ role, weight: 2 }])],
  "POST /quota": () => ["", JSON.stringify({ role, guarantee: [] })],
  "DELETE /quota": () => [`/${role}`],
  "POST /maintenance/schedule": (ids) => [
    "",
    JSON.stringify((carried["UPDATE_MAINTENANCE_SCHEDULE"]!(ids) as { schedule: object }).schedule),
  ],
  "/machine/down": ({ agent }) => ["", JSON.stringify(agent === "none" ? [{ hostname: "none" }] : machines)],
  "/machine/up": () => ["", JSON.stringify(machines)],
  "/teardown": ({ framework }) => ["", form({ frameworkId: framework })],
  "/reserve": ({ agent }) => ["", form({ slaveId: agent, resources: JSON.stringify(reserved) })],
  "/unreserve": ({ agent }) => ["", form({ slaveId: agent, resources: JSON.stringify(reserved) })],
  "/create-volumes": ({ agent }) => ["", form({ slaveId: agent, volumes: JSON.stringify(volumes) })],
  "/destroy-volumes": ({ agent }) => ["", form({ slaveId: agent, volumes: JSON.stringify(volumes) })],
  "/terminals": ({ framework, task }) => [`?framework_id=${framework}&task_id=${task}`],
  "/files/browse": () => ["?path=/master/log"],
  "/files/read": () => ["?path=/master/log&offset=0"],
  "/files/download": () => ["?path=/master/log"],
};
const requestsToAgent: typeof requests = {
  "/files/browse": () => ["?path=/slave/log"],
  "/files/read": ({ framework, task }) => [`?path=/frameworks/${framework}/executors/${task}/runs/latest/stdout&offset=0`],
  "/files/download": ({ framework, task }) => [`?path=/frameworks/${framework}/executors/${task}/runs/latest/stdout`],
};

/** Lists in which this cluster has nothing that could be hidden. */
const empty = new Set(["GET_EXECUTORS", "GET_OPERATIONS", "/prospects", "GET_AGENT", "GET_CONTAINERS"]);

describe.each([
  ["master", "Master permissions", carried, requests, masterRoutes],
  ["agent", "Agent permissions", carriedToAgent, requestsToAgent, agentRoutes],
] as const)("at the %s", (at, heading, carried, requests, routes) => {
  const realmOf = (path: string): string =>
    routes.get(path)?.realm ?? pageRoutes.find((route) => route.path === path)?.realm ?? "";

  /** @param of what is there */
  function knock(door: string, who: string | undefined, of: Ids): Promise<Answer> {
    if (!door.includes("/")) return send(at, who, door, carried[door]?.(of));
    const [path = "", named] = door.split(" ").toReversed();
    const methods = Object.keys(
      routes.get(path)?.methods ?? { [pageRoutes.find((route) => route.path === path)?.method ?? "GET"]: true },
    );
    const method = named ?? (methods[0] === "*" ? "GET" : (methods[0] ?? "GET"));
    const [query, body] = requests[door]?.(of) ?? [""];
    const place = path
      .replace(":agentId", of.agent)
      .replace("files/:operation", `files/read?path=/frameworks/${of.framework}/executors/${of.task}/runs/latest/stdout`)
      .replace("monitor/:operation", "monitor/statistics");
    const type = body?.startsWith("{") || body?.startsWith("[") ? "application/json" : "application/x-www-form-urlencoded";
    return ask(urls[at] + place + query, who, { method, ...(body !== undefined && { body, headers: { "Content-Type": type } }) });
  }

  const doors = [...documented(heading)].flatMap(([door, needs]) => ["", " token"].map((way) => [door, way, needs] as const));
  test.each(doors)("%s%s: nobody, who has no right, and who has all", async (door, way, { refusedFor, hides }) => {
    const realm = door.includes("/") ? realmOf(door.split(" ").at(-1) ?? "") : "readwrite";
    const isLocked = ["readonly", "readwrite", "scheduler"].includes(realm);
    expect((await knock(door, undefined, ids)).status === 401).toBe(isLocked);
    const without = await knock(door, `eve${way}`, ids);
    if (refusedFor.length > 0) {
      expect(without).toMatchObject({ status: 403, text: expect.stringMatching(new RegExp(refusedFor.join("|"))) });
    } else {
      expect(without.status).not.toBe(403);
      // Metrics are for every program that may read them.
      if (!door.includes("METRICS")) expect(without.text).not.toContain(secret);
    }
    const isRead = hides || /GET|^\/(explain|prospects|flags|files|agents|containers|monitor)/.test(door);
    const served = await knock(door, `ann${way}`, isRead ? ids : nowhere);
    expect([401, 403]).not.toContain(served.status);
    if (hides && refusedFor.length === 0 && !empty.has(door)) expect(served.text).toContain(secret);
  });
});
