import type { CalledContainer } from "@mesolite/base";
import { type AclAction, type Acls, aclActions, Viewer } from "@mesolite/http-api";
import { describe, expect, it, test } from "vitest";
import { handleRequest, contextOf, replyOf, requestOf, textOf } from "../../../test/api-request.ts";
import { commandTask, framework, scalar, World } from "../../../test/world.ts";
import type { ApiContext } from "../context.ts";
import { measurable } from "../usage.ts";
import { attachRefusal } from "./call-refusal.ts";
import { filesRefusal } from "./files-refusal.ts";

/** Builds ACLs that allow ann the given actions on objects of the user `nobody`, and deny everything else. */
function rules(actions: readonly AclAction[]): Acls {
  const list = actions.map((action) => {
    const objects = aclActions[action].kind === "whole" ? ("ANY" as const) : ["nobody"];
    return [action, [{ principals: ["ann"], objects }]];
  });
  return { permissive: false, rules: Object.fromEntries(list) };
}

/**
 * An agent with a task that runs as the framework's user, a task that runs as root, a root session in the first task, and a
 * standalone container.
 */
const world = new World().up();
world.run(commandTask("t"));
world.run(commandTask("r", {}, { value: "sleep 1000", user: "root" }));
for (const id of ["t", "r"]) world.containerStarted(id);
const idOf = (taskId: string): string => world.box(taskId).spec.containerId;
const running: readonly CalledContainer[] = [
  { containerId: "session", parent: idOf("t"), user: "root" },
  { containerId: "inner", parent: idOf("t") },
  { containerId: "alone" },
];
const called = {
  running: () => running,
  find: (id: string) => running.find(({ containerId }) => containerId === id),
  placeOf: (id: string) => running.find(({ containerId }) => containerId === id),
};

function seenBy(principal: string, actions: readonly AclAction[]): ApiContext {
  return contextOf(world, { called, viewer: new Viewer(rules(actions), principal) });
}

const headers = { "Content-Type": "application/json" };

function statusOf(context: ApiContext, call: object): string {
  const answer = handleRequest(requestOf("POST /api/v1", headers, JSON.stringify(call)), context);
  return answer.kind === "reply" && answer.status === 403 ? textOf(answer.body) : "allowed";
}

const command = { value: "true" };
const within = (value: string, parent: string) => ({ container_id: { value, parent: { value: parent } } });
const own = (value: string) => ({ container_id: { value } });
type Row = readonly [type: string, carried: object, ...needed: readonly AclAction[]];

describe("required permissions", () => {
  const rows: readonly Row[] = [
    ["GET_FLAGS", {}, "view_flags"],
    ["SET_LOGGING_LEVEL", { level: 1, duration: { nanoseconds: 1 } }, "set_log_level"],
    ["LIST_FILES", { path: "/slave/log" }, "access_mesos_logs"],
    ["READ_FILE", { path: "//slave/./log/", offset: 0 }, "access_mesos_logs"],
    ["READ_FILE", { path: "/frameworks/f-1/executors/t/runs/latest/stdout", offset: 0 }, "access_sandboxes"],
    ["LAUNCH_NESTED_CONTAINER", { ...within("n", idOf("t")), command }, ...nestedLaunch("container")],
    ["LAUNCH_CONTAINER", { ...within("n", idOf("t")), command }, ...nestedLaunch("container")],
    ["LAUNCH_CONTAINER", { ...own("n"), command }, "launch_standalone_containers"],
    ["LAUNCH_NESTED_CONTAINER_SESSION", { ...within("n", idOf("t")), command }, ...nestedLaunch("container_session")],
    ["WAIT_NESTED_CONTAINER", within("inner", idOf("t")), "wait_nested_containers"],
    ["KILL_NESTED_CONTAINER", within("inner", idOf("t")), "kill_nested_containers"],
    ["REMOVE_NESTED_CONTAINER", within("inner", idOf("t")), "remove_nested_containers"],
    ["KILL_CONTAINER", own("inner"), "kill_nested_containers"], // The call claims that the container is standalone, but the agent knows its parent.
    ["KILL_CONTAINER", own(idOf("t")), "kill_nested_containers"],
    ["WAIT_CONTAINER", own("alone"), "wait_standalone_containers"],
    ["KILL_CONTAINER", own("alone"), "kill_standalone_containers"],
    ["REMOVE_CONTAINER", own("alone"), "remove_standalone_containers"],
    ["ATTACH_CONTAINER_OUTPUT", own(idOf("t")), "attach_containers_output"],
    ["ADD_RESOURCE_PROVIDER_CONFIG", { info: { type: "x", name: "x" } }, "modify_resource_provider_configs"],
    ["REMOVE_RESOURCE_PROVIDER_CONFIG", { type: "x", name: "x" }, "modify_resource_provider_configs"],
    ["MARK_RESOURCE_PROVIDER_GONE", { resource_provider_id: { value: "x" } }, "mark_resource_providers_gone"],
    ["PRUNE_IMAGES", {}, "prune_images"],
  ];

  it.each(rows)("%s %j: %s %s", (type, carried, ...needed) => {
    const call = { type, [type.toLowerCase()]: carried };
    expect(statusOf(seenBy("ann", needed), call)).toBe("allowed");
    for (const missing of needed) {
      const refusal = statusOf(
        seenBy(
          "ann",
          needed.filter((action) => action !== missing),
        ),
        call,
      );
      expect(refusal).toMatch(new RegExp(`^Principal 'ann' is not authorized for ${missing}( of 'nobody')?$`));
    }
    expect(statusOf(seenBy("bob", needed), call)).toMatch(/^Principal 'bob' is not authorized for/);
  });
});

