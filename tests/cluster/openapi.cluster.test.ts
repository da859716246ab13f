/** A running Marathon matches its OpenAPI document, and a client that is generated from the document runs an app. */
import { execFile } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { serverOperations } from "../../packages/api/src/index.ts";
import * as start from "../../packages/cluster/test/start.ts";
import { checkEvent, checkResponse } from "../../packages/marathon/test/openapi-contract.ts";
import type { Daemon } from "../../packages/service/src/index.ts";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("openapi");
const daemons: Daemon[] = [];
const authorization = `Basic ${btoa("ann:right")}`;
let url = "";

beforeAll(async () => {
  const master = await start.master();
  daemons.push(master, await start.agent(join(scratch.path, "agent"), master));
  const flags = [
    "--http_credentials",
    "ann:right",
    "--proxy_principals",
    "ann",
    "--artifact_store",
    `file://${join(scratch.path, "artifacts")}`,
  ];
  const marathon = await start.marathon(join(scratch.path, "marathon"), master, ...flags);
  daemons.push(marathon);
  url = marathon.url;
  await vi.waitUntil(async () => (await fetch(`${url}/ping`, { headers: { authorization } })).ok, 60_000);
});

afterAll(async () => {
  await fetch(`${url}/v2/groups?force=true`, { method: "DELETE", headers: { authorization } });
  await vi.waitUntil(
    async () => (await (await fetch(`${url}/v2/deployments`, { headers: { authorization } })).text()) === "[]",
    60_000,
  );
  for (const daemon of daemons.toReversed()) await daemon.stop();
  scratch.remove();
});

/** The program uses only the generated client, without casts, so it compiles only if the responses have schemas. */
const program = `
import * as api from "./client.js";

api.defaults.baseUrl = process.argv[2];
api.defaults.headers = { Authorization: process.argv[3] };

async function waitForDeployments(): Promise<void> {
  for (;;) {
    const { status, data } = await api.listDeployments();
    if (status === 200 && data.length === 0) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

const created = await api.createApp({ id: "/shop/web", cmd: "sleep 60", cpus: 0.1, mem: 32 });
if (created.status !== 201) throw new Error(JSON.stringify(created));
await waitForDeployments();
await api.patchApp(created.data.id, { instances: 2 });
await waitForDeployments();
const listed = await api.listAppTasks(created.data.id);
const states: string[] = listed.status === 200 ? listed.data.tasks.map((task) => task.state) : [];
await api.deleteApp(created.data.id);
await waitForDeployments();
const missing = await api.getApp(created.data.id);
console.log(JSON.stringify({ mem: created.data.mem, states, code: missing.status === 404 && missing.data.code }));
`;

