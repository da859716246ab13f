/** The commands run on real Compose files, against Marathon's core. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { cluster } from "../../marathon/test/cluster.ts";
import { measure } from "../../marathon/test/measured-volumes.ts";
import { run as operate } from "../../marathon/test/operated-volumes.ts";
import { apply } from "../src/apply/apply.ts";
import { stopOrStart } from "../src/change/change.ts";
import { plan } from "../src/plan/plan.ts";
import { rollBack } from "../src/rollout/rollout.ts";
import { serve } from "./serve.ts";

async function setUp() {
  const c = cluster(2);
  const hooks = { beforeCommit: () => {} };
  const marathon = await serve((request, response) => {
    void text(request).then((body) => {
      const { method = "", url = "" } = request;
      if (url.startsWith("/v2/images::inspect")) return response.end('{"state":"found","image":{"volumes":[]}}');
      if (!/^\/v2\/(info|apps|pods|groups|releases|volumes|deployments|services|projects)/.test(url))
        return response.writeHead(404).end("{}");
      if (url.includes("enforce") && !url.includes("dryRun")) hooks.beforeCommit();
      const reply = c.http(method, decodeURIComponent(url), body || undefined);
      return response.writeHead(reply.status).end(reply.text);
    });
  });
  const root = mkdtempSync(join(tmpdir(), "mesolite-objections-"));
  const printed: string[] = [];
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockImplementation((chunk) => printed.push(String(chunk)) > 0);
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(root, { recursive: true });
  });
  const options = { wait: false, master: "", marathon, yes: true as const };
  function write(path: string, content: string) {
    mkdirSync(join(root, path, ".."), { recursive: true });
    writeFileSync(join(root, path), content);
    return join(root, path);
  }
  /** @returns "applied", or the refusal */
  async function run(project: object, { file = "a/shop/compose.yaml", ...flags }: Record<string, unknown> = {}) {
    const path = write(String(file), JSON.stringify({ volumes: { data: {}, other: {} }, ...project }));
    const stored = new Map(c.store);
    const result = await apply([path], { ...options, ...flags }).then(
      () => "applied",
      ({ message }: Error) => message,
    );
    if (result !== "applied") expect(c.store).toEqual(stored);
    c.advance(30_000);
    return result;
  }
  /** Release 0.4.0 stored no origins. */
  function forgetOrigins() {
    for (const key of c.store.keys()) if (key.startsWith("service-origins/")) c.store.delete(key);
    c.restart();
    c.advance(30_000);
  }
  function clone(directory: string, url: string) {
    execFileSync("git", ["init", "-q", join(root, directory)]);
    execFileSync("git", ["-C", join(root, directory), "remote", "add", "origin", url]);
  }
  return { c, root, hooks, options, printed, write, run, forgetOrigins, clone };
}

const db = (volumes: unknown[], name = "db", more = {}) => ({ services: { [name]: { image: "db:1", volumes, ...more } } });
const services = (...names: string[]) => ({ services: Object.fromEntries(names.map((name) => [name, { image: `${name}:1` }])) });
const named = db(["data:/d"]);
const hidden = /no longer see the data.*--accept-data-loss.*Nothing was changed/s;

test("--data-from fills the volume of a new project, and names the secrets that it does not copy", async () => {
  const { c, run, printed } = await setUp();
  Object.assign(c.marathon.state.config, { backupRepository: "/backups" });
  c.dispatch({ kind: "backupsChecked", listing: { backups: [], recorded: 0 } });
  const project = { ...db(["data:/d"], "db", { secrets: ["key"] }), secrets: { key: { "x-mesolite": { generate: true } } } };
  expect(await run(project)).toBe("applied");
  const preview = { projectName: "pr-7", dataFrom: "shop" };
  expect(await run(project, preview)).toContain("mesolite volumes backup /shop/data");
  operate(c, { kind: "backup", target: "/shop/db" });
  expect(await run(project, preview)).toBe("applied");
  expect(printed.join("")).toMatch(
    /Data from \/shop\n {2}\/pr-7\/data: gets the backup of \/shop\/data from .*\n.*may depend on shop\/key\n/,
  );
  expect([[...c.transfers.values()][0]?.transfer.kind, c.running("/pr-7/db")]).toEqual(["restore", []]);
});