function nestedLaunch(what: "container" | "container_session"): readonly AclAction[] {
  return [`launch_nested_${what}s_as_user`, `launch_nested_${what}s_under_parent_with_user`];
}

test("a container of another user requires the permission for that user", () => {
  const context = seenBy("ann", [
    "attach_containers_output",
    "attach_containers_input",
    ...nestedLaunch("container"),
    "kill_nested_containers",
  ]);
  const refusal = (type: string, carried: object) => statusOf(context, { type, [type.toLowerCase()]: carried });
  expect(refusal("LAUNCH_NESTED_CONTAINER", { ...within("n", idOf("t")), command: { ...command, user: "root" } })).toContain(
    "_as_user of 'root'",
  );
  expect(refusal("LAUNCH_NESTED_CONTAINER", { ...within("n", idOf("r")), command: { ...command, user: "nobody" } })).toContain(
    "under_parent_with_user of 'root'",
  );
  expect(refusal("ATTACH_CONTAINER_OUTPUT", own("session"))).toContain("attach_containers_output of 'root'");
  expect([attachRefusal(context, idOf("t")), attachRefusal(context, idOf("r"))?.body]).toEqual([
    undefined,
    expect.stringContaining("of 'root'"),
  ]);
  // Only the field that matches the call's type is authorized.
  const both = { type: "KILL_NESTED_CONTAINER", kill_nested_container: within("x", idOf("r")), kill_container: own("inner") };
  expect(statusOf(context, { ...both, kill_nested_container: own(idOf("r")) })).toContain("of 'root'");
});

test("files are authorized against the sandbox's user, however the path is spelled", () => {
  const context = seenBy("ann", ["access_sandboxes"]);
  const { sandboxDir } = world.box("r").spec;
  const [mine, roots] = ["t", "r"].map((id) => `/frameworks/f-1/executors/${id}/runs/latest`);
  expect([mine, `/.${mine}//stdout`].map((path) => filesRefusal(context, path ?? ""))).toEqual([undefined, undefined]);
  for (const path of [
    `${roots}/stdout`,
    `//frameworks/${(roots ?? "").slice("/frameworks/".length)}/`,
    sandboxDir,
    `/.${sandboxDir}/x`,
  ])
    expect(filesRefusal(context, path), path).toBe("Principal 'ann' is not authorized for access_sandboxes of 'root'");
  expect(filesRefusal(context, "/nowhere")).toBeUndefined(); // The path does not exist, so the result is a 404.
  expect(filesRefusal(context, "/var/lib/agent/containers/gone/stdout")).toBe(
    "Principal 'ann' is not authorized for access_sandboxes",
  );
});

describe("in a pod whose tasks run as nobody and daemon", () => {
  const refusal = "Principal 'ann' is not authorized for access_sandboxes of 'daemon'";
  const sandbox = "/frameworks/f-1/executors/pod/runs/latest";

  function withPod(): World {
    const pod = new World().up();
    const tasks = [commandTask("a"), commandTask("b", {}, { value: "true", user: "daemon" })];
    const executor = { type: "DEFAULT", executor_id: { value: "pod" }, resources: [scalar("cpus", 0.1)] } as const;
    pod.master({
      name: "mesos.internal.RunTaskGroupMessage",
      body: { framework, executor, task_group: { tasks }, launch_executor: true },
    });
    for (const id of ["pod", "a", "b"]) pod.containerStarted(id);
    return pod;
  }

  const annIn = (pod: World, ...actions: readonly AclAction[]) => contextOf(pod, { viewer: new Viewer(rules(actions), "ann") });

  it.each(["running", "completed"])("the files of a %s container need the permission for its own user", (state) => {
    const pod = withPod();
    const [a, b] = ["a", "b"].map((id) => pod.box(id).spec.containerId);
    if (state === "completed") {
      for (const id of ["a", "b"]) pod.containerExited(id, { kind: "exited", code: 0 });
      for (const id of ["a", "b"]) pod.ackAll(id);
    }
    const refusalAt = (path: string) => filesRefusal(annIn(pod, "access_sandboxes"), `${sandbox}/${path}`);
    expect(["tasks/a/stdout", `containers/${a}/stdout`].map(refusalAt)).toEqual([undefined, undefined]);
    for (const path of ["tasks/b/stdout", `containers/${b}/stdout`, "volume/file", "containers", "containers/unknown"])
      expect(refusalAt(path), path).toBe(refusal);
  });

  it("the pod's parent container needs the permission for root", () => {
    const pod = withPod();
    const call = { type: "KILL_CONTAINER", kill_container: own(pod.box("pod").spec.containerId) };
    expect(statusOf(annIn(pod, "kill_nested_containers"), call)).toContain("of 'root'");
  });
});

