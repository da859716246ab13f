import { aclActionNames, type Acls, Viewer } from "@mesolite/http-api";
import type { FrameworkInfo, TaskInfo } from "@mesolite/wire";
import { describe, expect, it, test } from "vitest";
import { contextOf, handleRequest, replyOf, requestOf, textOf } from "../../../test/api-request.ts";
import { commandTask, framework, scalar, World } from "../../../test/world.ts";
import { filesRefusal } from "./files-refusal.ts";

const grants = {
  data: ["group:/data", "role:data"],
  api: ["group:/data/api"],
  web: ["group:/web", "role:web"],
  unix: ["nobody"],
};
const rules = Object.entries(grants).map(([name, objects]) => ({ principals: [name], objects }));
const acls: Acls = {
  permissive: false,
  rules: {
    ...Object.fromEntries(aclActionNames.map((action) => [action, rules])),
    view_frameworks: [{ principals: "ANY", objects: "ANY" }],
  },
  appPolicies: ["data", "web"].map((team) => ({ apps: [`/${team}/%`], team, role: team, users: ["nobody"] })),
};
const ofTeam: FrameworkInfo = { ...framework, labels: { labels: [{ key: "MESOLITE_TEAM", value: "data" }] } };
const confined = [{ key: "MESOLITE_CONFINED" }, { key: "MESOLITE_NO_NEW_PRIVILEGES", value: "true" }];
const taskOf = (app: string): string => `${app}.instance-6d1c0d7e-6f0c-4c58-93c3-7d5a0f2a3b10._app.1`;
const as = (world: World, principal?: string) => contextOf(world, { viewer: new Viewer(acls, principal) });
const post = (type: string, payload: object) =>
  requestOf("POST /api/v1", { "Content-Type": "application/json" }, JSON.stringify({ type, [type.toLowerCase()]: payload }));

function running(id: string, role: string, info: FrameworkInfo, more: Partial<TaskInfo> = {}): World {
  const world = new World().up();
  world.run(commandTask(id, { resources: [{ ...scalar("cpus", 1), allocation_info: { role } }], ...more }), info);
  world.containerStarted(id);
  return world;
}

function exec(world: World, id: string, principal: string, user?: string): string {
  const session = {
    container_id: { value: "s", parent: { value: world.box(id).spec.containerId } },
    command: { value: "sh", user },
  };
  const result = handleRequest(post("LAUNCH_NESTED_CONTAINER_SESSION", session), as(world, principal));
  return result.kind === "reply" ? textOf(result.body) : result.kind;
}

// A task of Marathon has no label here and stores no role, exactly as in earlier releases.
test.each([
  [taskOf("data_db"), "*", framework, ["data", "unix"]],
  [taskOf("data_api_v1"), "web", framework, ["data", "api", "unix"]],
  [taskOf("database_db"), "data", framework, ["unix"]],
  [taskOf("web_shop"), "data/spark", ofTeam, ["data", "unix"]],
])(
  "access to %s in the role %s follows its team while it runs, when it has ended, and after restarts",
  (id, role, info, expected) => {
    const world = running(id, role, info);
    const who = (isAllowed: (principal: string) => boolean): string[] => Object.keys(grants).filter(isAllowed);
    const listers = (path: string) => who((name) => textOf(replyOf(requestOf(`GET ${path}`), as(world, name)).body).includes(id));
    const readers = () => who((name) => !filesRefusal(as(world, name), `/frameworks/f-1/executors/${id}/runs/latest/stdout`));
    world.crash().start().recover().register();
    expect([
      readers(),
      listers("/state"),
      listers("/containers"),
      who((name) => exec(world, id, name) === "openSession"),
    ]).toEqual(Array(4).fill(expected));
    world.containerExited(id, { kind: "exited", code: 0 });
    world.ackAll(id);
    expect(readers()).toEqual(expected);
    world.crash().start().recover();
    world.agent.state.completedFrameworks.clear();
    expect([readers(), listers("/files/sandboxes")]).toEqual([expected, expected]);
    expect([...world.agent.state.gc.values()].map(({ summary }) => summary?.role)).toEqual([info === ofTeam ? role : undefined]);
  },
);

describe("exec by a team", () => {
  const id = taskOf("data_db");

  it("is root only in a container whose policy allowed that", () => {
    const container = { type: "DOCKER", docker: { image: "a" } } as const;
    const labels = { labels: [...confined, { key: "MESOLITE_CONTAINER_USER", value: "" }] };
    const asRoot = (more: Partial<TaskInfo>): string => exec(running(id, "data", framework, more), id, "data", "root");
    expect(asRoot({ container, labels })).toBe("openSession");
    for (const more of [{ labels }, { container }, { command: { value: "true", user: "root" } }])
      expect(asRoot(more)).toContain("only as nobody, not as 'root'");
  });

  it("does not reach an administrator's framework in its role", () => {
    expect(exec(running("t", "data", framework), "t", "data")).toContain("does not belong to the team");
  });
});

test("the nested containers of a team's executor are confined, and follow the policy", () => {
  const world = new World().up();
  const info = { executor_id: { value: "e" }, command: { value: "run" }, labels: { labels: confined } };
  world.run({ ...commandTask("t"), command: undefined, executor: info }, ofTeam);
  world.containerStarted("e");
  const { containerId, linux } = world.box("e").spec;
  const launch = (more: object) =>
    handleRequest(
      {
        ...post("LAUNCH_NESTED_CONTAINER", {
          container_id: { value: "n", parent: { value: containerId } },
          command: { value: "true" },
          ...more,
        }),
        executor: { frameworkId: "f-1", executorId: "e", containerId },
      },
      as(world),
    );
  expect(linux).toEqual({ isConfined: true });
  expect(launch({})).toMatchObject({ kind: "launchCalled", spec: { user: "nobody", linux: { isConfined: true } } });
  for (const more of [
    { command: { value: "true", user: "root" } },
    { command: { value: "true", uris: [{ value: "/srv/file" }] } },
    { container: { type: "MESOS", linux_info: { effective_capabilities: { capabilities: ["SYS_ADMIN"] } } } },
    { container: { type: "MESOS", volumes: [{ mode: "RW", container_path: "a", host_path: "/srv" }] } },
  ])
    expect(launch(more)).toMatchObject({ status: 403 });
});
