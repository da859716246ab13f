// Runs one scenario on a cluster of `mesolite up`, and lists the fields of every response. It uses only the command line and HTTP, so it
// runs on every release.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

const small = { cpus: 0.1, mem: 32 };
const sleeper = { ...small, cmd: "sleep 600" };
const check = { protocol: "COMMAND", command: { value: "true" }, intervalSeconds: 2, timeoutSeconds: 1 };
const volume = { containerPath: "data", mode: "RW", persistent: { size: 8 } };
const named = { containerPath: "files", mode: "RW", named: { name: "files" } };
const service = { ...sleeper, labels: { MESOLITE_COMPOSE_SERVICE: "web" }, container: { type: "MESOS", volumes: [named] } };
const project = (id, cpus = 0.1) => ({
  definitions: [{ id, apps: [{ id: "web", ...service, cpus }] }],
  secrets: { [`${id}/key`]: { value: "x" } },
});
const container = { name: "main", resources: small, exec: { command: { shell: "sleep 600" } } };

/** Each request is `[daemon, method, path, body, name]`. The name distinguishes requests to the same path. */
const changes = [
  ["marathon", "POST", "/v2/apps", { id: "/shop/web", ...sleeper, env: { A: "1" }, labels: { a: "1" }, healthChecks: [check] }],
  ["marathon", "POST", "/v2/apps", { id: "/crash", ...small, cmd: "echo no >&2; exit 3", backoffSeconds: 300 }, "failing"],
  ["marathon", "POST", "/v2/apps", { id: "/huge", ...sleeper, cpus: 1000 }, "too large"],
  ["marathon", "POST", "/v2/apps", { id: "/picky", ...sleeper, constraints: [["hostname", "LIKE", "none"]] }, "constrained"],
  ["marathon", "POST", "/v2/apps", { id: "/db", ...sleeper, container: { type: "MESOS", volumes: [volume] } }, "resident"],
  ["marathon", "POST", "/v2/apps", { id: "/bad", cpus: -1 }, "invalid"],
  ["marathon", "PUT", "/v2/apps/huge", { instances: 2 }, "locked"],
  ["marathon", "PUT", "/v2/apps/huge?force=true", { instances: 2 }],
  ["marathon", "PUT", "/v2/groups/plan?dryRun=true", { apps: [{ id: "a", ...sleeper }] }],
  ["marathon", "POST", "/v2/groups", { id: "/first", apps: [{ id: "a", ...sleeper, dependencies: ["/huge"] }] }],
  ["marathon", "POST", "/v2/pods", { id: "/pod", containers: [container] }],
  ["marathon", "PUT", "/v2/secrets/password", { value: "x" }],
  ["marathon", "POST", "/v1/jobs", { id: "quick", run: { ...small, cmd: "true" } }],
  ["marathon", "POST", "/v1/jobs", { id: "waiting", run: { ...sleeper, cpus: 1000 } }, "too large"],
  ["marathon", "POST", "/v1/jobs/quick/schedules", { id: "yearly", cron: "0 0 29 2 *" }],
  ["marathon", "POST", "/v1/jobs/quick/runs", {}],
  ["marathon", "POST", "/v1/jobs/waiting/runs", {}],
  ["marathon", "POST", "/v1/runs", { id: "once", run: { ...sleeper, cpus: 0.2 } }],
  ["marathon", "POST", "/v2/variables/blog", { set: { TITLE: "News" } }],
  ["marathon", "POST", "/v2/releases?dryRun=true", project("blog")],
  ["marathon", "POST", "/v2/releases", project("blog")],
  ["marathon", "POST", "/v2/releases", project("wiki", 1000), "too large"],
  ["marathon", "POST", "/v2/projects/wiki/stop?force=true"],
  ["marathon", "POST", "/v2/projects::convert", { name: "pasted", text: "services: { web: { build: . } }" }],
  ["master", "PUT", "/weights", [{ role: "batch", weight: 2 }]],
];