test("a nested container without a user runs as the user that was authorized, not as the framework's", () => {
  const ofDaemon = new World().up();
  ofDaemon.run(commandTask("d", {}, { value: "sleep 1000", user: "daemon" }));
  ofDaemon.containerStarted("d");
  const launch = { ...within("n", ofDaemon.box("d").spec.containerId), command };
  const call = { type: "LAUNCH_NESTED_CONTAINER", launch_nested_container: launch };
  const answer = handleRequest(requestOf("POST /api/v1", headers, JSON.stringify(call)), contextOf(ofDaemon));
  expect(answer).toMatchObject({ kind: "launchCalled", spec: { user: "daemon" } });
});

describe("list filtering", () => {
  const views = ["view_frameworks", "view_executors", "view_tasks"] as const;
  const listed = (actions: readonly AclAction[]) => {
    const { frameworks } = JSON.parse(textOf(replyOf(requestOf("GET /state"), seenBy("ann", actions)).body));
    return frameworks.flatMap((one: { executors: { id: string; tasks: { id: string }[] }[] }) => [
      "framework",
      ...one.executors.flatMap(({ id, tasks }) => [`executor ${id}`, ...tasks.map((task) => `task ${task.id}`)]),
    ]);
  };

  it.each([
    [views, ["framework", "executor t", "task t"]],
    [
      ["view_frameworks", "view_executors"],
      ["framework", "executor t"],
    ],
    [["view_frameworks", "view_tasks"], ["framework"]],
    [["view_executors", "view_tasks"], []],
  ] as const)("with the permissions %j, shows only %j", (actions, expected) => {
    expect(listed(actions)).toEqual(expected);
  });

  it("filters v1 calls in the same way, and hides containers of users that the caller may not view", () => {
    const context = seenBy("ann", [...views, "view_containers"]);
    const send = (type: string, more = {}) =>
      JSON.parse(textOf(replyOf(requestOf("POST /api/v1", headers, JSON.stringify({ type, ...more })), context).body));
    const { get_tasks, get_executors, get_frameworks } = send("GET_STATE").get_state;
    expect(get_tasks.launched_tasks.map((task: { name: string }) => task.name)).toEqual(["t"]);
    expect([get_executors.executors.length, get_frameworks.frameworks.length]).toEqual([1, 1]);
    const { containers } = send("GET_CONTAINERS", {
      get_containers: { show_nested: true, show_standalone: true },
    }).get_containers;
    const ids = containers.map((one: { container_id: { value: string } }) => one.container_id.value);
    expect(ids).toEqual([idOf("t"), "inner"]);
    for (const path of ["/containers", "/monitor/statistics"])
      expect(JSON.parse(textOf(replyOf(requestOf(`GET ${path}`), context).body))).toHaveLength(1);
  });
});

test("the texts of a Compose task are hidden from a principal that may not enter it", () => {
  const world = new World().up();
  const labels = Object.entries({ MESOLITE_COMPOSE_SERVICE: "web", token: "k4711" }).map(([key, value]) => ({ key, value }));
  const environment = { variables: [{ name: "KEY", value: "k4711" }] };
  const health_check = { type: "COMMAND", command: { value: "ping k4711" } } as const;
  world.run(commandTask("t", { labels: { labels }, health_check }, { value: "k4711", environment }));
  world.containerStarted("t");
  const views = ["view_frameworks", "view_executors", "view_tasks", "view_containers"] as const;
  const calls = ["GET_STATE", "GET_EXECUTORS", "GET_TASKS"].map((type) => JSON.stringify({ type }));
  for (const mayEnter of [true, false]) {
    const actions = mayEnter ? [...views, "launch_nested_container_sessions_under_parent_with_user" as const] : views;
    const context = contextOf(world, { viewer: new Viewer(rules(actions), "ann") });
    const requests = [requestOf("GET /state"), ...calls.map((call) => requestOf("POST /api/v1", headers, call))];
    const texts = [...requests.map((request) => textOf(replyOf(request, context).body)), JSON.stringify(measurable(context))];
    for (const text of texts) expect([text.includes('"web"'), text.includes("k4711")]).toEqual([true, mayEnter]);
  }
});
