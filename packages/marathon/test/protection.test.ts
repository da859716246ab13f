/** A protected project. Olga is an administrator, and Ann, Bob and the token ci are deployers of /eng. */
import { operations, pathPatternOf, serverOperations, type WriteOperationId } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { forbiddenServerWrite } from "../src/api/stored-content.ts";
import { restoredStore } from "../src/index.ts";
import { sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";
import { allow, teamRules, teams } from "./teams.ts";

const ci = "token/ci";
const rules = [...teamRules, ...["bob", ci, "token/nightly.eng"].map((name) => allow(name, "/eng/%"))];
const labels = { MESOLITE_COMPOSE_SERVICE: "x" };
const main = { commit: "a", branch: "main", hasChanges: false };
const mounts = (name: string, mode = "RW") => [{ containerPath: "media", mode, named: { name, size: 50 } }];
const job = (id: string, run = {}) => ({ id, run: { cmd: "sleep 300", cpus: 0.1, mem: 32, ...run } });
const pod = (id: string, shell = "sleep 300") => ({
  id,
  containers: [{ name: "a", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell } } }],
});
const schedule = { id: "yearly", cron: "0 0 1 6 *" };

function release(name: string, cmd: string, origin: object = { revision: main }, web: object = {}) {
  const id = `/eng/${name}`;
  const service = sleepApp(`${id}/web`, 1, {
    cmd,
    labels,
    secrets: { s: { source: "eng/shared-key" } },
    env: { KEY: { secret: "s" } },
    fetch: [{ uri: "artifact:///eng/theme.tar" }],
    expose: { host: `${name}.test` },
    container: { type: "MESOS", volumes: mounts("media") },
    ...web,
  });
  return {
    definitions: [{ id, apps: [resident(`${id}/db`, 1, { labels }), service] }],
    projects: { [id]: { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services: {}, ...origin } },
  };
}

function setUp(protection: object = { branch: "main", releasers: ["ci"] }) {
  const actions = { view_apps: rules, create_apps: rules, update_apps: rules, delete_apps: rules };
  const { c } = teams(actions);
  const as = (principal: string, method: string, path: string, body?: unknown) => {
    c.principal = principal;
    return c.http(method, path, body);
  };
  const done = (...request: Parameters<typeof as>) => {
    const response = as(...request);
    expect(response.status, response.text).toBeLessThan(300);
    c.advance(20_000);
    return response.json;
  };
  for (const value of ["old", "new"]) done("ann", "PUT", "/v2/secrets/eng/shared-key", { value });
  for (const cmd of ["sleep 1000", "sleep 2000"]) done("ann", "POST", "/v2/releases", release("shop", cmd));
  const protect = () => done("ann", "PUT", "/v2/projects/eng/shop/protection", protection);
  return { c, as, done, protect };
}

function protectedShop(protection?: object) {
  const shop = setUp(protection);
  shop.protect();
  return shop;
}

const refusal = (text: string) => ({ status: 403, json: { message: expect.stringContaining(text) } });

