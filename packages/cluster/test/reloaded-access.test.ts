/** A master, an agent and Marathon with the files that a cluster from `mesolite init` has, while users are added and removed. */
import { createHash } from "node:crypto";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startMaster } from "@mesolite/master-server";
import { createLogger } from "@mesolite/runtime";
import type { Daemon } from "@mesolite/service";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { renderAcls, renderHttpCredentials, renderMasterCredentials, type UserRecord } from "../../membership/src/index.ts";
import * as start from "./start.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-access-"));
const files = { acls: join(dir, "acls"), ofMaster: join(dir, "of-master"), http: join(dir, "http"), own: join(dir, "own") };
const passwordOf = (principal: string): string => `password-of-${principal}`;
const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
const soon = { timeout: 10_000, interval: 100 };

function user(name: string, role: UserRecord["role"], group?: string): UserRecord {
  return {
    name,
    role,
    groups: group ? [`/${group}`] : [],
    runAs: group ? [group] : [],
    passwordSha256: sha256(passwordOf(name)),
  };
}

const [admin, vera, ann] = [user("admin", "admin"), user("vera", "viewer"), user("ann", "deployer", "shop")];

function replace(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

function writeFiles(users: readonly UserRecord[], machine = "machine/b"): void {
  const view = { users, masters: [], serviceHashes: { marathon: [sha256(passwordOf("marathon"))] } };
  replace(files.acls, renderAcls(view));
  replace(files.ofMaster, renderMasterCredentials(view, { [machine]: [passwordOf(machine)] }));
  replace(files.http, renderHttpCredentials(view, { [machine]: [sha256(passwordOf(machine))] }));
}

let master: Daemon, agent: Daemon, marathon: Daemon;
const masterLog = createLogger({ program: "test", quiet: true });
const loggedErrors = vi.spyOn(masterLog, "error").mockImplementation(() => {});

function send(
  principal: string,
  { url }: Daemon,
  request: string,
  body?: unknown,
  accept = "application/json",
): Promise<Response> {
  const [method = "", path = ""] = request.split(" ");
  const login = btoa(`${principal}:${passwordOf(principal)}`);
  const headers = { Authorization: `Basic ${login}`, "Content-Type": "application/json", Accept: accept };
  return fetch(url + path, { method, headers, ...(body !== undefined && { body: JSON.stringify(body) }) });
}

async function statusOf(...request: Parameters<typeof send>): Promise<number> {
  const response = await send(...request);
  await response.body?.cancel();
  return response.status;
}

/** Waits for the longest time that a reload may take. Polling with a new password would trigger the login throttle. */
async function setUsers(...users: readonly UserRecord[]): Promise<void> {
  writeFiles([admin, ...users]);
  await new Promise((resolve) => setTimeout(resolve, 1_000));
}

async function openStream(...request: Parameters<typeof send>): Promise<{ isOpen: boolean }> {
  const response = await send(...request);
  expect(response.status).toBe(200);
  const stream = { isOpen: true };
  const onEnd = (): void => void (stream.isOpen = false);
  void response.body?.pipeTo(new WritableStream()).then(onEnd, onEnd);
  return stream;
}

const app = (id: string, unixUser: string): object => ({ id, user: unixUser, cmd: "sleep 60", cpus: 0.1, mem: 16 });

async function taskOf(appId: string): Promise<{ agentId: string; sandbox: string; container: string }> {
  const { frameworks, id } = (await (await send("admin", agent, "GET /state")).json()) as {
    id: string;
    frameworks: { executors: { id: string; directory: string; container: string }[] }[];
  };
  const executor = frameworks[0]!.executors.find((one) => one.id.startsWith(appId))!;
  return { agentId: id, sandbox: executor.directory, container: executor.container };
}

let sessions = 0;
function session(parent: string, unixUser?: string): object {
  const container_id = { value: `session-${++sessions}`, parent: { value: parent } };
  const command = { value: "sleep 60", user: unixUser };
  return { type: "LAUNCH_NESTED_CONTAINER_SESSION", launch_nested_container_session: { container_id, command } };
}

function deploymentsFinished(): Promise<void> {
  return vi.waitFor(async () => expect(await (await send("admin", marathon, "GET /v2/deployments")).json()).toEqual([]), soon);
}

beforeAll(async () => {
  writeFiles([admin], "machine/a");
  replace(files.own, `machine/b ${passwordOf("machine/b")}`);
  const shared = [`--acls=${files.acls}`, "--authenticate_http_readonly", "--authenticate_http_readwrite"];
  const ofMaster = [`--credentials=${files.ofMaster}`, "--authenticate_agents", "--authenticate_http_frameworks"];
  master = await startMaster(await start.masterOptions([...shared, ...ofMaster], masterLog));
  const login = ["--mesos_authentication_principal", "marathon", "--mesos_authentication_secret", passwordOf("marathon")];
  marathon = await start.marathon(
    join(dir, "marathon"),
    master,
    "--acls",
    files.acls,
    "--http_credentials_file",
    files.http,
    ...login,
  );
  // The master learns of the agent's principal and of the users only after its start.
  await setUsers(vera, ann);
  const ofAgent = [`--http_credentials=${files.http}`, `--credential=${files.own}`, "--no-switch_user"];
  agent = await start.agent(join(dir, "agent"), master, ...shared, ...ofAgent);
  expect(await statusOf("ann", marathon, "POST /v2/apps", app("/shop/web", "shop"))).toBe(201);
  expect(await statusOf("admin", marathon, "POST /v2/apps", app("/bank/db", "bank"))).toBe(201);
  await deploymentsFinished();
});

afterAll(async () => {
  await send("admin", marathon, "DELETE /v2/groups/?force=true");
  await deploymentsFinished();
  for (const daemon of [marathon, agent, master]) await daemon.stop();
  rmSync(dir, { recursive: true });
});

test("each role can do its own work and nothing else", async () => {
  const [web, db] = [await taskOf("shop_web"), await taskOf("bank_db")];
  const log = ({ sandbox }: typeof web): string => `files/read?offset=0&path=${sandbox}/stdout`;
  const subscribe = { type: "SUBSCRIBE", subscribe: { framework_info: { user: "root", name: "own" } } };
  const table: readonly [Daemon, string, unknown, allowed: string][] = [
    [marathon, "GET /v2/apps/shop/web", undefined, "admin vera ann"],
    [marathon, "GET /v2/apps/bank/db", undefined, "admin vera"],
    [marathon, "GET /metrics", undefined, "admin vera ann"],
    [marathon, "PUT /v2/apps/shop/new?dryRun=true", app("/shop/new", "shop"), "admin ann"],
    [marathon, "PUT /v2/apps/shop/new?dryRun=true", app("/shop/new", "root"), ""],
    [marathon, "PUT /v2/apps/bank/new?dryRun=true", app("/bank/new", "root"), "admin"],
    [marathon, "PUT /v2/secrets/shop/db", { value: "x" }, "admin ann"],
    [marathon, "GET /v2/certificates/keys?group=external", undefined, "admin machine/b"],
    [marathon, `GET /agents/${web.agentId}/${log(web)}`, undefined, "admin ann"],
    [agent, `GET /${log(web)}`, undefined, "admin ann"],
    [agent, `GET /${log(db)}`, undefined, "admin"],
    [master, "GET /metrics/snapshot", undefined, "admin vera ann"],
    [master, "PUT /weights", [{ role: "shop", weight: 2 }], "admin"],
  ];
  const principals = ["admin", "vera", "ann", "machine/b"];
  for (const [daemon, request, body, allowed] of table) {
    const statuses = await Promise.all(principals.map((principal) => statusOf(principal, daemon, request, body)));
    const expected = principals.map((principal) => (allowed.split(" ").includes(principal) ? "allowed" : 403));
    expect([request, statuses.map((status) => (status < 300 ? "allowed" : status))]).toEqual([request, expected]);
  }
  expect(await (await send("ann", marathon, "POST /v2/apps", app("/shop/new", "root"))).text()).toContain(
    "but the team shop may not run tasks as this user (allowed: shop)",
  );
  expect(await statusOf("vera", agent, "POST /api/v1", session(web.container))).toBe(403);
  expect(await statusOf("ann", agent, "POST /api/v1", session(db.container))).toBe(403);
  expect(await statusOf("ann", agent, "POST /api/v1", session(web.container, "root"))).toBe(403);
  expect(await (await send("machine/b", master, "POST /api/v1/scheduler", subscribe)).text()).toContain("register_frameworks");
});

test("an invalid file keeps the old rules, and is reported", async () => {
  replace(files.acls, '{"view_app": []}');
  await expect.poll(() => loggedErrors.mock.calls.join(), soon).toContain('--acls: unknown action "view_app"');
  expect(await statusOf("vera", marathon, "GET /v2/apps/bank/db")).toBe(200);
  expect(await statusOf("vera", master, "PUT /weights", [{ role: "shop", weight: 2 }])).toBe(403);
});

test("streams and sessions end when their user is removed or gets other permissions, and only then", async () => {
  const streamsOf = async (principal: string): Promise<{ isOpen: boolean }[]> => [
    await openStream(principal, marathon, "GET /v2/events", undefined, "text/event-stream"),
    await openStream(principal, master, "POST /api/v1", { type: "SUBSCRIBE" }),
  ];
  const { container } = await taskOf("shop_web");
  const ofAnn = [...(await streamsOf("ann")), await openStream("ann", agent, "POST /api/v1", session(container))];
  const [ofVera, ofAdmin] = [await streamsOf("vera"), await streamsOf("admin")];
  const open = (): number[] => [ofAnn, ofVera, ofAdmin].map((streams) => streams.filter(({ isOpen }) => isOpen).length);
  const appsOfVera = async (): Promise<string> => (await send("vera", marathon, "GET /v2/apps")).text();

  await setUsers(user("bob", "viewer"), vera, ann);
  expect(open()).toEqual([3, 2, 2]);
  expect(await appsOfVera()).toContain("/shop/web");

  await setUsers(user("vera", "deployer", "bank"), ann);
  await expect.poll(open, soon).toEqual([3, 0, 2]);
  expect(await appsOfVera()).not.toContain("/shop/web");
  expect(await (await send("vera", master, "GET /tasks")).text()).not.toContain("shop_web");

  await setUsers({ ...ann, passwordSha256: sha256("another") });
  await expect.poll(open, soon).toEqual([0, 0, 2]);
  for (const daemon of [master, agent]) expect(await statusOf("vera", daemon, "GET /state")).toBe(401);
  expect(await statusOf("ann", marathon, "GET /v2/apps")).toBe(401);
});
