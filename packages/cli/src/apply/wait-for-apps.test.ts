import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { waitForApps } from "./wait-for-apps.ts";

/** Waits for the finished deployment `d` of a Marathon whose responses are given by path. */
async function wait(responses: Readonly<Record<string, unknown>>): Promise<{ failed: readonly string[]; output: string }> {
  const url = await serve((request, response) => {
    const body = responses[request.url?.split("?")[0] ?? ""];
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body ?? { message: "unknown" }));
  });
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const failed = await waitForApps(url, "d", { isOurs: () => true }, 0);
  return { failed, output: write.mock.calls.map(([text]) => String(text)).join("") };
}

function app(summary: object, tasks: readonly object[] = []): Record<string, unknown> {
  const cause = { kind: "tasksFail", text: "status 3", stderr: { lines: ["no such table"] } };
  return {
    "/v2/apps": { apps: [{ id: "/a", instances: 1, tasks }] },
    "/v2/apps::summary": { apps: [{ id: "/a", restarts: 0, running: tasks.length, ...summary }] },
    "/v2/apps/a/explain": { running: tasks.length, wanted: 1, causes: [cause] },
  };
}

test("a complete app is a success", async () => {
  expect(await wait(app({ state: "complete", complete: 1, reason: "completed" }))).toEqual({
    failed: [],
    output: "/a: completed\n",
  });
});

test("an app that is running between two crashes is not", async () => {
  const result = await wait(app({ state: "crashing" }, [{ state: "TASK_RUNNING", host: "m1" }]));
  expect(result).toEqual({ failed: ["/a"], output: expect.stringContaining("no such table") });
});

test("a failed migration is reported with its exit status and output", async () => {
  const plan = { steps: [{ actions: [{ app: "/a" }] }] };
  const event = { eventType: "deployment_failed", id: "d", reasonCode: "taskFailed", reason: "/a failed: status 3", plan };
  const result = wait({ ...app({ state: "failed" }), "/v2/events/recent": [event] });
  await expect(result).rejects.toThrow(/status 3.*no such table.*previous version keeps running/s);
});

test("after a timeout, a Compose project is rolled back as a whole", async () => {
  const id = "/shop/web";
  const result = wait({
    "/v2/apps": { apps: [{ id, compose: { service: "web" } }] },
    "/v2/deployments": [{ id: "d", affectedApps: [id], currentActions: [], steps: [] }],
  });
  await expect(result).rejects.toThrow('"mesolite rollback /shop" to roll back the release');
});