describe("every route that writes", () => {
  /** Also has a pod, a job with a run, a release that is stuck, and an import that waits for its content. */
  function crowdedShop() {
    const shop = setUp();
    const { c, done } = shop;
    const { state } = c.marathon;
    for (const shell of ["sleep 1", "sleep 2"]) done("ann", "PUT", "/v2/pods/eng/shop/pod", pod("/eng/shop/pod", shell));
    done("ann", "POST", "/v0/scheduled-jobs", { ...job("eng.shop.report"), schedules: [schedule] });
    const run = done("ann", "POST", "/v1/jobs/eng.shop.report/runs").id;
    const instance = (name: string) => state.instances.ofApp(`/eng/shop/${name}`)[0]!;
    const volume = (name: string) => done("ann", "GET", "/v2/volumes").volumes.find((one) => one.containerPath === name).id;
    const lazy = {
      run: () => run,
      task: () => instance("db").task!.id,
      instance: () => instance("pod").id,
      volume: () => volume("media"),
      retained: () => (done("ann", "DELETE", "/v2/apps/eng/shop/db"), volume("data")),
      deployment: () => done("ann", "PATCH", "/v2/apps/eng/shop/web", { cpus: 100 }).deploymentId,
      operation: () => done("ann", "POST", "/v2/volume-operations", { kind: "import", target: "/eng/shop/db" }).operations[0].id,
    };
    const fill = (text: string): string => text.replace(/<(\w+)>/g, (_, name: keyof typeof lazy) => lazy[name]());
    return { ...shop, fill };
  }

  type Request = readonly [path: string, body?: unknown];
  const [web, added] = [{ id: "/eng/shop/web", cmd: "evil" }, sleepApp("/eng/shop/more", 1)];
  const parent = { id: "/eng", apps: [] };

  /** A colleague's forbidden and allowed requests. `"cluster"` marks a route that cannot name a part of a project. */
  const requests: Record<WriteOperationId, { refused?: Request[]; open?: Request[] } | "cluster"> = {
    createApp: {
      refused: [
        ["/v2/apps", added],
        ["/v2/apps", sleepApp("/eng/shop/sub/more", 1)],
        ["/v2/apps", sleepApp("/eng/login", 1, { expose: { host: "shop.test", path: "/login" } })],
      ],
      open: [
        ["/v2/apps", sleepApp("/eng/shop-2/web", 1)],
        ["/v2/apps", sleepApp("/eng/reader", 1, { container: { type: "MESOS", volumes: mounts("/eng/shop/media", "RO") } })],
      ],
    },
    putApps: { refused: [["/v2/apps", [web]]] },
    patchApps: { refused: [["/v2/apps", [web]]] },
    putApp: { refused: [["/v2/apps/eng/shop/web", web]] },
    patchApp: { refused: [["/v2/apps/eng/shop/web", { instances: 0 }]] },
    deleteApp: { refused: [["/v2/apps/eng/shop/web"]] },
    restartApp: {
      open: [["/v2/apps/eng/shop/web/restart"]],
      refused: [["/v2/apps/eng/shop/web/restart?force=true&x=<deployment>"]],
    },
    rollBackApp: { open: [["/v2/apps/eng/shop/web/rollback"]] },
    killAppTasks: {
      open: [["/v2/apps/eng/shop/db/tasks"]],
      refused: [["/v2/apps/eng/shop/db/tasks?wipe=true"], ["/v2/apps/eng/shop/db/tasks?scale=true"]],
    },
    killAppTask: { open: [["/v2/apps/eng/shop/db/tasks/<task>"]], refused: [["/v2/apps/eng/shop/db/tasks/<task>?wipe=true"]] },
    killTasks: {
      open: [["/v2/tasks/delete", { ids: ["<task>"] }]],
      refused: ["wipe", "scale"].map((name) => [`/v2/tasks/delete?${name}=true`, { ids: ["<task>"] }]),
    },
    createPod: { refused: [["/v2/pods", pod("/eng/shop/more")]] },
    putPod: { refused: [["/v2/pods/eng/shop/pod", pod("/eng/shop/pod", "evil")]] },
    deletePod: { refused: [["/v2/pods/eng/shop/pod"]] },
    restartPod: { open: [["/v2/pods/eng/shop/pod/restart"]] },
    rollBackPod: { open: [["/v2/pods/eng/shop/pod/rollback"]] },
    killPodInstances: {
      open: [["/v2/pods/eng/shop/pod::instances", ["<instance>"]]],
      refused: [["/v2/pods/eng/shop/pod::instances?wipe=true", ["<instance>"]]],
    },
    killPodInstance: { refused: [["/v2/pods/eng/shop/pod::instances/<instance>?wipe=true"]] },
    createGroup: { refused: [["/v2/groups", { id: "/eng/shop/sub", apps: [sleepApp("a", 1)] }]] },
    createSubgroup: { refused: [["/v2/groups/eng/shop/sub", { apps: [sleepApp("a", 1)] }]] },
    putRootGroup: { refused: [["/v2/groups", { ...parent, groups: [] }]] },
    putGroup: {
      refused: [
        ["/v2/groups/eng", { scaleBy: 0 }],
        ["/v2/groups/eng/shop", { apps: [] }],
      ],
    },
    patchGroup: { open: [["/v2/groups/eng", { enforceRole: false }]] },
    deleteRootGroup: { refused: [["/v2/groups?force=true"]] },
    deleteGroup: { refused: [["/v2/groups/eng"], ["/v2/groups/eng/shop?deleteVolumes=true"]] },
    apply: { refused: [["/v2/apply", [added]]] },
    createRelease: {
      refused: [
        ["/v2/releases", release("shop", "evil")],
        ["/v2/releases", release("shop", "sleep 2000")],
        ["/v2/releases", { definitions: [], secrets: { "eng/shop/key": { value: "evil" } } }],
        ["/v2/releases", { ...release("staging", "a"), secrets: { "eng/shared-key": { value: "evil" } } }],
        ["/v2/releases", release("staging", "a", {}, { container: { type: "MESOS", volumes: mounts("/eng/shop/media") } })],
      ],
      open: [
        ["/v2/releases", { ...release("staging", "a", {}), secrets: { "eng/shared-key": { value: "new" } } }],
        [
          "/v2/releases",
          { ...release("shop/inner", "a", {}, { expose: undefined }), secrets: { "eng/shop/inner/a": { value: "a" } } },
        ],
      ],
    },
    rollBackRelease: { open: [["/v2/releases/eng/shop/rollback"]] },
    stopProject: { refused: [["/v2/projects/eng/shop/stop"], ["/v2/projects/eng/shop/web/stop"], ["/v2/projects/eng/stop"]] },
    startProject: { refused: [["/v2/projects/eng/shop/start"]] },
    restartProject: { open: [["/v2/projects/eng/shop/restart"]] },
    deleteDeployment: { open: [["/v2/deployments/<deployment>"]], refused: [["/v2/deployments/<deployment>?force=true"]] },
    promoteDeployment: { refused: [["/v2/deployments/<deployment>/promote"]] },
    changeVariables: {
      refused: ["shop", "sh*"].map((owner) => [`/v2/variables/eng/${owner}`, { set: { A: "1" } }]),
      open: [["/v2/variables/eng/shop-pr-*", { set: { A: "1" } }]],
    },
    putSecret: {
      refused: ["shop/key", "shared-key"].map((name) => [`/v2/secrets/eng/${name}`, { value: "evil" }]),
      open: [["/v2/secrets/eng/other", { value: "a" }]],
    },
    deleteSecret: { refused: [["/v2/secrets/eng/shared-key?force=true"]] },
    restoreEarlierValues: { refused: [["/v2/earlier-values/restore", { names: ["eng/shared-key"] }]] },
    destroyEarlierValues: { refused: [["/v2/earlier-values/destroy", { names: ["eng/shared-key"] }]] },
    deleteVolume: { refused: [["/v2/volumes/<retained>"], ["/v2/volumes/<retained>?dryRun=true"]] },
    resizeVolume: { refused: [["/v2/volumes/<volume>/size", { sizeMiB: 60 }]] },
    startVolumeOperations: {
      refused: ["/eng/shop/db", "/eng/shop/media"].flatMap((target) =>
        ["import", "move"].map((kind): Request => ["/v2/volume-operations", { kind, target }]),
      ),
      open: [["/v2/volume-operations", { kind: "export", target: "/eng/shop/db" }]],
    },
    cancelVolumeOperation: { refused: [["/v2/volume-operations/<operation>"]] },
    putVolumeContent: { refused: [["/v2/volume-operations/<operation>/content"]] },
    createJob: {
      refused: [
        ["/v1/jobs", job("eng.shop.more")],
        ["/v1/jobs", job("eng.writer", { volumes: mounts("/eng/shop/media") })],
      ],
      open: [["/v1/jobs", job("eng.other")]],
    },
    createScheduledJob: { refused: [["/v0/scheduled-jobs", job("eng.shop.more")]] },
    putJob: { refused: [["/v1/jobs/eng.shop.report", job("eng.shop.report", { cmd: "evil" })]] },
    putScheduledJob: {
      refused: [
        ["/v0/scheduled-jobs/eng.shop.report", job("eng.shop.report")],
        ["/v0/scheduled-jobs/eng.writer?mayCreate=true", job("other", { volumes: mounts("/eng/shop/media") })],
      ],
    },
    deleteJob: { refused: [["/v1/jobs/eng.shop.report?stopCurrentJobRuns=true"]] },
    createSchedule: { refused: [["/v1/jobs/eng.shop.report/schedules", { ...schedule, id: "more" }]] },
    putSchedule: { refused: [["/v1/jobs/eng.shop.report/schedules/yearly", { ...schedule, enabled: false }]] },
    deleteSchedule: { refused: [["/v1/jobs/eng.shop.report/schedules/yearly"]] },
    submitRun: {
      refused: [["/v1/runs", job("eng.shop.once", { volumes: mounts("media") })]],
      open: [
        ["/v1/runs", job("eng.shop.once")],
        ["/v1/runs", job("eng.shop.once", { app: "web" })],
      ],
    },
    startRun: { open: [["/v1/jobs/eng.shop.report/runs"]] },
    stopRun: { open: [["/v1/jobs/eng.shop.report/runs/<run>/actions/stop"]] },
    putRunPriority: { open: [["/v1/jobs/eng.shop.report/runs/<run>/priority", { priority: 1 }]] },
    postArtifact: { refused: [["/v2/artifacts/eng/theme.tar"]], open: [["/v2/artifacts/eng/shop/run-uploads/once/a.tar"]] },
    putArtifact: { refused: [["/v2/artifacts/eng/shop/a.tar"]], open: [["/v2/artifacts/eng/_blobs/a"]] },
    deleteArtifact: { refused: [["/v2/artifacts/eng/theme.tar"]] },
    putImage: { refused: [["/v2/images/eng/shop/web:1"]], open: [["/v2/images/eng/staging/build/web:1"]] },
    deleteImage: { refused: [["/v2/images/eng/shop/web@sha256:a"]] },
    protectProject: { open: [["/v2/projects/eng/shop/protection", { branch: "main" }]] },
    unprotectProject: { open: [["/v2/projects/eng/shop/protection"]] },
    resetLaunchDelay: { open: [["/v2/queue/eng/shop/web/delay?x=<deployment>"]] },
    resetCertificateDelay: "cluster",
    abdicate: "cluster",
    addCallback: "cluster",
    removeCallback: "cluster",
    setLogLevel: "cluster",
    putEvacuation: "cluster",
    deleteEvacuation: "cluster",
    startMoves: "cluster",
    cancelMoves: "cluster",
    reportWatch: "cluster",
    uploadArtifact: "cluster",
    planPorts: "cluster",
    findMissingBlobs: "cluster",
    inspectImage: "cluster",
    convertProject: "cluster",
    explainConnection: "cluster",
  };

  it("has a row in this test", () => {
    const writes = Object.entries(operations).flatMap(([id, { method }]) => (method === "GET" ? [] : id));
    expect(Object.keys(requests).sort()).toEqual(writes.sort());
  });

  const rows = Object.entries(requests).flatMap(([id, row]) =>
    Object.entries(row === "cluster" ? {} : row).flatMap(([outcome, list]) =>
      list.map(([path, body]) => ({ id: id as WriteOperationId, outcome, path, body })),
    ),
  );

  // Olga has every permission, but is not a releaser.
  it.each(rows)("$id $path is $outcome", ({ id, outcome, ...sent }) => {
    const { c, as, done, fill, protect } = crowdedShop();
    const { path, body } = JSON.parse(fill(JSON.stringify(sent)));
    const { method, path: template } = operations[id];
    expect(path.split("?")[0]).toMatch(pathPatternOf(template));
    const send = () => {
      if (!(id in serverOperations)) return as("olga", method, path, body);
      const denial = forbiddenServerWrite({ state: c.marathon.state, nowMs: c.nowMs }, { principal: "olga" }, id, path);
      return { status: denial ? 403 : 200, json: denial, text: denial?.message };
    };
    protect();
    if (outcome === "refused") {
      const stored = new Map(c.store);
      expect(send()).toMatchObject(refusal("Only token/ci may change it"));
      expect(c.store).toEqual(stored);
      done("ann", "DELETE", "/v2/projects/eng/shop/protection");
    }
    const { status, text } = send();
    expect(status, text).toBeLessThan(300);
  });
});