describe("data", () => {
  test.each<[string, object, object]>([
    ["renaming a volume key", named, db(["other:/d"])],
    ["setting the name of a volume", named, { ...named, volumes: { data: { name: "pg" } } }],
    ["renaming a service with an anonymous volume", db(["/d"]), db(["/d"], "pg")],
    ["renaming a service, its volume and its path", named, db(["other:/e"], "pg")],
    ["moving an anonymous volume", db(["/d"]), db(["/e"])],
    ["dropping a mount", named, db([])],
    ["swapping two volumes", db(["data:/d", "other:/e"]), db(["data:/e", "other:/d"])],
    ["covering a part of a volume", named, db(["data:/d", "other:/d/rows"])],
    ["mounting a subdirectory", named, db([{ type: "volume", source: "data", target: "/d", volume: { subpath: "x" } }])],
    ["changing a host path", db(["/srv/a:/d"]), db(["/srv/b:/d"])],
    ["changing a shared host path", db(["/nfs/a:/d"], "db", { labels: { MESOLITE_PORTABLE_PATHS: "/nfs" } }), db(["/nfs/b:/d"])],
    ["replacing a host path", db(["/srv/a:/d"]), named],
    ["replacing a volume with one of a driver", named, { ...named, volumes: { data: { driver: "cloud" } } }],
    ["replacing an NFS volume", { ...named, volumes: { data: { driver_opts: { type: "nfs", device: ":/x" } } } }, named],
  ])("%s needs its own consent", async (_, before, after) => {
    const { run } = await setUp();
    expect(await run(before)).toBe("applied");
    expect(await run(after, { force: true, removeOrphans: true })).toMatch(hidden);
    expect(await run(after, { acceptDataLoss: true })).toBe("applied");
  });

  test.each<[string, object, object]>([
    ["renaming a service with a named volume", named, db(["data:/d"], "pg")],
    ["renaming a key as the refusal advises", named, { ...db(["other:/d"]), volumes: { other: { name: "data" } } }],
    ["mounting a volume at another path", named, db(["data:/e"])],
    ["adding a volume", named, db(["data:/d", "other:/e"])],
    ["dropping a system path", db(["/etc/localtime:/etc/localtime"]), db([])],
    ["mounting the parent of a host path", db(["/srv/a/x:/d/x"]), db(["/srv/a:/d"])],
    ["removing a service", { services: { ...named.services, ...services("web").services } }, services("web")],
  ])("%s needs no consent", async (_, before, after) => {
    const { run } = await setUp();
    expect([await run(before), await run(after)]).toEqual(["applied", "applied"]);
  });

  test("an empty volume can be renamed, unless it gets data before the commit", async () => {
    const { c, run, hooks } = await setUp();
    await run(named);
    const report = (state: "empty" | "written") => measure(c, () => ({ files: { state } }));
    report("empty");
    hooks.beforeCommit = () => report("written");
    expect(await run(db(["other:/d"]))).toMatch(hidden);
    report("empty");
    hooks.beforeCommit = () => {};
    expect(await run(db(["other:/d"]))).toBe("applied");
  });

  test("uploads that no service has changed can get another path only with the same files", async () => {
    const { c } = await setUp();
    const put = (name: string, digit: string) => {
      const volume = { containerPath: "/d", mode: "RW", named: { name }, files: { source: name, sha256: digit.repeat(64) } };
      const container = { type: "DOCKER", docker: { image: "web" }, volumes: [volume] };
      return c.http("PUT", "/v2/apps/shop/web?enforce=true", { labels: { MESOLITE_COMPOSE_SERVICE: "web" }, container });
    };
    expect(put("uploads", "a")).toMatchObject({ status: 201 });
    c.advance(30_000);
    measure(c, () => ({ files: { state: "uploaded" } }));
    expect([put("media", "b").status, put("media", "a").status]).toEqual([409, 200]);
  });

  test("an objection to several renames names only the service and the path that lose data", async () => {
    const { run } = await setUp();
    const project = (web: object, name: string) => ({ services: { ...web, ...db(["/srv/rows:/rows"], name).services } });
    await run(project(db(["data:/app", "other:/app/uploads"], "web").services, "db"));
    const refusal = await run(project(db(["other:/app/uploads"], "front").services, "pg"));
    expect(refusal.match(/^.*? data at \S+/gm)).toEqual(["/shop/front would no longer see the data at /app,"]);
  });

  test("a directory of a volume can get its own mount as the refusal advises", async () => {
    const { run } = await setUp();
    await run(named);
    expect(await run(db(["data:/d", "other:/d/rows"]))).toContain('"name: data" there, with "subpath: rows"');
    const part = { type: "volume", source: "other", target: "/d/rows", volume: { subpath: "rows" } };
    expect(await run({ ...db(["data:/d", part]), volumes: { data: {}, other: { name: "data" } } })).toBe("applied");
  });

  test.each([
    ["directory", undefined, 409],
    ["file", "settings", 200],
  ])("an uploaded %s inside a volume with data (subpath %s) gets status %i", async (_, subPath, status) => {
    const { c, run } = await setUp();
    await run(named);
    const { container } = c.http("GET", "/v2/apps/shop/db").json.app;
    const files = { source: "./x", sha256: "a".repeat(64) };
    container.volumes.push({ containerPath: "/d/x", mode: "RW", named: { name: "x", subPath }, files });
    expect(c.http("PUT", "/v2/apps/shop/db?enforce=true", { container }).status).toBe(status);
  });

  test("naming a volume needs consent if a stopped replica has its own data", async () => {
    const { c, run } = await setUp();
    await run(db(["/d"], "db", { scale: 2 }));
    await run(db(["/d"]));
    expect(await run(named)).toMatch(/data that its stopped replicas have at \/d.*--accept-data-loss/);
    expect(await run(named, { acceptDataLoss: true })).toBe("applied");
    expect(c.http("GET", "/v2/volume-operations").json.operations).toMatchObject([{ target: "/shop/data" }]);
  });

  test("is protected after the removal of its project and a failover", async () => {
    const { c, run } = await setUp();
    await run(named);
    c.http("DELETE", "/v2/groups/shop");
    c.restart();
    c.advance(30_000);
    expect(await run(db(["other:/d"]))).toMatch(hidden);
    expect(await run(db(["other:/d"], "pg"))).toMatch(hidden);
    expect(await run({ ...named, name: "store" })).toContain("belongs to the project /shop");
    expect(await run(named)).toBe("applied");
  });

  test("a rollback to a release without the volume needs consent, unless the request does not enforce", async () => {
    const { c, run, options } = await setUp();
    await run(db([]));
    await run(named);
    await expect(rollBack("/shop", options)).rejects.toThrow(hidden);
    const refused = c.http("POST", "/v2/releases/shop/rollback?enforce=true&accept=downtime");
    expect(refused).toMatchObject({ status: 409, json: { code: "changeRefused", objections: [{ code: "dataHidden" }] } });
    // The core checks by itself, without the server's dry run.
    const request = { requestId: "r", method: "POST", path: "/v2/releases/shop/rollback", query: { enforce: ["true"] } };
    c.dispatch({ kind: "apiRequest", remoteAddress: "", ...request });
    c.advance(100);
    expect(c.replyTo("r").status).toBe(409);
    expect(c.http("POST", request.path).status).toBe(200);
  });
});

