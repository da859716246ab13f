import { describe, expect, it } from "vitest";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { explained, hostsOf, mount, on, user } from "./named-app.ts";
import { report, run, transfer, volumes } from "./operated-volumes.ts";
import { resident } from "./resident-app.ts";
import { allow, teamRules, teams } from "./teams.ts";

const [staging, preview] = ["/eng/staging", "/eng/pr-7"];
const db = (mounts = [mount("rows")], more = {}) => user("db", mounts, { cmd: "db", ...more });
const migrate = sleepApp("migrate", 1, { cmd: "migrate", lifecycle: "once", dependencies: ["db"] });
const web = sleepApp("web", 1, { cmd: "web", dependencies: ["migrate"] });

function release(id: string, apps: readonly object[], dataFrom?: string): object {
  const origin = { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services: {} };
  return { definitions: [{ id, apps }], projects: { [id]: origin }, dataFrom };
}

function apply(c: FakeCluster, body: object): void {
  const { status, text } = c.http("POST", "/v2/releases", body);
  expect(status, text).toBe(200);
  c.advance(15_000);
}

const plan = (c: FakeCluster, apps: readonly object[], from = staging) =>
  c.http("POST", "/v2/releases?dryRun=true", release(preview, apps, from));
const started = (c: FakeCluster) => ["db", "migrate", "web"].filter((name) => c.running(`${preview}/${name}`).length > 0);
const outcome = (c: FakeCluster) => c.http("GET", `/v2/releases${preview}`).json.releases[0];
const ofPreview = (c: FakeCluster) => volumes(c).filter((one) => JSON.stringify(one).includes(preview));

/** Ann's staging runs, and has a backup unless `isSaved` is false. */
function withStaging(apps = [db()], isSaved = true, acls = {}): FakeCluster {
  const { c } = teams(acls);
  Object.assign(c.marathon.state.config, { backupRepository: "/backups" });
  c.dispatch({ kind: "backupsChecked", listing: { backups: [], recorded: 0 } });
  c.principal = "ann";
  apply(c, release(staging, apps));
  if (isSaved) run(c, { kind: "backup", target: `${staging}/db` });
  return c;
}

