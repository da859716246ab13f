import { type AclAction, type AclRule, type Acls, decide, userOf, Viewer } from "@mesolite/http-api";
import { master, RecordDecoder, type Resource } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import type { ClusterLine } from "../src/api/cluster-lines/cluster-lines.ts";
import { subscribedRecord } from "../src/api/event-records.ts";
import { visibleEvent } from "../src/snapshots/visible-event.ts";
import type { ApiContext } from "../src/views/context.ts";
import { bytesOf, replyOf, textOf } from "./ask.ts";
import { clusterState, commandFramework, contextOf, requestOf } from "./cluster.ts";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";
import * as fc from "fast-check";

const headers = { "Content-Type": "application/json", Accept: "application/json" };

/** Returns helpers that send requests to a master in this context. */
function clientOf(context: ApiContext, principal?: string) {
  const send = (call: object) => {
    const { status, body } = replyOf({ ...requestOf("POST /api/v1", headers, JSON.stringify(call)), principal }, context);
    return { status, text: textOf(body) };
  };
  const get = (path: string) => {
    const { status, body } = replyOf(requestOf(`GET ${path}`), context);
    const text = textOf(body);
    return { status, text, json: () => JSON.parse(text) };
  };
  return { send, get, call: (type: string) => JSON.parse(send({ type }).text) };
}

const users = ["root", "alice", "bob"] as const;

interface Step {
  readonly kind: "launch" | "finish" | "tearDown" | "lose" | "come";
  readonly scheduler: number;
  /** The user that its task specifies. */
  readonly user: string | undefined;
}

/** Runs `steps` on a cluster and records the events that a subscriber receives from the start. */
function live(acls: Acls, principal: string | undefined, steps: readonly Step[]) {
  const world = new World({ acls, maxCompletedFrameworks: 50, maxCompletedTasksPerFramework: 50 });
  const viewer = new Viewer(acls, principal);
  const events: master.Event[] = [];
  const happen = (act: () => void): void => {
    const effects = world.collectEffects();
    const from = effects.length;
    world.inBulk(act);
    for (const effect of effects.slice(from)) {
      if (effect.kind === "sendState") {
        const { records } = new RecordDecoder().push(bytesOf(subscribedRecord(effect.cluster, "protobuf")));
        events.push(...records.map((record) => master.Event.decode(record)));
      }
      const event = effect.kind === "publish" ? visibleEvent(viewer, effect) : undefined;
      if (event) events.push(event);
    }
  };
  const agents = [1, 2, 3].map(() => world.newAgent().register());
  const schedulers = users.map((user) => world.newScheduler({ info: { user } }).subscribe());
  const [lost] = agents as [FakeAgent];
  const isThere = (agentId: string | undefined): boolean => lost.answersPings || agentId !== lost.id;
  for (const [i, { kind, scheduler: nth, user }] of steps.entries()) {
    const scheduler = schedulers[nth]!;
    if (i === 4) happen(() => world.step({ kind: "operatorSubscribed", streamId: "s", principal }));
    happen(() => {
      world.advance(1_000);
      switch (kind) {
        case "lose":
          lost.answersPings = false;
          return world.advance(80_000);
        case "come":
          if (lost.answersPings) return;
          lost.answersPings = true;
          return void lost.reregister();
        case "tearDown":
          return void (scheduler.streamId !== undefined && scheduler.call({ type: "TEARDOWN" }));
        case "finish": {
          const running = [...(world.state.tasks.get(scheduler.id ?? "")?.active.values() ?? [])];
          const task = running.find(({ agentId }) => isThere(agentId));
          return task && agents.find(({ id }) => id === task.agentId)?.update(task.id, "TASK_FINISHED");
        }
        case "launch":
          for (const offer of scheduler.offers.filter(({ id }) => world.state.offers.has(id.value))) {
            const task = taskOn(offer, world.newId("t"), "cpus:0.1", { command: { value: "true", user } });
            if (isThere(offer.agent_id.value)) scheduler.accept([offer], [{ type: "LAUNCH", launch: { task_infos: [task] } }], 0);
          }
      }
    });
  }
  return { world, events };
}

const sorted = (ids: Iterable<string>): readonly string[] => [...new Set(ids)].toSorted();

interface Seen {
  readonly frameworks: readonly string[];
  readonly tasks: readonly string[];
}