describe("a renamed project", () => {
  const refusal = /\/store would start with empty volumes.*name: shop/;

  test.each(["name", "directory", "clone", "0.4.0"])("is recognized: %s", async (how) => {
    const { run, root, clone, forgetOrigins } = await setUp();
    if (how === "clone") clone("a/shop", "git@example.com:team/shop.git");
    await run(named);
    if (how === "clone") clone("a/store", "https://user:token@example.com/team/shop");
    if (how === "directory") renameSync(join(root, "a/shop"), join(root, "a/store"));
    if (how === "0.4.0") forgetOrigins();
    const [project, flags] = how === "name" ? [{ ...named, name: "store" }, {}] : [named, { file: "a/store/compose.yaml" }];
    expect(await run(project, flags)).toMatch(refusal);
    expect(await run(project, { ...flags, projectName: "store" })).toBe("applied");
  });

  test("differs from another project with the same file, unless Docker would share a volume", async () => {
    const { run } = await setUp();
    await run(named);
    const reader = { ...db(["data:/d"], "reader"), volumes: { data: { name: "data" } } };
    expect(await run(reader, { projectName: "store" })).toMatch(refusal);
    expect(await run(named, { file: "a/store/compose.yaml" })).toBe("applied");
  });

  test("differs from a deliberate copy, which gets its own volume although that has a name", async () => {
    const { c, run } = await setUp();
    const project = { ...named, volumes: { data: { name: "shop_data" } } };
    await run(project);
    expect(await run(project, { projectName: "staging" })).toBe("applied");
    expect([...c.marathon.state.volumes.named.keys()]).toEqual(["/shop/shop_data", "/staging/shop_data"]);
    for (const id of ["shop", "staging"]) c.http("DELETE", `/v2/groups/${id}`);
    expect(await run(project, { projectName: "store" })).toMatch(refusal);
    expect(await run(project, { projectName: "pr-7", expires: 3_600 })).toBe("applied");
  });
});