describe("a release with dataFrom", () => {
  it.each([false, true])("restores the latest backup, then migrates, then starts the rest (failovers: %s)", (failsOver) => {
    const c = withStaging();
    const backup = run(c, { kind: "backup", target: `${staging}/db` }).backup;
    const stagingTasks = c.running().map(({ info }) => info.task_id.value);
    const apps = [db(undefined, on("host-2")), migrate, web];
    expect(plan(c, apps).json.data.volumes).toMatchObject([
      { name: `${preview}/rows`, state: "filled", source: `${staging}/rows`, backup: { id: backup?.id } },
    ]);
    apply(c, release(preview, apps, staging));
    if (failsOver) c.restart(2);
    apply(c, release(preview, apps, staging));
    expect([started(c), c.transfers.size]).toEqual([[], 1]);
    expect(transfer(c)).toMatchObject({ kind: "restore", volumes: [{ snapshotId: backup?.id }] });
    expect(explained(c, `${preview}/db`)).toContain(`waiting for the restore of ${preview}/rows`);
    report(c);
    c.advance(15_000);
    expect([started(c), hostsOf(c, `${preview}/db`)]).toEqual([["db", "migrate"], ["host-2"]]);
    c.update(c.running(`${preview}/migrate`)[0].info.task_id.value, "TASK_FINISHED");
    c.advance(15_000);
    expect([started(c), outcome(c).outcome, ofPreview(c).length]).toEqual([["db", "web"], "succeeded", 1]);
    expect(c.running(`${staging}/db`).map(({ info }) => info.task_id.value)).toEqual(stagingTasks);
  });

  it("never replaces data, also after the project was removed", () => {
    const c = withStaging();
    apply(c, release(preview, [db()]));
    for (const cmd of ["v2", "v3"]) {
      expect(plan(c, [db(undefined, { cmd })]).json.data).toMatchObject({ volumes: [{ state: "kept" }], secrets: [] });
      const before = ofPreview(c).map(({ id }) => id);
      apply(c, release(preview, [db(undefined, { cmd })], staging));
      expect([c.transfers.size, ofPreview(c).map(({ id }) => id), started(c)]).toEqual([0, before, ["db"]]);
      c.http("DELETE", `/v2/groups${preview}`);
      c.advance(15_000);
    }
  });

  it("fails without starting an empty database if the restore fails, and can be repeated", () => {
    const c = withStaging();
    apply(c, release(preview, [db(), migrate, web], staging));
    report(c, { state: "failed", message: "Disk full" });
    c.advance(60_000);
    expect([started(c), ofPreview(c), c.http("GET", "/v2/deployments").json]).toEqual([[], [], []]);
    expect(JSON.stringify(c.published)).toContain(`the data of ${staging} was not copied to ${preview}/rows`);
    apply(c, release(preview, [db()], staging));
    report(c);
    c.advance(15_000);
    expect(started(c)).toEqual(["db"]);
  });

  it("refuses a forced change that would start the database without its data", () => {
    const c = withStaging();
    apply(c, release(preview, [db()], staging));
    const { status, json } = c.http("PUT", `/v2/apps${preview}/db?force=true`, { cmd: "v2" });
    expect([status, json.message]).toEqual([409, expect.stringContaining(`copying the data of ${staging}`)]);
  });

  it("puts the volumes of a service on one agent, and says which volumes get no data", () => {
    const cache = mount("cache", { backup: { enabled: false } });
    const c = withStaging([db([mount("rows"), mount("wal"), cache])]);
    const apps = [db([mount("rows"), mount("wal"), cache, mount("new")]), resident("queue")];
    expect(plan(c, apps).json.data.volumes.map(({ state }) => state)).toEqual([
      "empty",
      "empty",
      "filled",
      "filled",
      "perInstance",
    ]);
    apply(c, release(preview, apps, staging));
    expect([c.transfers.size, transfer(c)]).toMatchObject([1, { volumes: [{}, {}] }]);
    report(c);
    c.advance(15_000);
    expect(started(c)).toEqual(["db"]);
  });

  it("finds a volume with another name by its service and path", () => {
    const c = withStaging([db([mount("staging-rows", {}, { containerPath: "rows" })])]);
    expect(plan(c, [db()]).json.data.volumes).toMatchObject([{ state: "filled", source: `${staging}/staging-rows` }]);
  });

  it("names the secrets of the source, and copies none", () => {
    const c = withStaging();
    for (const name of [`${staging}/password`, `${staging}-2/other`]) c.http("PUT", `/v2/secrets${name}`, { value: "a" });
    expect(plan(c, [db()]).json.data.secrets).toEqual(["eng/staging/password"]);
    apply(c, release(preview, [db()], staging));
    expect(c.marathon.state.secrets.size).toBe(2);
  });

  it("is refused for a caller who may only view the source, whether or not that exists", () => {
    const own = [...teamRules, allow("ci", preview, `${preview}/%`)];
    const c = withStaging(undefined, true, {
      view_apps: [...teamRules, allow("ci", "/eng/%")],
      create_apps: own,
      update_apps: own,
    });
    c.principal = "ci";
    for (const from of [staging, "/eng/none"])
      for (const query of ["", "?dryRun=true"])
        expect(c.http("POST", `/v2/releases${query}`, release(preview, [db()], from)).status).toBe(403);
    apply(c, release(preview, [db()]));
  });

  it.each([
    ["/eng/stagin", true, "/eng/stagin has no backup of a named volume"],
    [staging, false, `mesolite volumes backup ${staging}/rows`],
    [preview, true, "must be the absolute ID of another project"],
    ["staging", true, "must be the absolute ID of another project"],
    ["/", true, "must be the absolute ID of another project"],
  ])("from %s (saved: %s) is refused, and changes nothing", (from, isSaved, message) => {
    const c = withStaging(undefined, isSaved);
    expect(c.http("POST", "/v2/releases", release(preview, [db()], from)).text).toContain(message);
    expect(c.marathon.state.root.groups.has(preview)).toBe(false);
  });
});
