import { ok } from "@mesolite/base";
import { platformAttributeName } from "@mesolite/resources";
import { expect, test } from "vitest";
import { contentUses } from "../src/api/content-uses.ts";
import { pinImages } from "../src/api/pin-images.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

const [id, tagged] = ["a".repeat(64), "mesolite.internal/shop/web:1"];
const pinned = `${tagged}@sha256:${id}`;
const size = { cpus: 0.1, mem: 32 };
const app = (image: string) => sleepApp("/web", 1, { container: { type: "DOCKER", docker: { image } }, env: { image: tagged } });

/** The first agent cannot load stored images. */
function clusterOf(...platforms: string[]): FakeCluster {
  const attributes = [[], ...platforms.map((value) => [{ name: platformAttributeName, type: "TEXT", text: { value } } as const])];
  const c = new FakeCluster(agents(attributes.length).map((agent, i) => ({ ...agent, attributes: attributes[i] ?? [] }))).start();
  c.dispatch({ kind: "imagesChanged", platforms: { [id]: ["linux/arm64"] } });
  return c;
}

test.each<[string, string, (image: string) => object]>([
  ["an app", "/v2/apps", app],
  ["a group", "/v2/apply", (image) => [{ id: "/g", groups: [{ id: "h", apps: [{ ...app(image), id: "web" }] }] }]],
  ["a pod", "/v2/pods", (id) => ({ id: "/web", containers: [{ name: "a", resources: size, image: { kind: "DOCKER", id } }] })],
  ["a run", "/v1/runs", (image) => ({ id: "web", run: { ...size, cmd: "x", docker: { image } } })],
  ["a run with ucr", "/v1/runs", (id) => ({ id: "web", run: { ...size, cmd: "x", ucr: { image: { id } } } })],
])("%s pins its stored image, keeps it in use, and runs on its platform", (_what, path, definitionOf) => {
  const [c, definition] = [clusterOf("linux/amd64", "linux/arm64"), definitionOf(tagged)];
  pinImages(definition, () => ok(pinned));
  expect(definition).toEqual(definitionOf(pinned));
  c.http("POST", path, definition);
  c.advance(30_000);
  expect([...c.tasks.values()].map(({ agent }) => agent.hostname)).toEqual(["host-2"]);
  expect([...contentUses(c.marathon.state)][0]).toMatchObject({ isCurrent: true, images: [{ name: "shop/web", id }] });
});

test("only the tasks whose image is being restored wait for it", () => {
  const [c, platforms] = [clusterOf("linux/arm64"), { [id]: ["linux/arm64"] }];
  c.dispatch({ kind: "imagesChanged", platforms, restoring: { [id]: true } });
  for (const one of [app(pinned), sleepApp("/other", 1)]) c.http("POST", "/v2/apps", one);
  c.http("POST", "/v1/runs", { id: "run", run: { ...size, cmd: "x", docker: { image: pinned } } });
  c.advance(30_000);
  expect(c.tasks.size).toBe(1);
  expect(c.http("GET", "/v2/apps/web/explain").json.causes).toMatchObject([{ kind: "waitsForContent" }]);
  c.dispatch({ kind: "imagesChanged", platforms });
  c.advance(10_000);
  expect(c.tasks.size).toBe(3);
});

test("a one-off run that has finished does not keep its image in use", () => {
  const c = clusterOf("linux/arm64");
  c.http("POST", "/v1/runs", { id: "web", run: { ...size, cmd: "x", docker: { image: pinned } } });
  c.advance(5_000);
  expect([...contentUses(c.marathon.state)]).not.toEqual([]);
  for (const taskId of c.tasks.keys()) c.update(taskId, "TASK_FINISHED");
  c.advance(5_000);
  expect([c.marathon.state.jobs.jobs.size, ...contentUses(c.marathon.state)]).toEqual([1]);
});

test("explain names an agent without stored images and another architecture", () => {
  const c = clusterOf("linux/amd64");
  c.http("POST", "/v2/apps", app(pinned));
  c.advance(30_000);
  const text = JSON.stringify(c.http("GET", "/v2/apps/web/explain").json);
  expect(text).toContain("has no --marathon");
  expect(text).toContain("built for linux/arm64, but the agent is linux/amd64");
});

test("marks the images that the next rollback needs", () => {
  const c = clusterOf("linux/arm64");
  for (const digit of "1234") {
    c.http("POST", "/v2/apply", [{ id: "/shop", apps: [{ ...app(`${tagged}@sha256:${digit.repeat(64)}`), id: "web" }] }]);
    c.advance(60_000);
  }
  const needed = [...contentUses(c.marathon.state)].filter(({ isCurrent, isPrevious }) => isCurrent || isPrevious);
  expect(new Set(needed.map(({ images }) => images[0]?.id?.[0]))).toEqual(new Set("34"));
});