describe("other files", () => {
  const other = { file: "b/shop/compose.yaml" };

  test("of the same directory leave each other's services running", async () => {
    const { c, run, printed } = await setUp();
    await run(services("web", "old"));
    await run(services("metrics"), { file: "a/shop/compose.monitoring.yaml", acceptOtherFiles: true });
    await run(services("web"), { file: "a/shop/docker-compose.yml", acceptOtherFiles: true });
    expect([...c.marathon.state.root.apps.keys()].sort()).toEqual(["/shop/metrics", "/shop/web"]);
    expect(printed.join("")).toContain("/shop/web is from another Compose file");
    await run(services("web"), { removeOrphans: true });
    expect([...c.marathon.state.root.apps.keys()]).toEqual(["/shop/web"]);
  });

  test.each<[string, object, boolean]>([
    ["has other services", services("blog"), false],
    ["has other services than a project of 0.4.0", services("blog"), true],
    ["shares one service", services("blog", "db"), false],
    ["has other programs under the same names", { services: { web: { image: "x" }, db: { image: "y" } } }, false],
  ])("a directory of the same name that %s needs consent", async (_, project, isOld) => {
    const { run, forgetOrigins } = await setUp();
    await run(services("web", "db"));
    if (isOld) forgetOrigins();
    expect(await run(project, { ...other, force: true, acceptDataLoss: true })).toMatch(
      /\/shop\/web would be re.*--remove-orphans/,
    );
    expect(await run(project, { ...other, removeOrphans: true })).toBe("applied");
  });

  test.each(["clone", "name", "earlier apply", "0.4.0"])("a colleague can rename a service: %s", async (how) => {
    const { run, clone, forgetOrigins } = await setUp();
    const name = how === "name" ? "shop" : undefined;
    if (how === "clone") for (const directory of ["a/shop", "b/shop"]) clone(directory, "https://example.com/shop");
    await run({ ...services("web", "db"), name });
    if (how === "earlier apply") await run(services("web", "db"), other);
    if (how === "0.4.0") forgetOrigins();
    expect(await run({ ...services("www", "db"), name }, other)).toBe("applied");
  });

  test("never replace an app that is not a service", async () => {
    const { c, run } = await setUp();
    c.http("POST", "/v2/apps", { id: "/shop/orders", cmd: "x" });
    expect(await run(services("web"), { force: true, removeOrphans: true })).toContain("/shop/orders, which is not from this");
  });

  test("of a project inside another do not block its releases, and are not affected by them", async () => {
    const { c, run, write, options } = await setUp();
    await run(services("web"));
    // This copy fits on no machine, so a command that awaited it would fail.
    const stuck = { image: "web:1", mem_reservation: "9000g" };
    expect(await run({ services: { web: stuck }, "x-mesolite": { id: "/shop/staging" } })).toBe("applied");
    const staging = c.marathon.state.root.apps.get("/shop/staging/web");
    const timer = setInterval(() => c.advance(5_000), 20);
    onTestFinished(() => clearInterval(timer));
    const waiting = { ...options, wait: true, timeout: 20_000 };
    await apply([write("a/shop/compose.yaml", JSON.stringify(services("web", "db")))], waiting);
    await rollBack("/shop", waiting);
    await stopOrStart("/shop", "stop", waiting);
    expect(c.running("/shop/web")).toHaveLength(0);
    expect(c.marathon.state.root.apps.get("/shop/staging/web")).toEqual(staging);
    await stopOrStart("/shop", "start", waiting);
    expect([c.running("/shop/web").length, c.running("/shop/db").length]).toEqual([1, 0]);
    expect(c.marathon.state.root.apps.get("/shop/staging/web")).toEqual(staging);
  });

  test("do not make a project of a group that has other projects", async () => {
    const { run } = await setUp();
    await run({ ...services("web"), "x-mesolite": { id: "/shop/live" } });
    expect(await run(services("web"))).toContain("/shop/live/web, which is not from this");
  });
});

