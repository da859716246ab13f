import { must, Random } from "@mesolite/base";
import { type Acls, type AppPolicy, teamOf, Viewer } from "@mesolite/http-api";
import type { ContainerInfo, Offer_Operation, Resource, TaskInfo } from "@mesolite/wire";
import { describe, expect, it, test } from "vitest";
import { agentFilesRefusal, terminalRefusal } from "../src/permissions/agent-proxy.ts";
import { visibleTasks } from "../src/permissions/visibility.ts";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import { type FakeScheduler, resources, type SchedulerOptions, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const members = { etl: ["data"], ann: ["data"], bob: ["web"], both: ["data", "web"] };

function aclsOf(teamsOf: Readonly<Record<string, readonly string[]>> = members, change: Partial<AppPolicy> = {}): Acls {
  const trusted = [{ principals: ["marathon"], objects: "ANY" }] as const;
  const open = [{ principals: "ANY", objects: "ANY" }] as const;
  const rules = (entries: (team: string) => string[]) =>
    Object.entries(teamsOf).map(([name, teams]) => ({ principals: [name], objects: teams.flatMap(entries) }));
  const own = rules((team) => [`group:/${team}`, `role:${team}`]);
  return {
    permissive: false,
    rules: {
      register_agents: open,
      view_frameworks: open,
      view_roles: open,
      register_frameworks: [...trusted, ...rules((team) => [team, `${team}/%`])],
      run_tasks: trusted,
      reserve_resources: trusted,
      teardown_frameworks: own,
      view_tasks: own,
      access_sandboxes: own,
      launch_nested_container_sessions_as_user: own,
      launch_nested_container_sessions_under_parent_with_user: own,
    },
    appPolicies: ["data", "web"].map((team) => ({
      team,
      role: team,
      apps: [`/${team}/%`],
      users: ["nobody", "spark"],
      default_user: "nobody",
      container_root: true,
      ...change,
    })),
  };
}

function newWorld(): World {
  const world = new World({ acls: aclsOf() });
  world.newAgent("cpus:100;mem:100000;disk:2048").register({ confines_executors: true });
  return world;
}

function join(world: World, options: SchedulerOptions = {}): FakeScheduler {
  const scheduler = world.newScheduler({ principal: "etl", roles: ["*"], failoverTimeout: 600, ...options }).subscribe();
  world.settle();
  return scheduler;
}

const errorOf = ({ events }: FakeScheduler): string | undefined => events.findLast(({ error }) => error)?.error?.message;
const recordOf = (world: World, { id = "" }: FakeScheduler) => must(world.state.frameworks.get(id), "the framework");
const tasksOf = (world: World, { id = "" }: FakeScheduler) => [...(world.state.tasks.get(id)?.active.values() ?? [])];

describe("a team's framework", () => {
  test.each([
    [[], ["data"]],
    [["*"], ["data"]],
    [
      ["*", "data", "data/mpi"],
      ["data", "data/mpi"],
    ],
  ])("that names %j gets %j", (roles, expected) => {
    const world = newWorld();
    expect(recordOf(world, join(world, { roles, info: { user: "laptop" } }))).toMatchObject({
      roles: expected,
      info: { user: "nobody" },
    });
  });

  it("gets its role through a driver, and keeps an allowed user", () => {
    const world = newWorld();
    world.newDriver({ principal: "etl", role: undefined, user: "spark" }).register();
    expect([...world.state.frameworks.values()]).toMatchObject([{ roles: ["data"], info: { user: "spark" } }]);
  });

  test.each<[SchedulerOptions, string]>([
    [{ roles: ["web"] }, "the team data cannot use the role 'web'"],
    [{ roles: ["database"] }, "cannot use the role 'database'"],
    [{ principal: "both" }, "role to one of: data, web"],
    [{ principal: "both", roles: ["data", "web"] }, "cannot use the role 'web'"],
    [{ name: "Marathon" }, "mistake it for Marathon"],
  ])("is refused with %j", (options, message) => {
    expect(errorOf(join(newWorld(), options))).toContain(message);
  });

  it("may keep naming * in its calls, but cannot change its team", () => {
    const world = newWorld();
    const scheduler = join(world, { info: { labels: { labels: [{ key: "MESOLITE_TEAM", value: "web" }] } } });
    const starred = resources("cpus:1;mem:64").map((one) => ({ ...one, allocation_info: { role: "*" } }));
    scheduler.launch(scheduler.lastOffer, taskOn(scheduler.lastOffer, "t", "cpus:1", { resources: starred }));
    expect(tasksOf(world, scheduler)).toMatchObject([{ role: "data", definition: { user: "nobody" } }]);
    const suppressed = (): string[] => [...recordOf(world, scheduler).suppressedRoles];
    scheduler.call({ type: "SUPPRESS", suppress: { roles: ["*"] } });
    expect(suppressed()).toEqual(["data"]);
    scheduler.call({ type: "REVIVE", revive: { roles: ["*"] } });
    expect(suppressed()).toEqual([]);
    const update = (...roles: string[]): number =>
      scheduler.call({
        type: "UPDATE_FRAMEWORK",
        update_framework: {
          framework_info: { ...scheduler.info, id: { value: scheduler.id ?? "" }, roles },
          suppressed_roles: roles,
        },
      }).status;
    expect([update("web"), update("*"), suppressed(), teamOf(recordOf(world, scheduler).info)]).toEqual([
      403,
      200,
      ["data"],
      "data",
    ]);
  });

  test.each([false, true])("can resume only its own ID (new master: %s)", (isElected) => {
    const world = newWorld();
    const [own, mate, marathon] = [join(world), join(world, { principal: "ann" }), join(world, { principal: "marathon" })];
    if (isElected) world.elect();
    const resume = ({ id }: FakeScheduler) =>
      errorOf(Object.assign(world.newScheduler({ principal: "etl", roles: ["*"] }), { id }).subscribe());
    expect(resume(mate)).toContain("does not belong to principal 'etl'");
    expect(resume(marathon)).toContain("does not belong to principal 'etl'");
    expect(resume(own)).toBeUndefined();
  });

  it("can be torn down by its team, unlike Marathon in the same role", () => {
    const world = newWorld();
    const [own, marathon] = [join(world), join(world, { principal: "marathon", roles: ["data"] })];
    const tearDown = ({ id = "" }: FakeScheduler, principal: string): number =>
      world.operate({ type: "TEARDOWN", teardown: { framework_id: { value: id } } }, principal).status;
    expect([tearDown(own, "bob"), tearDown(marathon, "ann"), tearDown(own, "ann")]).toEqual([403, 403, 200]);
  });

  it("is disconnected when its user is removed, while other frameworks stay", () => {
    const world = newWorld();
    const scheduler = join(world);
    world.newDriver({ principal: "etl", role: "data", failover_timeout: 600 }).register();
    join(world, { principal: "ann" });
    world.step({ kind: "aclsChanged", acls: aclsOf({ ann: ["data"] }) });
    expect([...world.state.frameworks.values()].map(({ phase }) => phase)).toEqual(["disconnected", "disconnected", "active"]);
    expect(errorOf(scheduler)).toContain("its account was removed or changed");
  });
});

type Part = Pick<TaskInfo, "command" | "container">;
const command = (more: TaskInfo["command"]): Part => ({ command: { value: "true", ...more } });
const container = (more: Partial<ContainerInfo>): Part => ({ ...command({}), container: { type: "MESOS", ...more } });
const docker = (more: Partial<ContainerInfo["docker"]>): Part => container({ type: "DOCKER", docker: { image: "a", ...more } });

const forbidden: readonly (readonly [string, Part])[] = [
  ["run tasks as this user", command({ user: "root" })],
  ["fetch this file", command({ uris: [{ value: " /srv/file" }] })],
  ["by value", command({ environment: { variables: [{ name: "A", type: "SECRET", secret: { reference: { name: "a" } } }] } })],
  [
    "mount this path",
    container({ volumes: [{ mode: "RW", container_path: "a", source: { type: "HOST_PATH", host_path: { path: "/srv" } } }] }),
  ],
  ["symbolic link", container({ volumes: [{ mode: "RO", container_path: "/a", host_path: "link" }] })],
  ["external volume", container({ volumes: [{ mode: "RW", container_path: "/a", source: { docker_volume: { name: "a" } } }] })],
  ["SYS_ADMIN", container({ linux_info: { effective_capabilities: { capabilities: ["SYS_ADMIN"] } } })],
  ["share_pid_namespace", container({ linux_info: { share_pid_namespace: true } })],
  ["RLMT_RTPRIO", container({ rlimit_info: { rlimits: [{ type: "RLMT_RTPRIO" }] } })],
  ["mesolite team set data --network /web/db", container({ network_infos: [{ name: "own" }, { name: "/web/db" }] })],
  ["privileged containers", docker({ privileged: true })],
  ["this Docker option", docker({ parameters: [{ key: "pid", value: "host" }] })],
  ["shares the machine's network", { ...docker({}), ...command({ user: "root" }) }],
];

/** Launches `part` as a task, a custom executor, a task of a group, or the executor of a group. */
function launchAs(shape: number, scheduler: FakeScheduler, id: string, part: Partial<TaskInfo>): void {
  const offer = scheduler.lastOffer;
  const task = (change: Partial<TaskInfo>): TaskInfo => taskOn(offer, id, "cpus:0.1;mem:32", change);
  const executor = { executor_id: { value: id }, resources: resources("cpus:0.1;mem:32;disk:1") };
  const operations: readonly Offer_Operation[] = [
    { type: "LAUNCH", launch: { task_infos: [task(part)] } },
    { type: "LAUNCH", launch: { task_infos: [task({ command: undefined, executor: { ...executor, ...part } })] } },
    { type: "LAUNCH_GROUP", launch_group: { executor: { ...executor, type: "DEFAULT" }, task_group: { tasks: [task(part)] } } },
    { type: "LAUNCH_GROUP", launch_group: { executor: { ...executor, ...part }, task_group: { tasks: [task({})] } } },
  ];
  scheduler.accept([offer], operations.slice(shape, shape + 1), 0);
}

describe("a team's policy", () => {
  test.each(forbidden)("refuses every kind of launch: %s", (message, part) => {
    for (const shape of [0, 1, 2, 3]) {
      const scheduler = join(newWorld());
      launchAs(shape, scheduler, "t", part);
      expect(scheduler.lastStatus).toMatchObject({ state: "TASK_ERROR", message: expect.stringContaining(message) });
    }
  });

  it("runs no custom executor on an agent that would not check its nested containers", () => {
    const world = new World({ acls: aclsOf() });
    world.newAgent().register();
    const scheduler = join(world);
    const executor = { executor_id: { value: "e" }, command: { value: "run" } };
    const { lastOffer } = scheduler;
    scheduler.launch(
      lastOffer,
      taskOn(lastOffer, "custom", "cpus:1", { command: undefined, executor }),
      taskOn(lastOffer, "plain", "cpus:1"),
    );
    expect(tasksOf(world, scheduler).map(({ id }) => id)).toEqual(["plain"]);
    expect(scheduler.events.find(({ update }) => update)?.update?.status.message).toContain("Upgrade the agent");
  });

  it("confines a custom executor, which takes further tasks", () => {
    const world = newWorld();
    const scheduler = join(world);
    const labels = { labels: [{ key: "MESOLITE_CONTAINER_USER", value: "root" }] };
    const change = { command: undefined, executor: { executor_id: { value: "e" }, ...docker({}), labels } };
    scheduler.launch(scheduler.lastOffer, ...["a", "b"].map((id) => taskOn(scheduler.lastOffer, id, "cpus:1", change)));
    expect(tasksOf(world, scheduler)).toHaveLength(2);
    expect(
      world.state.executors
        .get("m0-S0")
        ?.get(scheduler.id ?? "")
        ?.get("e")?.info,
    ).toMatchObject({
      command: { user: "nobody" },
      labels: { labels: [{ key: "MESOLITE_NO_NEW_PRIVILEGES" }, { key: "MESOLITE_CONFINED" }] },
    });
  });

  it("makes unlisted network names absolute, and removes the label with a network's ID", () => {
    const world = newWorld();
    world.step({ kind: "aclsChanged", acls: aclsOf(members, { networks: ["weave", "/web/bus"] }) });
    const scheduler = join(world, { roles: ["data/etl"] });
    const labels = { labels: [{ key: "mesolite.network", value: "/web/db" }] };
    const network_infos = ["bridge", undefined, "/data/a", "weave", "/web/bus"].map((name) => ({ name, labels }));
    launchAs(1, scheduler, "e", container({ mesos: { image: { type: "DOCKER", docker: { name: "a" } } }, network_infos }));
    const sent = world.state.executors
      .get("m0-S0")
      ?.get(scheduler.id ?? "")
      ?.get("e")?.info.container?.network_infos;
    expect(sent?.map(({ name }) => name)).toEqual(["/data/etl/bridge", "/data/etl/default", "/data/a", "weave", "/web/bus"]);
    expect(JSON.stringify(sent)).not.toContain("/web/db");
  });

  it("explains a refusal to the team, and applies a change without a new subscription", () => {
    const world = newWorld();
    const scheduler = join(world);
    const part = { labels: { labels: [{ key: "vip_port0", value: "tcp://10.1.1.1:80" }] } };
    launchAs(0, scheduler, "t", part);
    const explain = (principal: string): string =>
      textOf(
        replyOf(requestOf("GET /explain?role=data"), contextOf(world.state, { viewer: new Viewer(aclsOf(), principal) })).body,
      );
    expect(explain("ann")).toContain("mesolite team set data --virtual-ip 10.1.1.1");
    expect(explain("bob")).not.toContain("10.1.1.1");
    world.step({ kind: "aclsChanged", acls: aclsOf(members, { virtual_ips: ["10.1.1.1"] }) });
    world.advance(1_000);
    launchAs(0, scheduler, "t", part);
    expect(tasksOf(world, scheduler)).toHaveLength(1);
  });

  it("keeps Marathon's reservations from a framework, which can make its own", () => {
    const world = newWorld();
    const marathon = join(world, { principal: "marathon", roles: ["data"] });
    const labels = { labels: [{ key: "marathon_framework_id", value: marathon.id }] };
    const disk = (size: number, principal: string, more = {}): Resource[] =>
      resources(`disk:${size}`).map((one) => ({ ...one, reservations: [{ type: "DYNAMIC", role: "data", principal, ...more }] }));
    marathon.accept([marathon.lastOffer], [{ type: "RESERVE", reserve: { resources: disk(10, "marathon", { labels }) } }]);
    marathon.disconnect();
    const scheduler = join(world);
    const offeredAfter = (operation: Offer_Operation) => {
      scheduler.accept([scheduler.lastOffer], [operation], 0);
      world.advance(1_000);
      return scheduler.lastOffer.resources
        ?.flatMap(({ name, scalar }) => (name === "disk" ? (scalar?.value ?? 0) : []))
        .toSorted((a, b) => a - b);
    };
    expect(offeredAfter({ type: "RESERVE", reserve: { resources: disk(5, "etl", { labels }) } })).toEqual([2038]);
    expect(offeredAfter({ type: "RESERVE", reserve: { resources: disk(20, "etl") } })).toEqual([20, 2018]);
    expect(offeredAfter({ type: "UNRESERVE", unreserve: { resources: disk(20, "etl") } })).toEqual([2038]);
  });
});

test.each([1, 2])("in random launches, only allowed tasks start and only their team has access (seed %i)", (seed) => {
  const random = new Random(seed);
  const world = newWorld();
  const expected = new Map<string, string>();
  for (let round = 0; round < 40; round++) {
    const principal = random.pick(["etl", "bob", "marathon"]);
    const group = random.pick(["data", "web", "database"]);
    const scheduler = join(world, { principal, roles: principal === "marathon" ? [random.pick(["*", "data", "web"])] : ["*"] });
    world.advance(1_000);
    const id = `${group}_app.instance-${random.uuid()}._app.1`;
    const isAllowed = principal === "marathon" || random.pick([true, false]);
    launchAs(random.pick([0, 1, 2, 3]), scheduler, id, isAllowed ? command({ user: "nobody" }) : random.pick(forbidden)[1]);
    if (isAllowed) expected.set(id, { etl: "data", bob: "web" }[principal] ?? group);
    scheduler.disconnect();
  }
  const { state } = world;
  const tasks = [...state.tasks.values()].flatMap(({ active }) => [...active.values()]);
  expect(tasks.map(({ id }) => id)).toEqual([...expected.keys()]);
  for (const [principal, teams] of Object.entries(members))
    for (const task of tasks) {
      const { id, frameworkId, agentId } = task;
      const viewer = new Viewer(aclsOf(), principal);
      const access = [
        visibleTasks(viewer, [task], must(state.frameworks.get(frameworkId), "the framework").info).length === 1,
        terminalRefusal({ state, viewer }, frameworkId, id) === undefined,
        agentFilesRefusal({ state, viewer }, agentId, `/frameworks/${frameworkId}/executors/${id}/runs/latest`) === undefined,
      ];
      expect(access).toEqual(Array(3).fill(teams.includes(expected.get(id) ?? "")));
    }
});

test("the member of a team sees neither the frameworks of another team nor their metrics", () => {
  const world = newWorld();
  const { id } = join(world);
  const { rules, ...rest } = aclsOf();
  const view_roles = [{ principals: ["ann"], objects: ["data"] }];
  const isShownTo = (principal: string): boolean[] =>
    ["/state", "/state-summary", "/frameworks", "/metrics/snapshot", "/metrics/prometheus"].map((path) => {
      const viewer = new Viewer({ ...rest, rules: { ...rules, view_roles, get_endpoints: rules.view_frameworks } }, principal);
      const text = textOf(replyOf(requestOf(`GET ${path}`), contextOf(world.state, { viewer })).body);
      return text.includes(id) || /[/_"]etl[/_"]|roles[/_]data/.test(text);
    });
  expect(isShownTo("bob")).toEqual([false, false, false, false, false]);
  for (const principal of ["ann", "monitoring"]) expect(isShownTo(principal)).toEqual([true, true, true, true, true]);
});
