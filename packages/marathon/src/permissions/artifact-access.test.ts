import type { FetchOwner } from "@mesolite/base";
import type { Acls } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { type ArtifactAction, forbiddenArtifact, forbiddenArtifactFetch } from "./artifact-access.ts";
import { forbidden } from "./permissions.ts";

const acls: Acls = {
  permissive: false,
  appPolicies: ["a", "ab"].map((role) => ({ role, apps: [`/${role}`, `/${role}/%`] })),
  rules: {
    view_marathon: [
      { principals: ["admin", "agent"], objects: ["artifacts"] },
      { principals: ["denied"], objects: "NONE" },
    ],
    view_apps: [{ principals: ["viewer"], objects: "ANY" }],
    create_apps: [{ principals: ["ann"], objects: ["/ab/%"] }],
    update_apps: [{ principals: ["ann", "denied"], objects: ["/a/%", "/other/%"] }],
  },
};
const instances = new Map([
  ["a_web.instance-1", { appId: "/a/web" }],
  ["web.instance-2", { appId: "/web" }],
]);
const state = { config: { acls }, frameworkId: "marathon", instances };
const paths = ["/a/f", "/ab/f", "/other/f"];

test.each<[string, ArtifactAction, string[]]>([
  ["admin", "read", paths],
  ["agent", "write", []],
  ["ann", "read", ["/a/f"]],
  ["ann", "write", ["/a/f"]],
  ["denied", "read", []],
  ["viewer", "list", ["/a/f", "/ab/f"]],
  ["viewer", "read", []],
])("%s may %s %j", (principal, action, allowed) => {
  expect(paths.filter((path) => !forbiddenArtifact(state, { principal }, action, path))).toEqual(allowed);
});

test.each<[Partial<FetchOwner>, string[]]>([
  [{ executorId: "a_web.instance-1._app.1" }, ["/a/f"]],
  [{ executorId: "a_web.instance-1.1" }, ["/a/f"]],
  [{ executorId: "marathon-a_web.instance-1._app.1" }, ["/a/f"]],
  [{ executorId: "web.instance-2._app.1" }, paths],
  [{ executorId: "web.instance-3._app.1" }, []],
  [{ frameworkId: "spark", roles: ["a/spark"], executorId: "web.instance-2._app.1" }, ["/a/f"]],
  [{ frameworkId: "spark", principal: "admin" }, paths],
  [{ frameworkId: "spark" }, []],
])("a task of %j may fetch %j", (given, allowed) => {
  const owner = { frameworkId: "marathon", executorId: "e", roles: ["*"], ...given };
  expect(paths.filter((path) => !forbiddenArtifactFetch(state, { principal: "agent" }, owner, path))).toEqual(allowed);
});

test("a denial suggests a name only if the caller may use it", () => {
  const put = (principal: string) => forbiddenArtifact(state, { principal }, "write", "/etl.py")?.message;
  const create = (principal: string) => forbidden(state, { principal }, "create_apps", "/nightly")?.message;
  expect(put("ann")).toContain("such as '/a/etl.py'");
  expect(create("ann")).toContain("such as '/ab/nightly' (for a job, 'ab.nightly')");
  for (const message of [put("viewer"), create("viewer")]) expect(message).not.toContain("such as");
});