describe("variables", () => {
  const uses = [
    { environment: { A: "${PAY_KEY}" } },
    { environment: ["PAY_KEY"] },
    { environment: ["A=https://${PAY_KEY:-test}@bank"] },
    { command: "serve --key $PAY_KEY" },
    { labels: ["key=$PAY_KEY"] },
    { env_file: [{ path: ".env", required: false }] },
  ];

  test.each(uses.flatMap((use) => [[use, false] as const, [use, true] as const]))("%j (from 0.4.0: %s)", async (use, isOld) => {
    const { run, write, printed, options, root, forgetOrigins } = await setUp();
    const project = db([], "web", use);
    const env = write("a/shop/.env", "PAY_KEY=live-one");
    await run(project);
    if (isOld) forgetOrigins();
    rmSync(env);
    expect(await run(project, { force: true, acceptDataLoss: true })).toMatch(
      /(PAY_KEY, which is not set|env, which is missing) here/,
    );
    write("a/shop/.env", "PAY_KEY=live-two");
    await plan([join(root, "a/shop")], { ...options, json: true });
    expect(await run(project)).toBe("applied");
    expect(await run(db([], "web"))).toBe("applied");
    await rollBack("/shop", options);
    write("a/shop/.env", "PAY_KEY=");
    expect(await run(project, { force: true })).toBe("applied");
    expect(printed.join("")).toContain("***");
    expect(printed.join("")).not.toContain("live-");
  });

  test("one that was never set does not block an edit, and literal values are shown", async () => {
    const { run, printed } = await setUp();
    for (const value of ["one", "two"])
      expect(await run(db([], "web", { environment: { A: `${value}$NEVER_SET`, B: value } }))).toBe("applied");
    expect(printed.join("")).toContain('env/B: "one" -> "two"');
  });
});

describe("outages", () => {
  const huge = { mem_reservation: "900g" };

  test.each(["db", "pg"])("a database does not stop for %s, which cannot run", async (name) => {
    const { run } = await setUp();
    await run(named);
    expect(await run(db(["data:/d"], name, huge))).toContain("/shop/db: this would stop 1 running instance");
    expect(await run(db(["data:/d"], name, huge), { force: true })).toBe("applied");
  });

  test("a database does not stop if the master fails after the plan", async () => {
    const { c, run, hooks } = await setUp();
    await run(named);
    hooks.beforeCommit = () => void (c.reportsCapacity = false);
    expect(await run(db(["data:/d"], "db", { command: "new" }))).toContain("unknown whether the new version can run");
  });

  test("a rollback needs the image of its release", async () => {
    const { c, options } = await setUp();
    for (const digit of "ab") {
      const docker = { image: `mesolite.internal/shop/web:1@sha256:${digit.repeat(64)}` };
      c.http("PUT", "/v2/groups/shop", { apps: [{ id: "web", instances: 0, container: { type: "DOCKER", docker } }] });
      c.advance(30_000);
    }
    c.hasContent = () => false;
    await expect(rollBack("/shop", options)).rejects.toThrow("no longer has the image");
    c.hasContent = () => true;
    await rollBack("/shop", options);
  });

  test("a release replaces one that is stuck", async () => {
    const { run, printed } = await setUp();
    await run(db([], "web", huge));
    expect(await run(db([], "web"))).toBe("applied");
    expect(printed.join("")).toContain("which is blocked by /shop/web");
  });

  test.each(["starting", "migrating", "shared with another group"])("a release does not replace one that is %s", async (how) => {
    const { c, run } = await setUp();
    const migrating = { web: { image: "x", depends_on: { db: { condition: "service_completed_successfully" } } } };
    await run(how === "migrating" ? { services: { ...migrating, ...db([], "db", huge).services } } : db([]));
    if (how === "starting") c.http("PUT", "/v2/apps/shop/db", { upgradeStrategy: { canary: { instances: 1 } }, instances: 2 });
    if (how.startsWith("shared")) {
      c.http("PUT", "/v2/apps", [
        { id: "/shop/db", mem: 900_000 },
        { id: "/x", cmd: "x" },
      ]);
      c.advance(30_000);
    }
    expect(await run(db([], "db", { command: "new" }))).toContain("another deployment is changing");
  });
});
