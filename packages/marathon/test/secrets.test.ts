/**
 * Secrets are set over REST and referenced by definitions. Their values are only added to tasks when the tasks are sent to the
 * master.
 */
import { parseAcls } from "@mesolite/http-api";
import { decodeUtf8, type Secret, withTaskSecrets } from "@mesolite/wire";
import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

const value = "correct horse";
const secrets = { pw: { source: "/shop/db" } };
const web = { secrets, env: { PORT0: { secret: "pw" }, A: "1" } };

function secretsGiven(c: FakeCluster): Secret[] {
  const found: Secret[] = [];
  for (const { info } of c.running()) withTaskSecrets(info, (secret) => (found.push(secret), secret));
  return found;
}

function causes(c: FakeCluster, path: string): Json[] {
  return c.http("GET", `${path}/explain`).json.causes;
}

it("are passed to tasks, and their values are not exposed anywhere else", () => {
  const c = cluster();
  expect(c.http("PUT", "/v2/secrets/shop/db", { value })).toMatchObject({ status: 201, json: { name: "shop/db", apps: [] } });
  const volumes = [{ containerPath: "pw.txt", secret: "pw" }];
  const docker = { image: "shop", pullConfig: { secret: "pw" } };
  c.http("POST", "/v2/apps", { ...sleepApp("web"), ...web, container: { type: "DOCKER", docker, volumes } });
  c.advance(20_000);
  expect(secretsGiven(c).map((secret) => decodeUtf8(secret.value!.data))).toEqual([value, value, value]);
  const [task] = c.running();
  expect(task?.info.command?.environment?.variables?.filter(({ name }) => name === "PORT0")).toHaveLength(1);
  const { state } = c.marathon;
  const told = [c.calls, c.published, c.logs, [...c.store.values()].map(decodeUtf8), [...state.secrets.values()]];
  expect(JSON.stringify([...told, c.http("GET", "/v2/secrets").json, c.http("GET", "/v2/apps").json])).not.toContain(value);
  expect(c.http("GET", "/v2/secrets").json.secrets).toMatchObject([{ name: "shop/db", apps: ["/web"], jobs: [] }]);
});

it("that are not set make apps, pods and jobs wait", () => {
  const c = cluster();
  const container = { name: "c", exec: { command: { shell: "x" } }, resources: { cpus: 0.1, mem: 32 }, environment: web.env };
  c.http("POST", "/v2/apps", { ...sleepApp("web"), ...web });
  expect(c.http("POST", "/v2/pods", { id: "/pod", secrets, containers: [container] }).status).toBe(201);
  expect(c.http("POST", "/v1/jobs", { id: "job", run: { cmd: "x", cpus: 0.1, mem: 32, ...web } }).status).toBe(201);
  expect(c.http("POST", "/v1/jobs/job/runs").status).toBe(201);
  c.advance(20_000);
  expect(c.running()).toEqual([]);
  const text = "the secret shop/db is not set: mesolite secret set shop/db";
  const planned = (): string => JSON.stringify(c.http("POST", "/v2/apps?dryRun=true", { ...sleepApp("other"), ...web }).json);
  expect(planned()).toContain(text);
  for (const path of ["/v2/apps/web", "/v2/apps/pod"]) expect(causes(c, path)).toMatchObject([{ kind: "waitsForSecrets", text }]);
  expect(JSON.stringify(c.http("GET", "/v1/jobs/job/explain").json)).toContain(text);
  c.http("PUT", "/v2/secrets/shop/db", { value });
  expect(planned()).not.toContain(text);
  c.advance(20_000);
  expect(secretsGiven(c)).toHaveLength(3);
  expect(c.http("GET", "/v2/secrets").json.secrets).toMatchObject([{ apps: ["/web", "/pod"], jobs: ["job"] }]);
});

it("survive a restart, and make tasks wait if they were encrypted with another key", () => {
  const c = cluster();
  c.http("PUT", "/v2/secrets/shop/db", { value });
  c.restart();
  c.http("POST", "/v2/apps", { ...sleepApp("web"), ...web });
  c.advance(20_000);
  expect(secretsGiven(c)).toHaveLength(1);
  const other = cluster(1, { secretKeyId: "k2" });
  other.http("PUT", "/v2/secrets/shop/db", { value }); // Still encrypted with k1.
  other.http("POST", "/v2/apps", { ...sleepApp("web"), ...web });
  other.advance(20_000);
  expect(causes(other, "/v2/apps/web")).toMatchObject([{ text: expect.stringContaining("--secret_key_file") }]);
  expect(other.http("GET", "/v2/secrets").json.secrets[0].problem).toBe("sealed with another key");
  other.restart();
  expect(other.logs).toContainEqual(expect.stringContaining("shop/db"));
});

it("that are in use can only be removed with force", () => {
  const c = cluster();
  c.http("PUT", "/v2/secrets/shop/db", { value });
  c.http("POST", "/v2/apps", { ...sleepApp("web"), ...web });
  c.advance(20_000);
  expect(c.http("DELETE", "/v2/secrets/shop/db")).toMatchObject({
    status: 409,
    json: { message: expect.stringContaining("is used by /web") },
  });
  expect(c.http("DELETE", "/v2/secrets/shop/db?force=true").status).toBe(204);
  expect(c.http("DELETE", "/v2/secrets/shop/db").status).toBe(404);
  expect(c.running()).toHaveLength(1);
  expect([...c.store.keys()].filter((key) => key.startsWith("secrets/"))).toEqual([]);
});

