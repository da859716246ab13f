import type { Refusal } from "./refusal.ts";

const app = (id: string, more = {}) => ({ id, cmd: "x", cpus: 0.1, mem: 32, ...more });
const only = "not allowed in conjunction with other properties.";

/** POST /v2/groups */
export const refusedGroups: readonly Refusal[] = [
  ["an id in capitals", { id: "/Group" }, "/id", /^must fully match regular expression '/],
  ["an object instead of a list", { id: "/g", apps: {} }, "/apps", "error.expected.jsarray"],
  ["an app without an id", { id: "/g", apps: [{ cmd: "x" }] }, "/apps(0)/id", "error.path.missing"],
  ["an invalid app", { id: "/g", apps: [app("a"), app("b", { mem: -1 })] }, "/apps(1)/mem", "error.min"],
  [
    "an invalid app in a nested group",
    { id: "/g", groups: [{ id: "in", apps: [app("a", { args: ["y"] })] }] },
    "/",
    /must either contain one of 'cmd' or 'args'/,
  ],
  ["two invalid apps", { id: "/g", apps: [app("a", { role: "x" }), app("b", { role: "y" })] }, "/apps(1)/role", /^got y/],
  ["an app of another group", { id: "/g", apps: [app("/other/a")] }, "/apps(0)/id", "Identifier is not child of '/g'"],
  [
    "a nested group with another parent",
    { id: "/g", groups: [{ id: "/other" }] },
    "/groups(0)/id",
    "Identifier is not child of '/g'",
  ],
  [
    "an app and a pod with the same name",
    {
      id: "/g",
      apps: [app("a")],
      pods: [{ id: "a", containers: [{ name: "c", exec: { command: { shell: "x" } }, resources: {} }] }],
    },
    "/pods(0)/id",
    "Applications and Pods may not share the same id",
  ],
  [
    "an app and a group with the same name",
    { id: "/g", apps: [app("a")], groups: [{ id: "a" }] },
    "/",
    "Groups and Applications may not have the same identifier.",
  ],
  [
    "a dependency cycle",
    { id: "/g", apps: [app("a", { dependencies: ["b"] }), app("b", { dependencies: ["a"] })] },
    "/",
    "Dependency graph has cyclic dependencies.",
  ],
  ["version together with id", { id: "/g", version: "2016-02-03T04:05:06.007Z" }, "/version", only],
  ["scaleBy together with id", { id: "/g", scaleBy: 2 }, "/scaleBy", only],
  ["a version on a nested group", { id: "/g", groups: [{ id: "in", version: "x" }] }, "/groups(0)/version", only],
  ["a negative scaleBy", { scaleBy: -1 }, "/scaleBy", "error.min"],
];
