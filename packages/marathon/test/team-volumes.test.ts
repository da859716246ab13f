import { expect, test } from "vitest";
import { contentOrderOf } from "../src/api/volume-operations.ts";
import { imageLookup } from "../src/index.ts";
import { sleepApp } from "./fake-cluster.ts";
import { job, listed, mount, user } from "./named-app.ts";
import { type Teams, teams } from "./teams.ts";

const operations = "/v2/volume-operations";
const policy = { team: "eng", role: "eng", apps: ["/eng", "/eng/%"], users: ["nobody"], default_user: "nobody" };

function withVolume(mesosRole = "*"): Teams {
  const t = teams();
  Object.assign(t.c.marathon.state.config, { mesosRole });
  t.ann("PUT", "/v2/apps", [user("/eng/db"), sleepApp("/eng/older")]);
  t.c.advance(20_000);
  return t;
}

test.each([
  ["*", "ann", "eng"],
  ["old", "olga", "old"],
] as const)("with the default role %s, %s adds users to a volume that is older than its team", (mesosRole, caller, role) => {
  const t = withVolume(mesosRole);
  t.setAcls({ app_policies: [policy] });
  t.ann("POST", "/v2/apps", sleepApp("/eng/newer"));
  t.c.advance(20_000);
  const ids = ["/eng/web", "/eng/older", "/eng/newer"];
  for (const id of ids) expect(t[caller]("PUT", `/v2/apps${id}`, user(id)).text).not.toContain('"message"');
  expect(t[caller]("POST", "/v1/jobs", job("eng.report")).status).toBe(201);
  t.ann("POST", "/v1/jobs/eng.report/runs");
  t.c.advance(30_000);
  expect(t.c.running().filter(({ info }) => info.resources?.some(({ shared }) => shared))).toHaveLength(5);
  expect(listed(t.c)).toMatchObject([{ role }]);
  expect(t.ann("PUT", "/v2/apps/eng/web", user("/eng/web", undefined, { cmd: "other" })).status).toBe(200);
});

test("a deployer cannot leave its quota by mounting a volume of another role", () => {
  const { c, ann, setAcls } = withVolume("old");
  setAcls({ app_policies: [policy] });
  expect(ann("POST", "/v2/apps", user("/eng/own", [mount("own")], { role: "old" })).json.role).toBe("eng");
  c.advance(20_000);
  for (const { status, text } of [
    ann("POST", "/v2/apps", user("/eng/web")),
    ann("PUT", "/v2/apps/eng/own", user("/eng/own")),
    ann("POST", "/v1/jobs", job("eng.report")),
  ])
    expect([status, text]).toEqual([403, expect.stringContaining("Only an administrator")]);
});

test("a team can neither see nor use the named volume of another", () => {
  const { c, ann, otto, setAcls } = withVolume();
  const { id } = listed(c)[0]!;
  const statuses = (): Set<number> =>
    new Set([
      otto("DELETE", `/v2/volumes/${id}`).status,
      otto("DELETE", `/v2/volumes/${id}?dryRun=true`).status,
      otto("PUT", `/v2/volumes/${id}/size`, { sizeMiB: 500 }).status,
      ...["move", "backup", "restore", "export", "import"].flatMap((kind) =>
        [id, "/eng/media", "/eng/db"].map((target) => otto("POST", operations, { kind, target }).status),
      ),
    ]);
  expect(statuses()).toEqual(new Set([404]));
  for (const app of ["/", "/eng/db", "/eng/media"]) expect(otto("GET", `/v2/volumes?app=${app}`).json.volumes).toEqual([]);
  const [exported] = ann("POST", operations, { kind: "export", target: id }).json.operations;
  const download = (principal: string) => contentOrderOf(c.marathon.state, { principal }, exported.id, "export");
  expect([download("ann"), download("otto")]).toMatchObject([{ ok: true }, { error: { kind: "notFound" } }]);
  setAcls({ view_apps: [{ principals: { type: "ANY" }, apps: { type: "ANY" } }] });
  expect(statuses()).toEqual(new Set([403]));
  expect(download("otto")).toMatchObject({ error: { kind: "forbidden" } });
});

test("the volumes of an app include the old copies of its named volumes, for its team only", () => {
  const { c, ann, otto } = withVolume();
  ann("POST", operations, { kind: "move", target: "/eng/media" });
  for (let i = 0; i < 30; i++) {
    for (const { id: transferId, operationId } of [...c.transfers.values()])
      c.dispatch({ kind: "transferReported", operationId, transferId, status: { state: "done", doneBytes: 1 } });
    c.advance(1_000);
  }
  const states = listed(c, "?app=/eng/db").map(({ retainedBecause, state }) => retainedBecause ?? state);
  expect([states.sort(), listed(c, "?app=/eng/older")]).toEqual([["in-use", "moved"], []]);
  expect(otto("GET", "/v2/volumes?app=/eng/db").json.volumes).toEqual([]);
});

test("a team inspects images only for its own apps, and with its own pull secrets", () => {
  const { c } = withVolume();
  const inspect = (id: string, source: string) =>
    imageLookup(
      c.marathon.state,
      { principal: "otto" },
      { id, secrets: { pull: { source } }, container: { docker: { image: "web", pullConfig: { secret: "pull" } } } },
    );
  expect(inspect("/ops/web", "ops/pull")).toMatchObject({ value: { image: "web", pullSecret: "ops/pull" } });
  const refused = [inspect("/eng/db", "ops/pull"), inspect("/eng/no", "ops/pull"), inspect("/ops/web", "eng/pull")];
  for (const result of refused) expect(result).toMatchObject({ error: { status: 403 } });
});
