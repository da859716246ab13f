/** `app_policies` of the ACL file limit what the definitions of a group may use. */
import { noNewPrivilegesLabel } from "@mesolite/base";
import { describe, expect, it } from "vitest";
import { sleepApp } from "./fake-cluster.ts";
import { allow, teamRules, teams } from "./teams.ts";

const eng = {
  apps: ["/eng/%"],
  users: ["eng", "1001:1001"],
  host_paths: ["/srv/eng", "/data/eng/%"],
  read_only_host_paths: ["/etc/ssl"],
  local_fetches: ["/opt/eng/%"],
  external_volumes: ["eng-%"],
  docker_parameters: ["ulimit", "cap-add=NET_BIND_SERVICE"],
};
const policies = { app_policies: [{ apps: ["/eng/monitor"], unrestricted: true }, eng] };

const app = (more: object = {}) => sleepApp("/eng/web", 1, { user: "eng", ...more });
const docker = (more: object) => ({ container: { docker: { image: "web", ...more } } });
const volumes = (...list: object[]) => ({ container: { docker: { image: "web" }, volumes: list } });
const host = (hostPath: string, mode = "RW") => volumes({ containerPath: "/d", hostPath, mode });
const external = (name: string, options: object = {}) => ({
  container: {
    type: "MESOS",
    volumes: [
      { containerPath: "d", mode: "RW", external: { name, provider: "dvdi", options: { "dvdi/driver": "local", ...options } } },
    ],
  },
});
const linux = (linuxInfo: object) => ({ container: { docker: { image: "web" }, linuxInfo } });
const container = { name: "a", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 300" } } };
const pod = (more: object = {}, ofContainer: object = {}) => ({
  id: "/eng/pod",
  user: "eng",
  containers: [{ ...container, ...ofContainer }],
  ...more,
});
const job = (run: object = {}) => ({ id: "eng.job", run: { cmd: "true", cpus: 0.1, mem: 32, user: "eng", ...run } });

const refusal = (field: string, rule: string) => ({
  status: 403,
  json: { message: expect.stringMatching(`${field.replace(/[()]/g, "\\$&")} .*"${rule}" of policy 2 `) },
});

describe("apps", () => {
  it.each<[object, string, string]>([
    [{ user: "root" }, "/user", "users"],
    [{ user: undefined }, "/user", "users"],
    [{ user: "" }, "/user", "users"],
    [{ user: "0" }, "/user", "users"],
    [{ user: "1001:0" }, "/user", "users"],
    [host("/"), "/container/volumes(0)/hostPath", "host_paths"],
    [host("/srv/eng/link"), "/container/volumes(0)/hostPath", "host_paths"],
    [host("/data/engine"), "/container/volumes(0)/hostPath", "host_paths"],
    [host("/data/eng/../ops"), "/container/volumes(0)/hostPath", "host_paths"],
    [host("link-in-sandbox"), "/container/volumes(0)/hostPath", "host_paths"],
    [host("/etc/ssl"), "/container/volumes(0)/hostPath", "host_paths"],
    [host("/etc", "RO"), "/container/volumes(0)/hostPath", "read_only_host_paths"],
    [external("ops-db"), "/container/volumes(0)/external/name", "external_volumes"],
    [external("eng-a,name=ops-db"), "/container/volumes(0)/external/name", "external_volumes"],
    [external("eng-a", { "dvdi/device": "/etc" }), "/container/volumes(0)/external/options", "privileged"],
    [docker({ privileged: true }), "/container/docker/privileged", "privileged"],
    [docker({ parameters: [{ key: "v", value: "/:/host" }] }), "/container/docker/parameters(0)", "docker_parameters"],
    [docker({ parameters: [{ key: "cap-add", value: "ALL" }] }), "/container/docker/parameters(0)", "docker_parameters"],
    [linux({ seccomp: { unconfined: true } }), "/container/linuxInfo/seccomp", "privileged"],
    [linux({ ipcInfo: { mode: "SHARE_PARENT" } }), "/container/linuxInfo/ipcInfo/mode", "privileged"],
    [{ executor: "/bin/mine" }, "/executor", "custom_executors"],
    [{ ...docker({}), networks: [{ mode: "container", name: "ops" }] }, "/networks(0)", "networks"],
    [{ uris: ["/etc/shadow"] }, "/fetch(0)/uri", "local_fetches"],
    [{ fetch: [{ uri: " FILE:///etc/shadow" }] }, "/fetch(0)/uri", "local_fetches"],
    [{ fetch: [{ uri: "file:/etc/shadow" }] }, "/fetch(0)/uri", "local_fetches"],
    [{ fetch: [{ uri: "file:///opt/eng/../ops/a" }] }, "/fetch(0)/uri", "local_fetches"],
    [{ fetch: [{ uri: "/etc/http://a" }] }, "/fetch(0)/uri", "local_fetches"],
    [{ fetch: [{ uri: "relative" }] }, "/fetch(0)/uri", "local_fetches"],
  ])("%j is rejected", (more, field, rule) => {
    expect(teams(policies).ann("POST", "/v2/apps", app(more))).toMatchObject(refusal(field, rule));
  });

  it.each<object>([
    { user: "1001:1001", executor: "//cmd" },
    host("/srv/eng/"),
    host("/data/eng/a/b"),
    host("/srv/eng", "RO"),
    host("/etc/ssl", "RO"),
    volumes(
      { containerPath: "data", mode: "RW", persistent: { size: 1 } },
      { containerPath: "/d", hostPath: "data", mode: "RW" },
    ),
    external("eng-db", { "dvdi/iops": "100" }),
    docker({
      network: "BRIDGE",
      parameters: [
        { key: "ulimit", value: "nofile=9" },
        { key: "cap-add", value: "NET_BIND_SERVICE" },
      ],
    }),
    linux({ ipcInfo: { mode: "PRIVATE" } }),
    { uris: ["https://host/a", "hdfs://host/a", "/opt/eng/a", "file://localhost/opt/eng/b"] },
  ])("%j is accepted", (more) => {
    expect(teams(policies).ann("POST", "/v2/apps", app(more)).status).toBe(201);
  });

  it("the error names the field, the value and the rule", () => {
    expect(teams(policies).ann("POST", "/v2/apps", app({ user: "root" })).json.message).toBe(
      `'/eng/web' is not allowed: /user is "root", but "users" of policy 2 in app_policies allows only: eng, 1001:1001`,
    );
  });
});

it.each<[object, string, string]>([
  [pod({ user: undefined }), "/containers(0)/user", "users"],
  [pod({ user: "root" }), "/user", "users"],
  [pod({}, { user: "" }), "/containers(0)/user", "users"],
  [pod({}, { user: "root" }), "/containers(0)/user", "users"],
  [
    pod({ volumes: [{ name: "v", host: "/etc/ssl" }] }, { volumeMounts: [{ name: "v", mountPath: "v" }] }),
    "/volumes(0)/host",
    "host_paths",
  ],
  [pod({}, { artifacts: [{ uri: "/etc/shadow" }] }), "/containers(0)/artifacts(0)/uri", "local_fetches"],
  [pod({}, { linuxInfo: { seccomp: { unconfined: true } } }), "/containers(0)/linuxInfo/seccomp", "privileged"],
  [pod({ linuxInfo: { ipcInfo: { mode: "SHARE_PARENT" } } }), "/linuxInfo/ipcInfo/mode", "privileged"],
])("the pod %j is rejected", (definition, field, rule) => {
  expect(teams(policies).ann("POST", "/v2/pods", definition)).toMatchObject(refusal(field, rule));
});

it.each<[object, string, string]>([
  [{ user: undefined }, "/run/user", "users"],
  [{ volumes: [{ containerPath: "d", hostPath: "/etc", mode: "RW" }] }, "/run/volumes(0)/hostPath", "host_paths"],
  [{ docker: { image: "a", privileged: true } }, "/run/docker/privileged", "privileged"],
  [{ docker: { image: "a", parameters: [{ key: "pid", value: "host" }] } }, "/run/docker/parameters(0)", "docker_parameters"],
  [{ artifacts: [{ uri: "file:///etc/shadow" }] }, "/run/artifacts(0)/uri", "local_fetches"],
])("a job with %j is rejected", (run, field, rule) => {
  expect(teams(policies).ann("POST", "/v1/jobs", job(run))).toMatchObject(refusal(field, rule));
});

it("every route is checked, also for an administrator and in a dry run", () => {
  const { c, olga } = teams(policies);
  const readOnly = pod(
    { volumes: [{ name: "v", host: "/etc/ssl" }] },
    { image: { kind: "DOCKER", id: "web" }, volumeMounts: [{ name: "v", mountPath: "v", readOnly: true }] },
  );
  const created = [olga("POST", "/v2/apps", app()), olga("POST", "/v2/pods", readOnly), olga("POST", "/v1/jobs", job())];
  expect(created.map(({ status }) => status)).toEqual([201, 201, 201]);
  c.advance(20_000);
  const root = { user: "root" };
  const requests: [string, string, unknown][] = [
    ["PUT", "/v2/apps/eng/web", app(root)],
    ["PATCH", "/v2/apps/eng/web", root],
    ["PUT", "/v2/apps", [app(root)]],
    ["PATCH", "/v2/apps", [app(root)]],
    ["POST", "/v2/groups", { id: "/eng/new", apps: [{ ...app(root), id: "web" }] }],
    ["PUT", "/v2/groups/eng", { apps: [app(root)] }],
    ["POST", "/v2/apply", [app(root)]],
    ["POST", "/v2/apply", [pod(root)]],
    ["PUT", "/v2/pods/eng/pod", pod(root)],
    ["PUT", "/v1/jobs/eng.job", job(root)],
    ["POST", "/v0/scheduled-jobs", { ...job(root), id: "eng.new" }],
    ["PUT", "/v0/scheduled-jobs/eng.job", job(root)],
  ];
  for (const [method, path, body] of requests)
    for (const query of ["", "?dryRun=true"])
      expect(olga(method, path + query, body), path).toMatchObject(refusal("/user", "users"));
});

it("the first matching policy decides, and ids without a policy are unrestricted", () => {
  const { olga } = teams(policies);
  for (const id of ["/eng/monitor", "/ops/db"]) expect(olga("POST", "/v2/apps", sleepApp(id, 1, host("/"))).status).toBe(201);
});

it("a definition that predates the policy can be scaled, restarted and fixed, but not changed or restored", () => {
  const { c, ann, setAcls } = teams();
  const { version } = ann("POST", "/v2/apps", app({ user: "root" })).json;
  c.advance(20_000);
  setAcls(policies);
  expect(ann("PATCH", "/v2/apps/eng/web", { cmd: "other" })).toMatchObject(refusal("/user", "users"));
  expect(ann("PATCH", "/v2/apps/eng/web", { instances: 2 }).status).toBe(200);
  expect(ann("POST", "/v2/apps/eng/web/restart?force=true").status).toBe(200);
  c.advance(60_000);
  const { deploymentId } = ann("PATCH", "/v2/apps/eng/web", { user: "eng" }).json;
  expect(ann("DELETE", `/v2/deployments/${deploymentId}`)).toMatchObject(refusal("/user", "users"));
  c.advance(60_000);
  expect(ann("POST", "/v2/apps/eng/web/rollback")).toMatchObject(refusal("/user", "users"));
  for (const path of ["/v2/apps/eng/web", "/v2/groups/eng"])
    expect(ann("PUT", path, { version })).toMatchObject(refusal("/user", "users"));
});

it("tasks with an image are launched with no-new-privileges unless their policy allows privileged containers", () => {
  const { c, olga } = teams(policies);
  olga("PUT", "/v2/apps", [
    app({ ...docker({}), labels: { [noNewPrivilegesLabel]: "false" } }),
    sleepApp("/eng/monitor", 1, docker({})),
  ]);
  olga("POST", "/v2/pods", pod({}, { image: { kind: "DOCKER", id: "web" } }));
  olga("POST", "/v1/jobs", job({ docker: { image: "web" } }));
  olga("POST", "/v1/jobs/eng.job/runs");
  c.advance(20_000);
  const unlabelled = [...c.tasks.values()].filter(
    ({ info }) => !info.labels?.labels?.some(({ key, value }) => key === noNewPrivilegesLabel && value === "true"),
  );
  expect([c.tasks.size, unlabelled.map(({ info }) => info.name)]).toEqual([4, ["monitor.eng"]]);
});

it("/v2/info lists the groups without a policy that the caller may view", () => {
  const groups = (members: object, who: "olga" | "ann" = "olga") =>
    teams(members)[who]("GET", "/v2/info").json.groupsWithoutPolicy;
  expect(groups({})).toEqual(["/eng/%", "/ops/%"]);
  expect(groups({}, "ann")).toEqual(["/eng/%"]);
  expect(groups(policies)).toEqual(["/ops/%"]);
  expect(groups({ ...policies, create_apps: [...teamRules, allow("bob", "/eng/a/%")], update_apps: [] })).toEqual(["/ops/%"]);
  expect(groups({ app_policies: [{ apps: ["/%"], users: ["nobody"] }] })).toBeUndefined();
});
