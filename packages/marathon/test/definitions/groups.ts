import type { Definition } from "./definition.ts";

const app = (id: string, more = {}) => ({ id, cmd: `run ${id}`, cpus: 0.1, mem: 32, ...more });

/** Groups of apps and their dependencies. */
export const groups: readonly Definition[] = [
  {
    about: "two apps with a dependency",
    json: { id: "/shop", apps: [app("web", { dependencies: ["db"] }), app("db")] },
    runs: 2,
    order: ["db.shop", "web.shop"],
  },
  {
    about: "a chain through three groups, by relative and absolute names",
    json: {
      id: "/shop",
      groups: [
        { id: "front", apps: [app("page", { dependencies: ["../middle/api"] })] },
        { id: "middle", apps: [app("api", { dependencies: ["/shop/back/db"] })] },
        { id: "back", apps: [app("db")] },
      ],
    },
    runs: 3,
    order: ["db.back.shop", "api.middle.shop", "page.front.shop"],
  },
  {
    about: "a group that depends on another group",
    json: {
      id: "/shop",
      groups: [
        { id: "web", dependencies: ["../data"], apps: [app("page")] },
        { id: "data", apps: [app("cache"), app("db", { dependencies: ["cache"] })] },
      ],
    },
    runs: 3,
    order: ["cache.data.shop", "db.data.shop", "page.web.shop"],
  },
  {
    about: "empty groups",
    json: { id: "/rooms", apps: [], groups: [{ id: "east" }, { id: "west" }] },
    runs: 0,
  },
  { about: "a group whose apps have its role", json: { id: "/team", enforceRole: true, apps: [app("a")] } },
  { about: "a dependency that does not exist yet", json: { id: "/shop", apps: [app("web", { dependencies: ["/later"] })] } },
  {
    about: "a dependency cycle",
    json: { id: "/ring", apps: [app("a", { dependencies: ["b"] }), app("b", { dependencies: ["a"] })] },
    refused: ["/", "Dependency graph has cyclic dependencies."],
  },
  {
    about: "an app of another group",
    json: { id: "/shop", apps: [app("/other/web")] },
    refused: ["/apps(0)/id", "Identifier is not child of '/shop'"],
  },
  {
    about: "an app and a group with the same name",
    json: { id: "/shop", apps: [app("web")], groups: [{ id: "web" }] },
    refused: ["/", "Groups and Applications may not have the same identifier."],
  },
  {
    about: "one invalid app among valid ones",
    json: { id: "/shop", apps: [app("web"), app("db", { cpus: 0 })] },
    refused: ["/apps(1)/cpus", "error.min"],
  },
];
