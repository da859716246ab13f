/** Agents that the master marks as unable to run images. */
import { noImagesAttribute, failedPartAttributes } from "@mesolite/resources";
import { expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

/** Only the first agent has the attributes. */
function clusterOf(count: number, attributes = [noImagesAttribute]): FakeCluster {
  return new FakeCluster(
    agents(count).map((agent, i) => (i === 0 ? { ...agent, attributes } : agent)),
    { mesosRole: "apps" },
  ).start();
}

const docker = { image: "db:1" };
const size = { cpus: 0.1, mem: 32 };
const db = sleepApp("/db", 1, {
  container: { type: "DOCKER", docker, volumes: [{ containerPath: "data", persistent: { size: 100 } }] },
});

it.each([
  ["an app with a volume", "/v2/apps", db],
  ["an app of type MESOS", "/v2/apps", sleepApp("/db", 1, { container: { type: "MESOS", docker } })],
  ["an app on every agent", "/v2/apps", { id: "/db", ...size, onEveryAgent: true, container: { type: "DOCKER", docker } }],
  ["a pod", "/v2/pods", { id: "/db", containers: [{ name: "a", resources: size, image: { kind: "DOCKER", id: "db:1" } }] }],
  ["a job", "/v1/jobs", { id: "db", run: { ...size, cmd: "x", docker } }],
  ["a job with ucr", "/v1/jobs", { id: "db", run: { ...size, cmd: "x", ucr: { image: { id: "db:1" } } } }],
])("%s runs its image only on an agent with Docker", (_what, path, definition) => {
  const c = clusterOf(2);
  c.http("POST", path, definition);
  if (path === "/v1/jobs") c.http("POST", "/v1/jobs/db/runs", {});
  c.advance(30_000);
  expect([...c.tasks.values()].map(({ agent }) => agent.hostname)).toEqual(["host-1"]);
  expect(c.http("GET", "/v2/deployments").json).toEqual([]);
});

it("reserves nothing and says why, runs commands, and runs the image once the agent has Docker", () => {
  const attributes = [noImagesAttribute];
  const c = clusterOf(1, attributes);
  const why = {
    agents: [{ mismatches: [{ needsDocker: true, text: expect.stringContaining("cannot run images") }] }],
    help: [{ code: "changeAgent", text: expect.stringContaining("install Docker") }],
  };
  expect(c.http("POST", "/v2/apps?dryRun=true", db).json.apps).toMatchObject([{ waiting: 1, ...why }]);
  c.http("POST", "/v2/apps", db);
  c.http("POST", "/v2/apps", sleepApp("/web"));
  c.advance(30_000);
  expect(c.http("GET", "/v2/apps/db/explain").json).toMatchObject(why);
  expect([c.running("/web").length, c.http("GET", "/v2/volumes").json.volumes]).toEqual([1, []]);
  attributes.pop();
  c.offerFree();
  c.advance(180_000);
  expect(c.running("/db")).toHaveLength(1);
});

it.each([
  ["docker", db, "Docker Engine"],
  ["gpus", sleepApp("/db", 1, { gpus: 1 }), "GPU driver"],
] as const)("an agent whose %s has failed gets only other apps, and explain names the part", (failedPart, app, name) => {
  const c = new FakeCluster([{ ...agents(1)[0], attributes: [failedPartAttributes[failedPart]] }], {
    mesosRole: "apps",
    enableFeatures: ["gpu_resources"],
  }).start();
  expect(c.http("POST", "/v2/apps", app).status).toBe(201);
  c.http("POST", "/v2/apps", sleepApp("/web"));
  c.advance(30_000);
  expect([c.running("/db").length, c.running("/web").length]).toEqual([0, 1]);
  const why = c.http("GET", "/v2/apps/db/explain").json;
  expect(why.agents[0].mismatches[0]).toMatchObject({ failedPart, text: `the agent's ${name} has failed` });
  expect(why.help[0].text).toContain(`epair the ${name}`);
});
