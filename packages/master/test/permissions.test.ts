import { type AclAction, type AclRule, parseAcls } from "@mesolite/http-api";
import { must } from "@mesolite/base";
import type { master, Offer_Operation, Resource, TaskInfo } from "@mesolite/wire";
import { describe, expect, it, test } from "vitest";
import { resources, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

/**
 * Builds a world with ACLs. Each rule is written `ann,bob: x,y`, with ANY and NONE as in an ACL file. Actions without a rule are
 * denied.
 */
function worldWith(rules: { readonly [A in AclAction]?: string }): World {
  const entity = (text: string): AclRule["objects"] => (text === "ANY" || text === "NONE" ? text : text.split(","));
  const parsed = Object.entries(rules).map(([action, text]) => {
    const [principals = "", objects = ""] = text.split(": ");
    return [action, [{ principals: entity(principals), objects: entity(objects) }]];
  });
  return new World({ acls: { permissive: false, rules: Object.fromEntries(parsed) } });
}

const agents = { register_agents: "ANY: ANY" };
const frameworks = { ...agents, register_frameworks: "ann: web,eng/%" };

describe("a framework", () => {
  test.each([
    ["ann", ["web", "eng/a"], undefined],
    ["ann", ["web", "eng"], "Principal 'ann' is not authorized for register_frameworks of 'eng'"],
    ["bob", ["web"], "Principal 'bob' is not authorized for register_frameworks of 'web'"],
  ])("%s with the roles %j: %s", (principal, roles, error) => {
    const world = worldWith(frameworks);
    const scheduler = world.newScheduler({ principal, roles }).subscribe();
    expect(scheduler.events[0]).toMatchObject(error === undefined ? { type: "SUBSCRIBED" } : { error: { message: error } });
    expect(scheduler.streamId === undefined).toBe(error !== undefined);
  });

  it("is authorized as its declared principal when authentication is not required, over HTTP or a driver", () => {
    const world = worldWith(frameworks);
    expect(world.newScheduler({ info: { principal: "ann" } }).subscribe().streamId).toBeDefined();
    world.newDriver({ principal: "ann", role: "web" }).register();
    expect(world.state.frameworks.size).toBe(2);
    const refusal = "An unauthenticated client is not authorized for register_frameworks of 'web'";
    expect(world.newScheduler({}).subscribe().events).toEqual([{ type: "ERROR", error: { message: refusal } }]);
  });

  it("cannot update to a role that it could not subscribe to", () => {
    const world = worldWith(frameworks);
    const scheduler = world.newScheduler({ principal: "ann" }).subscribe();
    const update = (...roles: string[]): number =>
      scheduler.call({
        type: "UPDATE_FRAMEWORK",
        update_framework: { framework_info: { ...scheduler.info, id: { value: scheduler.id ?? "" }, roles } },
      }).status;
    expect([update("web", "ops"), update("web", "eng/a")]).toEqual([403, 200]);
    expect(world.state.frameworks.get(scheduler.id ?? "")?.roles).toEqual(["web", "eng/a"]);
  });
});

describe("a task", () => {
  const as = (user: string): Partial<TaskInfo> => ({ command: { value: "true", user } });
  const executor = (user: string): Partial<TaskInfo> => ({
    command: undefined,
    executor: { executor_id: { value: user }, command: { value: "true", user } },
  });

  test.each<[string, string, Partial<TaskInfo>, string | undefined]>([
    ["its framework's user", "web", {}, undefined],
    ["its framework's user", "root", {}, "root"],
    ["its command's user", "root", as("web"), undefined],
    ["its command's user", "web", as("root"), "root"],
    ["its executor's user", "web", executor("root"), "root"],
    ["its framework's user, where its own is empty", "root", as(""), "root"],
    ["the agent's user, if no user is specified", "", as(""), "root"],
  ])("needs permission for %s (framework: %s, task: %j)", (_, user, change, forbidden) => {
    const world = worldWith({ ...frameworks, run_tasks: "ann: web" });
    world.newAgent().register();
    const scheduler = world.newScheduler({ principal: "ann", info: { user } }).subscribe();
    world.settle();
    scheduler.launch(scheduler.lastOffer, taskOn(scheduler.lastOffer, "t", "cpus:1;mem:128", change));
    const refusal = {
      state: "TASK_ERROR",
      reason: "REASON_TASK_UNAUTHORIZED",
      message: `Task 't' is not authorized to launch as user '${forbidden}': its framework lacks the run_tasks permission for that user`,
    };
    expect(scheduler.statuses).toMatchObject(forbidden === undefined ? [] : [refusal]);
  });

  it("that is denied fails its whole group", () => {
    const world = worldWith({ ...frameworks, run_tasks: "ann: web" });
    world.newAgent().register();
    const scheduler = world.newScheduler({ principal: "ann", info: { user: "web" } }).subscribe();
    world.settle();
    const offer = scheduler.lastOffer;
    const tasks = [taskOn(offer, "a"), taskOn(offer, "b", "cpus:1;mem:128", as("root"))];
    const group = { executor: { executor_id: { value: "e" }, type: "DEFAULT" as const }, task_group: { tasks } };
    scheduler.accept([offer], [{ type: "LAUNCH_GROUP", launch_group: group }]);
    expect(scheduler.statuses.map(({ task_id, reason }) => [task_id.value, reason])).toEqual([
      ["a", "REASON_TASK_GROUP_UNAUTHORIZED"],
      ["b", "REASON_TASK_GROUP_UNAUTHORIZED"],
    ]);
  });
});

function reserved(text: string, ...stack: [role: string, principal: string][]): readonly Resource[] {
  const reservations = stack.map(([role, principal]) => ({ type: "DYNAMIC" as const, role, principal }));
  return resources(text).map((resource) => ({ ...resource, reservations }));
}

function volume(creator: string, reserver: string): Resource {
  const disk = { persistence: { id: "v", principal: creator }, volume: { mode: "RW" as const, container_path: "v" } };
  return { ...must(reserved("disk:64", ["web", reserver])[0], "disk"), disk };
}

describe("reservations and volumes", () => {
  const all = { ...frameworks, reserve_resources: "ann,ops: web", create_volumes: "ann,ops: web", resize_volumes: "ops: web" };
  const agent_id = { value: "m0-S0" };
  const reserveDisk = { agent_id, resources: reserved("disk:64", ["web", "ops"]) };
  const created: master.Call = { type: "CREATE_VOLUMES", create_volumes: { agent_id, volumes: [volume("ops", "ops")] } };

  it("need permission for the role, and undoing them needs permission for their creator", () => {
    const world = worldWith({ ...all, unreserve_resources: "ann: ann", destroy_volumes: "ops: ops" });
    world.newAgent().register();
    const call = (request: master.Call, ...principals: (string | undefined)[]): readonly number[] =>
      principals.map((principal) => world.operate(request, principal).status);
    expect(call({ type: "RESERVE_RESOURCES", reserve_resources: reserveDisk }, undefined, "bob", "ann", "ops")).toEqual([
      403,
      403,
      400,
      202, // A principal cannot reserve in another principal's name.
    ]);
    expect(call(created, "bob", "ops")).toEqual([403, 202]);
    const [addition] = reserved("disk:1", ["web", "ops"]);
    const grow_volume = { agent_id, volume: volume("ops", "ops"), addition: must(addition, "disk") };
    expect(call({ type: "GROW_VOLUME", grow_volume }, "ann")).toEqual([403]);
    const destroyed = (creator: string): master.Call => ({
      type: "DESTROY_VOLUMES",
      destroy_volumes: { agent_id, volumes: [volume(creator, "ops")] },
    });
    expect([...call(destroyed("ops"), "ann", "ops"), ...call(created, "ops")]).toEqual([403, 202, 202]);
    expect(call({ type: "UNRESERVE_RESOURCES", unreserve_resources: reserveDisk }, "ops", "ann")).toEqual([403, 403]);
  });

  it("are authorized by the creator recorded on the agent, not the one in the call", () => {
    const world = worldWith({ ...all, destroy_volumes: "bob: bob" });
    world.newAgent().register();
    world.operate({ type: "RESERVE_RESOURCES", reserve_resources: reserveDisk }, "ops");
    world.operate(created, "ops");
    const volumes = [volume("bob", "ops")];
    expect(world.operate({ type: "DESTROY_VOLUMES", destroy_volumes: { agent_id, volumes } }, "bob")).toMatchObject({
      status: 403,
      body: "DESTROY_VOLUMES: Principal 'bob' is not authorized for destroy_volumes of 'ops'",
    });
  });

  it("need permission to unreserve and to reserve when they move to another role", () => {
    const move = { agent_id, source: reserveDisk.resources, resources: reserved("disk:64", ["db", "ops"]) };
    const statusWith = (rules: Parameters<typeof worldWith>[0]): number => {
      const world = worldWith({ ...all, ...rules });
      world.newAgent().register();
      world.operate({ type: "RESERVE_RESOURCES", reserve_resources: reserveDisk }, "ops");
      return world.operate({ type: "RESERVE_RESOURCES", reserve_resources: move }, "ops").status;
    };
    expect(statusWith({ reserve_resources: "ops: web,db" })).toBe(403);
    expect(statusWith({ unreserve_resources: "ops: ops" })).toBe(403);
    expect(statusWith({ reserve_resources: "ops: web,db", unreserve_resources: "ops: ops" })).toBe(202);
  });

  it("requested by a framework are denied without using the offer", () => {
    const world = worldWith({ ...frameworks, reserve_resources: "ann: eng/%" });
    world.newAgent().register();
    const scheduler = world.newScheduler({ principal: "ann" }).subscribe();
    world.settle();
    const operation: Offer_Operation = { type: "RESERVE", reserve: { resources: reserved("cpus:1", ["web", "ann"]) } };
    scheduler.accept([scheduler.lastOffer], [{ ...operation, id: { value: "o" } }]);
    expect(scheduler.operationStatuses).toMatchObject([
      { state: "OPERATION_ERROR", message: "Principal 'ann' is not authorized for reserve_resources of 'web'" },
    ]);
  });
});

describe("an operator", () => {
  const agent_id = { value: "m0-S0" };
  const machine = { hostname: "host0" };
  const schedule = { windows: [{ machine_ids: [machine], unavailability: { start: { nanoseconds: 1 } } }] };

  test.each<[AclAction, string, master.Call]>([
    ["update_weights", "web", { type: "UPDATE_WEIGHTS", update_weights: { weight_infos: [{ role: "web", weight: 2 }] } }],
    ["update_quotas", "web", { type: "UPDATE_QUOTA", update_quota: { quota_configs: [{ role: "web" }] } }],
    ["drain_agents", "ANY", { type: "DRAIN_AGENT", drain_agent: { agent_id } }],
    ["deactivate_agents", "ANY", { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } }],
    ["mark_agents_gone", "ANY", { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id } }],
    ["update_maintenance_schedules", "ANY", { type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule } }],
  ])("needs %s of %s", (action, object, call) => {
    const world = worldWith({ ...agents, [action]: `ann: ${object}` });
    world.newAgent().register();
    expect([undefined, "bob", "ann"].map((principal) => world.operate(call, principal).status)).toEqual([403, 403, 200]);
  });

  test.each<[AclAction, master.Call]>([
    ["reactivate_agents", { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } }],
    ["start_maintenances", { type: "START_MAINTENANCE", start_maintenance: { machines: [machine] } }],
    ["stop_maintenances", { type: "STOP_MAINTENANCE", stop_maintenance: { machines: [machine] } }],
    ["update_quotas", { type: "REMOVE_QUOTA", remove_quota: { role: "web" } }],
    ["update_quotas", { type: "SET_QUOTA", set_quota: { quota_request: { role: "web" } } }],
  ])("with %s is authorized", (action, call) => {
    const world = worldWith({ [action]: `ann: ${action === "update_quotas" ? "web" : "ANY"}` });
    expect(["bob", "ann"].map((principal) => world.operate(call, principal).status)).toEqual([403, 400]); // The call is authorized but has nothing to act on.
  });

  it("needs an additional permission to drain an agent with mark_gone", () => {
    const world = worldWith({ ...agents, drain_agents: "ann: ANY" });
    world.newAgent().register();
    const drain = (mark_gone: boolean): number =>
      world.operate({ type: "DRAIN_AGENT", drain_agent: { agent_id, mark_gone } }, "ann").status;
    expect([drain(true), drain(false)]).toEqual([403, 200]);
  });

  it("may tear down only the frameworks of the principals in the rules", () => {
    const world = worldWith({ register_frameworks: "ANY: ANY", teardown_frameworks: "ops: ann" });
    const ids = ["ann", "bob"].map((principal) => world.newScheduler({ principal }).subscribe().id ?? "");
    const teardown = (value: string): number =>
      world.operate({ type: "TEARDOWN", teardown: { framework_id: { value } } }, "ops").status;
    expect([...ids, "unknown"].map(teardown)).toEqual([200, 403, 400]);
  });
});

test("an unauthenticated agent needs rules for ANY, including for its static reservations", () => {
  const countWith = (rules: Parameters<typeof worldWith>[0], text = "cpus:1"): number => {
    const world = worldWith(rules);
    world.newAgent(text).register();
    return world.state.agents.size;
  };
  expect(countWith({ register_agents: "ann: ANY" })).toBe(0);
  expect(countWith(agents)).toBe(1);
  expect(countWith(agents, "cpus(web):1")).toBe(0);
  expect(countWith({ ...agents, reserve_resources: "ANY: web" }, "cpus(web):1")).toBe(1);
});

test("a file without rules changes nothing", () => {
  const acls = parseAcls("{}");
  const world = new World(acls.ok ? { acls: acls.value } : {});
  world.newAgent("cpus(web):1;mem:1024").register();
  const scheduler = world.newScheduler().subscribe();
  scheduler.launchOne("t", "mem:32");
  expect([acls.ok, scheduler.statuses, world.state.tasks.get(scheduler.id ?? "")?.active.size]).toEqual([true, [], 1]);
});