/** Computes the expected visibility directly from the rules. */
function expected({ state }: World, acls: Acls, principal: string | undefined): Seen {
  const may = (action: AclAction, object: string): boolean => decide(acls, { principal, action, object }).isAllowed;
  const all = [...state.frameworks.values(), ...[...state.completedFrameworks.values()].map(({ framework }) => framework)];
  const frameworks = all.filter(({ info }) => may("view_frameworks", userOf(info.user)));
  const tasks = frameworks.flatMap(({ id, info }) => {
    const { active, unreachable, completed } = state.tasks.get(id) ?? {
      active: new Map(),
      unreachable: new Map(),
      completed: [],
    };
    return [...active.values(), ...unreachable.values(), ...completed]
      .filter(({ definition }) => may("view_tasks", userOf(definition.user, info.user)))
      .map((task) => task.id as string);
  });
  return { frameworks: sorted(frameworks.map(({ id }) => id)), tasks: sorted(tasks) };
}

type StateJson = Readonly<
  Record<
    "frameworks" | "completed_frameworks",
    { id: string; tasks: { id: string }[]; completed_tasks: []; unreachable_tasks: [] }[]
  >
>;

function ofState({ frameworks, completed_frameworks }: StateJson): Seen {
  const all = [...frameworks, ...completed_frameworks];
  const tasks = all.flatMap((one) => [...one.tasks, ...one.completed_tasks, ...one.unreachable_tasks] as { id: string }[]);
  return { frameworks: sorted(all.map(({ id }) => id)), tasks: sorted(tasks.map(({ id }) => id)) };
}

function ofGetState({ get_frameworks, get_tasks }: master.Response_GetState): Seen {
  const all = [...(get_frameworks?.frameworks ?? []), ...(get_frameworks?.completed_frameworks ?? [])];
  const { tasks = [], completed_tasks = [], unreachable_tasks = [] } = get_tasks ?? {};
  return {
    frameworks: sorted(all.map(({ framework_info }) => framework_info.id?.value ?? "")),
    tasks: sorted([...tasks, ...completed_tasks, ...unreachable_tasks].map(({ task_id }) => task_id.value)),
  };
}

function ofLines(text: string): Seen {
  const lines = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as ClusterLine);
  return {
    frameworks: sorted(lines.flatMap(({ frameworks = [] }) => frameworks.map(([id]) => id))),
    tasks: sorted(lines.flatMap(({ tasks = [] }) => tasks.map(([id]) => id))),
  };
}

/** Collects everything that a subscriber was sent, whether completed or not. */
function ofEvents(events: readonly master.Event[]): Seen {
  const received = events.map(({ subscribed, framework_added, framework_updated, task_added, task_updated }) => {
    const state = ofGetState(subscribed?.get_state ?? {});
    const framework = (framework_added ?? framework_updated)?.framework.framework_info.id?.value;
    const task = task_added?.task.task_id.value ?? task_updated?.status.task_id.value;
    return {
      frameworks: [...state.frameworks, ...(framework ? [framework] : [])],
      tasks: [...state.tasks, ...(task ? [task] : [])],
    };
  });
  return { frameworks: sorted(received.flatMap((one) => one.frameworks)), tasks: sorted(received.flatMap((one) => one.tasks)) };
}

test("a viewer sees the same frameworks and tasks in every endpoint and in events", async () => {
  const some = fc.subarray([...users], { minLength: 1 }) as fc.Arbitrary<readonly string[]>;
  const entity = fc.oneof(fc.constantFrom("ANY" as const, "NONE" as const), some, some, some);
  const principals = fc.constantFrom("ANY" as const, "NONE" as const, ["ann"], ["bea"], ["ann", "bea"]);
  const rules = fc.array(fc.record({ principals, objects: entity }), { maxLength: 3 });
  const everything = [{ principals: "ANY" as const, objects: "ANY" as const }];
  const rest = {
    register_frameworks: everything,
    register_agents: everything,
    run_tasks: everything,
    teardown_frameworks: everything,
  };
  const views = fc.record({ view_frameworks: rules, view_tasks: rules });
  const acls = fc.record({ permissive: fc.boolean(), rules: views.map((rules) => ({ ...rest, ...rules })) });
  const step = fc.record({
    kind: fc.constantFrom<Step["kind"]>("launch", "launch", "launch", "launch", "launch", "finish", "tearDown", "lose", "come"),
    scheduler: fc.nat(2),
    user: fc.constantFrom(undefined, ...users),
  });
  const steps = fc.array(step, { minLength: 6, maxLength: 20 });
  const who = fc.constantFrom(undefined, "ann", "bea");
  let partial = 0;
  await fc.assert(
    fc.property(acls, who, steps, (acls, principal, steps) => {
      const { world, events } = live(acls, principal, steps);
      const viewer = new Viewer(acls, principal);
      const context = contextOf(world.state, { viewer, allocator: world.master.allocator, nowMs: world.nowMs });
      const { get, call } = clientOf(context, principal);
      const seen = expected(world, acls, principal);
      const all = expected(world, { permissive: true, rules: {} }, principal);
      if (seen.tasks.length > 0 && seen.tasks.length < all.tasks.length) partial++;
      expect(ofState(get("/state").json())).toEqual(seen);
      expect(ofState(get("/frameworks").json())).toEqual(seen);
      expect(ofGetState(call("GET_STATE").get_state)).toEqual(seen);
      expect(ofGetState({ get_tasks: call("GET_TASKS").get_tasks, ...call("GET_FRAMEWORKS") })).toEqual(seen);
      expect(ofLines(get("/cluster").text)).toEqual(seen);
      const listed = get("/tasks?limit=-1").json() as { tasks: { id: string }[] };
      expect(sorted(listed.tasks.map(({ id }) => id))).toEqual(seen.tasks);
      expect(ofEvents(events)).toEqual(seen);
    }),
    { numRuns: 20 },
  );
  expect(partial).toBeGreaterThan(0);
});

