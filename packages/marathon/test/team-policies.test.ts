/** The policy of a team: its role, its default user, and the names that it owns. */
import { containerUserLabel, Random } from "@mesolite/base";
import { describe, expect, it } from "vitest";
import { isOutputOf } from "../src/index.ts";
import { sleepApp } from "./fake-cluster.ts";
import { machineNetwork } from "./networked-apps.ts";
import { allow, teamRules, teams, type Teams } from "./teams.ts";

const policyOf = (team: string, more: object = {}) => ({
  team,
  role: team,
  apps: [`/${team}`, `/${team}/%`],
  users: ["nobody", "2001:2001"],
  default_user: "nobody",
  container_root: true,
  ...more,
});
const policies = (ofEng: object = {}) => ({ app_policies: [policyOf("eng", ofEng), policyOf("ops")] });

const web = (more: object = {}) => sleepApp("/eng/web", 1, more);
const bridge = { networks: [{ mode: "container/bridge" }] };
const image = (parameters: Record<string, string> = {}, volumes: object[] = []) => ({
  ...bridge,
  container: {
    type: "DOCKER",
    docker: { image: "web", parameters: Object.entries(parameters).map(([key, value]) => ({ key, value })) },
    volumes,
  },
});
const mount = (hostPath: string) => image({}, [{ containerPath: "/d", hostPath, mode: "RW" }]);
const bound = (option: string) => image({}, [{ containerPath: "/d", hostPath: "/srv", mode: "RO", bindOptions: [option] }]);
const container = { name: "a", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 300" } } };
const refusal = (text: string) => ({ status: 403, json: { message: expect.stringContaining(text) } });

function settledRoles({ c }: Teams, id = "/eng/web"): string[] {
  c.advance(60_000);
  return c.marathon.state.instances
    .ofApp(id)
    .map(({ role, condition }) => `${role} ${condition}`)
    .sort();
}

/** The user on the agent and the user inside the container, of the last task that is launched. */
function launchedUsers({ c }: Teams): (string | undefined)[] {
  c.advance(30_000);
  const { command, labels } = [...c.tasks.values()].at(-1)!.info;
  return [command?.user, labels?.labels?.find(({ key }) => key === containerUserLabel)?.value];
}

describe("the role", () => {
  it("applies whatever happens to the group", () => {
    const t = teams(policies());
    t.olga("POST", "/v2/groups", { id: "/eng", enforceRole: false });
    expect(t.ann("POST", "/v2/apps", web({ role: "*", acceptedResourceRoles: ["*"] })).json.role).toBe("eng");
    expect(t.ann("POST", "/v2/pods", { id: "/eng/pod", containers: [container] }).json.role).toBe("eng");
    expect([...settledRoles(t), ...settledRoles(t, "/eng/pod")]).toEqual(["eng Running", "eng Running"]);
    t.olga("DELETE", "/v2/groups/eng");
    t.c.advance(60_000);
    expect(t.olga("POST", "/v2/apps", sleepApp("/eng", 1)).json.role).toBe("eng");
  });

  it("applies to the runs of a job that is older", () => {
    const t = teams();
    t.ann("POST", "/v1/jobs", { id: "eng.job", run: { cmd: "sleep 300", cpus: 0.1, mem: 32 } });
    t.setAcls(policies());
    expect(settledRoles(t, `/eng/job/${t.ann("POST", "/v1/jobs/eng.job/runs").json.id}`)).toEqual(["eng Running"]);
    expect(launchedUsers(t)).toEqual([undefined, undefined]);
  });

  it.each([{ role: "ops" }, { acceptedResourceRoles: ["ops"] }])("%j is invalid", (more) => {
    expect(teams(policies()).ann("POST", "/v2/apps", web(more)).status).toBe(422);
  });

  it("an older app keeps its instances, gets new ones in the role, and cannot roll back out of it", () => {
    const t = teams();
    const { version } = t.ann("POST", "/v2/apps", web()).json;
    t.c.advance(20_000);
    t.setAcls(policies());
    t.ann("POST", "/v2/apply", [web()]);
    expect(t.ann("GET", "/v2/apps/eng/web").json.app).toMatchObject({ version, role: "*" });
    t.ann("PATCH", "/v2/apps/eng/web", { instances: 2 });
    expect(settledRoles(t)).toEqual(["* Running", "eng Running"]);
    expect(launchedUsers(t)).toEqual([undefined, undefined]);
    for (const path of ["/v2/apps/eng/web", "/v2/groups/eng"]) {
      t.ann("PATCH", "/v2/apps/eng/web", { cmd: "sleep 301", instances: 1 });
      t.c.advance(60_000);
      expect(t.ann("PUT", path, { version }).status).toBe(200);
      expect(settledRoles(t)).toEqual(["eng Running"]);
      expect(launchedUsers(t)).toEqual(["nobody", undefined]);
    }
    expect(t.ann("GET", `/v2/apps/eng/web/versions/${version}`).json.role).toBe("*");
  });

  it("cancelling the first update of an older app keeps its instance", () => {
    const t = teams();
    t.ann("POST", "/v2/apps", web());
    t.c.advance(20_000);
    t.setAcls(policies());
    const { deploymentId } = t.ann("PATCH", "/v2/apps/eng/web", { cpus: 1000 }).json;
    expect(t.ann("DELETE", `/v2/deployments/${deploymentId}`).status).toBe(200);
    expect(settledRoles(t)).toEqual(["* Running"]);
    expect(t.ann("GET", "/v2/apps/eng/web").json.app.role).toBe("eng");
  });

  it("an app with volumes in another role keeps them, and only an administrator can grow it", () => {
    const t = teams();
    Object.assign(t.c.marathon.state.config, { mesosRole: "old" });
    const db = web({ container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }] } });
    t.ann("POST", "/v2/apps", db);
    t.c.advance(20_000);
    t.setAcls(policies());
    expect(t.ann("POST", "/v2/apply", [{ ...db, cmd: "sleep 301" }]).status).toBe(200);
    expect(settledRoles(t)).toEqual(["old Running"]);
    for (const more of [{ instances: 2 }, { mem: 999 }, { resourceLimits: { mem: "unlimited" } }])
      expect(t.ann("PATCH", "/v2/apps/eng/web", more)).toMatchObject(refusal("Only an administrator"));
    expect(t.olga("PATCH", "/v2/apps/eng/web", { instances: 2 }).status).toBe(200);
    expect(t.ann("POST", "/v2/apps", { ...db, id: "/eng/new", role: "old" }).json.role).toBe("eng");
    t.c.advance(60_000);
    t.olga("PUT", "/v2/groups/eng", { apps: [] });
    t.c.advance(60_000);
    expect(t.ann("POST", "/v2/apps", db)).toMatchObject(refusal("volumes are in the role old"));
    expect(t.olga("POST", "/v2/apps", db).json.role).toBe("old");
  });

  it.each([1, 2, 3])("no sequence of changes adds an instance outside the role (seed %i)", (seed) => {
    const [t, random] = [teams(), new Random(seed)];
    const { c, ann, olga } = t;
    const { version } = ann("POST", "/v2/apps", web()).json;
    c.advance(20_000);
    const [first] = c.marathon.state.instances.ofApp("/eng/web");
    t.setAcls(policies());
    const changes = [
      () => ann("PUT", "/v2/apps/eng/web?force=true", web({ role: "*", instances: random.int(4) })),
      () => ann("PATCH", "/v2/apps/eng/web?force=true", { cmd: `sleep ${300 + random.int(9)}` }),
      () => ann("POST", "/v2/apps/eng/web/restart?force=true"),
      () => ann("POST", "/v2/apps/eng/web/rollback?force=true"),
      () => ann("DELETE", `/v2/deployments/${ann("GET", "/v2/deployments").json[0]?.id}`),
      () => olga("PUT", "/v2/groups/eng?force=true", { version }),
      () => olga("PUT", "/v2/groups/eng?force=true", { scaleBy: 2 }),
      () => olga("PUT", "/v2/groups/eng?force=true", { enforceRole: false, apps: [web()] }),
      () => olga("DELETE", "/v2/groups/eng?force=true"),
    ];
    const roles = new Set<string>();
    for (let step = 0; step < 30; step++) {
      changes[random.int(changes.length)]!();
      c.advance(random.int(3) * 3_000);
      for (const { id, role } of c.marathon.state.instances.ofApp("/eng/web")) if (id !== first?.id) roles.add(role);
    }
    expect([...roles]).toEqual(["eng"]);
  });

  it("with a limit, requests must count and resource limits are capped", () => {
    const { c, ann } = teams(policies({ task_limits: { cpus: 2, mem: 512 } }));
    expect(ann("POST", "/v2/apps", web({ cpus: 0.001 }))).toMatchObject(refusal("/cpus is 0"));
    expect(ann("POST", "/v2/apps", web({ mem: 1 }))).toMatchObject(refusal("at least 32"));
    ann("POST", "/v2/apps", web({ mem: 32, resourceLimits: { cpus: 1, mem: "unlimited" } }));
    c.advance(20_000);
    expect([...c.tasks.values()][0]?.info.limits).toEqual({ cpus: { value: 1 }, mem: { value: 512 } });
    expect(ann("PATCH", "/v2/apps/eng/web", { cpus: 0.001 }).status).toBe(403);
  });
});

