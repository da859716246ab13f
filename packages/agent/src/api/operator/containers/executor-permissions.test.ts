import { describe, expect, it } from "vitest";
import { handleRequest, contextOf, requestOf } from "../../../../test/api-request.ts";
import { commandTask, World } from "../../../../test/world.ts";
import { inputRefusal } from "./executor-permissions.ts";

/**
 * Creates an agent with an executor that runs as `web` and an unrelated task. Container `in` is nested in the executor's
 * container, and `deep` is nested in `in`.
 */
function world() {
  const world = new World().up();
  const info = { executor_id: { value: "e" }, command: { value: "./run", user: "web" } };
  world.run({ ...commandTask("t"), command: undefined, executor: info });
  world.containerStarted("e");
  world.run(commandTask("other"));
  world.containerStarted("other");
  const { containerId } = world.box("e").spec;
  const parents = new Map([
    ["in", containerId],
    ["deep", "in"],
    ["alone", undefined],
  ]);
  const called = {
    find: (id: string) => (parents.has(id) ? { containerId: id, spec: world.box("e").spec } : undefined),
    running: () => [],
    placeOf: (id: string) => (parents.has(id) ? { parent: parents.get(id) } : undefined),
  };
  const executor = { frameworkId: "f-1", executorId: "e", containerId };
  const call = (type: string, member?: object) => {
    const body = JSON.stringify({ type, ...(member && { [type.toLowerCase()]: member }) });
    return handleRequest({ ...requestOf("POST /api/v1", json, body), executor }, contextOf(world, { called }));
  };
  return { call, own: containerId, other: world.box("other").spec.containerId, called, executor, context: contextOf(world) };
}

const json = { "Content-Type": "application/json" };
const command = { value: "true" };
const inside = (value: string, parent: string) => ({ container_id: { value, parent: { value: parent } } });

describe("with an executor token", () => {
  it("allows launching, waiting for and killing containers nested in the executor's own, at any depth", () => {
    const { call, own } = world();
    for (const parent of [own, "in", "deep"])
      expect(call("LAUNCH_NESTED_CONTAINER", { ...inside("n", parent), command })).toMatchObject({ kind: "launchCalled" });
    expect(call("LAUNCH_NESTED_CONTAINER_SESSION", { ...inside("s", own), command })).toMatchObject({ kind: "openSession" });
    expect(call("WAIT_NESTED_CONTAINER", inside("deep", "in"))).toMatchObject({ kind: "waitForContainer" });
    expect(call("KILL_CONTAINER", { container_id: { value: "in" } })).toMatchObject({ kind: "killContainer" });
    expect(call("REMOVE_NESTED_CONTAINER", inside("forgotten", own))).toMatchObject({ kind: "removeCalled" });
  });

  it("denies access to other containers, whichever parent the call claims", () => {
    const { call, own, other } = world();
    const refused = [
      call("LAUNCH_NESTED_CONTAINER", { ...inside("n", other), command }),
      call("LAUNCH_CONTAINER", { container_id: { value: "n" }, command }),
      call("KILL_NESTED_CONTAINER", inside(other, own)),
      call("REMOVE_CONTAINER", inside("alone", own)),
      call("REMOVE_CONTAINER", { container_id: { value: "forgotten" } }),
      call("ATTACH_CONTAINER_OUTPUT", { container_id: { value: other } }),
    ];
    for (const answer of refused)
      expect(answer).toMatchObject({
        status: 403,
        body: expect.stringMatching(/own: container [\w-]+ is not nested in the executor's container$/),
      });
  });

  it("allows a launch only as the executor's user", () => {
    const { call, own } = world();
    const as = (user: string) => call("LAUNCH_NESTED_CONTAINER", { ...inside("n", own), command: { ...command, user } });
    expect(as("web")).toMatchObject({ kind: "launchCalled", spec: { user: "web" } });
    expect(as("root")).toMatchObject({ status: 403, body: expect.stringContaining("the executor runs as web") });
  });

  it("denies operator calls and other endpoints", () => {
    const { call, executor, context } = world();
    expect(call("GET_STATE")).toMatchObject({
      status: 403,
      body: expect.stringContaining("GET_STATE is available only to operators"),
    });
    expect(handleRequest({ ...requestOf("GET /logging/toggle?level=1&duration=5mins"), executor }, context)).toMatchObject({
      status: 403,
    });
  });

  it("allows input only to the executor's own containers", () => {
    const { called, executor, other } = world();
    expect(inputRefusal("deep", executor, { called })).toBeUndefined();
    expect(inputRefusal(other, executor, { called })).toMatchObject({ status: 403 });
  });
});
