import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { apply } from "./apply.ts";
import { diff } from "../diff/diff.ts";

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const clean of cleanups.splice(0)) clean();
});

type Answer = readonly [status: number, body: unknown, headers?: Record<string, string>];

const probe = "GET /v2/info?embed=hasObjections";

/**
 * Starts a mock Marathon with responses keyed by method and path. It has no dry runs unless `given` adds them.
 * @returns its address and the requests it received, except for those about its version
 */
async function marathon(given: Readonly<Record<string, () => Answer>>) {
  const answers: typeof given = { [probe]: () => [200, { buildref: "9a3f" }], ...given };
  const requests: string[] = [];
  const url = await serve((request, response) => {
    const route = `${request.method} ${request.url}`;
    if (!route.startsWith("GET /v2/info")) requests.push(route);
    const [status, body, headers] = answers[route]?.() ?? [404, { message: "unknown" }];
    request.resume().on("end", () => response.writeHead(status, headers).end(JSON.stringify(body)));
  });
  return { url, requests };
}

function file(text: string | Uint8Array): string {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-apply-"));
  cleanups.push(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "app.json");
  writeFileSync(path, text);
  return path;
}

function output(stream: "stdout" | "stderr"): () => string {
  const write = vi.spyOn(process[stream], "write").mockReturnValue(true);
  cleanups.push(() => write.mockRestore());
  return () => write.mock.calls.map(([text]) => String(text)).join("");
}

const web = '{"id":"/web","cmd":"sleep 1"}';
const put = "PUT /v2/apps/web?partialUpdate=false";
const options = { wait: true, master: "" };
const task = { state: "TASK_RUNNING", host: "node-a", ports: [31_000, 31_001] };

test.each([
  ["the deployment", "d"],
  ["another deployment of the same app", "e"],
])("waits until %s finishes, then prints where the app runs and which field was misspelled", async (_what, id) => {
  let left = 1;
  const { url, requests } = await marathon({
    [put]: () => [200, { deploymentId: "d" }, { Warning: '299 - "unknown field /memory is ignored: did you mean mem?"' }],
    "GET /v2/deployments?embed=waitsFor": () => [
      200,
      left-- > 0 ? [{ id, affectedApps: ["/web"], currentActions: [{ app: "/web" }] }] : [],
    ],
    "GET /v2/apps?embed=apps.tasks": () => [
      200,
      {
        apps: [
          { id: "/web", instances: 1, tasks: [task] },
          { id: "/other", instances: 1, tasks: [] },
        ],
      },
    ],
  });
  const [printedErrors, warned] = [output("stdout"), output("stderr")];
  await apply([file(web)], { ...options, marathon: url });
  expect(printedErrors()).toBe("/web runs at node-a:31000,31001\n");
  expect(warned()).toContain("did you mean mem?");
  expect(requests).toEqual([
    put,
    "GET /v2/deployments?embed=waitsFor",
    "GET /v2/apps::summary",
    "GET /v2/deployments?embed=waitsFor",
    "GET /v2/apps?embed=apps.tasks",
    "GET /v2/pods/::status",
    "GET /v2/apps::summary",
    "GET /v2/events/recent?event_type=deployment_failed",
  ]);
});

test("sends a pod to the pods endpoint and prints where its instances run", async () => {
  const endpoints = [{ name: "http", allocatedHostPort: 31_000 }];
  const instance = { status: "STABLE", agentHostname: "node-a", containers: [{ endpoints }, { endpoints: [] }] };
  let left = 1;
  const { url } = await marathon({
    "PUT /v2/pods/web": () => [200, { id: "/web" }, { "Marathon-Deployment-Id": "d" }],
    "GET /v2/deployments?embed=waitsFor": () => [
      200,
      left-- > 0 ? [{ id: "d", affectedApps: [], affectedPods: ["/web"], currentActions: [{ pod: "/web" }] }] : [],
    ],
    "GET /v2/pods/::status": () => [200, [{ id: "/web", spec: { scaling: { instances: 1 } }, instances: [instance] }]],
  });
  const printedErrors = output("stdout");
  await apply([file('{"id":"web","containers":[]}')], { ...options, marathon: url });
  expect(printedErrors()).toBe("/web runs at node-a:31000\n");
});

test("fails if another client cancels the deployment", async () => {
  const { url } = await marathon({
    [put]: () => [200, { deploymentId: "d" }],
    "GET /v2/deployments?embed=waitsFor": () => [200, []],
    "GET /v2/apps?embed=apps.tasks": () => [200, { apps: [{ id: "/web", instances: 2, tasks: [task] }] }],
  });
  output("stdout");
  await expect(apply([file(web)], { ...options, marathon: url })).rejects.toThrow(
    '/web is not running as defined. Run "mesolite explain /web" to see why.',
  );
});

