import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { promote, rollBack } from "./rollout.ts";

/**
 * Starts a mock Marathon without the rollback route. Each request for deployments returns the next entry of `lists`.
 * @returns the requests it received
 */
async function marathon(lists: unknown[][], versions: readonly string[] = [], version = versions[0], upgradeStrategy = {}) {
  const requests: string[] = [];
  const events: object[] = [];
  const url = await serve((request, response) => {
    const question = `${request.method} ${request.url?.replace("?embed=waitsFor", "")}`;
    let body = "";
    request.on("data", (part) => (body += part));
    request.on("end", () => {
      if (question.includes("/rollback")) return void response.writeHead(405).end("{}");
      if (request.method !== "GET") requests.push(`${question} ${body}`.trim());
      const answers: Record<string, unknown> = {
        "GET /v2/deployments": lists.length > 1 ? lists.shift() : lists[0],
        "GET /v2/apps/web": { app: { version, upgradeStrategy } },
        "GET /v2/apps/web/versions": { versions },
        "GET /v2/pods/pod": { version },
        "GET /v2/pods/pod::versions": versions,
        "GET /v2/pods/pod::versions/v1": { id: "/pod", containers: [] },
        "GET /v2/apps?embed=apps.tasks": { apps: [] },
        "GET /v2/pods/::status": [],
        "GET /v2/events/recent?event_type=deployment_failed": events,
      };
      if (question === "GET /v2/apps/pod") response.statusCode = 404;
      response.end(JSON.stringify(answers[question] ?? { deploymentId: "e" }));
    });
  });
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  return { requests, events, write, options: { marathon: url, master: "", wait: true } };
}

const deployment = { id: "d", affectedApps: ["/web"], currentActions: [] };

test("promote resumes a paused deployment, and fails if there is none", async () => {
  const { requests, options } = await marathon([[{ ...deployment, isPaused: true }], []]);
  await promote("web", options);
  expect(requests).toEqual(["POST /v2/deployments/d/promote?app=%2Fweb {}"]);
  await expect(promote("/web", options)).rejects.toThrow("/web has no canaries waiting for promotion.");
});

test("a command fails if its deployment misses the deadline, although the previous version runs again", async () => {
  const { events, options } = await marathon([[{ ...deployment, isPaused: true }], []]);
  events.push({ eventType: "deployment_failed", id: "d", reason: "the deployment did not finish within 60 s" });
  await expect(promote("web", options)).rejects.toThrow(/deployment of \/web failed: the deployment did not finish within 60 s/);
});

test("rollback reverts the deployment in progress, or else the last change", async () => {
  const { requests, options } = await marathon([[deployment], []], ["v3", "v2", "v1"]);
  await rollBack("/web/", options);
  await rollBack("/web", options);
  expect(requests).toEqual(["DELETE /v2/deployments/d", 'PUT /v2/apps/web {"version":"v2"}']);
});

test("rollback restores the complete previous definition of a pod", async () => {
  const { requests, options } = await marathon([[{ ...deployment, affectedApps: [], affectedPods: ["/pod"] }], []], ["v2", "v1"]);
  await rollBack("pod", options);
  await rollBack("pod", options);
  expect(requests).toEqual(["DELETE /v2/deployments/d", 'PUT /v2/pods/pod {"id":"/pod","containers":[]}']);
});

test("honours --no-wait and --timeout", async () => {
  const { write, options } = await marathon([[{ ...deployment, isPaused: true }], [deployment]]);
  await promote("web", { ...options, wait: false });
  expect(write).toHaveBeenLastCalledWith("/web: deployment d started\n");
  await expect(rollBack("web", { ...options, timeout: 1 })).rejects.toThrow("Timed out after");
});

test("a rollback skips the canary pause", async () => {
  const { requests, options } = await marathon([[], []], ["v2", "v1"], "v2", { canary: { instances: 1 } });
  await rollBack("web", options);
  expect(requests).toEqual(['PUT /v2/apps/web {"version":"v1"}', "POST /v2/deployments/e/promote {}"]);
});

test.each([
  ["was never changed", ["v1"], "v1"],
  ["had its only change rolled back", ["v2", "v1"], "v1"],
])("an app that %s has no version to roll back to", async (_what, versions, version) => {
  const { requests, options } = await marathon([[]], versions, version);
  await expect(rollBack("/web", options)).rejects.toThrow("/web has no earlier version.");
  expect(requests).toEqual([]);
});

test("a deployment of several apps is not rolled back for one of them", async () => {
  const { requests, options } = await marathon([[{ ...deployment, affectedApps: ["/db", "/web"] }]]);
  await expect(rollBack("/web", options)).rejects.toThrow("also changes other apps");
  expect(requests).toEqual([]);
});

test.each([
  ["/compose/configDigest", true],
  ["/cmd", false],
])("a rollback of %s warns that files are not restored: %s", async (path, warns) => {
  const { options } = await marathon([]);
  const plan = {
    deploymentId: "e",
    steps: [],
    objections: [],
    apps: [{ id: "/web", differences: [{ path, before: "b", after: "a" }] }],
  };
  const url = await serve(({ method }, response) => response.end(JSON.stringify(method === "GET" ? [deployment] : plan)));
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  await rollBack("web", { ...options, marathon: url, wait: false });
  expect(stderr.mock.calls.join().includes('"mesolite apply" and "mesolite restart /web"')).toBe(warns);
});