describe("a releaser", () => {
  it.each<[object, string]>([
    [{ revision: { ...main, hasChanges: true } }, "changes that are not committed"],
    [{ revision: { ...main, branch: "feature" } }, "this checkout is on feature"],
    [{ revision: { ...main, branch: undefined } }, "is on no branch"],
    [{}, "not in a Git repository"],
    [{ revision: main, expiresInSeconds: 60 }, "cannot expire"],
  ])("cannot release with %j, whatever it accepts", (origin, text) => {
    const { as } = protectedShop();
    expect(as(ci, "POST", "/v2/releases?force=true&accept=dataLoss", release("shop", "a", origin))).toMatchObject(refusal(text));
  });

  it("changes code only with a release, and operates the project without one", () => {
    const { as, done } = protectedShop();
    for (const change of [{ cmd: "a" }, { expose: { host: "a.test" } }, { env: {} }])
      expect(as(ci, "PATCH", "/v2/apps/eng/shop/web", change)).toMatchObject(refusal("clean checkout of the branch main"));
    done(ci, "POST", "/v2/releases", release("shop", "sleep 3000"));
    done(ci, "PATCH", "/v2/apps/eng/shop/web", { mem: 70 });
    for (const action of ["stop", "start"]) done(ci, "POST", `/v2/projects/eng/shop/${action}`);
    done(ci, "PUT", "/v2/secrets/eng/shared-key", { value: "newer" });
  });

  it("is anyone if the protection has only a branch, and needs no checkout if it has only releasers", () => {
    protectedShop({ branch: "main" }).done("bob", "POST", "/v2/releases", release("shop", "a"));
    protectedShop({ releasers: ["bob"] }).done("bob", "POST", "/v2/releases", release("shop", "a", {}));
  });
});