describe("the user", () => {
  it.each<[string, object, string, string | undefined]>([
    ["a command", {}, "nobody", undefined],
    ["an image", image(), "nobody", ""],
    ["an image as root", { ...image(), user: "root" }, "nobody", "root"],
    ["an image with its own account", image({ user: "postgres" }), "nobody", "postgres"],
    ["an image with a user of the team", image({ user: "2001:2001" }), "2001:2001", undefined],
    ["an image on the host network", { ...image(), networks: [], labels: { [containerUserLabel]: "0" } }, "nobody", undefined],
    ["an image with a listed host path", mount("/srv/eng"), "nobody", ""],
    ["an image with a host path that may be a link", mount("/srv/eng/link"), "nobody", undefined],
  ])("of %s", (_, more, ...users) => {
    const t = teams(policies({ host_paths: ["/srv/eng", "/srv/eng/%"] }));
    const { version } = t.ann("POST", "/v2/apps", web(more)).json;
    expect(launchedUsers(t)).toEqual(users);
    expect(t.ann("POST", "/v2/apply", [web(more)]).status).toBe(200);
    expect(t.ann("GET", "/v2/apps/eng/web").json.app.version).toBe(version);
  });

  it("of a pod", () => {
    const t = teams(policies());
    t.ann("POST", "/v2/pods", {
      id: "/eng/pod",
      ...bridge,
      containers: [{ ...container, image: { kind: "DOCKER", id: "web" } }],
    });
    expect(launchedUsers(t)).toEqual(["nobody", ""]);
  });

  it.each<[string, object]>([
    ["/v2/apps", web()],
    ["/v2/pods", { id: "/eng/pod", containers: [container] }],
  ])("of a definition in %s survives a restart of Marathon", (path, definition) => {
    const t = teams(policies());
    t.ann("POST", path, definition);
    expect(t.c.tasks.size).toBe(0);
    t.c.restart();
    expect(launchedUsers(t)).toEqual(["nobody", undefined]);
  });

  it("of a job, also after its schedules change", () => {
    const t = teams(policies());
    t.ann("POST", "/v1/jobs", { id: "eng.job", run: { cmd: "sleep 300", cpus: 0.1, mem: 32 } });
    expect(t.ann("POST", "/v1/jobs/eng.job/schedules", { id: "yearly", cron: "0 0 1 6 *" }).status).toBe(201);
    t.ann("POST", "/v1/jobs/eng.job/runs");
    expect(launchedUsers(t)).toEqual(["nobody", undefined]);
  });

  it.each<[string, object, object]>([
    ["root in containers is revoked", image({ user: "0" }), policies({ container_root: false })],
    ["the policy is removed", {}, {}],
  ])("does not become root when %s", (_, more, next) => {
    const t = teams(policies());
    t.ann("POST", "/v2/apps", web(more));
    t.c.advance(20_000);
    t.setAcls(next);
    expect(t.ann("PATCH", "/v2/apps/eng/web", { instances: 2, mem: 70 }).status).toBe(200);
    expect(launchedUsers(t)).toEqual(["nobody", undefined]);
    expect([...t.c.tasks.values()].flatMap(({ info }) => info.container?.docker?.parameters ?? [])).not.toContainEqual({
      key: "user",
      value: "0",
    });
  });

  it("passes afterStart and bindOptions to the agent, and the user of a command only while it is allowed", () => {
    const t = teams(policies({ read_only_host_paths: ["/srv"] }));
    const lastTask = () => [...t.c.tasks.values()].at(-1)?.info.container;
    const [user, command] = [
      { key: "exec-user", value: "root" },
      { key: "after-start", value: '{"args":["a"]}' },
    ];
    t.ann("POST", "/v2/apps", web({ ...bound("rslave"), afterStart: [{ args: ["a"], user: "root" }] }));
    t.c.advance(20_000);
    expect(lastTask()).toMatchObject({ volumes: [{ bind_options: ["rslave"] }], docker: { parameters: [user, command, {}] } });
    t.setAcls(policies({ container_root: false }));
    t.ann("PATCH", "/v2/apps/eng/web", { instances: 2 });
    t.c.advance(20_000);
    expect(lastTask()?.docker?.parameters).toMatchObject([command, {}]);
  });

  it.each<[object, object, string]>([
    [{ user: "root" }, {}, "may not run tasks as this user"],
    [{ ...image({ user: "0" }), networks: [] }, {}, "shares the machine's network"],
    [image({ u: "0" }), { container_root: false }, "mesolite team set eng --container-root"],
    [mount("/a b"), { host_paths: ["/srv"] }, "mesolite team set eng --host-path /srv --host-path '/a b'"],
    [{ ...image(), afterStart: [{ args: ["a"], user: "nobody" }] }, { container_root: false }, "eng --container-root"],
    [{ ...image(), afterStart: [{ args: ["a"], privileged: true }] }, {}, "eng --privileged"],
    [bound("z"), { read_only_host_paths: ["/srv"] }, "eng --host-path /srv"],
    [bound("rshared"), { host_paths: ["/srv"] }, "eng --privileged"],
    [image({ user: "0", pid: "host" }), {}, "--docker-parameter pid=host"],
  ])("%j is rejected in plain words", (more, policy, text) => {
    expect(teams(policies(policy)).ann("POST", "/v2/apps", web(more))).toMatchObject(refusal(text));
  });
});

