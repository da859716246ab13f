import { decodeBase64, decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { earlierValueLimits } from "../src/secrets/keep-earlier-values.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const [secret, variable] = ["shop/key", "shop/.env/KEY"];

function send(c: FakeCluster, method: string, path: string, body?: unknown) {
  const response = c.http(method, `/v2/${path}`, body);
  expect(response.status, response.text).toBeLessThan(300);
  c.advance(20_000);
  return response.json;
}

const valueOf = (c: FakeCluster, name: string) => {
  const stored = c.marathon.state.secrets.get(name);
  return stored && decodeUtf8(decodeBase64(stored.sealed)!.reverse()).slice(name.length + 1);
};

const kinds = [
  {
    kind: "secret",
    stored: secret,
    selection: { names: [secret] },
    list: "earlier-values",
    set: (c, value) => send(c, "PUT", `secrets/${secret}`, { value }),
    remove: (c) => send(c, "DELETE", `secrets/${secret}?force=true`),
  },
  {
    kind: "variable",
    stored: variable,
    selection: { project: "/shop", names: ["KEY"] },
    list: "earlier-values?project=/shop",
    set: (c, KEY) => send(c, "POST", "variables/shop", { set: { KEY } }),
    remove: (c) => send(c, "POST", "variables/shop", { unset: ["KEY"] }),
  },
];

function restoreBackup(c: FakeCluster, backup: Map<string, Uint8Array>, current = new Map(c.store)): void {
  const restored = restoredStore(current, backup, c.nowMs);
  c.store.clear();
  for (const [key, value] of restored) c.store.set(key, value);
  c.restart();
}

describe.each(kinds)("the earlier values of a $kind", ({ stored, selection, list, set, remove }) => {
  const history = (c: FakeCluster) => c.http("GET", `/v2/${list}`).json.values;
  const restore = (c: FakeCluster, version?: string) => {
    send(c, "POST", "earlier-values/restore", { ...selection, version });
    return valueOf(c, stored);
  };

  it("show when and by whom they ended, and can be restored after a failover", () => {
    const c = cluster(1);
    c.principal = "ann";
    for (const value of ["first-value", "first-value", "second-value"]) set(c, value);
    c.principal = "bob";
    remove(c);
    c.restart();
    expect(history(c)).toMatchObject([
      { name: selection.names[0], reason: "deleted", changedBy: "ann", endedBy: "bob" },
      { reason: "replaced", changedBy: "ann", endedBy: "ann" },
    ]);
    expect(JSON.stringify([history(c), [...c.store.values()].map(decodeUtf8)])).not.toMatch(/first-value|second-value/);
    expect([restore(c), restore(c, history(c)[1].version), restore(c)]).toEqual(["second-value", "first-value", "second-value"]);
  });

  it("expire after a week by the wall clock, also across a failover", () => {
    const c = cluster(1);
    for (const value of ["a", "b"]) set(c, value);
    c.restart();
    c.dispatch({ kind: "clockSet", aheadMs: 7 * dayMs - 1.5 * hourMs });
    c.advance(hourMs + 60_000);
    expect(history(c)).toHaveLength(1);
    c.advance(hourMs / 2);
    expect([...c.store.keys()].filter((key) => key.startsWith("earlier-values/"))).toEqual([]);
    expect(c.http("POST", "/v2/earlier-values/restore", selection).status).toBe(404);
  });

  it("can be destroyed, and no restore of a backup brings them back", () => {
    const c = cluster(1);
    for (const value of ["old", "leaked"]) set(c, value);
    const backup = new Map(c.store);
    const { sealed } = c.marathon.state.secrets.get(stored)!;
    set(c, "fresh");
    send(c, "POST", "earlier-values/destroy", { ...selection, version: history(c)[0].version });
    restoreBackup(c, backup);
    expect(history(c)).toMatchObject([{ isDestroyed: true }, { isDestroyed: false }]);
    expect([...c.store.values()].map(decodeUtf8).join()).not.toContain(sealed);
    expect(c.http("POST", "/v2/earlier-values/restore", selection).status).toBe(409);
    send(c, "POST", "earlier-values/destroy", selection);
    expect([valueOf(c, stored), history(c)[1].isDestroyed]).toEqual(["fresh", true]);
  });

  it.each([
    ["replaced", (c) => set(c, "fresh"), "fresh"],
    ["deleted", remove, undefined],
  ])("include that of a restored backup, which was %s more than a week ago", (_, change, kept) => {
    const c = cluster(1);
    set(c, "leaked");
    const backup = new Map(c.store);
    change(c);
    c.nowMs += 8 * dayMs;
    c.restart();
    c.advance(1);
    restoreBackup(c, backup);
    expect([valueOf(c, stored), history(c)]).toMatchObject([kept, [{ reason: "backup" }]]);
    expect(restore(c)).toBe("leaked");
  });

  it("do not stand in for a value that is newer than the backup, or that a lost store had", () => {
    const c = cluster(1);
    const empty = new Map(c.store);
    set(c, "a");
    restoreBackup(c, empty);
    restoreBackup(c, new Map(c.store), new Map());
    expect([valueOf(c, stored), history(c)]).toEqual(["a", []]);
  });

  it("keep a long-lived value when a script sets many in one millisecond", () => {
    const c = cluster(1);
    set(c, "real");
    const path = selection.project ? ["POST", "/v2/variables/shop"] : ["PUT", `/v2/secrets/${secret}`];
    for (let i = 0; i < 50; i++) c.http(path[0], path[1], selection.project ? { set: { KEY: `v${i}` } } : { value: `v${i}` });
    c.advance(1);
    expect(history(c)).toHaveLength(earlierValueLimits.perName);
    expect([restore(c, history(c).at(-1).version), restore(c)]).toEqual(["real", "v49"]);
  });
});

it("one team's values displace none of another's", () => {
  const c = cluster(1);
  for (const value of ["a", "b"]) c.http("PUT", "/v2/secrets/ops/key", { value });
  for (let round = 0; round < 12; round++) {
    const set = Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`V${i}`, String(round)]));
    send(c, "POST", "variables/eng/shop", { set });
  }
  const { earlierValues } = c.marathon.state;
  expect(["/eng", "/ops"].map((group) => earlierValues.ofGroup(group).flat().length)).toEqual([earlierValueLimits.perGroup, 1]);
});