test("fails if instances still run an earlier definition", async () => {
  const tasks = [
    { ...task, version: "v1" },
    { ...task, version: "v2" },
  ];
  const causes = [{ kind: "outdated", text: "1 instance runs another version" }];
  const { url } = await marathon({
    [put]: () => [200, { deploymentId: "d" }],
    "GET /v2/deployments?embed=waitsFor": () => [200, []],
    "GET /v2/apps?embed=apps.tasks": () => [200, { apps: [{ id: "/web", version: "v2", instances: 2, tasks }] }],
    "GET /v2/apps/web/explain": () => [200, { running: 2, wanted: 2, causes }],
  });
  const printed = output("stdout");
  await expect(apply([file(web)], { ...options, marathon: url })).rejects.toThrow("/web is not running as defined");
  expect(printed()).toContain("/web: 1 instance runs another version");
});

test("reports the errors of all files and sends nothing", async () => {
  const dry = (id: string) => `PUT /v2/apps/${id}?partialUpdate=false&dryRun=true`;
  const { url, requests } = await marathon({
    [probe]: () => [200, { hasObjections: true }],
    [dry("web")]: () => [200, { apps: [], steps: [], deployments: [] }],
    [dry("a")]: () => [422, { message: "first" }],
    [dry("b")]: () => [422, { message: "second" }],
  });
  const printedErrors = output("stdout");
  const files = ["web", "a", "b"].map((id) => file(JSON.stringify({ id: `/${id}` })));
  await expect(apply(files, { ...options, marathon: url })).rejects.toThrow(
    /app\.json: first\n.*app\.json: second\nNone of the files were applied\.$/,
  );
  expect([printedErrors(), requests.filter((route) => !route.includes("dryRun"))]).toEqual(["", []]);
});

test("times out without cancelling the deployment", async () => {
  const { url, requests } = await marathon({
    [put]: () => [200, { deploymentId: "d" }],
    "GET /v2/deployments?embed=waitsFor": () => [200, [{ id: "d", affectedApps: ["/web"], currentActions: [] }]],
  });
  await expect(apply([file(web)], { ...options, marathon: url, timeout: 600 })).rejects.toThrow(
    /^Timed out after 0\.6 s\. The deployment continues\. Run "mesolite explain \/web"/,
  );
  expect(requests.filter((route) => route.startsWith("DELETE"))).toEqual([]);
});

test.each<[string, string, string, Answer, RegExp]>([
  [
    "names an invalid field",
    web,
    put,
    [422, { message: "Object is not valid", details: [{ path: "/cpus", errors: ["must be a number"] }] }],
    /app\.json: Object is not valid\n {2}\/cpus: must be a number$/,
  ],
  [
    "translates Marathon's error codes",
    web,
    put,
    [
      422,
      {
        message: "Invalid JSON",
        details: [{ path: "/cpus", errors: ["'cpus' is undefined on object: {}", "error.path.missing"] }],
      },
    ],
    /Invalid JSON\n {2}\/cpus: is missing$/,
  ],
  [
    "sends invalid JSON to Marathon, which reports the line",
    '{"id":',
    "POST /v2/apps",
    [400, { message: "Invalid JSON", details: "line 1, column 7: it ends too early" }],
    /app\.json: Invalid JSON: line 1, column 7/,
  ],
  ["reports a conflicting deployment", web, put, [409, { message: "App is locked" }], /--force to replace that deployment/],
  ["reports that Marathon requires credentials", web, put, [401, {}], /--marathon http:\/\/NAME:PASSWORD@HOST:PORT/],
])("%s", async (_what, text, route, answer, message) => {
  const { url } = await marathon({ [route]: () => answer });
  await expect(apply([file(text)], { ...options, marathon: url })).rejects.toThrow(message);
});

test("sends none of the files if another deployment locks the apps of one", async () => {
  const plan = { steps: [], deployments: [], apps: [] };
  const { url, requests } = await marathon({
    [probe]: () => [200, { hasObjections: true }],
    [`${put}&dryRun=true`]: () => [200, plan],
    "PUT /v2/apps/db?partialUpdate=false&dryRun=true": () => [200, { ...plan, deployments: [{ id: "d" }] }],
    "POST /v2/apply?dryRun=true": () => [200, { ...plan, deployments: [{ id: "d" }] }],
  });
  const files = [file(web), file('{"id":"/db","cmd":"sleep 1"}')];
  await expect(apply(files, { ...options, marathon: url })).rejects.toThrow(
    /another deployment is changing these apps.*\nNone of the files were applied/,
  );
  expect(requests.every((route) => route.endsWith("dryRun=true"))).toBe(true);
});

test("reads a UTF-16 file from Windows, and rejects a legacy encoding instead of corrupting it", async () => {
  const json = '{"id":"/web","env":{"PASSWORD":"clé"}}';
  const { url, requests } = await marathon({ [put]: () => [200, { deploymentId: "d" }] });
  output("stdout");
  await apply([file(Buffer.from(`\uFEFF${json}`, "utf16le"))], { ...options, wait: false, marathon: url });
  expect(requests).toEqual([put]);
  const old = apply([file(Buffer.from(json, "latin1"))], { ...options, marathon: url });
  await expect(old).rejects.toThrow(/Cannot read .*app\.json: line 1, column 35: invalid UTF-8 character/);
  expect(requests).toEqual([put]);
});