const any = { principals: "ANY", objects: "ANY" } as const;
const ann = (objects: AclRule["objects"]): AclRule => ({ principals: ["ann"], objects });

/** Ann may view the role `golden` and its quota. Other principals may view nothing. */
const acls: Acls = {
  permissive: false,
  rules: {
    view_frameworks: [ann("ANY")],
    view_tasks: [ann("ANY")],
    view_executors: [ann("ANY")],
    view_roles: [ann(["golden"])],
    get_quotas: [ann(["golden"])],
    view_flags: [ann("ANY")],
    get_maintenance_schedules: [ann("ANY")],
    get_maintenance_statuses: [ann("ANY")],
    access_mesos_logs: [ann("ANY")],
    run_tasks: [any],
  },
};

/** Returns the responses for the recorded cluster as the principal sees them. */
function seenBy(principal: string) {
  const state = clusterState();
  state.flags = { ...state.flags, acls };
  state.quotas.set("golden", { role: "golden", limits: { cpus: { value: 4 } } });
  state.weights.set("resrole", 3);
  return clientOf(contextOf(state, { viewer: new Viewer(acls, principal) }), principal);
}

describe("a viewer with few permissions", () => {
  const [all, nothing] = [seenBy("ann"), seenBy("bob")];

  test.each<[string, unknown, unknown]>([
    ["/roles", ["golden"], []],
    ["/weights", ["golden"], []],
    ["/quota", ["golden"], []],
    ["/maintenance/schedule", 1, 0],
    ["/maintenance/status", 1, 0],
    ["/slaves", [], []],
    ["/frameworks", 2, 0],
    ["/tasks", 4, 0],
    ["/state-summary", 2, 0],
  ])("gets a filtered %s", (path, ofAnn, ofBob) => {
    const count = (json: Readonly<Record<string, unknown>>): unknown => {
      const { roles, infos, configs, windows, draining_machines, slaves, frameworks, tasks } = json as Record<string, object[]>;
      if (Array.isArray(json) || roles)
        return ((roles ?? json) as { name?: string; role?: string }[]).map((one) => one.name ?? one.role);
      if (path === "/quota") return (configs ?? infos ?? []).map((one) => (one as { role: string }).role);
      if (path === "/slaves") return Object.keys((slaves as { reserved_resources_full: object }[])[0]!.reserved_resources_full);
      return (windows ?? draining_machines ?? frameworks ?? tasks ?? []).length;
    };
    expect([count(all.get(path).json()), count(nothing.get(path).json())]).toEqual([ofAnn, ofBob]);
  });

  test("is denied single objects with the name of the missing permission", () => {
    const refusals = ["/flags", `/explain?framework_id=${commandFramework}`, "/explain?role=golden"].map((path) =>
      nothing.get(path),
    );
    expect(refusals.map(({ status, text }) => `${status} ${text}`)).toEqual([
      "403 Principal 'bob' is not authorized for view_flags",
      "403 Principal 'bob' is not authorized for view_frameworks of 'root'",
      "403 Principal 'bob' is not authorized for view_roles of 'golden'",
    ]);
    expect(all.get("/flags").status).toBe(200);
    for (const type of ["GET_FLAGS", "LIST_FILES", "READ_FILE"])
      expect(nothing.send({ type, list_files: { path: "/" }, read_file: { path: "/master/log", offset: 0 } }).status).toBe(403);
  });

  test("is told which permission is missing to explain a framework or role", () => {
    const explained = (rules: Acls["rules"], query: string) =>
      clientOf(contextOf(clusterState(), { viewer: new Viewer({ permissive: false, rules }, "ann") })).get(`/explain?${query}`);
    expect(explained({ view_frameworks: [ann("ANY")] }, `framework_id=${commandFramework}`)).toMatchObject({
      status: 403,
      text: "Principal 'ann' is not authorized for view_roles of 'golden'",
    });
    expect(explained({ view_roles: [ann("ANY")] }, "role=golden")).toMatchObject({
      status: 403,
      text: "Principal 'ann' is not authorized for view_frameworks of 'root'",
    });
  });

  test("sees no flags in /state and no quota of a visible role without permission", () => {
    expect(all.get("/state").json()).toHaveProperty("flags");
    expect(nothing.get("/state").json()).not.toHaveProperty("flags");
    const viewer = new Viewer({ permissive: true, rules: { get_quotas: [{ principals: "NONE", objects: "ANY" }] } }, "ann");
    const { roles } = clientOf(contextOf(clusterState(), { viewer })).get("/roles").json();
    expect(roles.length).toBeGreaterThan(2);
    expect(roles.filter((role: object) => "quota" in role)).toEqual([]);
  });

  test("gets an agent's full totals, but not the resources of hidden roles", () => {
    const whole = clientOf(contextOf(clusterState()));
    const sums = ({ get }: typeof all) => get("/slaves").json().slaves[0].resources;
    expect(sums(nothing)).toEqual(sums(whole));
    const roles = ({ call }: typeof all) =>
      call("GET_AGENTS").get_agents.agents[0].total_resources.flatMap(({ reservations = [] }: Resource) =>
        reservations.map(({ role }) => role),
      );
    expect([new Set(roles(whole)), roles(nothing)]).toEqual([new Set(["resrole"]), []]);
  });

  test("sees only the permitted parts of the registry", () => {
    const { weights, quota_configs, machines } = all.get("/registrar(1)/registry").json();
    expect([weights.length, quota_configs.length, machines.machines.length]).toEqual([1, 1, 1]);
    expect(Object.keys(nothing.get("/registrar(1)/registry").json()).toSorted()).toEqual([
      "master",
      "minimum_capabilities",
      "slaves",
    ]);
  });
});