it("a colleague's dry run returns the plan, with an objection that nothing overrides", () => {
  const { json } = protectedShop().as("bob", "POST", "/v2/releases?dryRun=true", release("shop", "a"));
  expect(json.apps).toMatchObject([{ id: "/eng/shop/web" }]);
  expect(json.objections).toEqual([
    { code: "projectProtected", id: "/eng/shop", text: expect.stringContaining("ann or an admin") },
  ]);
});

it("a colleague rolls back as Apache Marathon does, but not a parent group, and not into a stop", () => {
  const { c, as, done } = protectedShop();
  const versionsOf = (path: string) => done("bob", "GET", `/v2/${path}/versions`);
  const [, older] = versionsOf("apps/eng/shop/web").versions;
  expect(as("olga", "PUT", "/v2/groups/eng", { version: older })).toMatchObject(refusal("is protected"));
  done("bob", "PUT", "/v2/apps/eng/shop/web", { version: older });
  expect(c.marathon.state.root.apps.get("/eng/shop/web")?.cmd).toBe("sleep 1000");
  const { version } = done(ci, "POST", "/v2/projects/eng/shop/stop");
  done(ci, "POST", "/v2/projects/eng/shop/start");
  for (const path of ["apps/eng/shop/web", "groups/eng/shop"])
    expect(as("bob", "PUT", `/v2/${path}`, { version })).toMatchObject(refusal("is protected"));
  expect(as("bob", "POST", `/v2/apps/eng/shop/web/rollback?version=${version}`)).toMatchObject(refusal("is protected"));
});

