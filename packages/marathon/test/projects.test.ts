import { decodeBase64 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";

const [hourMs, labels] = [3_600_000, { MESOLITE_COMPOSE_SERVICE: "x" }];
const uses = (source: string) => ({ secrets: { s: { source } }, env: { KEY: { secret: "s" } } });
const releaseOf = (name: string, more = {}) => ({
  definitions: [
    {
      id: `/${name}`,
      apps: [{ ...resident(`/${name}/db`), labels }, sleepApp(`/${name}/web`, 3, { labels, ...uses(`${name}/key`) })],
    },
  ],
  secrets: { [`${name}/key`]: { value: "a" } },
  projects: { [`/${name}`]: { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services: {}, ...more } },
});

function post(c: FakeCluster, path: string, body: unknown = {}): FakeCluster {
  const response = c.http("POST", `/v2/${path}`, body);
  expect(response.status, response.text).toBeLessThan(300);
  c.advance(60_000);
  return c;
}

const applied = (name: string, more?: object, c = cluster(3)) => post(c, "releases", releaseOf(name, more));
const get = (c: FakeCluster, path: string) => c.http("GET", `/v2/${path}`).json[path.split("/")[0]!];
const counts = (c: FakeCluster, name = "shop") => ["db", "web"].map((service) => c.running(`/${name}/${service}`).length);

it("start returns to the replica counts and the volume, after two stops and a failover", () => {
  const c = applied("shop");
  const [{ id }] = get(c, "volumes");
  post(post(c, "projects/shop/stop"), "projects/shop/stop");
  expect(counts(c)).toEqual([0, 0]);
  c.restart();
  expect(get(c, "projects")).toMatchObject([{ id: "/shop", stopped: ["/shop/db", "/shop/web"] }]);
  expect(counts(post(c, "projects/shop/start"))).toEqual([1, 3]);
  expect(get(c, "volumes")).toMatchObject([{ id }]);
  expect(get(c, "projects")).toMatchObject([{ stopped: [] }]);
});

it("the record of a project follows its services on every route, and survives a failover", () => {
  const c = applied("shop");
  const read = () => c.http("GET", "/v2/projects/shop");
  post(post(c, "apps", sleepApp("/shop/cache", 1, { labels })), "apps", sleepApp("/shop/plain", 1));
  c.http("DELETE", "/v2/apps/shop/web");
  c.restart();
  expect(read().json).toMatchObject({ id: "/shop", services: ["/shop/cache", "/shop/db"], release: { number: 1 } });
  c.http("DELETE", "/v2/groups/shop?force=true");
  c.restart();
  expect(read().json.services).toEqual([]);
  expect(get(c, "projects")).toEqual([]);
});

describe("the record of a removed project", () => {
  const sources = { directory: "", files: ["compose.yaml", "live.yaml"], profiles: [], envFiles: [] };
  const recorded = (c: FakeCluster) => (c.restart(), c.http("GET", "/v2/projects/shop").json.sources);
  const remove = (c: FakeCluster, path: string) => expect(c.http("DELETE", `/v2/${path}`).status).toBeLessThan(300);

  it("lasts until its last volume is deleted", () => {
    const c = applied("shop", { sources });
    remove(c, "groups/shop");
    c.advance(60_000);
    remove(c, "secrets/shop/key");
    expect([recorded(c), get(c, "projects")]).toEqual([sources, []]);
    remove(c, `volumes/${get(c, "volumes")[0].id}`);
    expect(recorded(c)).toBeUndefined();
  });

  it("ends with a removal that leaves nothing", () => {
    const definitions = [{ id: "/shop", apps: [{ ...resident("/shop/db"), labels }] }];
    const c = post(cluster(3), "releases", { ...releaseOf("shop", { sources }), definitions, secrets: {} });
    remove(c, "groups/shop?deleteVolumes=true");
    expect(recorded(c)).toBeUndefined();
  });

  it("lasts until its last secret is deleted, and knows who has supplied that", () => {
    const c = cluster(3);
    const from = (checkout: string, value: string) => ({
      ...releaseOf("shop", { sources, checkout: [checkout] }),
      secrets: { "shop/key": { value } },
    });
    const change = (checkout: string) => c.http("POST", "/v2/releases?dryRun=true", from(checkout, "new")).json.secrets[0].change;
    post(c, "releases", from("ann", "live"));
    const before = [change("ann"), change("bob")];
    remove(c, "groups/shop?deleteVolumes=true");
    c.advance(60_000);
    expect(recorded(c)).toEqual(sources);
    expect([change("ann"), change("bob")]).toEqual(before);
    expect(before.map((one) => one === "keep")).toEqual([false, true]);
    remove(c, "secrets/shop/key");
    expect(recorded(c)).toBeUndefined();
  });

  it("ends when the project expires", () => {
    const c = applied("shop", { sources, expiresInSeconds: 600 });
    remove(c, "groups/shop");
    c.advance(700_000);
    expect(recorded(c)).toBeUndefined();
  });
});

it("a release records its commit, from which a project of release 0.5.0 gets its own", () => {
  const revision = { commit: "abc", branch: "main", hasChanges: true };
  const c = applied("shop", { revision });
  expect(get(c, "projects")).toMatchObject([{ revision, release: { revision } }]);
  c.store.delete("projects/shop");
  c.restart();
  expect(get(c, "projects")).toMatchObject([{ revision }]);
});

it("an outdated commit is refused for its author too, however many releases have followed", () => {
  const c = cluster(3);
  const send = (commit, history, query = "") => {
    const body = releaseOf("shop", { revision: { commit, hasChanges: false }, history });
    body.definitions[0].apps[1].cmd = commit;
    const { status, json } = c.http("POST", `/v2/releases?enforce=true${query}`, body);
    c.advance(60_000);
    return status === 200 ? "accepted" : json.objections;
  };
  for (let i = 1; i <= 12; i++) expect(send(`c${i}`, [`c${i - 1}`])).toBe("accepted");
  expect(send("c1", ["c0"])).toMatchObject([{ code: "outdatedCheckout", id: "/shop", revision: { commit: "c12" } }]);
  const plan = c.http("POST", "/v2/releases?dryRun=true", releaseOf("shop", {})).json;
  expect(plan.undoneReleases).toMatchObject([{ id: "/shop", number: 12, commit: "c12" }]);
  expect(send("c1", ["c0"], "&accept=outdatedCheckout")).toBe("accepted");
});

describe("removing a project with its volumes", () => {
  const remove = (c: FakeCluster, id: string, query = "deleteVolumes=true") => c.http("DELETE", `/v2/groups/${id}?${query}`);
  const owners = (c: FakeCluster) => (c.advance(60_000), get(c, "volumes").map(({ appId }) => appId));

  it("spares the data of a project inside it, whether that runs or was removed", () => {
    const c = applied("shop/live", {}, applied("shop"));
    const refusal = { status: 409, text: expect.stringContaining("/shop/live") };
    for (const more of ["", "&force=true", "&dryRun=true"])
      expect(remove(c, "shop", `deleteVolumes=true${more}`)).toMatchObject(refusal);
    expect(remove(c, "shop/live", "").status).toBe(200);
    expect(owners(c)).toHaveLength(2);
    expect(remove(c, "shop")).toMatchObject(refusal);
  });

  it("works once the inner project has been removed with its data", () => {
    const c = applied("shop/live", {}, applied("shop"));
    expect(remove(c, "shop/live").status).toBe(200);
    expect(remove(c, "shop").status).toBe(200);
    expect(owners(c)).toEqual([]);
  });

  it("includes all projects of a group that is not a project itself", () => {
    const c = applied("shop/live", {}, applied("shop/staging"));
    expect(remove(c, "shop").status).toBe(200);
    expect(owners(c)).toEqual([]);
  });
});

describe("an expiry", () => {
  const mounting = (id: string, name: string, more = {}) =>
    sleepApp(id, 1, { container: { type: "MESOS", volumes: [{ containerPath: "d", mode: "RW", named: { name } }] }, ...more });
  const dataLeft = (c: FakeCluster) =>
    get(c, "volumes")
      .map(({ name, appId }) => name ?? appId)
      .sort();

  it("leaves the other apps in its group, with their data and secrets", () => {
    const c = applied("pr", { expiresInSeconds: 600 });
    post(c, "apps", resident("/pr/ledger", 1, uses("pr/key")));
    post(c, "apps", mounting("/pr/archive", "files"));
    c.advance(hourMs);
    expect([counts(c, "pr"), c.running("/pr/ledger").length, c.running("/pr/archive").length]).toEqual([[0, 0], 1, 1]);
    expect(dataLeft(c)).toEqual(["/pr/files", "/pr/ledger"]);
    expect([get(c, "projects"), get(c, "secrets")]).toMatchObject([[], [{ name: "pr/key" }]]);
  });

  it.each(["is deployed", "was removed"])("destroys only the retained data of its own services, if the project %s", (fate) => {
    const c = applied("pr", { expiresInSeconds: 1_200 });
    for (const app of [resident("/pr/ledger"), mounting("/pr/archive", "files"), mounting("/pr/cache", "own", { labels })])
      post(c, "apps", app);
    for (const name of ["ledger", "archive", "cache"]) c.http("DELETE", `/v2/apps/pr/${name}`);
    if (fate === "was removed") expect(c.http("DELETE", "/v2/groups/pr?force=true").status).toBe(200);
    c.advance(hourMs);
    expect(dataLeft(c)).toEqual(["/pr/files", "/pr/ledger"]);
  });

  it("leaves a project inside its own, with its data, secrets and variables", () => {
    const c = applied("pr/a/live", {}, applied("pr", { expiresInSeconds: 600 }));
    post(c, "variables/pr/a/live", { set: { A: "1" } });
    c.advance(hourMs);
    expect([counts(c, "pr"), counts(c, "pr/a/live")]).toEqual([
      [0, 0],
      [1, 3],
    ]);
    expect(dataLeft(c)).toEqual(["/pr/a/live/db"]);
    expect([get(c, "secrets"), get(c, "variables/pr/a/live")]).toMatchObject([[{ name: "pr/a/live/key" }], [{ name: "A" }]]);
  });

  it("removes the volumes, secrets and variables of its own project only, also after a failover", () => {
    const c = applied("pr-1", { expiresInSeconds: 3_600 }, applied("pr-10"));
    for (const [owner, name] of [
      ["pr-1", "OWN"],
      ["pr-*", "SHARED"],
    ] as const)
      post(c, `variables/${owner}`, { set: { [name]: "1" } });
    c.restart();
    c.advance(hourMs / 2);
    expect(counts(c, "pr-1")).toEqual([1, 3]);
    c.advance(hourMs);
    expect([counts(c, "pr-1"), counts(c, "pr-10")]).toEqual([
      [0, 0],
      [1, 3],
    ]);
    expect(get(c, "volumes")).toMatchObject([{ appId: "/pr-10/db" }]);
    expect(get(c, "secrets")).toMatchObject([{ name: "pr-10/key" }]);
    expect(get(c, "variables/pr-1")).toMatchObject([{ name: "SHARED" }]);
  });

  it("keeps a secret that another app uses", () => {
    const c = post(applied("pr", { expiresInSeconds: 600 }), "apps", sleepApp("/other", 1, uses("pr/key")));
    c.advance(hourMs);
    expect([get(c, "projects"), get(c, "secrets")]).toMatchObject([[], [{ name: "pr/key" }]]);
  });

  it("can be cancelled by a release that changes nothing else", () => {
    const c = applied("shop", { expiresInSeconds: 0 }, applied("shop", { expiresInSeconds: 600 }));
    c.advance(hourMs);
    expect(counts(c)).toEqual([1, 3]);
  });

  it("needs consent for an existing project, also from a client that asks for no checks", () => {
    const c = applied("shop");
    expect(c.http("POST", "/v2/releases?force=true", releaseOf("shop", { expiresInSeconds: 1 })).text).toContain(
      "already exists",
    );
    c.advance(hourMs);
    expect(counts(c)).toEqual([1, 3]);
  });
});

describe("variables", () => {
  it("of a project come before those of a pattern, and a longer pattern before a shorter one", () => {
    const c = cluster();
    c.seal = { keyId: "k1", encrypt: (value) => value, decrypt: (sealed) => decodeBase64(sealed) };
    post(c, "variables/a/pr-1", { set: { A: "own" } });
    post(c, "variables/a/pr-*", { set: { A: "long", B: "long" } });
    post(c, "variables/a/p*", { set: { A: "short", B: "short", C: "short" } });
    post(c, "variables/a*", { set: { D: "other level" } });
    expect(get(c, "variables/a/pr-1?values=true")).toMatchObject(["own", "long", "short"].map((value) => ({ value })));
    expect(c.http("GET", "/v2/variables/a/pr-1").text).not.toContain("short");
  });

  it.each([{ set: { A: "1", "B/C": "2" } }, { set: { A: "1", B: 2 } }, { set: { A: "1" }, unset: ["B"] }])(
    "%j stores nothing",
    (body) => {
      const c = cluster();
      expect(c.http("POST", "/v2/variables/shop", body).status).toBeOneOf([404, 422]);
      expect(get(c, "variables/shop")).toEqual([]);
    },
  );

  it("that differ from the client's are an objection", () => {
    const plan = cluster(3).http("POST", "/v2/releases?dryRun=true", releaseOf("shop", { differingVariables: ["A"] }));
    expect(plan.json.objections).toContainEqual(expect.objectContaining({ code: "variableDiffers" }));
  });
});