test("a generated client compiles, and creates, scales and deletes an app", async () => {
  const cwd = join(scratch.path, "client");
  const node = (...args: readonly string[]): Promise<{ stdout: string }> =>
    promisify(execFile)(process.execPath, args, { cwd }).catch((error: Error & { stdout: string }) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
  mkdirSync(cwd);
  symlinkSync(join(repository, "node_modules"), join(cwd, "node_modules"));
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  writeFileSync(join(cwd, "main.ts"), program);
  writeFileSync(join(cwd, "openapi.json"), await (await fetch(`${url}/v2/openapi.json`, { headers: { authorization } })).text());
  await node("node_modules/.bin/oazapfts", "openapi.json", "client.ts");
  await node(
    "node_modules/typescript/bin/tsc",
    "--strict",
    "--skipLibCheck",
    "--module",
    "nodenext",
    "--types",
    "node",
    "main.ts",
  );
  const { stdout } = await node("main.js", url, authorization);
  expect(JSON.parse(stdout)).toEqual({ mem: 32, states: ["TASK_RUNNING", "TASK_RUNNING"], code: "appNotFound" });
});

test("every route of the server returns documented responses", async () => {
  const succeeded = new Set<string | undefined>();
  async function send(
    expected: number,
    method: string,
    target: string,
    body?: RequestInit["body"],
    headers = {},
  ): Promise<string> {
    const response = await fetch(url + target, { method, body, headers: { authorization, ...headers }, redirect: "manual" });
    const { status } = response;
    const contentType = response.headers.get("content-type") ?? undefined;
    const text = /^(text\/event-stream|application\/x-ndjson)/.test(contentType ?? "")
      ? ((await response.body?.cancel()) ?? "")
      : await response.text();
    expect([method, target, status]).toEqual([method, target, expected]);
    const operationId = checkResponse({ method, target, status, contentType, text });
    if (status < 400) succeeded.add(operationId);
    return text;
  }

  await send(201, "PUT", "/v2/apps/a", '{ "cmd": "sleep 60", "cpus": 0.1, "mem": 32 }');
  await expect.poll(() => send(200, "GET", "/v2/deployments?embed=waitsFor")).toBe("[]");
  const [task] = JSON.parse(await send(200, "GET", "/v2/tasks")).tasks;
  await send(200, "GET", "/v2/apps/a/explain");
  await send(200, "PUT", "/v2/apps/a?dryRun=true", '{ "instances": 100 }');

  await send(200, "GET", "/v2/events", undefined, { accept: "text/event-stream" });
  await send(405, "GET", "/v2/events");
  JSON.parse(await send(200, "GET", "/v2/events/recent")).forEach(checkEvent);

  await send(200, "GET", "/v2/certificates/keys?group=external");
  await send(422, "GET", "/v2/certificates/keys");

  await send(200, "GET", "/v2/services::watch");
  await send(422, "GET", "/v2/services::watch?kind=other");
  const watch = (await fetch(`${url}/v2/services::watch?kind=dns&id=a&host=a`, { headers: { authorization } })).body.getReader();
  const { watchId } = JSON.parse(new TextDecoder().decode((await watch.read()).value).split("\n")[0]);
  await send(204, "POST", `/v2/services::watch/${watchId}`, '{ "revision": 0, "busyEndpoints": [] }');
  await send(404, "POST", "/v2/services::watch/none", '{ "revision": 0, "busyEndpoints": [] }');
  await watch.cancel();

  await send(200, "GET", "/logging");
  await send(200, "POST", "/logging", '{ "level": "error" }');
  await send(400, "POST", "/logging", "{");
  await send(422, "POST", "/logging", "{}");
  await send(413, "POST", "/logging", " ".repeat(5_000));

  const form = new FormData();
  form.set("file", new Blob(["x"]), "a.txt");
  await send(201, "POST", "/v2/artifacts", form);
  await send(200, "POST", "/v2/artifacts/a.txt", form);
  await send(201, "PUT", "/v2/artifacts/b/c.txt", "x");
  await send(409, "PUT", "/v2/artifacts/b", "x");
  await send(200, "GET", "/v2/artifacts/b/c.txt");
  await send(200, "GET", "/v2/artifacts");
  await send(200, "DELETE", "/v2/artifacts/b/c.txt");
  await send(404, "GET", "/v2/artifacts/b/c.txt");
  const layer = hash("sha256", "layer");
  const config = JSON.stringify({ os: "linux", architecture: "amd64", rootfs: { diff_ids: [`sha256:${layer}`] } });
  await send(409, "PUT", "/v2/images/b/web:1", JSON.stringify({ configs: [config] }));
  await send(200, "POST", "/v2/artifacts::missing", JSON.stringify({ paths: [`/b/_blobs/${layer}.gz`] }));
  await send(201, "PUT", `/v2/artifacts/b/_blobs/${layer}.gz`, gzipSync("layer"));
  await send(200, "PUT", "/v2/images/b/web:1", JSON.stringify({ configs: [config] }));
  await send(200, "GET", "/v2/images");
  await send(200, "GET", "/v2/images/b/web:1");
  await send(204, "DELETE", "/v2/images/b/web:1");
  await send(404, "GET", "/v2/images/b/web:1");

  const { frameworkId } = JSON.parse(await send(200, "GET", "/v2/info"));
  const files = `/agents/${task.slaveId}/files/browse?path=/frameworks/${frameworkId}/executors/${task.id}/runs/latest`;
  await send(200, "GET", files);
  await send(200, "GET", `/ui${files}`);
  await send(404, "GET", `${files}/none`);
  expect(await send(404, "GET", "/agents/none/files/browse?path=/")).toContain('"code":"agentNotFound"');
  await send(200, "GET", `/agents/${task.slaveId}/monitor/statistics`);
  await send(200, "GET", "/v2/usage?tasks=true");
  await send(200, "GET", "/v2/usage/history?appId=/a");
  await send(200, "GET", "/v2/logs?app=/a");
  await send(400, "GET", "/v2/logs?app=/a&grep=(");
  const pasted = { name: "new", text: "services: { web: { image: a, env_file: /etc/os-release } }" };
  expect(await send(200, "POST", "/v2/projects::convert", JSON.stringify(pasted))).toContain("has no local files");
  await send(200, "GET", "/metrics/targets");
  await send(200, "GET", "/v2/notices");

  const connection = JSON.stringify({ from: "/a", to: `localhost:${new URL(url).port}` });
  expect(JSON.parse(await send(200, "POST", "/v2/networks::explain", connection))).toMatchObject({ works: true });
  await send(422, "POST", "/v2/networks::explain", '{ "from": "/a", "to": "no port" }');
  await send(200, "POST", "/v2/images::inspect", '{ "id": "/b", "container": { "docker": { "image": "none" } } }');

  const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] };
  await send(201, "PUT", "/v2/apps/db", JSON.stringify({ cmd: "sleep 60", cpus: 0.1, mem: 32, instances: 0, container }));
  async function transfer(kind: string, status: number, method: string, body?: string): Promise<void> {
    const { operations } = JSON.parse(await send(201, "POST", "/v2/volume-operations", JSON.stringify({ kind, target: "/db" })));
    const path = `/v2/volume-operations/${operations[0].id}`;
    await send(status, method, `${path}/content`, body);
    await expect.poll(() => send(200, "GET", path)).toContain('"step":"done"');
    await send(409, method, `${path}/content`, body);
  }
  await transfer("import", 204, "PUT", "\0".repeat(10_240)); // An empty tar file.
  await transfer("export", 200, "GET");

  for (const target of ["/", "/ui", "/help"]) await send(302, "GET", target);
  await send(200, "GET", "/ui/marathon.html");
  await send(404, "GET", "/v2/none");
  await send(401, "GET", "/v2/apps", undefined, { authorization: "" });
  await send(403, "DELETE", "/v2/apps/a", undefined, { origin: "http://other.example" });

  expect(Object.keys(serverOperations).filter((id) => !succeeded.has(id))).toEqual([]);
});