const get = (daemon, paths) => paths.split(/\s+/).map((path) => [daemon, "GET", path]);
const calls = (daemon, types) => types.split(/\s+/).map((type) => [daemon, "POST", "/api/v1", { type }, type]);
const embeds = "embed=apps.tasks&embed=apps.counts&embed=apps.deployments&embed=apps.lastTaskFailure&embed=apps.taskStats";
const reads = [
  ...get(
    "marathon",
    `/metrics /v2/info /v2/leader /v2/plugins /v2/apps /v2/apps?${embeds} /v2/apps/shop/web /v2/apps/crash /v2/apps/db /v2/apps/none
    /v2/apps/shop/web/tasks /v2/apps/shop/web/versions /v2/apps/shop/web/explain /v2/apps/crash/explain /v2/apps/huge/explain
    /v2/apps/picky/explain /v2/apps/first/a/explain /v2/tasks /v2/groups /v2/groups/shop /v2/groups/versions /v2/deployments
    /v2/deployments?embed=waitsFor /v2/queue /v2/queue?embed=lastUnusedOffers /v2/pods /v2/pods/::status /v2/pods/pod::versions
    /v2/secrets /v1/jobs?embed=activeRuns&embed=schedules&embed=history&embed=historySummary /v1/jobs/quick/schedules
    /v1/jobs/waiting/runs /v1/jobs/waiting/explain /v1/jobs/quick/explain /v1/queue /v1/runs /v2/projects /v2/releases/blog
    /v2/variables/blog?values=true /v2/volumes /v2/volume-operations /v2/kept-images /v2/images /v2/artifacts /v2/apps::summary /v2/notices
    /v2/history /v2/services /v2/networks /v2/certificates /v2/usage/history?appId=/shop/web /v2/logs?app=/crash`,
  ),
  ...get(
    "master",
    `/state /state-summary /cluster /slaves /frameworks /tasks /roles /weights /quota /explain /flags /version /maintenance/status
    /metrics/snapshot /registrar(1)/registry`,
  ),
  ...calls("master", "GET_HEALTH GET_VERSION GET_MASTER GET_STATE GET_ROLES GET_WEIGHTS GET_QUOTA GET_FLAGS"),
  ...get("agent", "/state /flags /version /containers /monitor/statistics /metrics/snapshot"),
  ...calls("agent", "GET_HEALTH GET_AGENT GET_STATE GET_CONTAINERS"),
];

/** Every field of a JSON value as `path: type`. Elements of a list share a path, and ids in field names are replaced. */
function fieldsOf(value, path = "") {
  if (Array.isArray(value)) return [`${path}: list`, ...value.flatMap((item) => fieldsOf(item, `${path}[]`))];
  if (value === null) return [`${path}: null`];
  if (typeof value !== "object") return [`${path}: ${typeof value}`];
  const named = (name) => `${path}.${name.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "ID")}`;
  return [`${path}: object`, ...Object.entries(value).flatMap(([name, member]) => fieldsOf(member, named(name)))];
}

/**
 * Starts the cluster of a built checkout, and makes the scenario's changes.
 * @param ports for the master, the agent and Marathon
 * @returns `sample`, which reads the cluster and returns the status and fields of every response, by request; and `stop`
 */
export async function startScenario(checkout, dir, [master, agent, marathon]) {
  const ports = { master, agent, marathon };
  const program = join(checkout, "bin/mesolite");
  const flags = Object.entries(ports).map(([daemon, port]) => `--${daemon}-port=${port}`);
  const up = spawn(process.execPath, [program, "up", "--dir", dir, "--agents=1", ...flags], { stdio: "ignore" });
  const exited = once(up, "exit");
  const stop = async () => {
    up.kill("SIGTERM");
    await exited;
    spawnSync(process.execPath, [program, "down", "--dir", dir], { timeout: 120_000 });
  };
  const send = async ([daemon, method, path, body, name]) => {
    const response = await fetch(`http://127.0.0.1:${ports[daemon]}${path}`, {
      method,
      headers: { "Content-Type": "application/json", Accept: "application/json" },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    const documents = /^\/(cluster|v2\/logs)\b/.test(path) ? text.split("\n") : [text]; // One JSON object on each line.
    const fields = documents.flatMap((one) => (/^[[{]/.test(one) ? fieldsOf(JSON.parse(one)) : []));
    return [[daemon, method, path, name].join(" ").trim(), [`status ${response.status}`, ...new Set(fields)]];
  };
  try {
    const isRegistered = ([, fields]) => fields.includes(".frameworkId: string");
    for (let tries = 0; !(await send(["marathon", "GET", "/v2/info"]).then(isRegistered, () => false)); tries++) {
      if (tries === 1_000 || up.exitCode !== null) throw new Error(`The cluster of ${checkout} did not start`);
      await delay(100);
    }
    const changed = [];
    for (const request of changes) changed.push(await send(request));
    return { stop, sample: async () => Object.fromEntries([...changed, ...(await Promise.all(reads.map(send)))]) };
  } catch (error) {
    await stop();
    throw error;
  }
}
