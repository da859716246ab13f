import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster } from "./fake-cluster.ts";
import { deploy, explained, hostsOf, job, listed, mount, on, taskOf, user } from "./named-app.ts";
import { places } from "./resident-app.ts";

function shop(): FakeCluster {
  const c = cluster(2);
  deploy(c, user("/shop/db", [mount("media", { size: 200 })]));
  return c;
}

function sizes(c: FakeCluster): (number | undefined)[] {
  return c.reservations.of("agent-0").map(({ scalar }) => scalar?.value);
}

test("a volume outlives its group and a failover, and only its own deletion destroys it", () => {
  const c = shop();
  const path = `/v2/volumes/${listed(c)[0]?.id}`;
  expect(c.http("DELETE", path).text).toContain("in use by /shop/db");
  c.http("DELETE", "/v2/groups/shop");
  c.restart();
  c.advance(10_000);
  expect([listed(c), sizes(c)]).toMatchObject([[{ state: "retained", usedBy: [] }], [200]]);
  expect(c.http("DELETE", path).status).toBe(202);
  c.advance(10_000);
  expect([listed(c), sizes(c)]).toEqual([[], []]);
});

test.each(["slow to stop", "unreachable"])("a renamed app waits for its old task, which is %s", (state) => {
  const c = shop();
  const [before, old] = [places(c, "/shop/db"), taskOf(c, "/shop/db")];
  c.obeysKills = false;
  if (state === "unreachable") c.update(old, "TASK_UNREACHABLE");
  c.http("DELETE", "/v2/apps/shop/db");
  c.restart();
  deploy(c, user("/shop/pg", [mount("media", { size: 200 })]));
  expect(hostsOf(c, "/shop/pg")).toEqual([]);
  expect(explained(c, "/shop/pg")).toContain("may still be writing");
  c.update(old, "TASK_KILLED");
  c.advance(6_000);
  expect(places(c, "/shop/pg")).toEqual(before);
});

test("an app that is suspended and resumed waits for its own old task", () => {
  const c = shop();
  c.obeysKills = false;
  deploy(c, { id: "/shop/db", instances: 0 });
  deploy(c, { id: "/shop/db", instances: 1 });
  expect(c.tasks.size).toBe(1);
});

test("a new size restarts each user once, after the jobs have finished", () => {
  const c = shop();
  c.http("POST", "/v1/jobs", job("shop.report"));
  c.http("POST", "/v1/jobs/shop.report/runs");
  c.advance(6_000);
  deploy(c, user("/shop/web", [mount("media", { size: 500 })]));
  expect([sizes(c), c.running().length, c.tasks.size]).toEqual([[200], 3, 3]);
  c.update(
    [...c.tasks.keys()].find((id) => id.startsWith("shop_report"))!,
    "TASK_FINISHED",
  );
  c.advance(20_000);
  expect([sizes(c), c.running().length, c.tasks.size, listed(c)[0]?.sizeMiB]).toEqual([[500], 2, 5, 500]);
});

test("a resize continues after a failover while the users stop", () => {
  const c = shop();
  c.obeysKills = false;
  deploy(c, user("/shop/web", [mount("media", { size: 500 })]));
  expect(explained(c, "/shop/web")).toContain("is being resized");
  c.obeysKills = true;
  c.restart();
  c.advance(20_000);
  expect([sizes(c), c.running().length]).toEqual([[500], 2]);
});

test("a resize survives an offer without the free disk", () => {
  const c = shop();
  c.obeysKills = false;
  deploy(c, user("/shop/web", [mount("media", { size: 500 })]));
  c.update(taskOf(c, "/shop/db"), "TASK_KILLED");
  const { offer } = c.availableCapacity("shop").agents[0]!;
  const resources = offer.resources?.filter(({ name, shared }) => name !== "disk" || shared);
  c.dispatch({ kind: "schedulerEvent", event: { type: "OFFERS", offers: { offers: [{ ...offer, resources }] } } });
  c.advance(10_000);
  expect([sizes(c), c.running().length, c.tasks.size]).toEqual([[500], 2, 3]);
});

test("the users run with the old size if the master rejects the resize", () => {
  const c = shop();
  const apply = c.reservations.apply.bind(c.reservations);
  c.reservations.apply = (agentId, operation) => (operation.grow_volume ? undefined : apply(agentId, operation));
  deploy(c, user("/shop/db", [mount("media", { size: 500 })]));
  c.advance(90_000);
  expect([sizes(c), c.running().length, c.tasks.size]).toEqual([[200], 1, 2]);
});

test("a volume that its agent has lost is not created again until it is deleted", () => {
  const c = shop();
  c.update(taskOf(c, "/shop/db"), "TASK_FAILED");
  c.reservations.missed("agent-0", []);
  c.advance(20_000);
  expect([listed(c), c.running()]).toMatchObject([[{ state: "missing" }], []]);
  c.http("DELETE", `/v2/volumes/${listed(c)[0]?.id}`);
  c.advance(12_000);
  expect(c.running()).toHaveLength(1);
});

test("the users of a volume on a gone agent wait", () => {
  const c = shop();
  c.away.add("agent-0");
  c.update(taskOf(c, "/shop/db"), "TASK_GONE_BY_OPERATOR");
  c.advance(20_000);
  expect([listed(c), c.running()]).toMatchObject([[{ state: "missing" }], []]);
});

