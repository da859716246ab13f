import { describe, expect, test } from "vitest";
import { converted, type Surroundings } from "../test/compose.ts";
import type { ComposeInput } from "./load-project.ts";

function appsOf(text: string, surroundings: Surroundings): unknown {
  const { project, problems } = converted(text, surroundings);
  expect(problems).toEqual([]);
  return project?.group.apps;
}

describe("include", () => {
  const files = {
    ".env": "A=outer",
    "db/compose.yaml": "name: other\nservices: { db: { image: a, env_file: db.env, environment: [A, B=$B, C] } }",
    "db/.env": "A=inner\nB=inner\nC=inner",
    "db/db.env": "D=$B",
  };

  test("a file has its own directory and variables, which those of the project override", () => {
    expect(
      appsOf("include: [db/compose.yaml]\nservices: { web: { image: a, environment: ['B=${B:-none}'] } }", { files }),
    ).toMatchObject([{ id: "/shop/db", env: { A: "outer", B: "inner", C: "inner", D: "inner" } }, { env: { B: "none" } }]);
  });

  test("the long syntax selects overrides, the directory and the env files", () => {
    const more = { "two.yaml": "services: { db: { scale: 2 } }", "site/db.env": "D=site", "b.env": "B=b" };
    const text = "include: [{ path: [db/compose.yaml, two.yaml], project_directory: site, env_file: b.env }]";
    expect(appsOf(text, { files: { ...files, ...more } })).toEqual([
      expect.objectContaining({ instances: 2, env: { A: "outer", B: "b", D: "site" } }),
    ]);
  });

  test("the including file overrides and extends a service that it includes twice", () => {
    const text = "include: [db/compose.yaml, a/a.yaml]\nservices: { db: { scale: 2 }, copy: { extends: db } }";
    const app = { instances: 2, env: { D: "inner" } };
    expect(appsOf(text, { files: { ...files, "a/a.yaml": "include: [../db/compose.yaml]" } })).toMatchObject([app, app]);
  });

  test.each([
    ["include: [a.yaml]", "a.yaml, line 1: error: include: forms a cycle"],
    ["include: [{}]", '"path" is missing'],
    ["include: ['oci://example.com/a']", "only local files can be included"],
    ["services: {}", "no service is active"],
  ])("an included file with %s is rejected", (text, message) => {
    expect(converted("include: [a.yaml]", { files: { "a.yaml": text } }).problems).toEqual([expect.stringContaining(message)]);
  });
});

test.each([
  [undefined, "base"],
  ["site", "site"],
])("with the project directory %s, the paths of an override start from %s", (projectDirectory, a) => {
  const files = [
    { file: "base/compose.yaml", text: "services: { web: { image: a } }\n---\nservices: { web: { scale: 2 } }" },
    { file: "stages/live.yaml", text: "services: { web: { label_file: labels } }" },
  ] as const;
  expect(
    appsOf("", { files: { "base/labels": "a=base", "site/labels": "a=site" }, options: { files, projectDirectory } }),
  ).toMatchObject([{ id: `/${a}/web`, instances: 2, labels: { a } }]);
});

test.each<[string, Partial<ComposeInput>, string]>([
  ["name: a", { projectName: "b", environment: { COMPOSE_PROJECT_NAME: "c" } }, "/b"],
  ["", { parentGroup: "data/" }, "/data/shop"],
  ["x-mesolite: { id: /data/live }", { projectName: "test" }, "/data/test"],
  ["x-mesolite: { id: /data/live }", { environment: { COMPOSE_PROJECT_NAME: "test" } }, "/data/test"],
  ["x-mesolite: { id: /data/live }", { projectName: "/web/test" }, "/web/test"],
  ["x-mesolite: { id: /data/live }", { parentGroup: "/web" }, "/web/live"],
])("the group of %j with %j is %s", (line, options, id) => {
  expect(converted(`services: { web: { image: a } }\n${line}`, { options }).project?.group.id).toBe(id);
});

test.each(["", "name: a", "x-mesolite: { id: /data/live }"])("with %j, COMPOSE_PROJECT_NAME acts as the option does", (line) => {
  const text = `services: { web: { image: a, command: $COMPOSE_PROJECT_NAME } }\n${line}`;
  const [byOption, ...others] = [
    { options: { projectName: "pr_7" } },
    { environment: { COMPOSE_PROJECT_NAME: "pr_7" } },
    { files: { ".env": "COMPOSE_PROJECT_NAME=pr_7" } },
  ].map((surroundings) => {
    const { group, origin } = converted(text, { ...surroundings, network: {} }).project ?? {};
    return { group, origin };
  });
  expect(byOption?.group?.id).toMatch(/\/pr-7$/);
  expect(others).toEqual([byOption, byOption]);
});

test("the services of inactive profiles are listed, but not converted", () => {
  const text =
    "services: { web: { image: a }, tool: { image: a, scale: 1, profiles: [debug] }, new: { image: a, profiles: [b] } }";
  expect(converted(text).project).toMatchObject({
    group: { apps: [{ id: "/shop/web" }] },
    inactive: ["/shop/tool", "/shop/new"],
  });
  const selected = { environment: { COMPOSE_PROFILES: "b" }, options: { profiles: ["debug"] } };
  expect(appsOf(text, selected)).toMatchObject([{ id: "/shop/web" }, { id: "/shop/tool", instances: 1 }]);
});

test("a service with a name that Marathon reserves keeps that name as an alias", () => {
  const apps = appsOf("services: { tasks: { image: a }, web: { image: a, depends_on: [tasks] } }", { network: {} });
  expect(apps).toMatchObject([{ id: "/shop/tasks-service" }, { dependencies: ["/shop/tasks-service"] }]);
  expect(JSON.stringify(apps)).toContain('"shop-tasks-1,tasks"');
});