it("several names are restored together or not at all", () => {
  const c = cluster(1);
  for (const value of ["1", "2"]) send(c, "POST", "variables/shop", { set: { KEY: value, B: value, SAME: "x" } });
  expect(c.http("POST", "/v2/earlier-values/restore", { project: "shop", names: ["KEY", "SAME"] }).status).toBe(404);
  expect(valueOf(c, variable)).toBe("2");
  send(c, "POST", "earlier-values/restore", { project: "shop", names: ["KEY", "B", "B"] });
  expect([valueOf(c, variable), valueOf(c, "shop/.env/B")]).toEqual(["1", "1"]);
});

it("need the permissions of the current value, and a variable cannot be named as a secret", () => {
  const { ann, otto } = teams();
  for (const value of ["a", "b"]) {
    ann("PUT", "/v2/secrets/eng/key", { value });
    ann("POST", "/v2/variables/eng/shop", { set: { KEY: value } });
  }
  expect([ann, otto].map((as) => as("GET", "/v2/earlier-values").json.values.length)).toEqual([1, 0]);
  expect(otto("GET", "/v2/earlier-values?project=/eng/shop").status).toBe(403);
  for (const path of ["/v2/earlier-values/restore", "/v2/earlier-values/destroy"]) {
    for (const body of [{ names: ["eng/key"] }, { names: ["eng/none"] }, { project: "/eng/shop", names: ["KEY"] }])
      expect(otto("POST", path, body).status).toBe(403);
    expect(ann("POST", path, { names: ["eng/shop/.env/KEY"] }).status).toBe(422);
  }
});

it("a value that routes could not serve is not restored", () => {
  const c = cluster(1);
  for (const value of ["expired", "valid"]) send(c, "PUT", `secrets/${secret}`, { value });
  c.seal = { ...c.seal!, decrypt: () => encodeUtf8("expired"), certificateProblem: () => "it has expired" };
  expect(c.http("POST", "/v2/earlier-values/restore", { names: [secret] }).text).toContain("it has expired");
  expect(valueOf(c, secret)).toBe("valid");
});