describe("names", () => {
  const site = (expose: object) => sleepApp("/ops/site", 1, { expose });
  const shop = { host: "shop.test" };
  const ownCertificate = { tls: { secret: "eng/tls" } };

  it.each<[object, object, number]>([
    [shop, { expose: { host: "SHOP.test.", path: "/login" } }, 403],
    [shop, { expose: { ...shop, group: "internal" } }, 403],
    [shop, { labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: "a.test,Shop.test", HAPROXY_0_PATH: "/login" } }, 403],
    [shop, { expose: { host: "*.test" } }, 403],
    [shop, { expose: { host: "*", ...ownCertificate } }, 403],
    [{ ...shop, path: "/app" }, { expose: shop }, 403],
    [{ ...shop, path: "/app" }, { expose: { host: "*" } }, 403],
    [{ host: "*.test" }, { expose: shop }, 403],
    [{ host: "*" }, { expose: { host: "*", path: "/login" } }, 403],
    [{ host: "*" }, { expose: shop }, 201],
    [shop, { expose: { host: "*" } }, 201],
    [shop, { expose: { host: "blog.shop.test", ...ownCertificate } }, 201],
  ])("if another team has %j, %j gets status %i", (theirs, more, status) => {
    const { ann, otto } = teams(policies());
    expect(otto("POST", "/v2/apps", site(theirs)).status).toBe(201);
    expect(ann("POST", "/v2/apps", web(more)).status).toBe(status);
  });

  it.each(["before the teams existed", "by an administrator"])(
    "on a host that was shared %s, each team keeps its part",
    (how) => {
      const { c, ann, otto, setAcls } = teams(how.startsWith("by") ? policies({ shared_hosts: ["shop.test/blog"] }) : {});
      otto("POST", "/v2/apps", site(shop));
      const blog = { ...shop, path: "/blog" };
      expect(ann("POST", "/v2/apps", web({ expose: blog })).status).toBe(201);
      c.advance(20_000);
      if (how.startsWith("before")) setAcls(policies());
      const change = (...expose: object[]) => ann("PATCH", "/v2/apps/eng/web", { cmd: "sleep 301", expose });
      expect(change(blog, { ...shop, path: "/login" })).toMatchObject(refusal("--shared-host shop.test/login"));
      expect(change({ ...blog, ...ownCertificate })).toMatchObject(refusal("certificate of a host that belongs to the team ops"));
      expect(change(blog, { ...shop, path: "/blog/feed" }).status).toBe(200);
      expect(otto("PATCH", "/v2/apps/ops/site", { expose: { ...shop, tls: { secret: "ops/tls" } } }).status).toBe(200);
    },
  );

  describe("within a team", () => {
    const rules = [...teamRules, allow("previews", "/eng/pr-%")];
    function withProduction(more: object, policy: object = {}) {
      const { c, ann } = teams({ ...policies(policy), view_apps: rules, create_apps: rules, update_apps: rules });
      expect(ann("POST", "/v2/apps", sleepApp("/eng/shop/web", 1, more)).status).toBe(201);
      return (principal: string, wanted: object, id = "/eng/pr-7/web") => {
        c.principal = principal;
        return c.http("POST", "/v2/apps", sleepApp(id, 1, wanted));
      };
    }
    const vip = { portDefinitions: [{ port: 0, labels: { VIP_0: "/db:5432" } }] };
    const login = { expose: { ...shop, path: "/login" } };

    it.each<[object, object]>([
      [{ expose: shop }, login],
      [{ expose: shop }, { labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: "shop.test", HAPROXY_0_PATH: "/login" } }],
      [{ expose: { ...shop, path: "/app" } }, { expose: { host: "*.test" } }],
      [{ expose: { host: "*.test" } }, { expose: shop }],
      [vip, vip],
    ])("beside %j, only a caller who may change that app gets %j", (production, wanted) => {
      const create = withProduction(production);
      expect(create("previews", wanted)).toMatchObject(refusal("belongs to a project that you may not change"));
      expect(create("ann", wanted).status).toBe(201);
    });

    it("a host that other teams share with it does not open its own routes", () => {
      const create = withProduction({ expose: shop }, { shared_hosts: ["shop.test"] });
      expect(create("previews", login).status).toBe(403);
    });

    it("previews share a host of their own", () => {
      const create = withProduction({ expose: shop });
      for (const name of ["pr-7", "pr-8"])
        expect(create("previews", { expose: { host: "pr.shop.test", path: `/${name}` } }, `/eng/${name}/web`).status).toBe(201);
    });
  });

  it("a host is free once the deployment that removes it has finished", () => {
    const { c, ann, otto } = teams(policies());
    otto("POST", "/v2/apps", site(shop));
    c.advance(20_000);
    otto("PATCH", "/v2/apps/ops/site", { cmd: "sleep 301", expose: { host: "new.test" } });
    expect(ann("POST", "/v2/apps", web({ expose: shop })).status).toBe(403);
    c.advance(60_000);
    expect(ann("POST", "/v2/apps", web({ expose: shop })).status).toBe(201);
  });

  it("an administrator can move a host in one request", () => {
    const { c, olga } = teams(policies());
    olga("POST", "/v2/apps", site(shop));
    c.advance(20_000);
    expect(olga("POST", "/v2/apply", [site({ host: "new.test" }), web({ expose: shop })]).status).toBe(200);
  });

  it.each([
    ["/ops/db:5432", "OpsDB:80"],
    ["198.18.0.9:80", "198.18.0.9:81"],
  ])("the virtual IP %s is shared only within its team", (theirs, wanted) => {
    const { ann, otto } = teams(policies());
    const vip = (VIP_0: string) => ({ portDefinitions: [{ port: 0, labels: { VIP_0 } }] });
    otto("POST", "/v2/apps", sleepApp("/ops/a", 1, vip(theirs)));
    expect(ann("POST", "/v2/apps", web(vip(wanted)))).toMatchObject(refusal("belongs to the team ops"));
    expect(otto("POST", "/v2/apps", sleepApp("/ops/b", 1, vip(wanted))).status).toBe(201);
  });

  it("a DNS name stays with its app", () => {
    const { ann, olga } = teams(policies());
    olga("POST", "/v2/apps", sleepApp("/web.eng", 1));
    expect(ann("POST", "/v2/apps", web())).toMatchObject(refusal("DNS name web.eng"));
  });
});

