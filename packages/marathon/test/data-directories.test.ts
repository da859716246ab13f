/** The objections to a change that leaves a service's mounts in place, but takes it away from its data. */
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";

interface Service {
  readonly image?: string;
  readonly env?: object;
  readonly args?: string;
  /** `SOURCE:TARGET` */
  readonly mounts?: readonly string[];
}

const pg = "/var/lib/postgresql/data";

function appOf({ image = "postgres:15", env, args, mounts = [`data:${pg}`] }: Service, name = "db"): object {
  const volumes = mounts.map((text) => {
    const [source = "", containerPath] = text.split(":");
    return { containerPath, mode: "RW", ...(source.startsWith("/") ? { hostPath: source } : { named: { name: source } }) };
  });
  const container = { type: "DOCKER", docker: { image }, volumes };
  return { id: `/shop/${name}`, cpus: 0.1, labels: { MESOLITE_COMPOSE_SERVICE: name }, env, args: args?.split(" "), container };
}

/** @param hasFiles the agent's report on each directory, or undefined if it does not respond */
function refusal(before: Service, change: Service, hasFiles?: boolean, name?: string): string {
  const c = cluster();
  const release = (app: object) =>
    c.http("POST", "/v2/releases?enforce=true&accept=removal", { definitions: [{ id: "/shop", apps: [app] }] });
  expect(release(appOf(before)).status).toBeLessThan(300);
  c.advance(20_000);
  c.uploadCheck = hasFiles === undefined ? { kind: "failed", reason: "down" } : { kind: "listed", hasFiles };
  const { status, text } = release(appOf({ ...before, ...change }, name));
  return status < 300 ? "" : text;
}

const other = (image: string, path: string, more: Service = {}): Service => ({ image, mounts: [`data:${path}`], ...more });

describe("a setting that selects the data directory", () => {
  it.each<[Service, Service, string]>([
    [{}, { env: { PGDATA: `${pg}/pgdata` } }, "remove PGDATA"],
    [{}, { env: { PGDATA: "/tmp/db" } }, "remove PGDATA"],
    [{}, { args: `postgres -c data_directory=${pg}/new` }, "remove data_directory"],
    [{}, { args: `-D${pg}/new` }, "remove -D"],
    [{ env: { PGDATA: `${pg}/a` } }, { env: {} }, `set PGDATA to ${pg}/a`],
    [{ env: { PGDATA: `${pg}/a` } }, { env: { PGDATA: `${pg}/b` } }, `set PGDATA to ${pg}/a`],
    [{ env: { PGDATA: "/a/db" }, mounts: ["data:/a"] }, { mounts: ["data:/b"] }, "keep the previous mount at /a"],
    [{ mounts: [`/srv/db:${pg}`] }, { env: { PGDATA: `${pg}/pgdata` } }, "remove PGDATA"],
    [other("postgres:18", "/var/lib/postgresql"), { env: { PGDATA: pg } }, "/var/lib/postgresql/18/docker"],
    [other("mariadb:11", "/var/lib/mysql"), { args: "--datadir=/var/lib/mysql/data" }, "remove --datadir"],
    [other("mongo:8", "/data"), { args: "mongod --dbpath /data" }, "remove --dbpath"],
    [other("redis:8", "/data"), { args: "sh -c 'redis-server --dir /data/a'" }, "remove --dir"],
    [other("minio/minio", "/data", { args: "server /data" }), { args: "server /data/a" }, "set server to /data"],
    [other("etcd", "/data"), { env: { ETCD_DATA_DIR: "/data/a" } }, "remove ETCD_DATA_DIR"],
    [other("shop", "/data", { env: { DB_PATH: "/data/a.db" } }), { env: { DB_PATH: "/data/b.db" } }, "set DB_PATH to /data/a.db"],
  ])("%j cannot change to %j", (before, change, remedy) => {
    expect(refusal(before, change)).toContain(remedy);
  });

  it("is compared across a rename", () => {
    expect(refusal({}, { env: { PGDATA: `${pg}/pgdata` } }, true, "pg")).toContain("remove PGDATA");
  });

  it.each<[Service, Service, boolean?]>([
    [{}, { env: { PGDATA: `${pg}/` } }],
    [{ env: { PGDATA: pg } }, { env: {} }],
    [{ env: { PGDATA: `${pg}/a` } }, { env: {}, args: `-D ${pg}/a` }],
    [{}, { env: { PGDATA: "/db" }, mounts: ["data:/db", `new:${pg}`] }],
    [{ env: { PGDATA: `${pg}/a` } }, { env: { PGDATA: `${pg}/b` } }, false],
    [other("timescaledb-ha:pg16", "/home/postgres"), { env: { PGDATA: "/home/postgres/pgdata/data" } }, true],
    [other("shop", "/data"), { env: { PGDATA: `${pg}/a` } }],
    [other("shop", "/data"), { env: { GEOIP_DATA_DIR: "/data/geo", LOG_DIR: "/data/logs" }, args: "server /data/a" }],
  ])("%j can change to %j", (before, change, hasFiles) => {
    expect(refusal(before, change, hasFiles)).toBe("");
  });
});

it.each(["data", "/srv/shop"])("a new mount inside %s is refused unless its agent reports that it hides nothing", (source) => {
  const before = { image: "shop", mounts: [`${source}:/app`] };
  const change = { mounts: [...before.mounts, "uploads:/app/uploads"] };
  expect([true, undefined, false].map((hasFiles) => refusal(before, change, hasFiles).includes("dataHidden"))).toEqual([
    true,
    true,
    false,
  ]);
});
