import { uploadsLabel } from "@mesolite/base";
import { expect, test } from "vitest";
import type { UploadCheck } from "../src/model/volume-report.ts";
import { cluster } from "./cluster.ts";
import { deploy, user } from "./named-app.ts";

const [first, second] = ["1".repeat(64), "2".repeat(64)];
const mount = (sha256: string, more = {}) => ({ containerPath: "/conf", files: { sha256 }, ...more });
const app = (...volumes: object[]) => user("/shop/web", [], { container: { docker: { image: "web" }, volumes } });

test.each([
  [app(mount(`../../other/_blobs/${first}`)), "/files/sha256"],
  [app(mount(first, { hostPath: "/etc" })), "exactly one of"],
  [app(mount(first, { containerPath: "conf" })), "must be absolute"],
  [app(mount(first), mount(second)), "also the path of another volume"],
  [user("/shop/web", [mount(first)]), "needs an image"],
])("rejects invalid files (%#)", (definition, message) => {
  const { status, text } = cluster(0).http("POST", "/v2/apps", definition);
  expect([status, text]).toEqual([422, expect.stringContaining(message)]);
});

test("a task gets the blob of its own group, and the earlier uploads of its volume", () => {
  const c = cluster(1);
  for (const hash of [first, second]) deploy(c, app(mount(hash, { named: { name: "conf" } })));
  const label = c.running()[0]?.info.labels?.labels?.find(({ key }) => key === uploadsLabel);
  expect(JSON.parse(label?.value ?? "")).toEqual({
    "/conf": { uri: expect.stringContaining(`/shop/_blobs/${second}`), earlier: [first], terms: {}, path: "@shop@conf" },
  });
});

const list = { count: 3, paths: ["a", "b"], digest: "digest" };
const version = (hash: string) => app(mount(hash, { named: { name: "conf" } }));

/** `launches` has the terms of each later launch. */
function deployed(check: UploadCheck, isBroken = false) {
  const c = cluster(1);
  deploy(c, version(first));
  const launches: unknown[] = [];
  c.uploadCheck = check;
  c.outcome = ({ labels }) => {
    const { uri, terms } = JSON.parse(labels?.labels?.find(({ key }) => key === uploadsLabel)?.value ?? "")["/conf"];
    launches.push(terms);
    return [isBroken && uri.endsWith(second) ? "TASK_FAILED" : "TASK_RUNNING"];
  };
  const put = (query: string, more = {}) => c.http("PUT", `/v2/apps/shop/web?${query}`, { ...version(second), ...more });
  return { c, launches, put };
}

test.each<[UploadCheck, string, string, string, object]>([
  [{ kind: "compared", conflicts: list }, "filesConflict", "a, b and 1 more", "dataLoss", { overwrites: "digest" }],
  [{ kind: "compared", removals: list }, "filesDeleted", "a, b and 1 more", "dataLoss", { mayRemove: true }],
  [{ kind: "failed", reason: "no route" }, "filesUnchecked", "no route", "downtime", {}],
])("objects after the check %j, and passes on only that consent", (check, code, text, consent, terms) => {
  const { c, launches, put } = deployed(check);
  expect(put("dryRun=true").json.objections).toEqual([{ code, consent, id: "/shop/web", text: expect.stringContaining(text) }]);
  expect(put("enforce=true").status).toBe(409);
  expect(put(`enforce=true&accept=${consent}`).status).toBe(200);
  c.advance(12_000);
  expect(launches).toEqual([{ isRequired: true, ...terms }]);
});

test("keeps a consent for a stopped app through a failover", () => {
  const { c, launches, put } = deployed({ kind: "compared", removals: list });
  put("enforce=true&accept=dataLoss", { instances: 0 });
  c.advance(12_000);
  c.restart();
  expect(put("enforce=true").status).toBe(200);
  c.advance(12_000);
  expect(launches).toEqual([{ isRequired: false, mayRemove: true }]);
});

test("undoes the upload of a failed deployment", () => {
  const { c, launches, put } = deployed({ kind: "compared" }, true);
  put("enforce=true", { upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0, deadlineSeconds: 30 } });
  c.uploadCheck = { kind: "compared", conflicts: list };
  expect(put("enforce=true&force=true", { mem: 20 }).json.objections).toMatchObject([{ code: "filesConflict" }]);
  c.advance(60_000);
  expect(launches.at(-1)).toEqual({ undoes: second });
});

test("checks the rollback of a finished deployment like any other change", () => {
  const { c } = deployed({ kind: "compared", removals: list });
  deploy(c, version(second));
  expect(c.http("POST", "/v2/apps/shop/web/rollback?enforce=true").json.objections).toMatchObject([{ code: "filesDeleted" }]);
});

test("rolls back an unfinished release without an objection", () => {
  const { c, launches } = deployed({ kind: "compared", removals: list }, true);
  for (const hash of [first, second]) {
    c.http("PUT", "/v2/groups/shop", { apps: [{ ...version(hash), mem: 20 }] });
    c.advance(12_000);
  }
  expect(c.http("POST", "/v2/releases/shop/rollback?enforce=true").status).toBe(200);
  c.advance(12_000);
  expect(launches.at(-1)).toEqual({ undoes: second });
});