it("names all that a Compose project lacks, with one command that grants it", () => {
  const service = (id: string, more: object) => sleepApp(id, 1, { ...more, labels: { MESOLITE_COMPOSE_SERVICE: id } });
  const apps = [
    service("a", mount("/srv/a")),
    service("b", mount("/srv/b")),
    service("c", image({ pid: "host", "cap-add": "SYS_ADMIN" })),
  ];
  const { message } = teams(policies({ host_paths: ["/old"] })).ann("PUT", "/v2/groups/eng/shop", { apps }).json;
  expect(message.match(/(?<=^'\/eng\/shop\/)./gm)).toEqual(["a", "b", "c", "c"]);
  expect(message.match(/mesolite team set.*/g)).toEqual([
    "mesolite team set eng --host-path /old --host-path /srv/a --host-path /srv/b --docker-parameter pid=host --docker-parameter cap-add=SYS_ADMIN",
  ]);
});

describe("a wildcard certificate from ACME", () => {
  const expose = { host: "*.eng.test", path: "/a", tls: "acme" };
  const denied = refusal("*.eng.test is not granted to the team eng");

  it.each([
    [undefined, denied],
    [["%.eng.test/a"], denied],
    [["eng.test", "%.a.eng.test"], { status: 403 }],
    [["%.eng.test"], { status: 201 }],
    [["%.test"], { status: 201 }],
  ])("needs a grant of the whole domain: %j", (hosts, response) => {
    expect(teams(policies({ hosts })).ann("POST", "/v2/apps", web({ expose }))).toMatchObject(response);
  });

  it("stays with its app after the grant is withdrawn, but reaches no other proxies", () => {
    const { ann, setAcls } = teams(policies({ hosts: ["%.eng.test"] }));
    ann("POST", "/v2/apps", web({ expose }));
    setAcls(policies());
    expect(ann("PATCH", "/v2/apps/eng/web?force=true", { instances: 2 }).status).toBe(200);
    expect(ann("PATCH", "/v2/apps/eng/web?force=true", { expose: { ...expose, group: "own" } })).toMatchObject(denied);
  });
});

describe("the privileges of a container", () => {
  const joined = { networks: [{ mode: "container", name: "/eng/default" }] };
  const raw = image({ "cap-add": "NET_RAW" });
  const lacks = (...capabilities: string[]) => [
    { capabilities, text: expect.stringContaining(`--docker-parameter cap-add=${capabilities[0]}`) },
  ];
  function plan(app: object, policy = {}) {
    const t = teams(policies(policy));
    t.c.dispatch({ kind: "networkChanged", network: machineNetwork });
    return t.ann("POST", "/v2/apps?dryRun=true", web(app));
  }

  it.each([
    ["the cluster network", { ...image(), ...joined }, {}, lacks("MKNOD", "SETFCAP")],
    ["Docker's bridge", image(), {}, lacks("NET_RAW", "MKNOD", "SETFCAP")],
    ["a grant", raw, { docker_parameters: ["cap-add=NET_RAW"] }, lacks("MKNOD", "SETFCAP")],
    ["the host network", { ...image(), networks: [] }, {}, [{ code: "setuidWithheld" }]],
    ["a team without root", image(), { container_root: false }, [{ text: expect.stringContaining("eng --container-root") }]],
    ["dropped capabilities", image({ "cap-drop": "ALL" }), {}, []],
    ["a command", {}, {}, []],
  ])("are in the plan for %s", (_, app, policy, warnings) => {
    expect(plan(app, policy).json.apps[0].warningDetails ?? []).toMatchObject(warnings);
  });

  it("include NET_RAW only on the cluster network", () => {
    const ofDocker = { ...raw, networks: [{ mode: "container", name: "lan" }] };
    const responses = [
      plan({ ...raw, ...joined }),
      plan(raw),
      plan({ ...raw, networks: [] }),
      plan(ofDocker, { networks: ["lan"] }),
    ];
    expect(responses.map(({ status }) => status)).toEqual([200, 403, 403, 403]);
  });
});

describe("a team's share", () => {
  it("leaves deployment slots to the others", () => {
    const { c, ann, otto } = teams(policies());
    Object.assign(c.marathon.state.config, { maxRunningDeployments: 20 });
    const create = (send, id: string) => send("POST", "/v2/apps", sleepApp(id, 1, { cpus: 100 })).status;
    const created = (send, group: string) =>
      Array.from({ length: 25 }, (_, i) => create(send, `${group}/a${i}`)).filter((status) => status === 201);
    expect([created(ann, "/eng").length, created(otto, "/ops").length]).toEqual([20, 2]);
    expect(ann("DELETE", "/v2/apps/eng/a0?force=true").status).toBe(200);
  });

  it("leaves launch tokens to the others", () => {
    const { c, ann, otto } = teams(policies());
    Object.assign(c.marathon.state.config, { launchTokens: 10, launchTokenRefreshIntervalMs: 600_000 });
    c.advance(31_000);
    c.outcome = ({ task_id }) => (task_id.value.startsWith("eng") ? [] : ["TASK_RUNNING"]);
    ann("POST", "/v2/apps", sleepApp("/eng/slow", 30, { cpus: 0.01, mem: 32 }));
    c.advance(20_000);
    otto("POST", "/v2/apps", sleepApp("/ops/web", 2));
    c.advance(20_000);
    expect([c.tasks.size, c.running("/ops/web").length]).toEqual([12, 2]);
  });

  it("leaves host ports to the others", () => {
    const { c, ann, otto } = teams(policies());
    const ports = {
      portDefinitions: Array.from({ length: 20 }, () => ({ port: 0 })),
      constraints: [["hostname", "IS", "host-0"]],
    };
    ann("POST", "/v2/apps", sleepApp("/eng/web", 10, ports));
    c.advance(20_000);
    expect(ann("GET", "/v2/apps/eng/web/explain").text).toContain("kept for other teams");
    otto("POST", "/v2/apps", sleepApp("/ops/web", 1, ports));
    c.advance(20_000);
    expect([c.running("/eng/web").length, c.running("/ops/web").length]).toEqual([5, 1]);
  });

  it("leaves service ports to the others", () => {
    const { c, ann, otto } = teams(policies());
    Object.assign(c.marathon.state.config, { localPortMin: 10_000, localPortMax: 10_100 });
    const withPorts = (id: string, count: number) =>
      sleepApp(id, 0, { portDefinitions: Array.from({ length: count }, () => ({ port: 0 })) });
    expect(ann("POST", "/v2/apps", withPorts("/eng/a", 90)).status).toBe(201);
    expect(JSON.stringify(ann("POST", "/v2/apps", withPorts("/eng/b", 1)).json)).toContain("kept for other teams");
    expect(otto("POST", "/v2/apps", withPorts("/ops/a", 10)).status).toBe(201);
  });

  it.each([
    ["the host port of any task", { expose: [{ listen: "31500" }] }, "may be the host port of any team's task"],
    ["another team's listen port", { requirePorts: true, portDefinitions: [{ port: 5432 }] }, "claimed by another team"],
    [
      "the link probe's port",
      { portDefinitions: [{ port: 0, protocol: "udp" }], expose: [{ listen: "8445/udp" }] },
      "8445 is reserved",
    ],
  ])("excludes %s, also in a dry run", (_, more, message) => {
    const { c, ann, otto } = teams(policies());
    const machines = [{ name: "m1", ip: "10.0.0.1", subnet: machineNetwork.subnet, port: 8444 }];
    Object.assign(c.marathon.state.config, { network: { ...machineNetwork, machines } });
    const ports = { portDefinitions: [{ port: 0 }] };
    expect(otto("POST", "/v2/apps", sleepApp("/ops/db", 1, { ...ports, expose: [{ listen: "5432" }] })).status).toBe(201);
    expect(JSON.stringify(ann("POST", "/v2/apps?dryRun=true", web({ ...ports, ...more })).json)).toContain(message);
  });
});

describe("a team's runs", () => {
  const job = (id: string, run: object = {}, more: object = {}) => ({ id, ...more, run: { cmd: "work", cpus: 1, ...run } });

  it("are refused at once if they exceed its limit", () => {
    const { ann } = teams(policies({ task_limits: { cpus: 2 } }));
    expect(ann("POST", "/v1/runs", job("eng.a", {}, { parallelism: 3, gang: true })).text).toContain("the team's limit is");
    expect(ann("POST", "/v1/runs", job("eng.a", {}, { parallelism: 3, array: {} })).status).toBe(201);
  });

  it("leave three quarters of it to the tasks of their frameworks", () => {
    const { c, ann } = teams(policies({ task_limits: { cpus: 8 } }));
    for (let i = 0; i < 8; i++) ann("POST", "/v1/runs", job(`eng.spark${i}`, { framework: true }));
    c.advance(30_000);
    expect(c.running().map(({ info }) => info.run.registers_framework)).toEqual([true, true]);
    expect(ann("GET", "/v1/jobs/eng.spark2/explain").json.causes).toMatchObject([{ kind: "waitsForDrivers", drivers: 2 }]);
    c.update(c.running()[0].info.task_id.value, "TASK_FINISHED");
    c.advance(10_000);
    expect(c.running().map(({ info }) => info.name.split(".")[1])).toEqual(["spark1", "spark2"]);
  });

  it("cannot be frameworks in a subgroup that has its own deployer", () => {
    const rules = [...teamRules, allow("sam", "/eng/reports", "/eng/reports/%")];
    const { ann } = teams({ ...policies(), create_apps: rules, update_apps: rules });
    expect(ann("POST", "/v1/runs", job("eng.reports.a", { framework: true }))).toMatchObject(refusal("top-level group"));
  });

  it("can store only their own outputs, and only while they run", () => {
    const { c, ann } = teams(policies());
    ann("POST", "/v1/runs", job("eng.a", { outputs: ["out"] }));
    c.advance(10_000);
    const [{ state }, { task_id, run }] = [c.marathon, c.running()[0].info];
    const own = run.outputs_uri.replace("artifact://", "");
    const mayWrite = (path: string, frameworkId = state.frameworkId) =>
      isOutputOf(state, { frameworkId, executorId: task_id.value, roles: [] }, path);
    expect([mayWrite(own), mayWrite("/eng/app.tar"), mayWrite(own, "other")]).toEqual([true, false, false]);
    c.update(task_id.value, "TASK_FINISHED");
    expect(mayWrite(own)).toBe(false);
  });
});
