/**
 * Ann has permissions below /eng and Olga has all permissions. However their requests interleave, Ann's change nothing outside
 * /eng.
 */
import { parseAcls } from "@mesolite/http-api";
import { expect, it } from "vitest";
import { affectedApps } from "../src/model/deployment.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { HttpResponse } from "./http-response.ts";
import * as fc from "fast-check";

const of = (name: string, ...values: string[]) => ({ principals: { values: [name] }, apps: { values } });
const rules = [of("olga", "/", "/%"), of("ann", "/eng/%")];
const acls = parseAcls(
  JSON.stringify({ permissive: false, view_apps: rules, create_apps: rules, update_apps: rules, delete_apps: rules }),
);

const app = fc.constantFrom("/eng/a", "/eng/x/b", "/ops/a", "/ops/x/b", "/top");
const group = fc.constantFrom("/", "/eng", "/eng/x", "/ops", "/new", "/eng/new");
const request = fc.oneof(
  fc.record({ kind: fc.constant("put" as const), app, instances: fc.nat(2), cpus: fc.constantFrom(0.1, 100) }),
  fc.record({
    kind: fc.constant("putAll" as const),
    apps: fc.uniqueArray(app, { minLength: 1 }),
    cpus: fc.constantFrom(0.1, 100),
  }),
  fc.record({ kind: fc.constant("restart" as const), app }),
  fc.record({ kind: fc.constant("delete" as const), app }),
  fc.record({ kind: fc.constant("deleteGroup" as const), group }),
  fc.record({ kind: fc.constant("scaleGroup" as const), group, by: fc.constantFrom(0, 0.5, 1, 2) }),
  fc.record({ kind: fc.constant("putGroup" as const), group, dependencies: fc.constantFrom([], ["/ops"]) }),
  fc.record({ kind: fc.constant("goBack" as const), group, pick: fc.nat() }),
  fc.record({ kind: fc.constant("cancel" as const), pick: fc.nat(), force: fc.boolean() }),
  fc.record({ kind: fc.constant("killTask" as const), pick: fc.nat(), how: fc.constantFrom("wipe=true", "scale=true", "x=") }),
);
type Request = typeof request extends fc.Arbitrary<infer T> ? T : never;

function send(c: FakeCluster, asked: Request): HttpResponse {
  const { state } = c.marathon;
  switch (asked.kind) {
    case "put":
      return c.http("PUT", `/v2/apps/${asked.app}?force=true`, sleepApp(asked.app, asked.instances, { cpus: asked.cpus }));
    case "putAll":
      return c.http(
        "PUT",
        "/v2/apps?force=true",
        asked.apps.map((id) => sleepApp(id, 1, { cpus: asked.cpus })),
      );
    case "restart":
      return c.http("POST", `/v2/apps/${asked.app}/restart?force=true`);
    case "delete":
      return c.http("DELETE", `/v2/apps/${asked.app}`);
    case "deleteGroup":
      return c.http("DELETE", `/v2/groups/${asked.group}?force=true`);
    case "scaleGroup":
      return c.http("PUT", `/v2/groups/${asked.group}?force=true`, { scaleBy: asked.by });
    case "putGroup":
      return c.http("PUT", `/v2/groups/${asked.group}?force=true`, { dependencies: asked.dependencies });
    case "goBack": {
      const version = state.rootVersions[asked.pick % state.rootVersions.length]?.version;
      return c.http("PUT", `/v2/groups/${asked.group}?force=true`, { version });
    }
    case "cancel": {
      const ids = [...state.deployments.keys()];
      return c.http("DELETE", `/v2/deployments/${ids[asked.pick % ids.length] ?? "none"}?force=${asked.force}`);
    }
    case "killTask": {
      const ids = c.running().map(({ info }) => info.task_id.value);
      return c.http("POST", `/v2/tasks/delete?force=true&${asked.how}`, { ids: ids.slice(asked.pick % (ids.length + 1)) });
    }
  }
}

const isOthers = (id: string): boolean => !id.startsWith("/eng/");

/** Returns all state outside Ann's permissions. /eng itself is excluded, because it is created and removed with its contents. */
function others(c: FakeCluster): unknown {
  const { root, deployments } = c.marathon.state;
  return {
    apps: [...root.apps.values()].filter(({ id }) => isOthers(id)),
    groups: [...root.groups.values()]
      .filter(({ id }) => isOthers(id) && id !== "/eng")
      .map(({ id, dependencies }) => [id, dependencies]),
    deployments: [...deployments.values()].filter(({ plan }) => affectedApps(plan).some(isOthers)).map(({ plan }) => plan.id),
    tasks: [...c.tasks.values()].filter(({ info }) => !info.name.endsWith(".eng")).map(({ info, state }) => [info.name, state]),
  };
}

it("no request by a user with permissions for one group changes anything outside that group", async () => {
  if (!acls.ok) throw new Error(acls.error);
  const config = { acls: acls.value };
  const turn = fc.record({ who: fc.constantFrom("ann", "olga"), request, waits: fc.boolean() });
  let [allowed, refused] = [0, 0];
  await fc.assert(
    fc.property(fc.array(turn, { maxLength: 25 }), (turns) => {
      const c = cluster(2, config);
      c.principal = "olga";
      for (const id of ["/eng/a", "/ops/a"]) c.http("POST", "/v2/apps", sleepApp(id));
      for (const { who, request: asked, waits } of turns) {
        if (waits) c.advance(10_000);
        c.principal = who;
        const before = others(c);
        const { status } = send(c, asked);
        if (who === "olga") continue;
        expect([asked, others(c)]).toEqual([asked, before]);
        if (status < 300) allowed++;
        if (status === 403) refused++;
      }
    }),
  );
  expect(Math.min(allowed, refused)).toBeGreaterThan(10);
});