it.each([
  ["a name with blanks", "a b", { value }, /letters, digits/],
  ["a name with path traversal", "a/../b", { value }, /letters, digits/],
  ["a name of 10 KB", "a".repeat(10_000), { value }, /must not exceed 200 characters/],
  ["a value of 1 MB", "a", { value: "x".repeat(2 ** 20) }, /exceed 65536 bytes; this one has 1048576/],
  ["no value", "a", {}, /either value or base64/],
  ["an empty value", "a", { value: "" }, /must not be empty/],
  ["a number", "a", { value: 12_345 }, /TEXT/],
  ["invalid base64", "a", { base64: "#correct" }, /not valid Base64/],
])("with %s are rejected without revealing the value", (_, name, body, message) => {
  const { status, json } = cluster().http("PUT", `/v2/secrets/${name}`, body);
  expect(status).toBe(422);
  expect(JSON.stringify(json)).toMatch(message);
  expect(JSON.stringify(json)).not.toMatch(/12345|correct/);
});

it("may be binary", () => {
  const c = cluster();
  c.seal = { keyId: "k1", encrypt: (bytes) => bytes };
  expect(c.http("PUT", "/v2/secrets/a", { base64: "AP/+" }).status).toBe(201);
  expect(c.marathon.state.secrets.get("a")?.sealed).toBe("AP/+");
});

it("require an encryption key", () => {
  const c = cluster();
  c.seal = undefined;
  expect(c.http("PUT", "/v2/secrets/a", { value }).json.message).toContain("--secret_key_file");
});

it("follow the ACLs for apps", () => {
  const ann = [{ principals: { values: ["ann"] }, apps: { values: ["/eng/%"] } }];
  const olga = [{ principals: { values: ["olga"] }, apps: { type: "ANY" } }];
  const both = [...olga, ...ann];
  const actions = { view_apps: both, create_apps: both, update_apps: both, delete_apps: both };
  const acls = parseAcls(JSON.stringify({ permissive: false, ...actions }));
  const c = cluster(1, { acls: acls.ok && acls.value });
  c.principal = "olga";
  c.http("PUT", "/v2/secrets/shop/db", { value });
  c.principal = "ann";
  expect(c.http("PUT", "/v2/secrets/eng/db", { value }).status).toBe(201);
  expect(c.http("PUT", "/v2/secrets/eng/TOKEN", { value }).status).toBe(201);
  expect(c.http("GET", "/v2/secrets").json.secrets).toMatchObject([{ name: "eng/TOKEN" }, { name: "eng/db" }]);
  for (const method of ["PUT", "DELETE"]) expect(c.http(method, "/v2/secrets/shop/db", { value }).status).toBe(403);
  const steal = { ...sleepApp("/eng/web"), ...web };
  expect(c.http("POST", "/v2/apps", steal).status).toBe(403);
  expect(c.http("POST", "/v1/jobs", { id: "eng.job", run: { cmd: "x", cpus: 0.1, mem: 32, ...web } }).status).toBe(403);
  expect(c.http("POST", "/v2/apps", { ...steal, secrets: { pw: { source: "eng/db" } } }).status).toBe(201);
});

it("report the jobs that use them after jobs are updated, deleted and recovered", () => {
  const c = cluster();
  const job = (id: string, source: string) => ({
    id,
    run: { cmd: "true", cpus: 0.1, mem: 32, disk: 0, env: { KEY: { secret: "key" } }, secrets: { key: { source } } },
  });
  const users = (name: string): unknown => c.http("PUT", `/v2/secrets/${name}`, { value: "text" }).json.jobs;
  for (const one of [job("a", "old"), job("b", "/new"), job("c", "new")])
    expect(c.http("POST", "/v1/jobs", one).status).toBe(201);
  expect([users("old"), users("new")]).toEqual([["a"], ["b", "c"]]);
  c.http("PUT", "/v1/jobs/a", job("a", "new"));
  c.http("DELETE", "/v1/jobs/c");
  expect([users("old"), users("new")]).toEqual([[], ["a", "b"]]);
  c.restart();
  expect([users("old"), users("new")]).toEqual([[], ["a", "b"]]);
});

it("a volume passes the mode and owner of its secret to the agent, but no setuid bit", () => {
  const c = cluster(1);
  c.http("PUT", "/v2/secrets/key", { value: "x" });
  const statuses = [0o4755, 0o400].map((mode) => {
    const volumes = [{ containerPath: "/key", secret: "s", secretFile: { mode, uid: 70, gid: 71, followsUser: true } }];
    const container = { type: "DOCKER", docker: { image: "web" }, volumes };
    return c.http("POST", "/v2/apps", sleepApp("/web", 1, { container, secrets: { s: { source: "key" } } })).status;
  });
  c.advance(10_000);
  expect(statuses).toEqual([422, 201]);
  expect(c.running("/web")[0]?.info.container?.volumes?.[0]?.secret_file).toEqual({
    mode: 0o400,
    uid: 70,
    gid: 71,
    follows_user: true,
  });
});
