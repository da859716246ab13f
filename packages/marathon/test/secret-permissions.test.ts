/** Olga gives apps, pods and jobs below /eng the secret ops/db, for which Ann has no permission. */
import { expect, it } from "vitest";
import { sleepApp } from "./fake-cluster.ts";
import { teams, type Teams } from "./teams.ts";

const secrets = { s: { source: "ops/db" } };
const env = { P: { secret: "s" } };
const web = sleepApp("/eng/web", 1, { secrets, env });
const container = { name: "a", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 300" } } };
const pod = { id: "/eng/pod", secrets, environment: env, containers: [container] };
const job = { id: "eng.job", run: { cmd: "true", cpus: 0.1, mem: 32, secrets, env } };
const refused = { status: 403, json: { message: expect.stringContaining("not authorized for update_apps of '/ops/db'") } };

function withSecret(): Teams {
  const t = teams();
  t.olga("PUT", "/v2/secrets/ops/db", { value: "only for ops" });
  const created = [t.olga("POST", "/v2/apps", web), t.olga("POST", "/v2/pods", pod), t.olga("POST", "/v1/jobs", job)];
  expect(created.map(({ status }) => status)).toEqual([201, 201, 201]);
  t.c.advance(20_000);
  return t;
}

it.each<[string, object]>([
  ["cmd", { cmd: "echo $P" }],
  ["image", { container: { docker: { image: "mine" } } }],
  ["env", { env: { ...env, BASH_ENV: "mine" } }],
  ["fetch", { fetch: [{ uri: "http://host/sleep" }] }],
  ["healthChecks", { healthChecks: [{ protocol: "COMMAND", command: { value: "echo $P" } }] }],
  ["beforeKill", { beforeKill: { cmd: "echo $P" } }],
  ["labels", { labels: { MESOLITE_BEFORE_KILL: '{"command":"echo $P","timeoutSeconds":1}' } }],
  ["user", { user: "ann" }],
  ["executor", { executor: "/bin/mine" }],
  ["constraints", { constraints: [["hostname", "IS", "mine"]] }],
])("changing %s of an app needs the permission for its secret, on every route", (_field, change) => {
  const { ann, olga } = withSecret();
  const changed = { ...web, ...change };
  expect(ann("PATCH", "/v2/apps/eng/web", change)).toMatchObject(refused);
  expect(ann("PUT", "/v2/apps/eng/web?dryRun=true", changed)).toMatchObject(refused);
  expect(ann("PUT", "/v2/apps", [changed])).toMatchObject(refused);
  expect(ann("PUT", "/v2/groups/eng", { apps: [changed] })).toMatchObject(refused);
  expect(ann("POST", "/v2/apply", [changed])).toMatchObject(refused);
  expect(olga("PUT", "/v2/apps/eng/web", changed).status).toBe(200);
});

it("changing what a pod or job runs needs the permission for its secret", () => {
  const { ann } = withSecret();
  const sidecar = { ...container, name: "b" };
  expect(ann("PUT", "/v2/pods/eng/pod", { ...pod, containers: [container, sidecar] })).toMatchObject(refused);
  for (const path of ["/v1/jobs/eng.job", "/v0/scheduled-jobs/eng.job"])
    expect(ann("PUT", path, { ...job, run: { ...job.run, cmd: "echo $P" } })).toMatchObject(refused);
});

it("scaling, resizing, restarting, scheduling and removing the secret do not need it", () => {
  const { ann } = withSecret();
  const larger = [{ ...container, resources: { cpus: 0.2, mem: 64 } }];
  const requests: [string, string, unknown?][] = [
    ["PUT", "/v2/apps/eng/web?force=true", { instances: 2 }],
    ["POST", "/v2/apply?force=true", [{ ...web, instances: 3 }]],
    ["PUT", "/v2/groups/eng?force=true", { scaleBy: 2 }],
    ["PATCH", "/v2/apps/eng/web?force=true", { mem: 64, upgradeStrategy: { minimumHealthCapacity: 0.5 } }],
    ["POST", "/v2/apps/eng/web/restart?force=true"],
    ["PUT", "/v2/pods/eng/pod?force=true", { ...pod, containers: larger, scaling: { kind: "fixed", instances: 3 } }],
    ["PUT", "/v1/jobs/eng.job", { ...job, description: "nightly", run: { ...job.run, mem: 64 } }],
    ["POST", "/v1/jobs/eng.job/schedules", { id: "nightly", cron: "0 1 * * *" }],
    ["POST", "/v1/jobs/eng.job/runs"],
    ["PUT", "/v2/apps/eng/web?force=true&partialUpdate=false", sleepApp("/eng/web", 1, { cmd: "other" })],
  ];
  for (const [method, path, body] of requests) expect(ann(method, path, body).status, path).toBeLessThan(300);
});

it("a rollback to another command needs it", () => {
  const { c, ann, olga } = withSecret();
  const { version } = olga("GET", "/v2/apps/eng/web").json.app;
  const { deploymentId } = olga("PATCH", "/v2/apps/eng/web", { cmd: "sleep 301" }).json;
  expect(ann("DELETE", `/v2/deployments/${deploymentId}`)).toMatchObject(refused);
  c.advance(30_000);
  expect(ann("POST", "/v2/apps/eng/web/rollback")).toMatchObject(refused);
  expect(ann("PUT", "/v2/apps/eng/web", { version })).toMatchObject(refused);
  expect(ann("PUT", "/v2/groups/eng", { version })).toMatchObject(refused);
});
