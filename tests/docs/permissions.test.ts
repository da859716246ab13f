/**
 * Checks that docs/reference/permissions.md lists the permission for every endpoint and call, and that a cluster with ACLs
 * matches it. Unauthenticated clients are rejected. A client without the permission gets an error that names it, or a filtered
 * response. A client with all permissions is served.
 */
import { createHmac } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { routes as agentRoutes } from "../../packages/agent/src/api/index.ts";
import { pageRoutes } from "../../packages/master-server/src/master-http.ts";
import type { Daemon } from "../../packages/service/src/lifecycle/daemon.ts";
import * as start from "../../packages/cluster/test/start.ts";
import { aclActionNames, aclActions, operatorToken } from "../../packages/http-api/src/index.ts";
import { routes as masterRoutes } from "../../packages/master/src/api/index.ts";
import { agent as agentApi, encodeRecord, encodeUtf8, master as masterApi } from "../../packages/wire/src/index.ts";
import { repository, runProgram } from "../support/program.ts";

interface Requirements {
  /** The 403 response names one of these permissions. If the list is empty, no authenticated client is rejected. */
  readonly refusedFor: readonly string[];
  readonly hides: boolean;
}

/** Parses the page's tables into a map by endpoint or call. */
function documented(heading: string): ReadonlyMap<string, Requirements> {
  const [, text = ""] = readFileSync(join(repository, "docs/reference/permissions.md"), "utf8").split(`\n### ${heading}\n`);
  const found = new Map<string, Requirements>();
  const namesIn = (cell: string): readonly string[] => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name);
  for (const row of (text.split("\n#")[0] ?? "").split("\n")) {
    const [, permission = "", hidden = "", refused = ""] = row.split("|").map((cell) => cell.trim());
    for (const name of namesIn(hidden)) found.set(name, { refusedFor: [], ...found.get(name), hides: true });
    for (const name of namesIn(refused)) {
      const before = found.get(name);
      const refusedFor = [...(before?.refusedFor ?? []), ...namesIn(permission)];
      found.set(name, { hides: before?.hides ?? false, refusedFor });
    }
  }
  return found;
}

type Table = ReadonlyMap<string, { readonly methods: Readonly<Record<string, unknown>> }>;

/** Returns each endpoint as the page names it, including the method if permissions differ by method. */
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
])("docs/reference/permissions.md, %s: lists exactly the existing endpoints and calls", (heading, endpoints, types) => {
  expect([...documented(heading).keys()].toSorted()).toEqual([...endpoints, ...callsOf(types)].toSorted());
});

/** Every object that ACLs can hide has this in its name. */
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
  const app = { id: `/${secret}-app`, cmd: "echo started; sleep 1000", cpus: 0.01, mem: 16 };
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
  // A terminated task for /files/sandboxes. The backoff prevents another launch.
  const crash = { ...app, id: `/${secret}-crash`, cmd: "exit 1", backoffSeconds: 3600, maxLaunchDelaySeconds: 3600 };
  await fetch(`${marathon.url}/v2/apps`, { method: "POST", body: JSON.stringify(crash), headers: json });
  await vi.waitFor(async () => expect((await fetchAs(`${agent.url}/files/sandboxes`, "ann")).text).toContain(secret));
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

interface Reply {
  readonly status: number;
  readonly text: string;
}

/**
 * @param user the user name, or undefined for no credentials. With the suffix ` token` the request uses the user's token instead
 * of the password.
 */
async function fetchAs(url: string, user: string | undefined, options: RequestInit = {}): Promise<Reply> {
  const [name = "", way] = user?.split(" ") ?? [];
  const login = way === "token" ? `Bearer ${tokens.get(name)}` : `Basic ${btoa(`${name}:pw`)}`;
  const authorization = user === undefined ? {} : { Authorization: login };
  const response = await fetch(url, {
    redirect: "manual",
    ...options,
    headers: { ...(options.headers as object), ...authorization },
  });
  let text = "";
  for await (const piece of response.body ?? []) {
    text += new TextDecoder().decode(piece as Uint8Array);
    if (text.includes('"HEARTBEAT"')) break; // An event stream never finishes.
  }
  return { status: response.status, text };
}

function send(at: "master" | "agent", user: string | undefined, type: string, payloads: object = {}): Promise<Reply> {
  const call = { type, [type.toLowerCase()]: payloads };
  if (type !== "ATTACH_CONTAINER_INPUT")
    return fetchAs(`${urls[at]}/api/v1`, user, { method: "POST", headers: json, body: JSON.stringify(call) });
  const headers = { "Content-Type": "application/recordio", "Message-Content-Type": "application/json" };
  return fetchAs(`${urls[at]}/api/v1`, user, {
    method: "POST",
    headers,
    body: encodeRecord(encodeUtf8(JSON.stringify(call))) as BodyInit,
  });
}

test("mesolite ps names the missing permissions that hide tasks", async () => {
  const marathon = daemons[2]?.url ?? "";
  const seen = async (user: string) => {
    const env = { MESOLITE_MASTER: urls.master, MESOLITE_MARATHON: marathon, MESOLITE_TOKEN: tokens.get(user) };
    return (await runProgram("mesolite", ["ps"], { env })).output;
  };
  expect(await seen("eve")).toMatch(
    /^Some tasks may be hidden: the master at http:\S+ does not grant you view_frameworks and view_tasks on all objects\n/,
  );
  const all = await seen("ann");
  expect(all).toContain(`/${secret}-app`);
  expect(all).not.toContain("hidden from you");
});