test("a creation that never reached the agent is repeated", () => {
  const c = cluster(1);
  c.outcome = () => [];
  deploy(c, user("/shop/db"));
  c.outcome = () => ["TASK_RUNNING"];
  c.update([...c.tasks.keys()][0]!, "TASK_DROPPED");
  c.reservations.missed("agent-0", []);
  c.advance(20_000);
  expect([listed(c), hostsOf(c)]).toMatchObject([[{ state: "in-use" }], ["host-0"]]);
});

/** The agent becomes unreachable before it reports the volume's first task. Another agent registers later. */
function unconfirmed(appId: string, hostname: string, volumes?: object[]): FakeCluster {
  const c = cluster(1);
  c.outcome = () => [];
  deploy(c, user("/shop/db", volumes));
  c.outcome = () => ["TASK_RUNNING"];
  c.obeysKills = false;
  c.update([...c.tasks.keys()][0]!, "TASK_UNREACHABLE");
  const agent = c.agents.pop()!;
  if (appId !== "/shop/db") c.http("DELETE", "/v2/apps/shop/db?force=true");
  deploy(c, user(appId, volumes));
  c.advance(400_000);
  c.agents.push({ ...agent, id: "agent-new", hostname });
  c.advance(20_000);
  return c;
}

test.each([
  ["named", "/shop/db", undefined],
  ["named", "/shop/renamed", undefined],
  ["per-instance", "/shop/db", [{ containerPath: "data", persistent: { size: 10 } }]],
])("a new %s volume of %s is missing if its machine has a new ID and lacks it", (_, id, volumes) => {
  const c = unconfirmed(id, "host-0", volumes);
  expect([listed(c), c.running()]).toMatchObject([[{ state: "missing" }], []]);
  expect(explained(c, id)).toContain("missing");
  expect(c.http("DELETE", `/v2/volumes/${listed(c)[0]?.id}`).status).toBe(202);
  c.advance(20_000);
  expect([hostsOf(c, id), c.http("GET", "/v2/deployments").json]).toEqual([["host-0"], []]);
});

test("a new volume that was missing is used when its data returns", () => {
  const c = unconfirmed("/shop/db", "host-0");
  const { id } = listed(c)[0]!;
  c.reservations.renamed("agent-0", "agent-new");
  c.advance(30_000);
  expect([listed(c), hostsOf(c)]).toMatchObject([[{ id, state: "in-use" }], ["host-0"]]);
});

test("a new volume waits for its unreachable machine", () => {
  const c = unconfirmed("/shop/db", "host-1");
  expect([listed(c), c.running()]).toMatchObject([[{ state: "in-use", agentId: "agent-0" }], []]);
});

test("the users follow an agent that returns under a new ID", () => {
  const c = shop();
  const { id } = listed(c)[0]!;
  c.update(taskOf(c, "/shop/db"), "TASK_UNREACHABLE");
  c.agents[0] = { ...c.agents[0]!, id: "agent-new" };
  c.reservations.renamed("agent-0", "agent-new");
  c.advance(30_000);
  expect([listed(c), hostsOf(c)]).toMatchObject([[{ id, agentId: "agent-new" }], ["host-0"]]);
});

test("a machine that is listed under two IDs does not get a second writer", () => {
  const c = shop();
  c.reservations.missed("agent-1", c.reservations.of("agent-0"));
  c.restart();
  c.advance(30_000);
  expect([c.tasks.size, hostsOf(c)]).toEqual([1, ["host-0"]]);
});

function loseRecord(c: FakeCluster): void {
  c.http("DELETE", "/v2/groups/shop");
  c.store.delete("named-volumes/shop/My_data");
  c.restart();
}

test("a volume that the store does not know is found on its agent", () => {
  const c = cluster(2);
  deploy(c, user("/shop/db", [mount("My_data")], on("host-1")));
  const before = places(c, "/shop/db");
  loseRecord(c);
  deploy(c, user("/shop/db", [mount("My_data")]));
  expect(places(c, "/shop/db")).toEqual(before);
});

test("the user chooses between several unknown copies", () => {
  const c = cluster(2);
  const db = user("/shop/db", [mount("My_data")]);
  deploy(c, db);
  c.away.add("agent-0");
  loseRecord(c);
  deploy(c, db);
  c.away.clear();
  loseRecord(c);
  deploy(c, db);
  expect(explained(c, "/shop/db")).toContain("several copies");
  c.http("DELETE", `/v2/volumes/${listed(c).find(({ host }) => host === "host-0")?.id}`);
  c.advance(15_000);
  expect(hostsOf(c)).toEqual(["host-1"]);
});

test("a resize that its agent has missed is repeated when the agent returns", () => {
  const c = shop();
  const apply = c.reservations.apply.bind(c.reservations);
  c.reservations.apply = (agentId) => void c.away.add(agentId);
  deploy(c, user("/shop/db", [mount("media", { size: 500 })]));
  c.advance(60_000);
  c.reservations.apply = apply;
  c.away.clear();
  c.advance(130_000);
  expect([sizes(c), c.running().length, c.tasks.size]).toEqual([[500], 1, 2]);
});

test("a user that stops for its update gets its room back before an app that has waited for room", () => {
  const c = cluster(1);
  const cpus = c.agents[0]!.cpus;
  deploy(c, user("/shop/db", undefined, { cpus }));
  deploy(c, user("/shop/waiting", [mount("other")], { cpus }));
  c.advance(600_000);
  deploy(c, user("/shop/db", undefined, { cpus, cmd: "next" }));
  expect(c.running().map(({ info }) => info.command?.value)).toEqual(["next"]);
});
