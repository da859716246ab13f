import { decodeUtf8, encodeUtf8, type TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { taskOf } from "./named-app.ts";
import { resident } from "./resident-app.ts";

const uses = { secrets: { s: { source: "shop/key" } }, env: { KEY: { secret: "s" } }, labels: { MESOLITE_COMPOSE_SERVICE: "x" } };
const db = { ...resident("/shop/db"), ...uses };
const migrate = sleepApp("/shop/migrate", 1, { ...uses, cmd: "migrate", lifecycle: "once", dependencies: ["/shop/db"] });
const web = sleepApp("/shop/web", 1, { ...uses, dependencies: ["/shop/migrate"] });
const shop = [db, migrate, web];

function valueOf({ command }: TaskInfo): string {
  return decodeUtf8(command!.environment!.variables!.find(({ name }) => name === "KEY")!.secret!.value!.data);
}

function send(c: FakeCluster, method: string, path: string, body?: unknown): void {
  const response = c.http(method, path, body);
  expect(response.status, response.text).toBeLessThan(300);
  c.advance(60_000);
}

const body = (value: string, apps: object[] = shop) => ({
  definitions: [{ id: "/shop", apps }],
  secrets: { "shop/key": { value } },
});
const apply = (c: FakeCluster, value: string, apps?: object[]) => send(c, "POST", "/v2/releases?force=true", body(value, apps));
const plan = (c: FakeCluster, value: string): Json => c.http("POST", "/v2/releases?dryRun=true", body(value)).json;
const newest = (c: FakeCluster): Json => c.http("GET", "/v2/releases/shop").json.releases[0];
const values = (c: FakeCluster) => ["db", "web"].flatMap((name) => c.running(`/shop/${name}`).map(({ info }) => valueOf(info)));
const deployment = (c: FakeCluster) => `/v2/deployments/${c.http("GET", "/v2/deployments").json[0].id}`;

/** Returns the value that an app outside the project gets now. */
function lasting(c: FakeCluster): string {
  send(c, "POST", "/v2/apps/other/restart");
  return valueOf(c.running("/other")[0]!.info);
}

function end(c: FakeCluster, id: string, state: "TASK_FINISHED" | "TASK_FAILED"): void {
  c.update(c.running(id)[0]!.info.task_id.value, state);
  c.advance(60_000);
}

/** Releases "one" and then `value`. The migration fails with "wrong", and keeps running with "slow". */
function released(value: string, apps?: object[]): FakeCluster {
  const c = cluster(3);
  c.outcome = (task) =>
    task.command?.value !== "migrate" || valueOf(task) === "slow"
      ? ["TASK_RUNNING"]
      : ["TASK_RUNNING", valueOf(task) === "wrong" ? "TASK_FAILED" : "TASK_FINISHED"];
  apply(c, "one", apps);
  send(c, "POST", "/v2/apps", sleepApp("/other", 1, uses));
  apply(c, value, apps);
  return c;
}

it("an initial value creates a secret, and never replaces one", () => {
  const c = cluster(3);
  const initial = (value: string) => ({ ...body(value, [db]), initialSecrets: ["shop/key"] });
  send(c, "POST", "/v2/releases", initial("one"));
  expect(c.http("POST", "/v2/releases?dryRun=true", initial("two")).json).toMatchObject({ secrets: [], apps: [] });
  send(c, "POST", "/v2/releases", initial("two"));
  send(c, "POST", "/v2/apps/shop/db/restart");
  expect(values(c)).toEqual(["one"]);
  expect(c.http("POST", "/v2/releases", { ...initial("two"), initialSecrets: ["key"] }).status).toBe(422);
});

describe("the new value of a release", () => {
  it("is discarded if the release fails, also in a database that keeps its new definition", () => {
    const c = released("wrong");
    expect([values(c), lasting(c)]).toEqual([["one", "one"], "one"]);
    expect(newest(c)).toMatchObject({ outcome: "failed", discardedSecrets: ["shop/key"] });
    expect([plan(c, "wrong").secrets[0].change, plan(c, "one").secrets]).toEqual(["update", []]);
    expect(values(released("wrong", [db, migrate]))).toEqual(["one"]);
  });

  it("reaches only the new definitions until the release succeeds, also after a failover", () => {
    const c = released("slow");
    c.restart();
    c.advance(20_000);
    end(c, "/shop/web", "TASK_FAILED");
    expect([values(c), lasting(c), plan(c, "slow").apps]).toEqual([["slow", "one"], "one", []]);
    end(c, "/shop/migrate", "TASK_FINISHED");
    expect([values(c), lasting(c), plan(c, "slow").apps]).toEqual([["slow", "slow"], "slow", []]);
  });

  it.each([
    ["group", (c: FakeCluster) => send(c, "POST", "/v2/releases/shop/rollback")],
    ["deployment", (c: FakeCluster) => send(c, "DELETE", deployment(c))],
    ["app", (c: FakeCluster) => send(c, "POST", "/v2/apps/shop/web/rollback")],
  ])("is discarded by a rollback of the %s, which leaves the old instances running", (_, rollBack) => {
    const c = released("slow");
    const task = taskOf(c, "/shop/web");
    rollBack(c);
    expect([values(c), lasting(c), taskOf(c, "/shop/web")]).toEqual([["one", "one"], "one", task]);
  });

  it("is discarded by a cancellation, and the next release replaces the instances that have it", () => {
    const c = released("slow");
    send(c, "DELETE", `${deployment(c)}?force=true`);
    expect([values(c), lasting(c)]).toEqual([["slow", "one"], "one"]);
    apply(c, "one");
    expect(values(c)).toEqual(["one", "one"]);
  });

  it.each([
    ["one", "one"],
    ["two", "two"],
    ["wrong", "one"],
  ])("gives way to a forced release with the value %s", (value, result) => {
    const c = released("slow");
    apply(c, value);
    expect([values(c), lasting(c)]).toEqual([[result, result], result]);
  });

  it.each([
    ["TASK_FINISHED", "slow"],
    ["TASK_FAILED", "one"],
  ] as const)("follows the forced changes that continue the release, up to %s", (state, result) => {
    const c = released("slow");
    apply(c, "slow", [db, migrate, { ...web, cmd: "fix" }]);
    send(c, "PUT", "/v2/apps/shop/web?force=true", { instances: 2 });
    end(c, "/shop/migrate", state);
    expect(new Set([...values(c), lasting(c)])).toEqual(new Set([result]));
  });

  it("does not outlast the removal of its project", () => {
    const c = released("slow");
    send(c, "DELETE", "/v2/groups/shop?force=true");
    expect(lasting(c)).toBe("one");
  });

  it("does not last if an instance without checks crashes after a few seconds", () => {
    const c = released("one", [db]);
    c.http("POST", "/v2/releases", body("two", [db]));
    c.advance(8_000);
    expect(values(c)).toEqual(["two"]);
    c.outcome = (task) => [valueOf(task) === "two" ? "TASK_FAILED" : "TASK_RUNNING"];
    end(c, "/shop/db", "TASK_FAILED");
    send(c, "POST", "/v2/releases/shop/rollback");
    expect(values(c)).toEqual(["one"]);
  });

  it.each([
    ["set", "TASK_FINISHED", "keep"],
    ["set", "TASK_FAILED", "keep"],
    ["one", "TASK_FINISHED", "keep"],
    ["slow", "TASK_FAILED", "refresh"],
  ] as const)("never reverts a client's value %s after %s", (value, state, change) => {
    const c = released("slow");
    send(c, "PUT", "/v2/secrets/shop/key", { value });
    end(c, "/shop/migrate", state);
    expect([lasting(c), plan(c, "slow").secrets[0].change]).toEqual([value, change]);
  });

  it("is discarded if a restore has removed its deployment", () => {
    const c = released("slow");
    for (const key of c.store.keys()) if (key.startsWith("deployments/")) c.store.delete(key);
    c.restart();
    expect([lasting(c), plan(c, "slow").secrets[0].change]).toEqual(["one", "update"]);
  });

  it("replaces a record of 0.4.0", () => {
    const c = released("one");
    const { name, sealed, keyId, changedAt } = c.marathon.state.secrets.get("shop/key")!;
    c.store.set("secrets/shop/key", encodeUtf8(JSON.stringify({ name, sealed, keyId, changedAt })));
    c.restart();
    expect(plan(c, "one").apps).toEqual([]);
    apply(c, "two");
    expect(lasting(c)).toBe("two");
  });
});