test("the texts of a Compose task are hidden from a principal that may not enter it", () => {
  const rules = {
    view_tasks: [any],
    view_frameworks: [any],
    run_tasks: [any],
    register_frameworks: [any],
    register_agents: [any],
  };
  const acls = { permissive: false, rules: { ...rules, launch_nested_container_sessions_under_parent_with_user: [ann("ANY")] } };
  const world = new World({ acls });
  world.newAgent().register();
  const scheduler = world.newScheduler().subscribe();
  world.advance(1_000);
  world.step({ kind: "operatorSubscribed", streamId: "s", principal: "vera" });
  const effects = world.collectEffects();
  const [offer] = scheduler.offers;
  const labels = Object.entries({ MESOLITE_COMPOSE_SERVICE: "web", token: "key-4711", MESOLITE_BEFORE_KILL: "key-4711" });
  scheduler.launch(
    offer,
    taskOn(offer, "t", undefined, {
      labels: { labels: labels.map(([key, value]) => ({ key, value })) },
      health_check: { type: "COMMAND", command: { value: "ping key-4711" } },
      container: { type: "DOCKER", docker: { image: "web", parameters: [{ key: "label", value: "token=key-4711" }] } },
    }),
  );
  world.settle();
  for (const principal of ["ann", "vera"]) {
    const viewer = new Viewer(acls, principal);
    const { get, send } = clientOf(contextOf(world.state, { viewer, allocator: world.master.allocator }), principal);
    const events = effects.flatMap((effect) => (effect.kind === "publish" ? (visibleEvent(viewer, effect) ?? []) : []));
    const texts = [
      ...["/state", "/tasks", "/frameworks"].map((path) => get(path).text),
      ...["GET_STATE", "GET_TASKS"].map((type) => send({ type }).text),
      JSON.stringify(events),
    ];
    for (const text of texts) expect([text.includes('"web"'), text.includes("key-4711")]).toEqual([true, principal === "ann"]);
  }
});
