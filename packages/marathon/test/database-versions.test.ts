import type { Objection } from "@mesolite/api";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { deploy } from "./named-app.ts";

const [old, next] = [`sha256:${"a".repeat(64)}`, `sha256:${"b".repeat(64)}`];

function db(image: string, { id = "/shop/db", name = "rows", mode = "RW" } = {}): object {
  const volumes = [{ containerPath: "/var/lib/postgresql/data", named: { name }, mode }];
  return { id, labels: { MESOLITE_COMPOSE_SERVICE: "db" }, container: { type: "DOCKER", docker: { image }, volumes } };
}

function running(image: string): FakeCluster {
  const c = cluster(1);
  c.dispatch({ kind: "postgresInspected", digests: [old], version: "16" });
  c.dispatch({ kind: "postgresInspected", digests: [next], version: "17" });
  deploy(c, db(image));
  c.restart();
  c.advance(10_000);
  return c;
}

const objects = ({ objections = [] }: { objections?: readonly Objection[] }): boolean =>
  objections.some(({ code, consent }) => code === "databaseVersion" && consent === "dataLoss");
const objectsTo = (c: FakeCluster, app: object): boolean =>
  objects(c.http("PUT", "/v2/groups/shop?dryRun=true", { apps: [app] }).json);

test.each([
  ["postgres:16", "postgres:17-alpine", true],
  ["postgres:16.1", "docker.io/library/postgres:16.4", false],
  ["postgres:9.5", "postgres:9.6", true],
  ["postgres:16", "postgres", true],
  ["postgres:16", "pgvector/pgvector:pg16", false],
  ["postgis/postgis:16-3.4", "timescale/timescaledb:2.17-pg17", true],
  [`db@${old}`, `db@${next}`, true],
  [`postgres@${old}`, "postgres:16", false],
  ["redis:6", "redis:7", false],
])("from %s to %s, the plan objects: %s", (from, to, expected) => {
  expect(objectsTo(running(from), db(to))).toBe(expected);
});

test("the objection follows the data through a rename and a removal", () => {
  const c = running("postgres:16");
  expect(objectsTo(c, db("postgres:17", { id: "/shop/pg" }))).toBe(true);
  expect(objectsTo(c, db("postgres:17", { name: "other" }))).toBe(false);
  c.http("DELETE", "/v2/groups/shop");
  expect(objectsTo(c, db("postgres:17"))).toBe(true);
});

test.each([
  ["TASK_RUNNING", true],
  ["TASK_FAILED", false],
] as const)("after the new version has reached %s, a rollback has an objection: %s", (state, expected) => {
  const c = running("postgres:16");
  c.outcome = () => [state];
  expect(c.http("PUT", "/v2/apps/shop/db?enforce=true", db("postgres:17")).status).toBe(409);
  expect(c.http("PUT", "/v2/apps/shop/db?enforce=true&accept=dataLoss", db("postgres:17")).status).toBe(200);
  c.advance(30_000);
  const { status, json } = c.http("POST", "/v2/apps/shop/db/rollback?dryRun=true");
  expect([status, objects(json)]).toEqual([200, expected]);
});

test("the image of a writer is kept for as long as its data", () => {
  for (const isDeleted of [false, true]) {
    const c = running(`db@${old}`);
    deploy(c, db("reader", { id: "/shop/reader", mode: "RO" }));
    const kept = (): unknown => c.http("GET", "/v2/kept-images?group=/shop").json.images;
    const images = [{ appId: "/shop/db", image: `db@${old}` }];
    expect(kept()).toEqual(images);
    c.http("DELETE", `/v2/groups/shop?deleteVolumes=${isDeleted}`);
    c.restart();
    expect(kept()).toEqual(isDeleted ? [] : images);
  }
});
