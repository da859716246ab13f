import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { remove, restart, scale } from "./change.ts";

/**
 * Starts a mock Marathon that serves `there` by path and drops deleted entries.
 * @returns the write requests it received
 */
async function marathon(there: Record<string, unknown>) {
  const requests: string[] = [];
  const url = await serve((request, response) => {
    const path = request.url?.split("?")[0] ?? "";
    let body = "";
    request.on("data", (part) => (body += part));
    request.on("end", () => {
      if (request.method !== "GET") requests.push(`${request.method} ${request.url} ${body}`.trim());
      if (request.method === "DELETE") delete there[path];
      const lists: Record<string, unknown> = { "/v2/deployments": [], "/v2/apps": { apps: [] }, "/v2/pods/::status": [] };
      const found =
        request.method === "GET"
          ? (there[path] ?? lists[path])
          : { deploymentId: "d", ...(request.method === "DELETE" && { apps: [] }) };
      response
        .writeHead(found === 403 ? 403 : found ? 200 : 404)
        .end(JSON.stringify(found ?? { message: `'${path}' does not exist` }));
    });
  });
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  return { requests, options: { marathon: url, master: "", wait: true } };
}

const there = () => ({
  "/v2/apps/web": { app: {} },
  "/v2/pods/pod": { id: "/pod", containers: [], scaling: { kind: "fixed", instances: 1 } },
  "/v2/groups/shop": { id: "/shop", apps: [{}], groups: [{ apps: [{}], pods: [{}], groups: [] }] },
  "/v1/jobs/report": { schedules: [] },
});

test("scales and restarts apps and pods through their own endpoints", async () => {
  const { requests, options } = await marathon(there());
  await scale("web", 3, options);
  await scale("/pod/", 0, { ...options, force: true });
  await restart("/web", options);
  await restart("pod", options);
  expect(requests).toEqual([
    'PUT /v2/apps/web {"instances":3}',
    'PUT /v2/pods/pod?force=true {"id":"/pod","containers":[],"scaling":{"kind":"fixed","instances":0}}',
    // This mock has no dry runs, like Apache Marathon, which would perform a dry run of the restart.
    "POST /v2/apps/web/restart?enforce=true {}",
    "POST /v2/pods/pod/restart?enforce=true {}",
  ]);
});

test("removes apps, pods and jobs, and groups only with --recursive", async () => {
  const { requests, options } = await marathon(there());
  for (const name of ["/web", "pod", "report"]) await remove(name, options);
  await expect(remove("shop", options)).rejects.toThrow(
    "/shop is a group that contains 3 apps. Use --recursive to remove the group and its apps",
  );
  await remove("shop", { ...options, recursive: true });
  expect(requests).toEqual([
    "DELETE /v2/apps/web",
    "DELETE /v2/pods/pod",
    "DELETE /v1/jobs/report?stopCurrentJobRuns=true",
    "DELETE /v2/groups/shop",
  ]);
});

test("rejects a missing or unsuitable target with an error message", async () => {
  const { requests, options } = await marathon(there());
  await expect(scale("nothing", 3, options)).rejects.toThrow("App nothing not found.");
  await expect(scale("shop", 3, options)).rejects.toThrow("/shop is a group. Specify one of its apps");
  await expect(remove("/", options)).rejects.toThrow("Specify an app ID");
  await expect(remove("nothing", options)).rejects.toThrow("App or job nothing not found");
  await expect(remove("/shop/no", options)).rejects.toThrow("App /shop/no not found");
  expect(requests).toEqual([]);
});

test("does not mistake the list of a group's apps for a group", async () => {
  const { requests, options } = await marathon({ "/v2/groups/shop/apps": { apps: [] } });
  await expect(restart("/shop/apps", options)).rejects.toThrow("App /shop/apps not found");
  expect(requests).toEqual([]);
});

test("a deployer removes its job, although it may not read an app of that name", async () => {
  const { requests, options } = await marathon({ ...there(), "/v2/apps/report": 403, "/v2/apps/other": 403 });
  await remove("report", options);
  expect(requests).toEqual([expect.stringMatching(/^DELETE \/v1\/jobs\/report/)]);
  await expect(remove("other", options)).rejects.toThrow("/v2/apps/other");
});

test("names the jobs that stay when their group is removed", async () => {
  const { options } = await marathon({ ...there(), "/v1/jobs": [{ id: "shop.nightly" }, { id: "shopping.list" }] });
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await remove("/shop", { ...options, recursive: true });
  expect(write.mock.calls.join()).toContain('runs: shop.nightly. Remove each with "mesolite remove JOB"');
});

test.each([
  ["/shop", "/shop/data /shop/media"],
  ["/web", "/files"],
])("says how to delete the named volumes that the removal of %s keeps", async (id, names) => {
  const volumes =
    id === "/web"
      ? [
          { name: "/files", usedBy: ["/web"] },
          { name: "/shared", usedBy: ["/web", "/web2"] },
        ]
      : [
          { name: "/shop/data", usedBy: ["/shop/db"] },
          { name: "/shop/data", retainedBecause: "moved" },
          { name: "/shop/media", usedBy: [] },
        ];
  const { options } = await marathon({ ...there(), "/v2/volumes": { volumes } });
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await remove(id, { ...options, recursive: true });
  expect(write.mock.calls.join()).toContain(`are kept, with their data. To delete them, run "mesolite volumes delete ${names}"`);
});

test("with --volumes, deletes what a removed project has left, except what is still mounted", async () => {
  const volumes = [
    { id: "aaaa", appId: "/old/db", state: "retained" },
    { id: "bbbb", appId: "/old/media", name: "/old/media", state: "suspended", usedBy: ["/web"] },
  ];
  const { requests, options } = await marathon({ "/v2/volumes": { volumes } });
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await expect(remove("/old", { ...options, recursive: true, yes: true })).rejects.toThrow("not found");
  await expect(remove("/old", { ...options, volumes: true })).rejects.toThrow("not found");
  await remove("/old", { ...options, recursive: true, volumes: true, wait: false });
  expect(requests).toEqual(["DELETE /v2/volumes/aaaa?dryRun=true", "DELETE /v2/volumes/aaaa"]);
});

const nestedVolumes = [
  { id: "aaaa", appId: "/shop/db", state: "retained" },
  { id: "bbbb", appId: "/shop/live/data", name: "/shop/live/data", state: "retained", usedBy: [] },
];

test.each([{}, { "/v2/groups/shop": { id: "/shop" } }])("--volumes spares what a project inside has left: %j", async (groups) => {
  const { requests, options } = await marathon({ ...groups, "/v2/volumes": { volumes: nestedVolumes } });
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const removal = { ...options, recursive: true, volumes: true, yes: true, wait: false };
  await expect(remove("/shop", removal)).rejects.toThrow(/remove -r --volumes \/shop\/live".*volumes delete aaaa"/);
  expect(requests).toEqual([]);
  await remove("/shop/live", removal);
  expect(requests.at(-1)).toBe("DELETE /v2/volumes/bbbb");
});