describe("in a project", () => {
  const filesOf = (key: string) => ({ sha256: (key === "fresh" ? "f" : "0").repeat(64) });
  const release = (c: FakeCluster, { value = "one", key = "k1", cmd = "v1", cpus = 0.1, origin = {} }, query = "") => {
    const inputs = [{ kind: "variable", name: "KEY", state: "set", fields: ["/env/URL", "/files/conf"] }];
    const services = { "/shop/web": { file: "compose.yaml", inputs } };
    const web = sleepApp("/shop/web", 1, {
      cmd,
      cpus,
      container: {
        type: "DOCKER",
        docker: { image: "web" },
        volumes: [{ containerPath: "/conf", mode: "RO", files: filesOf(key) }],
      },
      labels: { MESOLITE_COMPOSE_SERVICE: "web" },
      secrets: { s: { source: secret } },
      env: { S: { secret: "s" }, URL: `db://${key}@db`, CODE: cmd },
    });
    return send(c, "POST", `releases?force=true${query}`, {
      definitions: [{ id: "/shop", apps: [web] }],
      secrets: { [secret]: { value } },
      projects: { "/shop": { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services, ...origin } },
    });
  };
  const env = (c: FakeCluster) => c.http("GET", "/v2/apps/shop/web").json.app.env;
  const history = (c: FakeCluster) => c.http("GET", "/v2/earlier-values").json.values;

  it("a release keeps the secret that it replaces, and neither a rollback nor the old file brings that back", () => {
    const c = cluster();
    release(c, {});
    release(c, { value: "two", cmd: "v2" });
    send(c, "POST", "releases/shop/rollback");
    const [{ version }] = history(c);
    expect(release(c, {}, "&dryRun=true").secrets).toMatchObject([{ change: "keep", earlierVersion: version }]);
    release(c, {});
    expect(valueOf(c, secret)).toBe("two");
    send(c, "POST", "earlier-values/restore", { names: [secret] });
    expect(release(c, {}, "&dryRun=true").secrets).toMatchObject([{ change: "refresh", apps: ["/shop/web"] }]);
  });

  it("a config that is stored as a secret follows its file back", () => {
    const c = cluster();
    for (const value of ["one", "two", "one"]) release(c, { value, origin: { definedSecrets: [secret] } });
    expect(valueOf(c, secret)).toBe("one");
  });

  it("the value of a cancelled release is kept, but is neither the previous one nor out of date", () => {
    const c = cluster();
    release(c, {});
    release(c, { value: "two", cpus: 100 });
    send(c, "DELETE", `deployments/${c.http("GET", "/v2/deployments").json[0].id}`);
    expect([valueOf(c, secret), history(c)]).toMatchObject(["one", [{ reason: "discarded" }]]);
    expect(c.http("POST", "/v2/earlier-values/restore", { names: [secret] }).status).toBe(404);
    expect(release(c, { value: "two" }, "&dryRun=true").secrets).toMatchObject([{ change: "update" }]);
    send(c, "POST", "earlier-values/restore", { names: [secret], version: history(c)[0].version });
    expect(valueOf(c, secret)).toBe("two");
  });

  it("an expiry keeps the secrets and variables, and a service that misses one says how to get it back", () => {
    const c = cluster();
    send(c, "POST", "variables/shop", { set: { KEY: "k1" } });
    release(c, { origin: { expiresInSeconds: 30 } });
    c.advance(60_000);
    send(c, "POST", "apps", sleepApp("/late", 1, { secrets: { s: { source: secret } }, env: { S: { secret: "s" } } }));
    expect(c.http("GET", "/v2/apps/late/explain").text).toContain("mesolite secret restore shop/key");
    for (const { selection } of kinds) send(c, "POST", "earlier-values/restore", selection);
    expect([valueOf(c, secret), valueOf(c, variable), c.running("/late").length]).toEqual(["one", "k1", 1]);
  });

  function rotated() {
    const c = cluster();
    send(c, "POST", "variables/shop", { set: { KEY: "leaked" } });
    release(c, { key: "leaked" });
    const [backup, { version }] = [new Map(c.store), c.http("GET", "/v2/apps/shop/web").json.app];
    send(c, "POST", "variables/shop", { set: { KEY: "fresh" } });
    return { c, backup, version };
  }

  it.each([
    ["the project", ({ c }) => send(c, "POST", "releases/shop/rollback")],
    ["the service", ({ c }) => send(c, "POST", "apps/shop/web/rollback")],
    ["a version", ({ c, version }) => send(c, "PUT", "apps/shop/web", { version })],
    ["the cluster", ({ c, backup }) => restoreBackup(c, backup)],
  ])("returning to an earlier state of %s keeps a stored variable that was replaced", (_, goBack) => {
    const made = rotated();
    release(made.c, { key: "fresh", cmd: "v2" });
    goBack(made);
    made.c.advance(60_000);
    expect(env(made.c)).toMatchObject({ URL: "db://fresh@db", CODE: "v1" });
    expect(made.c.marathon.state.root.apps.get("/shop/web")!.container!.volumes).toMatchObject([{ files: filesOf("fresh") }]);
    expect(JSON.stringify(made.c.running("/shop/web"))).toMatch(/^(?!.*leaked).*fresh/);
  });

  it("a rollback of only a variable names it and restarts nothing", () => {
    const { c } = rotated();
    release(c, { key: "fresh" });
    expect(send(c, "POST", "releases/shop/rollback?dryRun=true")).toMatchObject({ keptVariables: ["KEY"], apps: [] });
  });

  it("a release that fails with a new variable returns to what was running", () => {
    const { c } = rotated();
    const before = c.running("/shop/web");
    release(c, { key: "fresh", cpus: 100 });
    send(c, "POST", "releases/shop/rollback");
    expect([env(c).URL, c.running("/shop/web"), valueOf(c, variable)]).toEqual(["db://leaked@db", before, "fresh"]);
  });
});