describe("the protection", () => {
  const path = "/v2/projects/eng/shop/protection";

  it("outlives a failover and the services, and then covers their data", () => {
    const { c, as, done } = protectedShop();
    done(ci, "DELETE", "/v2/groups/eng/shop");
    c.restart();
    expect(as("bob", "POST", "/v2/releases", release("shop", "a"))).toMatchObject(refusal("is protected"));
    expect(as("olga", "DELETE", "/v2/groups/eng?deleteVolumes=true")).toMatchObject(refusal("protected"));
    expect(done("bob", "GET", "/v2/projects/eng/shop")).toMatchObject({ services: [], protection: { branch: "main" } });
    done("ann", "DELETE", path);
    expect(done("bob", "GET", "/v2/projects").projects.map(({ id }: { id: string }) => id)).not.toContain("/eng/shop");
    expect(as("bob", "POST", "/v2/releases", release("shop", "a")).status).toBe(200);
  });

  it("survives the restore of an older backup", () => {
    const { c, as, protect } = setUp();
    const backup = new Map(c.store);
    protect();
    const restored = restoredStore(c.store, backup, c.nowMs);
    c.store.clear();
    for (const [key, value] of restored) c.store.set(key, value);
    c.restart();
    expect(as("bob", "POST", "/v2/projects/eng/shop/stop")).toMatchObject(refusal("is protected"));
  });

  it("is changed only by the user who has set it, and by administrators", () => {
    const { as, done } = protectedShop({ releasers: ["ci", "bob"] });
    for (const method of ["PUT", "DELETE"]) {
      expect(as("bob", method, path, { branch: "a" })).toMatchObject(refusal("only by ann"));
      expect(as(ci, method, path, { branch: "a" })).toMatchObject(refusal("A token cannot"));
      expect(as("otto", method, path, { branch: "a" })).toMatchObject(refusal("update_apps"));
    }
    done("olga", "DELETE", path);
    done("bob", "PUT", path, { branch: "a" });
  });

  it("names a token as its team knows it", () => {
    const { done } = protectedShop({ releasers: ["ci", "nightly", "token/ci", "bob"] });
    expect(done("bob", "GET", "/v2/projects/eng/shop").protection).toMatchObject({
      releasers: [ci, "token/nightly.eng", "bob"],
      protectedBy: "ann",
    });
  });

  it.each<[unknown, string]>([
    [{}, "a branch, releasers, or both"],
    [{ releasers: [] }, "at least one"],
    [{ releasers: ["otto"] }, "otto is not a user or token that may change /eng/shop"],
    [{ branch: "release/*" }, "one branch"],
    [{ branch: "main", releaser: ["ci"] }, "only branch and releasers"],
  ])("rejects %j", (body, text) => {
    expect(setUp().as("ann", "PUT", path, body)).toMatchObject({ status: 422, text: expect.stringContaining(text) });
  });

  it("is refused for a preview, and for a group that is not a project", () => {
    const { as, done } = setUp();
    done("ann", "POST", "/v2/releases", release("pr", "a", { expiresInSeconds: 600 }));
    expect(as("ann", "PUT", "/v2/projects/eng/pr/protection", { branch: "main" }).text).toContain("--expires never");
    expect(as("olga", "PUT", "/v2/projects/eng/protection", { branch: "main" }).status).toBe(404);
  });
});