type Ids = typeof ids;
/**
 * The authorized user's writes use these nonexistent IDs, because real ones would destroy the cluster. Requests that must be
 * rejected use real IDs.
 */
const missingIds: Ids = { agent: "none", framework: "none", task: "none", container: "none" };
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

/** The payloads of the calls. Calls that are not listed have no payload. */
const payloads: Readonly<Record<string, (ids: Ids) => object>> = {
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
const agentPayloads: typeof payloads = {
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

/** The query and body for endpoints that need more than a path. */
const requests: Readonly<Record<string, (ids: Ids) => readonly [query: string, body?: string]>> = {
  "/explain": ({ framework }) => [`?framework_id=${framework}`],
  "GET /prospects": ({ framework }) => [`?framework_id=${framework}&role=${role}`],
  "POST /prospects": ({ framework }) => [`?framework_id=${framework}`, JSON.stringify({ requests: [] })],
  "/usage": () => ["?group_by=framework"],
  "/tasks": () => ["?limit=-1"],
  "PUT /weights": () => ["", JSON.stringify([{ role, weight: 2 }])],
  "POST /quota": () => ["", JSON.stringify({ role, guarantee: [] })],
  "DELETE /quota": () => [`/${role}`],
  "POST /maintenance/schedule": (ids) => [
    "",
    JSON.stringify((payloads["UPDATE_MAINTENANCE_SCHEDULE"]!(ids) as { schedule: object }).schedule),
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
const agentRequests: typeof requests = {
  "/files/search": ({ framework }) => [`?app=/&framework_id=${framework}`],
  "/files/browse": () => ["?path=/slave/log"],
  "/files/read": ({ framework, task }) => [`?path=/frameworks/${framework}/executors/${task}/runs/latest/stdout&offset=0`],
  "/files/download": ({ framework, task }) => [`?path=/frameworks/${framework}/executors/${task}/runs/latest/stdout`],
};

/** In this cluster, these lists contain nothing that could be hidden. */
const empty = new Set(["GET_EXECUTORS", "GET_OPERATIONS", "GET /prospects", "GET_AGENT", "GET_CONTAINERS", "/notices"]);

describe.each([
  ["master", "Master permissions", payloads, requests, masterRoutes],
  ["agent", "Agent permissions", agentPayloads, agentRequests, agentRoutes],
] as const)("on the %s", (at, heading, payloads, requests, routes) => {
  const realmOf = (path: string): string =>
    routes.get(path)?.realm ?? pageRoutes.find((route) => route.path === path)?.realm ?? "";

  /** @param of the IDs to use in the request */
  function requestTarget(target: string, user: string | undefined, of: Ids): Promise<Reply> {
    if (!target.includes("/")) return send(at, user, target, payloads[target]?.(of));
    const [path = "", named] = target.split(" ").toReversed();
    const methods = Object.keys(
      routes.get(path)?.methods ?? { [pageRoutes.find((route) => route.path === path)?.method ?? "GET"]: true },
    );
    const method = named ?? (methods[0] === "*" ? "GET" : (methods[0] ?? "GET"));
    const [query, body] = requests[target]?.(of) ?? [""];
    const place = path
      .replace(":agentId", of.agent)
      .replace("files/:operation", `files/read?path=/frameworks/${of.framework}/executors/${of.task}/runs/latest/stdout`)
      .replace("monitor/:operation", "monitor/statistics");
    const type = body?.startsWith("{") || body?.startsWith("[") ? "application/json" : "application/x-www-form-urlencoded";
    return fetchAs(urls[at] + place + query, user, {
      method,
      ...(body !== undefined && { body, headers: { "Content-Type": type } }),
    });
  }

  const targets = [...documented(heading)].flatMap(([target, needs]) =>
    ["", " token"].map((way) => [target, way, needs] as const),
  );
  test.each(targets)(
    "%s%s: without credentials, without permissions and with all permissions",
    async (target, way, { refusedFor, hides }) => {
      const realm = target.includes("/") ? realmOf(target.split(" ").at(-1) ?? "") : "readwrite";
      const requiresAuth = ["readonly", "readwrite", "scheduler"].includes(realm);
      expect((await requestTarget(target, undefined, ids)).status === 401).toBe(requiresAuth);
      const without = await requestTarget(target, `eve${way}`, ids);
      if (refusedFor.length > 0) {
        expect(without).toMatchObject({ status: 403, text: expect.stringMatching(new RegExp(refusedFor.join("|"))) });
      } else {
        expect(without.status).not.toBe(403);
        // Metrics are not filtered for clients that may read them.
        if (!target.includes("METRICS")) expect(without.text).not.toContain(secret);
      }
      const isRead = hides || /GET|\/prospects|^\/(explain|flags|files|agents|containers|monitor)/.test(target);
      const served = await requestTarget(target, `ann${way}`, isRead ? ids : missingIds);
      expect([401, 403]).not.toContain(served.status);
      if (hides && refusedFor.length === 0 && !empty.has(target)) expect(served.text).toContain(secret);
    },
  );
});
