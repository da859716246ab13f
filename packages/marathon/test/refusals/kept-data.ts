import type { Refusal } from "./refusal.ts";

const data = { containerPath: "data", mode: "RW", persistent: { size: 10 } };
const disk = { ...data.persistent, type: "mount" };

/** An app with a persistent volume. */
export const database = { id: "/db", cmd: "x", container: { type: "MESOS", volumes: [data] } };

const given: readonly (readonly [string, object, object, string])[] = [
  ["a path", { ...data, containerPath: "/var/lib/db" }, {}, "/container/volumes(0)/containerPath"],
  ["the sandbox itself", { ...data, containerPath: "." }, {}, "/container/volumes(0)/containerPath"],
  ["nothing", { ...data, persistent: { size: 0 } }, {}, "/container/volumes(0)/persistent/size"],
  ["no writes", { ...data, mode: "RO" }, {}, "/container/volumes(0)/mode"],
  ["a greatest size", { ...data, persistent: { size: 1, maxSize: 2 } }, {}, "/container/volumes(0)/persistent/maxSize"],
  ["a smaller greatest size", { ...data, persistent: { ...disk, maxSize: 9 } }, {}, "/container/volumes(0)/persistent/maxSize"],
  [
    "a choice of one disk",
    { ...data, persistent: { size: 1, constraints: [["path", "LIKE", "/x"]] } },
    {},
    "/container/volumes(0)/persistent/constraints",
  ],
  [
    "a choice by something else",
    { ...data, persistent: { ...disk, constraints: [["host", "LIKE", "/x"]] } },
    {},
    "/container/volumes(0)/persistent/constraints(0)",
  ],
  [
    "a bad expression",
    { ...data, persistent: { ...disk, constraints: [["path", "LIKE", "("]] } },
    {},
    "/container/volumes(0)/persistent/constraints(0)",
  ],
  ["a path of the host, too", { ...data, hostPath: "/x" }, {}, "/container/volumes(0)"],
  ["the role of everybody", data, { role: "*" }, "/role"],
  ["resources of its role", data, { acceptedResourceRoles: ["db"] }, "/acceptedResourceRoles"],
  ["to be replaced elsewhere", data, { unreachableStrategy: { inactiveAfterSeconds: 1 } }, "/unreachableStrategy"],
  ["two at once", data, { upgradeStrategy: { maximumOverCapacity: 0.5 } }, "/upgradeStrategy/maximumOverCapacity"],
  ["one place for two volumes", data, { container: { type: "MESOS", volumes: [data, data] } }, "/container/volumes"],
];

/** POST /v2/apps */
export const refusedDatabases: readonly Refusal[] = given.map(([name, volume, more, path]) => [
  name,
  { ...database, container: { type: "MESOS", volumes: [volume] }, ...more },
  path,
]);

/** PUT /v2/apps//db, for an existing `database` app. */
export const refusedChanges: readonly Refusal[] = [
  ["the size", { container: { volumes: [{ ...data, persistent: { size: 11 } }] } }, "/container/volumes"],
  ["the place", { container: { volumes: [{ ...data, containerPath: "other" }] } }, "/container/volumes"],
  ["that there are volumes", { container: { volumes: [] } }, "/container/volumes"],
  ["ports", { ports: [0, 0] }, "/"],
  ["the role", { role: "other" }, "/role"],
];