test("names a missing file and an unreachable Marathon", async () => {
  const url = "http://127.0.0.1:1"; // Nothing listens there.
  const gone = { ...options, marathon: url };
  await expect(apply(["/nowhere.json"], gone)).rejects.toThrow("Cannot read /nowhere.json: ENOENT");
  await expect(apply([file(web)], gone)).rejects.toThrow(`No response from ${url}. Set the address`);
});

test("fails if the deployment was rolled back, even if the instance count is unchanged", async () => {
  const unchanged = { steps: [], deployments: [], apps: [] };
  const differs = {
    ...unchanged,
    apps: [{ id: "/web", change: "update", differences: [], restarts: true, start: 1, stop: 1, keep: 0 }],
  };
  const { url } = await marathon({
    [probe]: () => [200, { hasObjections: true }],
    [`${put}&dryRun=true`]: () => [200, differs],
    [put]: () => [200, { deploymentId: "d" }],
    "GET /v2/deployments?embed=waitsFor": () => [200, []],
    "GET /v2/apps?embed=apps.tasks": () => [200, { apps: [{ id: "/web", instances: 1, tasks: [task] }] }],
    "GET /v2/events/recent?event_type=deployment_failed": () => [
      200,
      [{ eventType: "deployment_failed", id: "d", reason: "the deployment did not finish within 60 s" }],
    ],
  });
  output("stdout");
  const applied = apply([file(web)], { ...options, marathon: url });
  await expect(applied).rejects.toThrow(/app\.json is not the deployed definition: the deployment did not finish within 60 s$/);
});

test("shows the changes of all files before sending any, and sends none if one is rejected", async () => {
  const created = { id: "/web", change: "create", differences: [], restarts: false, start: 1, stop: 0, keep: 0 };
  const forecast = { steps: [], deployments: [], apps: [created] };
  const plans = {
    [probe]: () => [200, { hasObjections: true }] as const,
    [`${put}&dryRun=true`]: () => [200, forecast] as const,
  };
  const { url, requests } = await marathon({ ...plans, [put]: () => [200, { deploymentId: "d" }] });
  const printedErrors = output("stdout");
  await apply([file(web)], { ...options, wait: false, marathon: url });
  expect(printedErrors()).toMatch(/^\/web: new, 1 instance to start\n\n.*deployment d started\n$/s);
  await expect(apply([file(web), file('{"id":"/bad"}')], { ...options, marathon: url })).rejects.toThrow("unknown");
  expect(requests.filter((route) => route === put)).toHaveLength(1);
});

test.each([
  ["Mesolite plans the change", [200, { hasObjections: true }], true],
  ["Apache Marathon gets no dry run", [200, { buildref: "9a3f" }], false],
  ["Apache Marathon may hide its version from the caller", [403, { message: "not authorized" }], false],
] as const)("%s", async (_, info, isPlanned) => {
  output("stdout");
  const { url, requests } = await marathon({
    [probe]: () => info,
    [`${put}&dryRun=true`]: () => [200, { steps: [], deployments: [], apps: [] }],
    [put]: () => [200, { deploymentId: "d" }],
  });
  await apply([file(web)], { ...options, wait: false, marathon: url });
  expect(requests).toEqual(isPlanned ? [`${put}&dryRun=true`, put] : [put]);
});

test("a change of a group's settings is shown by apply and diff", async () => {
  const printed = output("stdout");
  const groups = [{ id: "/batch", change: "update", differences: [{ path: "/enforceRole", before: false, after: true }] }];
  const { url } = await marathon({
    [probe]: () => [200, { hasObjections: true }],
    "PUT /v2/groups/batch?dryRun=true": () => [200, { steps: [], deployments: [], apps: [], groups }],
    "PUT /v2/groups/batch": () => [200, { deploymentId: "d" }],
  });
  const files = [file('{"id":"/batch","enforceRole":true,"apps":[]}')];
  await apply(files, { ...options, wait: false, marathon: url });
  expect(printed()).toMatch(/^\/batch: a changed group\n {2}enforceRole: false -> true\n/);
  expect(await diff(files, { ...options, marathon: url })).toBe(1);
  expect(printed()).toContain("  /batch\n-   enforceRole: false\n+   enforceRole: true\n");
});

test.each([
  [[], "/web runs on node-a\n"],
  [[31_000], "/web runs at node-a:31000\n"],
])("an app on a network with the host ports %j prints %j", async (ports, expected) => {
  const app = { id: "/web", instances: 1, networks: [{ mode: "container" }], tasks: [{ ...task, ports }] };
  const { url } = await marathon({
    [put]: () => [200, { deploymentId: "d" }],
    "GET /v2/deployments?embed=waitsFor": () => [200, []],
    "GET /v2/apps?embed=apps.tasks": () => [200, { apps: [app] }],
  });
  const printed = output("stdout");
  await apply([file(web)], { ...options, marathon: url });
  expect(printed()).toBe(expected);
});
